// SPDX-License-Identifier: Apache-2.0
import { setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net';

/**
 * Lets this thread reach distant hosts. Node.js tries the addresses of a host in turn, and by default aborts every attempt
 * but the last after 250 ms. On a machine without IPv6, the last address is often an unusable one (nodejs/node#54359).
 */
export function allowSlowConnections(): void {
  setDefaultAutoSelectFamilyAttemptTimeout(2000);
}
