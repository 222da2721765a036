// SPDX-License-Identifier: Apache-2.0
// Interprets the `Content-Encoding` and the charset of request bodies.
import { MIMEType } from 'node:util';
import { ServiceError } from '@shortlink/common/errors.ts';
import { decodeTextStrictly } from '@shortlink/common/text/decode-text.ts';

/** Returns the message for a 415 response if the body is encoded, for example with gzip. */
export function contentEncodingProblem(header: string | undefined): string | undefined {
  if (header === undefined) return undefined;
  // Some clients put the charset in this header by mistake. Their bodies are not encoded.
  if (/^(?:identity|none|binary|utf-?8|(?:us-)?ascii|iso-8859-1)?$/i.test(header)) return undefined;
  return `Content-Encoding "${header}" is not supported; send the body uncompressed`;
}

/** Returns the canonical name of a content type's charset. A missing or unknown charset counts as UTF-8. */
export function charsetOf(contentType: string | undefined): string {
  if (contentType?.includes(';') !== true) return 'utf-8';
  try {
    return new TextDecoder(new MIMEType(contentType).params.get('charset') ?? 'utf-8').encoding;
  } catch {
    return 'utf-8';
  }
}

/** Decodes a body by its byte order mark, or else in its declared charset. @throws ServiceError malformed */
export function decodeBody(bytes: Uint8Array, contentType?: string): string {
  const charset = charsetOf(contentType);
  const text = decodeTextStrictly(bytes, charset);
  if (text !== undefined) return text;
  throw new ServiceError('malformed', `the request body is not valid ${charset.toUpperCase()}; encode it as UTF-8`);
}
