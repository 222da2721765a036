// SPDX-License-Identifier: Apache-2.0
import { coldRoundsMax } from '../../core/statemachine/reads/base/cold-overlay.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ColdTier } from '../../ports/cold-tier.ts';
import type { ForwardStatus } from '../../ports/peers.ts';
import type { KnownCold, ColdCheck } from '../machines/machine.ts';
import { errorPayload } from '../wire/respond.ts';
import type { Respond } from '../wire/respond.ts';
import type { Replica } from './replica.ts';

/** Limits the requests waiting for the cold tier, so that a slow object store cannot exhaust memory. */
const maxWaiting = 10_000;

/** How long a batch of writes from several clients waits for a chunk lookup that only some of the writes need. */
const sharedLookupTimeoutMs = 100;

export type CheckOutcome =
  | { readonly kind: 'complete'; readonly payload: Uint8Array }
  | { readonly kind: 'failed'; readonly status: ForwardStatus; readonly message: string };

export interface ColdRead {
  readonly payload: Uint8Array;
  /** If true, the read does not wait for chunks. */
  readonly isHot: boolean;
  readonly isStale?: boolean;
  readonly deadlineMs: number;
  /** Returns the time used for expiry checks, or 0 while the clock is untrusted. */
  readonly nowMs: () => number;
}

/**
 * Looks up links and keys in chunks, for writes that are about to be proposed and for reads that the engine serves
 * itself. Applying an entry cannot wait for a chunk, so the leader performs a write's lookups first and includes the
 * results in the command.
 */
export class ColdChecks {
  readonly #coldTier: ColdTier;
  readonly #clock: Clock;
  #waiting = 0;

  constructor(coldTier: ColdTier, clock: Clock) {
    this.#coldTier = coldTier;
    this.#clock = clock;
  }

  run(check: ColdCheck, deadlineMs: number, done: (outcome: CheckOutcome) => void): void {
    if (this.#waiting >= maxWaiting) return done(tooMany);
    void this.#counted(this.#complete(check, deadlineMs)).then(done);
  }

  read(replica: Replica, read: ColdRead, reply: Respond): void {
    const outcome = replica.machine.read(read.payload, read.nowMs(), read.isHot ? 'none' : undefined, read.isStale);
    if (outcome.kind === 'refused') return reply('refused', errorPayload(outcome.message));
    if (outcome.kind === 'answer') return reply('ok', outcome.payload);
    if (this.#waiting >= maxWaiting) return reply(tooMany.status, errorPayload(tooMany.message));
    void this.#counted(this.#continueRead(replica, read, outcome)).then((end) =>
      end.kind === 'complete' ? reply('ok', end.payload) : reply(end.status, errorPayload(end.message)),
    );
  }

  async #counted(work: Promise<CheckOutcome>): Promise<CheckOutcome> {
    this.#waiting++;
    return work.finally(() => this.#waiting--);
  }

  /**
   * Runs lookups until the request is complete. If the chunk set changes afterwards, the entry is rejected when it is
   * applied, and the gateway retries.
   */
  async #complete(first: ColdCheck, deadlineMs: number): Promise<CheckOutcome> {
    const { fallback } = first;
    for (let check = first; ;) {
      const leftMs = this.#leftMs(deadlineMs);
      const reply = await this.#coldTier.query(
        check.query,
        fallback === undefined ? leftMs : Math.min(leftMs, sharedLookupTimeoutMs),
      );
      if (reply.kind !== 'found' && fallback !== undefined) return { kind: 'complete', payload: fallback };
      if (reply.kind !== 'found') return failed(reply.kind === 'stale' ? stale : reply.message);
      const next = check.complete(reply.found);
      if (next instanceof Uint8Array) return { kind: 'complete', payload: next };
      check = next;
    }
  }

  async #continueRead(
    replica: Replica,
    read: ColdRead,
    first: { readonly known: KnownCold; readonly query: ColdCheck['query'] },
  ): Promise<CheckOutcome> {
    let { known, query } = first;
    for (let round = 0; round <= coldRoundsMax; round++) {
      const reply = await this.#coldTier.query(query, this.#leftMs(read.deadlineMs));
      if (reply.kind === 'unavailable') return failed(reply.message);
      if (reply.kind === 'found') known.overlay.add(query.needs, reply.found);
      if (!replica.healthy) return failed('the replica stopped serving because its state diverged from the leader’s');
      // Repeat the read with the cold rows. The replica may have applied more entries in the meantime, which is safe:
      // its state still includes every entry that the read waited for.
      const outcome = replica.machine.read(read.payload, read.nowMs(), known, read.isStale);
      if (outcome.kind === 'answer') return { kind: 'complete', payload: outcome.payload };
      if (outcome.kind === 'refused') return { kind: 'failed', status: 'refused', message: outcome.message };
      ({ known, query } = outcome);
    }
    return failed('the read exceeds the per-request limit on cold rows');
  }

  #leftMs(deadlineMs: number): number {
    return Math.max(1, deadlineMs - this.#clock.monotonicMs());
  }
}

const stale = 'the shard’s chunks changed during the request';

const tooMany = {
  kind: 'failed',
  status: 'overloaded',
  message: 'too many requests are waiting for the object store; retry with backoff',
} as const;

function failed(message: string): CheckOutcome {
  return { kind: 'failed', status: 'unavailable', message };
}
