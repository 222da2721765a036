// SPDX-License-Identifier: Apache-2.0
/** Adds the ID under which the node logged a server error. A proxy's response has none. */
export function withRequestId(message: string, status: number, requestId: string | null | undefined): string {
  return status >= 500 && typeof requestId === 'string' ? `${message} (request ID ${requestId})` : message;
}
