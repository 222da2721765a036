// SPDX-License-Identifier: Apache-2.0
// Base64URL without padding (RFC 4648 §5), for cursors.
import { fromBase64url, toBase64url } from '@exodus/bytes/base64.js';

export const toBase64Url: (bytes: Uint8Array) => string = toBase64url;

/** Returns undefined for any string that `toBase64Url` cannot produce. */
export function fromBase64Url(text: string): Uint8Array | undefined {
  try {
    return fromBase64url(text);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
