// SPDX-License-Identifier: Apache-2.0
// Parses the commands of a Redis client: arrays of bulk strings, or inline commands as typed into telnet. The result does
// not depend on how the bytes are fragmented. A command beyond the size limit is skipped without being buffered, so the
// client gets an error and keeps its connection.
import type { ByteString } from '../../ports/cache-peers.ts';
import { itemOverheadBytes } from '../../services/data/caches/commands/table.ts';

/**
 * Matches one argument of an inline command: unquoted text, optionally followed by one quoted part that must end the
 * argument.
 */
const argument = /([^ \t\r"']*)(?:"((?:[^"\\]|\\[^])*)"|'((?:[^'\\]|\\'|\\(?!'))*)')?(?:[ \t\r]+|$)/y;
const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\u0007' };

/** The stream cannot be parsed any further. */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';
}

export type RespRequest = ByteString[] | 'tooLarge';

const lineMaxBytes = 64 * 1024;
/**
 * The maximum argument length, as in Redis. A larger length is a protocol error that closes the connection. A command
 * that stays within this limit but exceeds the command size limit is only skipped.
 */
const lengthMax = 512 * 2 ** 20;
const cr = 0x0d;
const lf = 0x0a;
const zero = 0x30;
const asterisk = 0x2a;
const dollar = 0x24;
const empty: Buffer = Buffer.alloc(0);

export class RequestReader {
  #buffer = empty;
  #start = 0;
  #end = 0;
  /** The arguments of an incomplete command, and their size. */
  #args: ByteString[] = [];
  #bytes = 0;
  #missingArgs = 0;
  /** The length of the next argument, or -1 if its header has not been read. */
  #bulkLength = -1;
  #isTooLarge = false;

  get bufferedBytes(): number {
    return this.#end - this.#start;
  }

  /** The memory of the input that has not been returned as a command. */
  get heldBytes(): number {
    return this.#buffer.length + memoryOf(this.#args);
  }

  push(chunk: Buffer): void {
    const { bufferedBytes } = this;
    if (bufferedBytes === 0) return this.#use(chunk, chunk.length);
    if (this.#end + chunk.length > this.#buffer.length) {
      const grown = Buffer.allocUnsafe(2 * bufferedBytes + chunk.length);
      this.#use(grown, this.#buffer.copy(grown, 0, this.#start, this.#end));
    }
    this.#end += chunk.copy(this.#buffer, this.#end);
  }

  /** Returns undefined if no complete command is buffered. @throws ProtocolError */
  next(maxBytes: number): RespRequest | undefined {
    while (this.#missingArgs === 0) {
      if (this.#start === this.#end) {
        this.#use(empty, 0);
        return undefined;
      }
      if (this.#buffer[this.#start] === asterisk) {
        const count = this.#readLength('multibulk');
        if (count === undefined) return undefined;
        this.#missingArgs = Math.max(0, count);
      } else {
        const args = this.#readInline();
        if (args?.length !== 0) return args;
      }
    }
    for (; this.#missingArgs > 0; this.#missingArgs--) if (!this.#readArgument(maxBytes)) return undefined;
    const request = this.#isTooLarge ? 'tooLarge' : this.#args;
    this.#args = [];
    this.#bytes = 0;
    this.#isTooLarge = false;
    return request;
  }

  #use(buffer: Buffer, end: number): void {
    this.#buffer = buffer;
    this.#start = 0;
    this.#end = end;
  }

