// SPDX-License-Identifier: Apache-2.0
// Counts the requests that hold a connection open: watches and long polls.

/** Over HTTP/1.1, a browser opens at most six connections per origin and queues further requests. */
const defaultMax = 'document' in globalThis || 'importScripts' in globalThis ? 2 : Infinity;

/** Global, because all clients on a page share its connections. */
let count = 0;

export function mayWait(maxWaiting = defaultMax): boolean {
  return count < maxWaiting;
}

/** Counts a request until the returned function is called. */
export function beginWait(): () => void {
  count++;
  return () => void count--;
}
