// SPDX-License-Identifier: Apache-2.0
// Recognizes JSON content types and validates JSON messages.
import { checkJson } from '../text/json-syntax.ts';

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
/**
 * The bytes that can start a JSON text (RFC 8259). Checking them rejects most non-JSON messages without the cost of an
 * exception.
 */
const firstBytes = new Set(new TextEncoder().encode(' \t\n\r{["-0123456789tfn'));

/** Returns whether messages of this content type are JSON values. */
export function isJson(contentType: string): boolean {
  return contentType === 'application/json' || contentType.startsWith('application/json;');
}

export function areJsonValues(messages: readonly { readonly value: Uint8Array }[]): boolean {
  return messages.every(({ value }) => {
    if (!firstBytes.has(value[0] ?? 0)) return false;
    try {
      checkJson(decoder.decode(value));
      return true;
    } catch {
      return false;
    }
  });
}
