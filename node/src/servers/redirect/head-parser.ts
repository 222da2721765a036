// SPDX-License-Identifier: Apache-2.0
import { codeOfTarget, hostOfTarget } from './target.ts';

/**
 * The size limits for a request head (including any empty lines before it) and for one line. They match the defaults of
 * Node.js (16 KiB heads) and nginx (8 KiB lines), so any request that those servers accept is accepted here.
 */
const headMaxBytes = 16 * 1024;
const lineMaxBytes = 8 * 1024;
/** Enough for a percent-encoded password of the maximum length. */
const formMaxBytes = 1024;

export type RejectedStatus = 400 | 405 | 413 | 414 | 431 | 505;

export type HeadResult =
  | { readonly kind: 'incomplete' }
  | {
      readonly kind: 'request';
      readonly code: string;
      /** The start and end offsets of the host in the buffer. The range is empty if the request has no host. */
      readonly host: number;
      readonly hostEnd: number;
      readonly isHead: boolean;
      readonly keepAlive: boolean;
      /** Whether a browser is loading the link speculatively, without showing the response. */
      readonly isPrefetch: boolean;
      /** The body of a POST, with one character per byte; absent for other methods. */
      readonly form?: string;
      /** Where the next request starts. */
      readonly end: number;
    }
  /** The connection must be closed, because the next bytes may be a body. */
  | { readonly kind: 'refused'; readonly status: RejectedStatus };

const cr = 0x0d;
const lf = 0x0a;
const space = 0x20;
const tab = 0x09;
const colon = 0x3a;

/** A `Sec-Purpose` value. Chromium adds the parameter `preview` if it shows the page in a preview window. */
const hiddenPrefetch = /^\s*prefetch\b(?!.*preview)/i;

const incomplete: HeadResult = { kind: 'incomplete' };
const badRequest: HeadResult = { kind: 'refused', status: 400 };
const tooLongTarget: HeadResult = { kind: 'refused', status: 414 };
const tooLargeFields: HeadResult = { kind: 'refused', status: 431 };

/** RFC 9110 §5.6.2: the characters of methods and field names. */
const isTokenByte = new Uint8Array(256);
for (const character of "!#$%&'*+-.^_`|~0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz") {
  isTokenByte[character.charCodeAt(0)] = 1;
}

/**
 * Parses one HTTP/1.x request head (RFC 9112) that begins at `start`. It rejects the request at the first invalid byte,
 * so the result does not depend on packet boundaries. Parsing is strict: no bare LF, no folded lines, and no body
 * except a short form with a Content-Length.
 */
export function parseHead(bytes: Buffer, start: number, end: number): HeadResult {
  const headMaxEnd = start + headMaxBytes;
  const headEnd = Math.min(end, headMaxEnd);
  let at = start;
  // RFC 9112 §2.2: some clients send an empty line after a request.
  while (at < headEnd && bytes[at] === cr) {
    if (at + 1 >= headEnd) return end < headMaxEnd ? incomplete : badRequest;
    if (bytes[at + 1] !== lf) return badRequest;
    at += 2;
  }

  const method = at;
  const maxEnd = Math.min(headMaxEnd, method + lineMaxBytes);
  const limit = Math.min(end, maxEnd);
  const ranOut = end < maxEnd ? incomplete : tooLongTarget;
  while (at < limit && isTokenByte[bytes[at] ?? 0] === 1) at++;
  if (at >= limit) return ranOut;
  if (at === method || bytes[at] !== space) return badRequest;
  const methodEnd = at++;

  const target = at;
  at = endOfTarget(bytes, target, limit);
  if (at >= limit) return ranOut;
  if (at === target || bytes[at] !== space) return badRequest;
  const targetEnd = at++;

  const minor = readVersion(bytes, at, limit);
  if (minor === 'ranOut') return ranOut;
  if (typeof minor === 'object') return minor;
  const fields = readFields(bytes, at + 10, end, headMaxEnd);
  if (fields.kind !== 'fields') return fields;
  return requestOf(bytes, { method, methodEnd, target, targetEnd, minor }, fields, end);
}

/** The offsets of the method and the target, and the minor HTTP version. */
type RequestLine = Readonly<Record<'method' | 'methodEnd' | 'target' | 'targetEnd' | 'minor', number>>;

function requestOf(bytes: Buffer, line: RequestLine, fields: Fields, end: number): HeadResult {
  const { method, methodEnd, target, targetEnd, minor } = line;
  const { next } = fields;
  const isGet = methodEnd - method === 3 && equalsText(bytes, method, 'GET');
  const isHead = methodEnd - method === 4 && equalsText(bytes, method, 'HEAD');
  const isPost = methodEnd - method === 4 && equalsText(bytes, method, 'POST') && fields.bodyBytes <= formMaxBytes;
  if (!isGet && !isHead && !isPost) return { kind: 'refused', status: 405 };
  if (!isPost && fields.bodyBytes > 0) return { kind: 'refused', status: 413 };
  if (fields.hosts > 1 || (minor > 0 && fields.hosts === 0)) return badRequest;
  const code = codeOfTarget(bytes, target, targetEnd);
  if (code === undefined) return badRequest;
  const { host, hostEnd } = hostOfTarget(bytes, target, targetEnd) ?? fields;
  const request = {
    kind: 'request',
    code,
    host,
    hostEnd,
    isHead,
    keepAlive: minor > 0 && !fields.close,
    isPrefetch: fields.isPrefetch,
    end: next,
  } as const;
  if (!isPost) return request;
  const formEnd = next + fields.bodyBytes;
  // Closing the connection after a body rules out request smuggling.
  return formEnd > end
    ? incomplete
    : { ...request, keepAlive: false, form: bytes.toString('latin1', next, formEnd), end: formEnd };
}

