// SPDX-License-Identifier: Apache-2.0
import { TextDecoder } from '@exodus/bytes/encoding-browser.js';
import { getBOMEncoding, legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

/** Decodes text as UTF-8, unless a byte order mark declares UTF-16, and removes the mark. Invalid bytes become U+FFFD. */
export function decodeText(bytes: Uint8Array): string {
  return legacyHookDecode(bytes);
}

interface PieceDecoder {
  decode(bytes?: Uint8Array, options?: { readonly stream: boolean }): string;
}

/** Creating a decoder takes longer than decoding a small request body. */
const strictUtf8: PieceDecoder = new TextDecoder('utf-8', { fatal: true });

/** Like `decodeText`, for bytes that arrive in pieces. The first piece must contain any byte order mark. */
export async function* decodePieces(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  let decoder: PieceDecoder | undefined;
  for await (const bytes of pieces) {
    const current: PieceDecoder = decoder ?? new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8');
    decoder = current;
    yield current.decode(bytes, { stream: true });
  }
  if (decoder !== undefined) yield decoder.decode();
}

/**
 * Like `decodeText`, but returns undefined for invalid bytes. Use it for text that will be stored. `encoding` applies to
 * text without a byte order mark.
 */
export function decodeTextStrictly(bytes: Uint8Array, encoding = 'utf-8'): string | undefined {
  const name = getBOMEncoding(bytes) ?? encoding;
  try {
    return (name === 'utf-8' ? strictUtf8 : new TextDecoder(name, { fatal: true })).decode(bytes);
  } catch (error) {
    if (error instanceof TypeError) return undefined;
    throw error;
  }
}
