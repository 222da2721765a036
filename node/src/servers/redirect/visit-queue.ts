// SPDX-License-Identifier: Apache-2.0
// Carries visits from a redirect thread to the clicks thread through a ring buffer in shared memory. The redirect thread
// only copies bytes: it never parses a header, allocates or waits. If the ring is full, the visit is not counted.
import type { LinkIdentity } from '../../core/links/reads/resolution.ts';
import { ruleIdOf } from '../../services/analytics/click-storage/combinations.ts';
import { seriesRevision } from '../../services/shared/link-series.ts';

/** The position of a request head within the bytes that its connection received. */
export interface RequestHead {
  readonly bytes: Buffer;
  readonly start: number;
  readonly end: number;
}

export interface VisitedLink extends LinkIdentity {
  /** The configured destination of this visit, without a forwarded path or query. */
  readonly url: string;
  /** The destination of the rule that matched, if any. */
  readonly ruleUrl?: string | undefined;
  /** The link's own URL, if the link has rules, or its template supplied the destination. */
  readonly linkUrl?: string | undefined;
}

/** Its `createRevision` is that of the link's click series. */
export interface Visit extends LinkIdentity {
  /** 0 if no rule matched. */
  readonly ruleId: number;
  readonly destinationId: number;
  /** 0 if the visit has no `linkUrl`. */
  readonly linkUrlId: number;
  readonly code: string;
  readonly peerAddress: string;
  /** The request head, decoded as Latin-1. */
  readonly head: string;
}

/** Indexes of the control words. The reader's position has its own cache line. */
const writeAt = 0;
const readerIsWaiting = 1;
const readAt = 16;
const controlBytes = 128;

/**
 * A record consists of the create revision (f64), the lengths of four strings (u16 each), the IDs of the rule, the
 * destination and the link's URL (u32 each), the length of the external ID (u16), `reportClicks` (u8), and the strings:
 * code, creator, external ID if clicks are reported, peer address and request head. Records never wrap around. Instead,
 * the buffer has space for one extra record past the end of the ring. When a record extends into that space, the next
 * record starts at offset 0.
 */
const recordHeaderBytes = 31;
const recordMaxBytes = 20 * 1024;

export function newVisitMemory(bytes: number): SharedArrayBuffer {
  return new SharedArrayBuffer(controlBytes + bytes + recordMaxBytes);
}

/**
 * Rounds the offset at which a request head is stored up to a word boundary. V8 copies to shared memory byte by byte
 * unless both the source and the destination are aligned.
 */
function aligned(at: number): number {
  return (at + 7) & ~7;
}

/**
 * A single-producer, single-consumer queue. One thread calls `add`, and one other thread calls `take`.
 */
export class VisitQueue {
  readonly #control: Int32Array;
  readonly #bytes: Buffer;
  readonly #view: DataView;
  readonly #capacity: number;

  constructor(memory: SharedArrayBuffer) {
    this.#control = new Int32Array(memory, 0, controlBytes / Int32Array.BYTES_PER_ELEMENT);
    this.#bytes = Buffer.from(memory, controlBytes);
    this.#view = new DataView(memory, controlBytes);
    this.#capacity = this.#bytes.length - recordMaxBytes;
  }

  /** Returns false if the queue is full. */
  add(code: string, link: VisitedLink, peerAddress: string, head: RequestHead): boolean {
    const control = this.#control;
    const start = Atomics.load(control, writeAt);
    const unread = Atomics.load(control, readAt);
    // Equal positions mean an empty queue, so the writer must never catch up with the reader, even when it wraps
    // around.
    const limit = unread > start ? unread : unread === 0 ? this.#capacity : Infinity;
    if (start + recordMaxBytes >= limit) return false;

    const view = this.#view;
    view.setFloat64(start, seriesRevision(link), true);
    view.setUint32(start + 16, link.ruleUrl === undefined ? 0 : ruleIdOf(link.ruleUrl), true);
    view.setUint32(start + 20, ruleIdOf(link.url), true);
    view.setUint32(start + 24, link.linkUrl === undefined ? 0 : ruleIdOf(link.linkUrl), true);
    let at = this.#writeText(code, start + recordHeaderBytes, start + 8);
    at = this.#writeText(link.creatorId, at, start + 10);
    view.setUint8(start + 30, link.reportClicks === true ? 1 : 0);
    if (link.reportClicks === true) at = this.#writeText(link.externalId ?? '', at, start + 28);
    at = aligned(this.#writeText(peerAddress, at, start + 12));
    view.setUint16(start + 14, head.end - head.start, true);
    const isWhole = head.start === 0 && head.end === head.bytes.length;
    this.#bytes.set(isWhole ? head.bytes : head.bytes.subarray(head.start, head.end), at);
    at += head.end - head.start;

    Atomics.store(control, writeAt, at >= this.#capacity ? 0 : at);
    if (Atomics.load(control, readerIsWaiting) === 1) {
      Atomics.store(control, readerIsWaiting, 0);
      Atomics.notify(control, readerIsWaiting);
    }
    return true;
  }

  /** Removes and returns the oldest visit. */
  take(): Visit | undefined {
    const start = Atomics.load(this.#control, readAt);
    if (start === Atomics.load(this.#control, writeAt)) return undefined;
    let at = start + recordHeaderBytes;
    const text = (lengthAt: number, encoding: 'utf8' | 'latin1', from = at): string =>
      this.#bytes.toString(encoding, from, (at = from + this.#view.getUint16(start + lengthAt, true)));
    const reportClicks = this.#view.getUint8(start + 30) === 1 || undefined;
    const visit = {
      createRevision: this.#view.getFloat64(start, true),
      ruleId: this.#view.getUint32(start + 16, true),
      destinationId: this.#view.getUint32(start + 20, true),
      linkUrlId: this.#view.getUint32(start + 24, true),
      code: text(8, 'utf8'),
      creatorId: text(10, 'utf8'),
      reportClicks,
      externalId: reportClicks && (text(28, 'utf8') || undefined),
      peerAddress: text(12, 'utf8'),
      head: text(14, 'latin1', aligned(at)),
    };
    Atomics.store(this.#control, readAt, at >= this.#capacity ? 0 : at);
    return visit;
  }

  get isHalfFull(): boolean {
    const used = Atomics.load(this.#control, writeAt) - Atomics.load(this.#control, readAt);
    return (used < 0 ? used + this.#capacity : used) >= this.#capacity / 2;
  }

  get isEmpty(): boolean {
    return Atomics.load(this.#control, readAt) === Atomics.load(this.#control, writeAt);
  }

  /** Resolves when the queue is not empty. */
  async whenReadable(): Promise<void> {
    const control = this.#control;
    Atomics.store(control, readerIsWaiting, 1);
    if (this.isEmpty) await Atomics.waitAsync(control, readerIsWaiting, 1).value;
  }

  /**
   * Writes a string and its length, and returns the position after the string. For short ASCII strings, a loop is
   * faster than a call into Node.js.
   */
  #writeText(text: string, at: number, lengthAt: number): number {
    let length = 0;
    for (let unit = 0; length < text.length && (unit = text.charCodeAt(length)) < 0x80; length++)
      this.#bytes[at + length] = unit;
    if (length < text.length) length = this.#bytes.write(text, at);
    this.#view.setUint16(lengthAt, length, true);
    return at + length;
  }
}

/** Returns a request head with one character per byte. */
export function textOf({ bytes, start, end }: RequestHead): string {
  return bytes.toString('latin1', start, end);
}
