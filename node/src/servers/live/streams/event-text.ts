// SPDX-License-Identifier: Apache-2.0
// Writes pages of a stream as server-sent events.
import type { Pieces } from '../../../services/streams/large/cut-parts.ts';
import { formatPlace } from '../../../services/streams/stream-offset.ts';
import type { StreamPage } from '../../../services/streams/stream-page.ts';
import { isText } from '../../shared/content-type.ts';
import { joinMessages } from './messages.ts';

const lineEnd = /\r\n|\r|\n/g;
/** Readers at the same place get the same page. Its bytes are made once, and their sockets share them. */
const dataEvents = new WeakMap<StreamPage, Uint8Array>();

/** Returns the event `data` with the messages of a page. */
export function dataEventOf(page: StreamPage): Uint8Array {
  const bytes = dataEvents.get(page) ?? Buffer.from(event('data', dataOf(page), offsetOf(page)));
  dataEvents.set(page, bytes);
  return bytes;
}

/**
 * Yields both events of a page with a large message. It is one event for readers, too, who get nothing of it when the connection breaks
 * before its end.
 */
export async function* longEventsOf(page: StreamPage, cursor: string, pieces: Pieces): AsyncGenerator<string> {
  yield 'event: data\ndata: ';
  yield* isText(page.head.settings.contentType) ? linesOf(pieces) : base64LinesOf(pieces);
  yield `\nid: ${offsetOf(page)}\n\n${controlOf(page, cursor)}`;
}

async function* linesOf(pieces: Pieces): AsyncGenerator<string> {
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
  let held = '';
  for await (const piece of pieces) {
    const text = held + decoder.decode(piece, { stream: true });
    // What follows may belong to this line end.
    held = text.endsWith('\r') ? '\r' : '';
    yield text.slice(0, text.length - held.length).replace(lineEnd, '\ndata: ');
  }
  yield (held + decoder.decode()).replace(lineEnd, '\ndata: ');
}

/** Readers put the lines together before they decode them, so only the last one may be padded. */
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
  return formatPlace({ number: next, lineage: head.lineage });
}

/** Returns the event `control`, which says where a page ends. */
export function controlOf(page: StreamPage, cursor: string): string {
  const { head, isAtEnd } = page;
  const control = {
    streamNextOffset: offsetOf(page),
    ...(isAtEnd && head.isClosed ? { streamClosed: true } : { streamCursor: cursor }),
    ...(isAtEnd ? { upToDate: true } : {}),
  };
  return event('control', JSON.stringify(control), offsetOf(page));
}

function dataOf({ head, messages }: StreamPage): string {
  const { contentType } = head.settings;
  const bytes = joinMessages(contentType, messages);
  return isText(contentType)
    ? new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes)
    : Buffer.from(bytes).toString('base64');
}

/** Readers drop one space at the beginning of a line, and take each of the three line ends for one. */
function event(name: string, data: string, id: string): string {
  const lines = data.split(lineEnd).map((line) => `data:${line.startsWith(' ') ? ' ' : ''}${line}\n`);
  return `event: ${name}\n${lines.join('')}id: ${id}\n\n`;
}
