// SPDX-License-Identifier: Apache-2.0
import type { StreamHead } from '../../src/core/statemachine/rows/stream-head.ts';
import type { Retention } from '../../src/core/statemachine/rows/stream-retention.ts';

/** How wrong the time of a shard may be: two clocks that are as wrong as they may be (`clock.maxJumpMs`). */
const errorUs = 20_000_000;
const second = 1_000_000;
/** A message may stay this much longer than its limit says (`docs/spec/streams.md`). */
const delay = 1 / 16;

/** Knows the limits of a stream, and judges which messages must be there. */
export class StreamLimits {
  #asked: Partial<Retention> = {};
  #set: Partial<Retention> = {};

  /** Call it once for a stream, before the limit is set. */
  asks(retention: Partial<Retention>): void {
    this.#asked = retention;
  }

  wasSet(): void {
    this.#set = this.#asked;
  }

  /** Returns whether messages before `head.first` may be gone, the last of which was sent at `sentUs`. */
  mayEnd({ first, next, rewinds }: StreamHead, sentUs: number | undefined, nowUs: number): boolean {
    const { messages = Infinity, seconds = Infinity } = this.#asked;
    if (next - first >= messages || rewinds.length > 0) return true;
    return seconds < Infinity && (sentUs === undefined || nowUs - sentUs >= seconds * second - errorUs);
  }

  /** Returns why the first message, which was there at `knownUs`, must have been gone at a time; undefined if it may be there. */
  overdue({ first, next, rewinds }: StreamHead, knownUs: number | undefined, atUs: number): string | undefined {
    const { messages = Infinity, seconds = Infinity } = this.#set;
    if (rewinds.length === 0 && next - first > messages) return `only ${messages} messages are kept of ${next - first}`;
    const ageUs = atUs - (knownUs ?? atUs);
    if (first === next || ageUs <= seconds * second * (1 + delay) + errorUs) return undefined;
    return `it is ${Math.round(ageUs / second)} s old, and messages are kept for ${seconds} s`;
  }
}
