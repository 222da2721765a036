// SPDX-License-Identifier: Apache-2.0
/** Adds the ID under which the node logged a server error. Nodes before release 0.7 send none. */
export function withRequestId(message: string, status: number, requestId: string | null | undefined): string {
  return status >= 500 && typeof requestId === 'string' ? `${message} (request ID ${requestId})` : message;
}
