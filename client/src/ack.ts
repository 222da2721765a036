// SPDX-License-Identifier: Apache-2.0
// Sends the acknowledgement level of a write, and checks that the node applied it.

const ackHeader = 'x-shortlink-ack';

export function ackHeaders(ack: string | number | undefined): Record<string, string> {
  return ack === undefined ? {} : { [ackHeader]: String(ack) };
}

/** Returns an error message if a successful response does not confirm a level that is stricter than the default. */
export function ackProblem(
  sent: Readonly<Record<string, string>> | undefined,
  { headers }: Response,
): string | undefined {
  const ack = sent?.[ackHeader];
  if (ack === undefined || ack === 'quorum' || ack === 'none' || headers.has(ackHeader)) return undefined;
  return ignoredAck;
}

export const ignoredAck =
  'the write is committed on a quorum, but the node ignored its acknowledgement level; upgrade the node to release 0.3 or later';
