// SPDX-License-Identifier: Apache-2.0
// Encodes stream pages as server-sent events.
import { isUtf8 } from 'node:buffer';
import { TextDecoder } from '@exodus/bytes/encoding.js';
import { emptyBytes } from '@shortlink/common/bytes.ts';
import { isJson } from '@shortlink/common/data/json-type.ts';
import type { Pieces } from '../../../services/data/streams/large/split-parts.ts';
import { formatOffset } from '../../../services/data/streams/stream-offset.ts';
import type { StreamPage } from '../../../services/data/streams/stream-page.ts';
import { charsetOf } from '../../shared/body-encoding.ts';
import { isText } from '../../shared/content-type.ts';
import { joinMessages } from './messages.ts';

const lineEnd = /\r\n|\r|\n/g;
const carriageReturn = 0x0d;
/** Consumers at the same offset receive the same page, so its event is encoded once and shared. */
const sharedEvents = new WeakMap<StreamPage, Uint8Array>();

/** Encodes the `data` events of one connection. A character or CRLF that spans pages is sent once, and intact. */
export class DataEvents {
  readonly #contentType: string;
  readonly #charset: string;
  /** Undefined while the previous page is known to have ended on a character and line boundary. */
  #decoder: InstanceType<typeof TextDecoder> | undefined;
  #isAfterCr = false;

  /**
   * If the first page may start in the middle of a character, `preceding` holds the last bytes before that page.
   * Otherwise `preceding` is empty.
   */
  constructor(contentType: string, preceding: Uint8Array) {
    this.#contentType = contentType;
    this.#charset = isJson(contentType) ? 'utf-8' : charsetOf(contentType);
    if (preceding.length > 0 && this.#charset === 'utf-8') this.#decode(preceding, false);
  }

  /** Returns undefined if the page contains no complete character to send. */
  encode(page: StreamPage): Uint8Array | undefined {
    if (page.messages.length === 0 && this.#decoder === undefined) return undefined;
    const isAtBoundary = this.#decoder === undefined;
    const shared = isAtBoundary ? sharedEvents.get(page) : undefined;
    if (shared !== undefined) return shared;
    const data = this.#dataOf(page);
    if (data === '' && this.#decoder !== undefined) return undefined;
    const encoded = Buffer.from(event('data', data, offsetOf(page)));
    if (isAtBoundary && this.#decoder === undefined) sharedEvents.set(page, encoded);
    return encoded;
  }

  /**
   * Streams a page that contains a large message. The page is sent as a single event, so that clients discard the
   * partial message if the connection breaks.
   */
  async *encodeLarge(page: StreamPage, pieces: Pieces): AsyncGenerator<string> {
    yield 'event: data\ndata: ';
    if (isText(this.#contentType)) {
      for await (const piece of pieces) yield this.#decode(piece, false).replace(lineEnd, '\ndata: ');
      yield this.#decode(emptyBytes, isLastPage(page));
    } else {
      yield* base64LinesOf(pieces);
    }
    yield `\nid: ${offsetOf(page)}\n\n`;
  }

  #dataOf(page: StreamPage): string {
    const bytes = joinMessages(this.#contentType, page.messages);
    if (!isText(this.#contentType)) return Buffer.from(bytes).toString('base64');
    const text = this.#decode(bytes, isLastPage(page));
    if (this.#charset === 'utf-8' && bytes.length > 0 && bytes.at(-1) !== carriageReturn && isUtf8(bytes))
      this.#decoder = undefined;
    return text;
  }

  #decode(bytes: Uint8Array, isLast: boolean): string {
    this.#decoder ??= new TextDecoder(this.#charset, { ignoreBOM: true });
    const text = this.#decoder.decode(bytes, { stream: !isLast });
    const completesCrlf = this.#isAfterCr && text.startsWith('\n');
    if (text !== '') this.#isAfterCr = text.endsWith('\r');
    return completesCrlf ? text.slice(1) : text;
  }
}

export function isLastPage({ isAtEnd, head }: StreamPage): boolean {
  return isAtEnd && head.isClosed;
}

/**
 * Base64-encodes the pieces as `data:` lines. Clients join the lines before decoding, so only the last line may be
 * padded.
 */
async function* base64LinesOf(pieces: Pieces): AsyncGenerator<string> {
  let left: Uint8Array = new Uint8Array(0);
  let isFirst = true;
  for await (const piece of pieces) {
    const bytes = Buffer.concat([left, piece]);
    left = bytes.subarray(bytes.length - (bytes.length % 3));
    yield `${isFirst ? '' : '\ndata: '}${bytes.toString('base64', 0, bytes.length - left.length)}`;
    isFirst = false;
  }
  yield `\ndata: ${Buffer.from(left).toString('base64')}`;
}

function offsetOf({ head, next }: StreamPage): string {
  return formatOffset({ number: next, lineage: head.lineage });
}

/** Returns the `control` event, which carries the offset after a page. */
export function controlOf(page: StreamPage, cursor: string): string {
  const { head, isAtEnd } = page;
  const control = {
    streamNextOffset: offsetOf(page),
    ...(isAtEnd && head.isClosed ? { streamClosed: true } : { streamCursor: cursor }),
    ...(isAtEnd ? { upToDate: true } : {}),
  };
  return event('control', JSON.stringify(control), offsetOf(page));
}

/** SSE parsers strip one leading space from each line, and treat CR, LF and CRLF as line breaks. */
function event(name: string, data: string, id: string): string {
  const lines = data.split(lineEnd).map((line) => `data:${line.startsWith(' ') ? ' ' : ''}${line}\n`);
  return `event: ${name}\n${lines.join('')}id: ${id}\n\n`;
}
