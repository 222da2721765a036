// SPDX-License-Identifier: Apache-2.0
// Counts the requests that keep a connection while they wait for news: watches, and the long polls of followers.

/** Over HTTP/1.1 a browser has six connections to an address, and makes all further requests wait for one of them. */
const usualMax = 'document' in globalThis || 'importScripts' in globalThis ? 2 : Infinity;

/** Of all clients, since those of a page share its connections. */
let count = 0;

export function mayWait(maxWaiting = usualMax): boolean {
  return count < maxWaiting;
}

/** Counts a request until the returned function is called. */
export function beginWait(): () => void {
  count++;
  return () => void count--;
}
