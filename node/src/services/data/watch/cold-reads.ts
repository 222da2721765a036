// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { PointRow } from '../../../core/statemachine/rows/keys.ts';
import { pointId } from '../../../core/statemachine/rows/point-id.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { Change } from './changes.ts';

type ReadPoint = (point: PointRow) => Promise<Change>;

interface WaitingRead {
  readonly point: PointRow;
  readonly sinceMs: number;
  readonly outcome: PromiseWithResolvers<Change>;
}

const concurrencyMax = 64;
/** A read still queued after this long is rejected, because the object store is probably unresponsive. */
const waitMaxMs = 5000;

/** Reads cold rows individually, so that one slow chunk does not delay the others. */
export class ColdReads {
  readonly #readPoint: ReadPoint;
  readonly #clock: Clock;
  /** In arrival order. */
  readonly #waiting = new Map<string, WaitingRead>();
  readonly #running = new Set<string>();

  constructor(readPoint: ReadPoint, clock: Clock) {
    this.#readPoint = readPoint;
    this.#clock = clock;
  }

  /** Resolves with the row's state as of this call or later. Concurrent callers share one read. @throws ServiceError */
  async read(point: PointRow): Promise<Change> {
    const id = pointId(point);
    const known = this.#waiting.get(id);
    if (known !== undefined) return known.outcome.promise;
    const read = { point, sinceMs: this.#clock.monotonicMs(), outcome: Promise.withResolvers<Change>() };
    this.#waiting.set(id, read);
    this.#startSome();
    return read.outcome.promise;
  }

  #startSome(): void {
    for (const [id, read] of this.#waiting) {
      if (this.#running.size >= concurrencyMax) return;
      // Do not share a read that is already in flight, because it may have started before the change that these callers
      // are waiting for.
      if (this.#running.has(id)) continue;
      this.#waiting.delete(id);
      if (this.#clock.monotonicMs() - read.sinceMs > waitMaxMs)
        read.outcome.reject(
          new ServiceError('overloaded', 'too many watches are waiting for the object store; try again'),
        );
      else void this.#run(id, read);
    }
  }

  async #run(id: string, { point, outcome }: WaitingRead): Promise<void> {
    this.#running.add(id);
    try {
      outcome.resolve(await this.#readPoint(point));
    } catch (error) {
      outcome.reject(error);
    }
    this.#running.delete(id);
    this.#startSome();
  }
}
