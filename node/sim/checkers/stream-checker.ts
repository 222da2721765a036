// SPDX-License-Identifier: Apache-2.0
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import type { StreamResult } from '../../src/core/statemachine/results/stream-result.ts';
import type { StreamHead } from '../../src/core/statemachine/rows/stream-head.ts';
import { numberAfter } from '../../src/core/statemachine/rows/stream-retention.ts';
import type { NumberedMessage, StreamPage } from '../../src/services/data/streams/stream-page.ts';
import { StreamLimits } from './stream-limits.ts';
import { orderProblem } from './stream-order.ts';
import type { SentBatch } from './stream-order.ts';
import type { Violations } from './violations.ts';

/** What the clients knew about a stream when a request started. The response must not reflect an older state. */
export interface Observation {
  readonly tail: number;
  readonly first: number;
  readonly erased: number;
  readonly atUs: number;
}

/** A request to trim a stream. */
export interface Trim {
  number: number;
}

/** Skips the gaps that restores have left at a number. Their messages are lost, although a client may have seen them. */
function afterGaps(head: StreamHead, number: number): number {
  const gap = head.rewinds.find((one) => one.next <= number && number < numberAfter(one));
  return gap === undefined ? number : afterGaps(head, numberAfter(gap));
}

/**
 * Checks one stream against its clients' requests and responses. The model is based on S2 (tail, content, fence), and
 * the rules for readers are based on Maelstrom's `kafka` workload. The model and the rules hold regardless of how many
 * nodes fail, so a client may use any node.
 */
export class StreamChecker {
  readonly limits = new StreamLimits();
  readonly #name: string;
  readonly #violations: Violations;
  readonly #nowUs: () => number;
  readonly #batches = new Map<string, SentBatch>();
  readonly #rejected = new Set<SentBatch>();
  readonly #texts = new Map<number, string>();
  readonly #numbers = new Map<string, number>();
  /**
   * The time at which a client first observed each sequence number. It gives a lower bound on the message's age. The
   * send time gives no such bound, because a message may be accepted long after it was sent.
   */
  readonly #knownSinceUs = new Map<number, number>();
  /** The highest tail that a client has observed. The tail is the sequence number of the next message. */
  #tail = 1;
  #first = 1;
  readonly #cuts: Trim[] = [];
  readonly #erasing = new Set<number>();
  readonly #erased: number[] = [];
  /** The sequence number at which each fence was set. */
  readonly #fences = new Map<number, number>();

  constructor(name: string, violations: Violations, nowUs: () => number) {
    this.#name = name;
    this.#violations = violations;
    this.#nowUs = nowUs;
  }

  get tail(): number {
    return this.#tail;
  }

  /** Captures what the clients currently know. Call this before any request whose response must not be stale. */
  observe(): Observation {
    return { tail: this.#tail, first: this.#first, erased: this.#erased.length, atUs: this.#nowUs() };
  }

  sends(batch: SentBatch): void {
    for (const text of batch.texts) this.#batches.set(text, batch);
  }

  /**
   * Records a successful append. `observation` was taken before the request was sent. Pass undefined if an earlier
   * attempt of the append may have taken effect.
   */
  wrote(batch: SentBatch, { first }: StreamResult, observation: Observation | undefined): void {
    const { texts, expected } = batch;
    for (const [i, text] of texts.entries()) this.#place(first + i, text);
    if (expected !== undefined && first !== expected)
      this.#report('stream conditions', `an append expected the number ${expected}, but was assigned ${first}`);
    if (observation !== undefined && first < observation.tail)
      this.#report(
        'stream order',
        `${texts[0]} was assigned the number ${first}, although the stream had already reached ${observation.tail}`,
      );
    this.#tail = Math.max(this.#tail, first + texts.length);
  }

  /**
   * Records a rejected batch. Call this only if every attempt to write the batch received a response. `isRight` reports
   * whether the rejection was justified.
   */
  rejected(batch: SentBatch, { verdict, next }: StreamResult, isRight: boolean): void {
    this.#rejected.add(batch);
    const [text = ''] = batch.texts;
    if (!isRight)
      this.#report('stream conditions', `${text} was wrongly rejected: ${verdict}, with next number ${next}`);
    const number = this.#numbers.get(text);
    if (number !== undefined) this.#report('stream conditions', `${text} was rejected but has the number ${number}`);
  }

  trimming(number: number): Trim {
    const cut = { number };
    this.#cuts.push(cut);
    return cut;
  }

  wasTrimmed(cut: Trim, { verdict, next }: StreamResult): void {
    cut.number = verdict === 'done' ? Math.min(cut.number, next) : 0;
    this.#first = Math.max(this.#first, cut.number);
    this.#tail = Math.max(this.#tail, next);
  }

  erasing(number: number): void {
    this.#erasing.add(number);
  }

  wasErased(number: number): void {
    this.#erased.push(number);
  }

