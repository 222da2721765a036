// SPDX-License-Identifier: Apache-2.0
import type { StreamHead } from '../../src/core/statemachine/rows/stream-head.ts';
import type { Retention } from '../../src/core/statemachine/rows/stream-retention.ts';

/** The maximum error in a shard's time. It is twice the allowed clock error (`clock.maxJumpMs`). */
const errorUs = 20_000_000;
const second = 1_000_000;
/** A message may outlive its retention period by this fraction of the period (`docs/spec/streams.md`). */
const delay = 1 / 16;

/** Tracks a stream's retention limits, and decides which messages must or must not exist. */
export class StreamLimits {
  #requested: Partial<Retention> = {};
  #set: Partial<Retention> = {};

  /** Records the requested retention limits. Call this once per stream, before the limits are set. */
  requested(retention: Partial<Retention>): void {
    this.#requested = retention;
  }

  wasSet(): void {
    this.#set = this.#requested;
  }

  /**
   * Returns whether a retention limit could have removed the messages before `head.first`. `sentUs` is the send time of
   * the last removed message.
   */
  mayHaveRemoved({ first, next, rewinds }: StreamHead, sentUs: number | undefined, nowUs: number): boolean {
    const { messages = Infinity, seconds = Infinity } = this.#requested;
    if (next - first >= messages || rewinds.length > 0) return true;
    return seconds < Infinity && (sentUs === undefined || nowUs - sentUs >= seconds * second - errorUs);
  }

  /**
   * If a retention limit should have removed the first message by `atUs`, returns the reason. Otherwise, returns
   * undefined. `knownUs` is the time at which the message was first observed.
   */
  overdue({ first, next, rewinds }: StreamHead, knownUs: number | undefined, atUs: number): string | undefined {
    const { messages = Infinity, seconds = Infinity } = this.#set;
    if (rewinds.length === 0 && next - first > messages)
      return `the stream has ${next - first} messages and its limit is ${messages}`;
    const ageUs = atUs - (knownUs ?? atUs);
    if (first === next || ageUs <= seconds * second * (1 + delay) + errorUs) return undefined;
    return `it is ${Math.round(ageUs / second)} s old, and messages are kept for ${seconds} s`;
  }
}
