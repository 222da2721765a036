// SPDX-License-Identifier: Apache-2.0
// Writes a large message's value to a hidden stream, with several parts in flight.
import { toHex } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { partsName } from '../../../../core/statemachine/rows/message-parts.ts';
import type { MessageParts } from '../../../../core/statemachine/rows/message-parts.ts';
import type { Timers } from '../../../../ports/clock.ts';
import type { Caller, ServiceDependencies } from '../../../shared/dependencies.ts';
import { appendPart } from './hidden-streams.ts';
import { withMinimumRate } from './minimum-rate.ts';
import { splitIntoParts } from './split-parts.ts';
import type { Pieces } from './split-parts.ts';

export interface RunningHash {
  update(bytes: Uint8Array): unknown;
  digest(): Uint8Array;
}

export interface PartsTools extends ServiceDependencies {
  readonly timers: Timers;
  readonly newSha256: () => RunningHash;
  readonly maxMessageBytes: number;
}

export const partBytes = 256 * 1024;
/**
 * The maximum number of parts in flight. An upload buffers these parts plus one more. Other writes to the shard queue
 * behind the parts in flight, and having more than two in flight does not speed up an upload within a region.
 */
const inFlightMax = 2;

/** Writes all parts. On failure, the caller must free the parts already written. */
export async function writeParts(
  tools: PartsTools,
  { stream, id, pieces }: { readonly stream: string; readonly id: string; readonly pieces: Pieces },
  actor: Caller | undefined,
): Promise<MessageParts> {
  const parts = new InFlightParts(tools, partsName(stream, id), actor);
  const hash = tools.newSha256();
  let bytes = 0;
  try {
    for await (const part of splitIntoParts(withMinimumRate(pieces, tools), partBytes)) {
      bytes += part.length;
      if (bytes > tools.maxMessageBytes) throw tooLarge(tools.maxMessageBytes);
      hash.update(part);
      await parts.add(part);
    }
  } finally {
    await parts.settled();
  }
  parts.check();
  return { id, bytes, sha256: hash.digest() };
}

export function newPartsId({ random }: ServiceDependencies): string {
  return toHex(random.bytes(16));
}

export function tooLarge(maxBytes: number, bytes?: bigint): ServiceError {
  const limit = `message must be at most ${maxBytes} bytes (streams.maxMessageBytes)`;
  return new ServiceError('tooLarge', bytes === undefined ? limit : `${limit}, got ${bytes}`);
}

class InFlightParts {
  readonly #tools: ServiceDependencies;
  readonly #name: string;
  readonly #actor: Caller | undefined;
  readonly #inFlight = new Set<Promise<void>>();
  #last: Promise<void> = Promise.resolve();
  #count = 0;
  #failure: { readonly error: unknown } | undefined;

  constructor(tools: ServiceDependencies, name: string, actor: Caller | undefined) {
    this.#tools = tools;
    this.#name = name;
    this.#actor = actor;
  }

  /** Resolves when another part can be added. @throws the error of an earlier part */
  async add(value: Uint8Array): Promise<void> {
    this.check();
    const number = ++this.#count;
    const work = this.#append(number, value, this.#last)
      .catch((error: unknown) => void (this.#failure ??= { error }))
      .finally(() => this.#inFlight.delete(work));
    this.#last = work;
    this.#inFlight.add(work);
    // The first part creates the stream.
    if (number === 1) await work;
    else if (this.#inFlight.size >= inFlightMax) await Promise.race(this.#inFlight);
  }

  async settled(): Promise<void> {
    await Promise.all(this.#inFlight);
  }

  check(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  /**
   * Appends one part. Parts can be reordered in flight, so a part that arrives before its predecessor is sent again
   * after the predecessor has been appended.
   */
  async #append(number: number, value: Uint8Array, before: Promise<void>): Promise<void> {
    let { verdict, next } = await appendPart(this.#tools, this.#name, { number, value }, this.#actor);
    if (verdict === 'expected' && next < number) {
      await before;
      ({ verdict, next } = await appendPart(this.#tools, this.#name, { number, value }, this.#actor));
    }
    if (verdict !== 'done')
      throw new ServiceError('unavailable', 'the upload expired before it completed; send the message again');
  }
}