/** Returns the index of the first byte that cannot belong to the request target, or `limit`. */
function endOfTarget(bytes: Buffer, target: number, limit: number): number {
  let at = target;
  let byte = 0;
  // Accept non-ASCII bytes, because curl and other clients send UTF-8 without percent-encoding it.
  while (at < limit && (byte = bytes[at] ?? 0) > space && byte !== 0x7f) at++;
  return at;
}

const versionStart = 'HTTP/';

/** Reads the ten bytes `HTTP/1.x` CR LF and returns the minor version. */
function readVersion(bytes: Buffer, start: number, limit: number): number | 'ranOut' | HeadResult {
  for (let i = 0; i < 10; i++) {
    if (start + i >= limit) return 'ranOut';
    const byte = bytes[start + i] ?? 0;
    const digit = byte >= 0x30 && byte <= 0x39;
    if (i < 5 && byte !== versionStart.charCodeAt(i)) return badRequest;
    if ((i === 5 || i === 7) && !digit) return badRequest;
    if (i === 5 && byte !== 0x31) return { kind: 'refused', status: 505 };
    if ((i === 6 && byte !== 0x2e) || (i === 8 && byte !== cr) || (i === 9 && byte !== lf)) return badRequest;
  }
  return (bytes[start + 7] ?? 0) - 0x30;
}

interface Fields {
  readonly kind: 'fields';
  /** The index after the head. */
  next: number;
  hosts: number;
  host: number;
  hostEnd: number;
  close: boolean;
  isPrefetch: boolean;
  /** Infinity if the length is unknown or ambiguous. */
  bodyBytes: number;
}

/** `headMaxEnd` is the index by which the head must end. */
function readFields(bytes: Buffer, start: number, end: number, headMaxEnd: number): Fields | HeadResult {
  const fields: Fields = {
    kind: 'fields',
    next: 0,
    hosts: 0,
    host: 0,
    hostEnd: 0,
    close: false,
    isPrefetch: false,
    bodyBytes: 0,
  };
  let at = start;
  for (;;) {
    const maxEnd = Math.min(headMaxEnd, at + lineMaxBytes);
    const limit = Math.min(end, maxEnd);
    const ranOut = end < maxEnd ? incomplete : tooLargeFields;
    if (at >= limit) return ranOut;
    if (bytes[at] === cr) {
      if (at + 1 >= limit) return ranOut;
      fields.next = at + 2;
      return bytes[at + 1] === lf ? fields : badRequest;
    }
    const name = at;
    while (at < limit && isTokenByte[bytes[at] ?? 0] === 1) at++;
    if (at >= limit) return ranOut;
    if (at === name || bytes[at] !== colon) return badRequest;
    const nameEnd = at++;
    const value = at;
    let byte = 0;
    while (at < limit && (((byte = bytes[at] ?? 0) >= space && byte !== 0x7f) || byte === tab)) at++;
    if (at >= limit) return ranOut;
    if (byte !== cr) return badRequest;
    if (at + 1 >= limit) return ranOut;
    if (bytes[at + 1] !== lf) return badRequest;
    if (!recordField(bytes, fields, { name, nameEnd, value, valueEnd: at })) return badRequest;
    at += 2;
  }
}

interface FieldSpan {
  readonly name: number;
  readonly nameEnd: number;
  readonly value: number;
  readonly valueEnd: number;
}

/**
 * Records Host, Sec-Purpose and the fields that determine where a message ends. Returns false if a field is invalid.
 * Name lengths are compared first, which rules out most fields.
 */
function recordField(bytes: Buffer, fields: Fields, { name, nameEnd, value, valueEnd }: FieldSpan): boolean {
  switch (nameEnd - name) {
    case 4:
      if (!equalsText(bytes, name, 'host')) return true;
      // The Host value is not validated, because some health checks send a value that is not a host name.
      fields.hosts++;
      fields.host = value;
      fields.hostEnd = valueEnd;
      return true;
    case 10:
      if (equalsText(bytes, name, 'connection')) fields.close ||= hasClose(bytes, value, valueEnd);
      return true;
    case 11:
      if (equalsText(bytes, name, 'sec-purpose'))
        fields.isPrefetch = hiddenPrefetch.test(bytes.toString('latin1', value, valueEnd));
      return true;
    case 14: {
      if (!equalsText(bytes, name, 'content-length')) return true;
      const text = bytes.toString('latin1', value, valueEnd).trim();
      fields.bodyBytes = fields.bodyBytes > 0 ? Infinity : Number(text);
      return /^\d+$/.test(text);
    }
    case 17:
      if (equalsText(bytes, name, 'transfer-encoding')) fields.bodyBytes = Infinity;
      return true;
    default:
      return true;
  }
}

function hasClose(bytes: Buffer, value: number, valueEnd: number): boolean {
  const options = bytes.toString('latin1', value, valueEnd).toLowerCase().split(',');
  return options.some((option) => option.trim() === 'close');
}

/**
 * Lower-case letters in `text` match either case, and upper-case letters match exactly. This suits case-insensitive
 * field names and case-sensitive methods.
 */
function equalsText(bytes: Buffer, start: number, text: string): boolean {
  for (let i = 0; i < text.length; i++) {
    const wanted = text.charCodeAt(i);
    const byte = bytes[start + i] ?? 0;
    if (byte !== wanted && !(wanted >= 0x61 && (byte | 0x20) === wanted)) return false;
  }
  return true;
}