  fenced(fence: number, { next }: StreamResult): void {
    this.#fences.set(fence, next);
    this.#tail = Math.max(this.#tail, next);
  }

  /**
   * Forgets the messages that may have been lost when the cluster was destroyed. A message must survive only if it was
   * already known when `observation` was taken.
   */
  rewound(observation: Observation): void {
    this.#tail = observation.tail;
    if (observation.tail > 1) return;
    // The whole stream may have been lost, in which case a new stream with the same name starts at number 1.
    this.#texts.clear();
    this.#numbers.clear();
    this.#knownSinceUs.clear();
  }

  /** Checks a response that says that the stream does not exist. */
  isMissing(observation: Observation): void {
    if (observation.tail > 1 && this.#cuts.every(({ number }) => number < observation.tail))
      this.#report('retained messages', 'a read reported that the stream does not exist');
  }

  /**
   * Checks a page of messages. `observation` was taken before the request was sent. Pass undefined if the page may be
   * the result of another client's earlier request.
   */
  recordPage({ head, messages, next }: StreamPage, from: number, observation: Observation | undefined): void {
    const start = Math.max(from, head.first);
    this.#checkFirst(head);
    if (observation !== undefined) this.#checkFreshness(head, messages, observation);
    const numbers = new Set(messages.map(({ number }) => number));
    if (numbers.size < messages.length || messages.some(({ number }) => number < start || number >= next))
      this.#report(
        'stream order',
        `the page from ${start} to ${next} repeats a number or exceeds its range: ${[...numbers].join()}`,
      );
    for (let number = start; number < next; number++) {
      const rewind = head.rewinds.find((one) => one.next <= number && number < numberAfter(one));
      if (rewind !== undefined) number = numberAfter(rewind) - 1;
      else if (!numbers.has(number) && !this.#erasing.has(number))
        this.#report(
          'retained messages',
          `${number} (${this.#texts.get(number)}) is missing from the page from ${start} to ${next}`,
        );
    }
    for (const { number, value } of messages) this.#place(number, fromUtf8(value));
    this.#tail = Math.max(this.#tail, head.next);
  }

  /** Checks the properties that can be verified only on the whole stream. */
  verify(): void {
    const messages = [...this.#texts]
      .sort(([a], [b]) => a - b)
      .flatMap(([number, text]) => {
        const batch = this.#batches.get(text);
        return batch === undefined ? [] : [{ number, text, batch }];
      });
    const problem = orderProblem(messages, this.#fences);
    if (problem !== undefined) this.#report(problem.breaks, problem.message);
  }

  /** Only a trim or a retention limit may remove messages from the start of a stream. */
  #checkFirst(head: StreamHead): void {
    const cut = Math.max(1, ...this.#cuts.map(({ number }) => number));
    if (head.first <= cut || this.limits.mayHaveRemoved(head, this.#sentUs(head.first - 1), this.#nowUs())) return;
    this.#report(
      'retained messages',
      `messages before ${head.first} are missing, but the stream was only trimmed to ${cut}`,
    );
  }

  #checkFreshness(head: StreamHead, messages: readonly NumberedMessage[], observation: Observation): void {
    if (head.next < observation.tail)
      this.#report(
        'stream order',
        `a read reported ${head.next} as the next number, but an earlier response had already reported ${observation.tail}`,
      );
    const deleted = new Set(this.#erased.slice(0, observation.erased));
    const late = messages.find(({ number }) => number < observation.first || deleted.has(number));
    if (late !== undefined) this.#report('deleted messages', `message ${late.number} was read after its deletion`);
    const first = afterGaps(head, head.first);
    const old = this.limits.overdue({ ...head, first }, this.#knownSinceUs.get(first), observation.atUs);
    if (old !== undefined) this.#report('deleted messages', `message ${first} is still readable, although ${old}`);
  }

  #sentUs(number: number): number | undefined {
    return this.#batches.get(this.#texts.get(number) ?? '')?.sentUs;
  }

  #place(number: number, text: string): void {
    const existing = this.#texts.get(number) ?? text;
    if (existing !== text)
      this.#report('stream numbers', `the number ${number} was assigned to both ${existing} and ${text}`);
    const known = this.#numbers.get(text) ?? number;
    if (known !== number)
      this.#report('messages once', `${text} was stored twice, with the numbers ${known} and ${number}`);
    this.#texts.set(number, text);
    if (!this.#knownSinceUs.has(number)) this.#knownSinceUs.set(number, this.#nowUs());
    this.#numbers.set(text, number);
    const batch = this.#batches.get(text);
    if (batch === undefined) this.#report('stream numbers', `${text} was never sent, but has the number ${number}`);
    else if (this.#rejected.has(batch))
      this.#report('stream conditions', `${text} was rejected but has the number ${number}`);
  }

  #report(property: Parameters<Violations['add']>[0], message: string): void {
    this.#violations.add(property, `${this.#name}: ${message}`);
  }
}
