// SPDX-License-Identifier: Apache-2.0
// Extracts the link code from a request target.
import { limits } from '@shortlink/common/limits.ts';

const slash = 0x2f;
const percent = 0x25;
const questionMark = 0x3f;
const hash = 0x23;

/**
 * Returns the code in a request target: the path without its leading slash, trailing slashes and query, percent-decoded
 * once and normalized to NFC. In the absolute form, the host is skipped (RFC 9112 §3.2.2). Returns undefined if there
 * is no path or it has a malformed escape. Invalid UTF-8 becomes U+FFFD, which no code contains.
 */
export function codeOfTarget(bytes: Buffer, start: number, end: number): string | undefined {
  const path = bytes[start] === slash ? start : pathOfAbsolute(bytes, start, end);
  if (path === undefined) return undefined;
  let pathEnd = path;
  let encoded = false;
  while (pathEnd < end) {
    const byte = bytes[pathEnd] ?? 0;
    if (byte === questionMark) break;
    if (byte === hash) return undefined;
    if (byte === percent || byte >= 0x80) encoded = true;
    pathEnd++;
  }
  const code = path < pathEnd ? path + 1 : path;
  const text = encoded ? percentDecode(bytes, code, pathEnd) : bytes.toString('latin1', code, pathEnd);
  return text?.endsWith('/') === true ? withoutTrailingSlashes(text) : text;
}

/** Returns the path of a valid request head without its leading slash, not decoded and with one character per byte. */
export function rawPathOf(head: string): string {
  return /^[^ ]+ (?:https?:\/\/[^/? ]+)?\/([^? ]*)/i.exec(head)?.[1] ?? '';
}

/**
 * Returns the URL of an encoded path on the request's domain, with the visitor's query. It is relative, because a proxy
 * may have removed a path prefix.
 */
export function relativeUrlOf(path: string, head: string): string {
  const root = '../'.repeat(rawPathOf(head).split('/').length - 1) || './';
  const [, query = ''] = /^[^ ]+ [^ ?]*(\?[^ ]*)/.exec(head) ?? [];
  return (
    root + path + query.replaceAll(/[\u007F-\u00FF]/g, (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase()}`)
  );
}

/** No code ends with a slash, so `/hello/` can only mean `/hello`. Users and some programs add the trailing slash. */
function withoutTrailingSlashes(text: string): string {
  let end = text.length;
  while (text[end - 1] === '/') end--;
  return text.slice(0, end);
}

/**
 * Returns the byte range of the host in an absolute-form target (`http://host/path`). That host overrides the Host
 * header.
 */
export function hostOfTarget(bytes: Buffer, start: number, end: number): { host: number; hostEnd: number } | undefined {
  const hostEnd = bytes[start] === slash ? undefined : pathOfAbsolute(bytes, start, end);
  return hostEnd === undefined ? undefined : { host: bytes.indexOf(slash, start) + 2, hostEnd };
}

function pathOfAbsolute(bytes: Buffer, start: number, end: number): number | undefined {
  const match = /^https?:\/\/[^/?#]+/i.exec(bytes.toString('latin1', start, end));
  return match === null ? undefined : start + match[0].length;
}

function percentDecode(bytes: Buffer, start: number, end: number): string | undefined {
  const out = Buffer.allocUnsafe(end - start);
  let length = 0;
  for (let i = start; i < end; i++) {
    let byte = bytes[i] ?? 0;
    if (byte === percent) {
      const high = hexDigit(bytes[i + 1] ?? 0);
      const low = hexDigit(bytes[i + 2] ?? 0);
      if (i + 2 >= end || high < 0 || low < 0) return undefined;
      byte = high * 16 + low;
      i += 2;
    }
    out[length++] = byte;
  }
  const text = out.toString('utf8', 0, length);
  // Skip normalization, which takes quadratic time, for a path that is too long to be a code.
  return text.length > 4 * limits.codeMaxBytes ? text : text.normalize('NFC');
}

function hexDigit(byte: number): number {
  if (byte >= 0x30 && byte <= 0x39) return byte - 0x30;
  const letter = byte | 0x20;
  return letter >= 0x61 && letter <= 0x66 ? letter - 0x61 + 10 : -1;
}
