// SPDX-License-Identifier: Apache-2.0
// Encodes watch events as server-sent events (HTML standard, §9.2).
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { fromUtf8, isUtf8 } from '@shortlink/common/bytes.ts';
import type { StreamHead } from '../../../core/statemachine/rows/stream-head.ts';
import type { Change } from '../../../services/data/watch/changes.ts';
import { resetToken } from '../../../services/data/watch/watch-token.ts';
import type { WatchEvent } from '../../../services/data/watch/watch.ts';
import { linkJson } from '../../http/links/link-json.ts';

const pieceMaxBytes = 64 * 1024;

/** A change is encoded once, however many clients watch it. */
const encodedChanges = new WeakMap<Change, Buffer>();

/** Encodes the events for one client and tracks its last event ID. */
export class EventWriter {
  #id: string | undefined;
  /**
   * The client's resume token. The value `resetToken` means that the client's state is incomplete, so resuming causes a
   * reset.
   */
  readonly #from: string;

  /** `from` is the client's resume token. `lastEventId` is the event ID that the client already has. */
  constructor(from: string | undefined, lastEventId: string | undefined) {
    this.#from = from ?? resetToken;
    this.#id = lastEventId;
  }

  /** Returns the encoded event in pieces. Wait for each piece to be flushed before sending the next. */
  write(event: WatchEvent): readonly Uint8Array[] {
    if (event.type === 'reset') return [this.#plain('reset', resetToken)];
    if (event.type === 'mark') return [this.#plain('mark', event.token)];
    if (event.changes.length === 0) return [this.#plain('progress', event.token)];
    // Only the last change carries the new resume token, because the token is not valid until the client has received
    // all of the changes. Earlier changes keep the previous event ID.
    const last = event.changes.length - 1;
    const parts = event.changes.flatMap((change, i) => {
      const id = i === last ? event.token : (this.#id ?? this.#from);
      return id === this.#id ? [textOfChange(change)] : [this.#idLine(id), textOfChange(change)];
    });
    return joined(parts);
  }

  #plain(type: 'reset' | 'mark' | 'progress', id: string): Buffer {
    this.#id = id;
    return Buffer.from(`event: ${type}\nid: ${id}\ndata: {}\n\n`);
  }

  #idLine(id: string): Buffer {
    this.#id = id;
    return Buffer.from(`id: ${id}\n`);
  }
}

/** Concatenates small buffers. Large ones are not copied, because many clients may share them. */
function joined(parts: readonly Buffer[]): readonly Buffer[] {
  const pieces: Buffer[] = [];
  let waiting: Buffer[] = [];
  let bytes = 0;
  const flush = (): void => {
    const [only] = waiting;
    if (only !== undefined) pieces.push(waiting.length === 1 ? only : Buffer.concat(waiting));
    waiting = [];
    bytes = 0;
  };
  for (const part of parts) {
    if (bytes + part.length > pieceMaxBytes) flush();
    waiting.push(part);
    bytes += part.length;
  }
  flush();
  return pieces;
}

function textOfChange(change: Change): Buffer {
  const known = encodedChanges.get(change);
  if (known !== undefined) return known;
  const text = Buffer.from(`event: change\ndata: ${JSON.stringify(changeJson(change))}\n\n`);
  encodedChanges.set(change, text);
  return text;
}

function changeJson(change: Change): Readonly<Record<string, unknown>> {
  const { kind, revision } = change;
  if (kind === 'link') return { kind, id: change.code, ...valueOf(change.link && linkJson(change.link)), revision };
  if (kind === 'stream')
    return { kind, id: change.name, ...valueOf(change.head && streamJson(change.head, change.endMs)), revision };
  const state = change.row === undefined ? { deleted: true } : bytesField('value', change.row.value);
  return { kind, ...bytesField('id', change.key), ...state, revision };
}

function valueOf(value: object | undefined): object {
  return value === undefined ? { deleted: true } : { value };
}

/** A stream's range of message numbers, closed state and expiry. */
function streamJson(head: StreamHead, endMs: number | undefined): object {
  const end = endMs === undefined ? {} : { expiresAt: formatTimestamp(endMs) };
  return { firstNumber: head.first, nextNumber: head.next, isClosed: head.isClosed, ...end };
}

/** Returns a text field, or `<name>Base64` if the bytes are not valid UTF-8. */
function bytesField(name: string, bytes: Uint8Array): Readonly<Record<string, string>> {
  return isUtf8(bytes) ? { [name]: fromUtf8(bytes) } : { [`${name}Base64`]: Buffer.from(bytes).toString('base64') };
}
