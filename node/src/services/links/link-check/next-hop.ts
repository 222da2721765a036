// SPDX-License-Identifier: Apache-2.0
import type { SendResponse } from '../../../ports/http-sender.ts';

const redirectStatuses = new Set([301, 302, 303, 307, 308]);

/** Returns where a response to `url` redirects: undefined if it is no redirect, and null if the target is invalid. */
export function nextHop({ status, location }: SendResponse, url: string): URL | null | undefined {
  if (!redirectStatuses.has(status) || location === undefined) return undefined;
  return URL.parse(percentEncodeBytes(location), url);
}

/** A header value has one character per byte. Browsers percent-encode those bytes, which keeps raw UTF-8 intact. */
function percentEncodeBytes(location: string): string {
  return location.replaceAll(/[\u0080-\u00FF]/g, (byte) => `%${byte.codePointAt(0)?.toString(16).toUpperCase()}`);
}
