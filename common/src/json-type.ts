// SPDX-License-Identifier: Apache-2.0
// Tells which content types mean JSON values, and whether messages are such.

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
/** What a JSON text may begin with (RFC 8259). Most other messages are told by it, without the cost of an exception. */
const firstBytes = new Set(new TextEncoder().encode(' \t\n\r{["-0123456789tfn'));

/** Returns whether messages of this content type are JSON values. */
export function isJson(contentType: string): boolean {
  return contentType === 'application/json' || contentType.startsWith('application/json;');
}

export function areJsonValues(messages: readonly { readonly value: Uint8Array }[]): boolean {
  return messages.every(({ value }) => {
    if (!firstBytes.has(value[0] ?? 0)) return false;
    try {
      JSON.parse(decoder.decode(value));
      return true;
    } catch {
      return false;
    }
  });
}
