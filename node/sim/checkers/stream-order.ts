// SPDX-License-Identifier: Apache-2.0
import type { Producer } from '../../src/core/statemachine/commands/streams/append-command.ts';
import type { Invariant } from './invariants.ts';

/**
 * Messages that a client sends together. Message texts are unique within a run, so the text of a message identifies its
 * batch.
 */
export interface SentBatch {
  readonly texts: readonly string[];
  readonly sentUs: number;
  readonly expected?: number | undefined;
  /** The stream fence that the writer holds. */
  readonly fence?: number | undefined;
  readonly producer?: Producer | undefined;
}

export interface PlacedMessage {
  readonly number: number;
  readonly text: string;
  readonly batch: SentBatch;
}

export interface OrderProblem {
  readonly breaks: Invariant;
  readonly message: string;
}

/**
 * Checks the order of a stream's messages. A message from a fenced-out writer must not follow a message from a newer
 * writer. Each producer's batches must be ordered by their sequence numbers. `fences` maps each fence to the position
 * at which that fence was set.
 */
export function orderProblem(
  messages: readonly PlacedMessage[],
  fences: ReadonlyMap<number, number>,
): OrderProblem | undefined {
  const lastByProducer = new Map<string, Producer>();
  let held = 0;
  for (const { number, text, batch } of messages) {
    const { fence, producer } = batch;
    for (const [set, at] of fences) if (at <= number) held = Math.max(held, set);
    if (fence !== undefined && fence < held)
      return {
        breaks: 'stream conditions',
        message: `message ${number} (${text}) was accepted with fence ${fence} after the newer fence ${held} was set`,
      };
    held = Math.max(held, fence ?? 0);
    if (producer === undefined) continue;
    const last = lastByProducer.get(producer.id) ?? producer;
    lastByProducer.set(producer.id, producer);
    const where = `message ${number} (${text}) is stored after a later batch (${last.sequence} in epoch ${last.epoch})`;
    if (producer.epoch < last.epoch) return { breaks: 'stream conditions', message: where };
    if (producer.epoch === last.epoch && producer.sequence < last.sequence)
      return { breaks: 'stream order', message: where };
  }
  return undefined;
}
