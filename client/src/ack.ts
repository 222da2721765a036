// SPDX-License-Identifier: Apache-2.0
// Sends the acknowledgement level of a write.

const ackHeader = 'x-shortlink-ack';

export function ackHeaders(ack: string | number | undefined): Record<string, string> {
  return ack === undefined ? {} : { [ackHeader]: String(ack) };
}
