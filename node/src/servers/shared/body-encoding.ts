// SPDX-License-Identifier: Apache-2.0
// Interprets the `Content-Encoding` and the charset of request bodies.
import { isUtf8 } from 'node:buffer';
import { decodeTextStrictly } from '@shortlink/common/decode-text.ts';
import { ServiceError } from '@shortlink/common/errors.ts';

const charsetParameter = /;\s*charset="?([^\s";]+)/i;

/** Returns the message for a 415 response if the body is encoded, for example with gzip. */
export function contentEncodingProblem(header: string | undefined): string | undefined {
  if (header === undefined) return undefined;
  // Some clients put the charset in this header by mistake. Their bodies are not encoded.
  if (/^(?:identity|none|binary|utf-?8|(?:us-)?ascii|iso-8859-1)?$/i.test(header)) return undefined;
  return `Content-Encoding "${header}" is not supported; send the body uncompressed`;
}

/** Returns the canonical name of a content type's charset. A missing or unknown charset counts as UTF-8. */
export function charsetOf(contentType: string | undefined): string {
  const label = charsetParameter.exec(contentType ?? '')?.[1];
  try {
    return label === undefined ? 'utf-8' : new TextDecoder(label).encoding;
  } catch {
    return 'utf-8';
  }
}

/** Decodes a JSON body in its declared charset and removes a byte order mark. @throws ServiceError malformed */
export function decodeBody(bytes: Uint8Array, contentType?: string): string {
  const charset = charsetOf(contentType);
  // Some HTTP libraries label every body as ISO-8859-1. Real Latin-1 text is practically never valid UTF-8.
  const isUnicode = charset.startsWith('utf-') || (charset === 'windows-1252' && isUtf8(bytes));
  const text = isUnicode ? decodeTextStrictly(bytes) : decodeLegacy(bytes, charset);
  if (text !== undefined) return text;
  throw new ServiceError('malformed', `the request body is not valid ${charset.toUpperCase()}; encode it as UTF-8`);
}

function decodeLegacy(bytes: Uint8Array, charset: string): string | undefined {
  try {
    return new TextDecoder(charset, { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}