  #readArgument(maxBytes: number): boolean {
    if (this.#bulkLength < 0 && !this.#readBulkHeader(maxBytes)) return false;
    if (this.#isTooLarge) {
      const skipped = Math.min(this.#bulkLength, this.bufferedBytes);
      this.#start += skipped;
      this.#bulkLength -= skipped;
    }
    const end = this.#start + this.#bulkLength;
    if (end + 2 > this.#end) return false;
    if (this.#buffer[end] !== cr || this.#buffer[end + 1] !== lf)
      throw new ProtocolError('expected CRLF after a bulk string');
    // Decode each argument separately. If arguments were substrings of the decoded input chunk, storing one in a cache
    // would keep the whole chunk in memory.
    if (!this.#isTooLarge) this.#args.push(this.#buffer.toString('latin1', this.#start, end));
    this.#start = end + 2;
    this.#bulkLength = -1;
    return true;
  }

  #readBulkHeader(maxBytes: number): boolean {
    if (this.#start === this.#end) return false;
    const type = this.#buffer[this.#start] ?? 0;
    if (type !== dollar) throw new ProtocolError(`expected '$', got '${String.fromCodePoint(type)}'`);
    const length = this.#readLength('bulk');
    if (length === undefined) return false;
    if (length < 0) throw new ProtocolError('invalid bulk length');
    this.#bulkLength = length;
    this.#bytes += length + itemOverheadBytes;
    this.#isTooLarge ||= this.#bytes > maxBytes;
    return true;
  }

  /** Reads a header such as `$12\r\n`. */
  #readLength(kind: string): number | undefined {
    const buffer = this.#buffer;
    const isNegative = this.#start + 1 < this.#end && buffer[this.#start + 1] === 0x2d;
    const first = this.#start + (isNegative ? 2 : 1);
    let value = 0;
    let at = first;
    for (; at < this.#end && buffer[at] !== cr; at++) {
      const digit = (buffer[at] ?? 0) - zero;
      const hasLeadingZero = at > first && value === 0;
      value = value * 10 + digit;
      if (digit < 0 || digit > 9 || hasLeadingZero || value > lengthMax)
        throw new ProtocolError(`invalid ${kind} length`);
    }
    if (at + 2 > this.#end) return undefined;
    if (at === first || buffer[at + 1] !== lf) throw new ProtocolError(`invalid ${kind} length`);
    this.#start = at + 2;
    return isNegative ? 0 - value : value;
  }

  #readInline(): ByteString[] | undefined {
    const window = this.#buffer.subarray(this.#start, Math.min(this.#end, this.#start + lineMaxBytes));
    const length = window.indexOf(lf);
    if (length < 0 && window.length === lineMaxBytes) throw new ProtocolError('too big inline request');
    if (length < 0) return undefined;
    const args = splitInline(window.subarray(0, length));
    if (args === undefined) throw new ProtocolError('unbalanced quotes in request');
    // Reject HTTP, because a web page can make a browser send a request to this port with Redis commands in its body.
    if (/^(post|host:)$/i.test(args[0] ?? '')) throw new ProtocolError('this port does not serve HTTP');
    this.#start += length + 1;
    return args;
  }
}

/** Returns the memory of a parsed command, including the objects around its text. */
export function memoryOf(args: readonly ByteString[]): number {
  return args.reduce((sum, { length }) => sum + length + 32, args.length === 0 ? 0 : 128);
}

/** Splits a line with the quoting rules of redis-cli. Returns undefined if its quotes are unbalanced. */
function splitInline(bytes: Buffer): ByteString[] | undefined {
  const line = bytes.toString('latin1').replace(/^[ \t\r]+/, '');
  const args: ByteString[] = [];
  argument.lastIndex = 0;
  while (argument.lastIndex < line.length) {
    const match = argument.exec(line);
    if (match === null) return undefined;
    const [, bare = '', double = '', single = ''] = match;
    const text = bare + double.replaceAll(/\\(x[\da-fA-F]{2}|[^])/g, unescape) + single.replaceAll("\\'", "'");
    // Copy the text, so that a cached argument does not retain the whole line.
    args.push(Buffer.from(text, 'latin1').toString('latin1'));
  }
  return args;
}

function unescape(_: string, code: string): string {
  return code.length === 3 ? String.fromCodePoint(Number.parseInt(code.slice(1), 16)) : (escapes[code] ?? code);
}
