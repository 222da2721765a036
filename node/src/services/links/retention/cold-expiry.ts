// SPDX-License-Identifier: Apache-2.0
// Collects the links that expire in a chunk, which the engine's collection does not see. The leader of a shard reads the
// part of the expiry index that has become due since its last round, so the work does not depend on the size of the
// chunks. It keeps that position only in memory: a new leader starts at the beginning, where it finds only tombstones.
import { assert } from '@shortlink/common/assert.ts';
import { emptyBytes } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { areLinksHeld } from '../../../core/cluster/retention-hold.ts';
import type { ReadOp } from '../../../core/statemachine/reads/base/reads.ts';
import { expiryIndexSuffix } from '../../../core/statemachine/rows/keys.ts';
import { readWithin } from '../../../ports/deadline.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import type { JobScheduler } from '../../shared/leader-jobs.ts';
import { ledShards } from '../../shared/leader-jobs.ts';
import { failureOf } from '../../shared/result-errors.ts';

/** Rounds overlap by this much, because the shard's time can be behind this node's clock. */
const overlapMs = 600_000;
/** The leader attaches a link and its history to each command. */
const commandsPerProposal = 8;
const timeoutMs = 30_000;

export class ColdExpiry {
  readonly #dependencies: ServiceDependencies;
  readonly #jobs: JobScheduler;
  readonly #holdLinksAfterMs: number | undefined;
  /** For each shard, the time before which all of its expired links are collected. */
  readonly #doneUntilMs = new Map<ShardId, number>();

  constructor(dependencies: ServiceDependencies, jobs: JobScheduler, holdLinksAfterMs?: number) {
    this.#dependencies = dependencies;
    this.#jobs = jobs;
    this.#holdLinksAfterMs = holdLinksAfterMs;
  }

  /** @throws ServiceError */
  async round(): Promise<void> {
    const led = await ledShards(this.#dependencies);
    for (const shard of this.#doneUntilMs.keys()) if (!led.includes(shard)) this.#doneUntilMs.delete(shard);
    for (const shard of led) await this.#jobs.attempt('coldExpiry', async () => this.#collect(shard));
  }

  async #collect(shard: ShardId): Promise<void> {
    const { shards, clock } = this.#dependencies;
    const startedMs = Math.floor(clock.nowMs());
    if ((this.#doneUntilMs.get(shard) ?? 0) > startedMs) this.#doneUntilMs.delete(shard);
    let gte: Uint8Array | undefined = expiryIndexSuffix(this.#doneUntilMs.get(shard) ?? 0, emptyBytes);
    while (gte !== undefined) {
      if (this.#jobs.isStopped || areLinksHeld(shards.map(), clock.nowMs(), this.#holdLinksAfterMs)) return;
      const read: ReadOp = { type: 'uncollected', gte };
      const [page] = await shards.read(shard, [read], readWithin(clock, timeoutMs));
      assert(page?.kind === 'uncollected', 'a read of uncollected links returns them');
      if (page.codes.length > 0) await this.#expire(shard, page.codes);
      gte = page.next;
    }
    this.#doneUntilMs.set(shard, Math.max(0, startedMs - overlapMs));
  }

  async #expire(shard: ShardId, codes: readonly string[]): Promise<void> {
    const { shards, clock } = this.#dependencies;
    const commands = codes.map((code) => ({ type: 'expireLink', code }) as const);
    while (commands.length > 0 && !this.#jobs.isStopped) {
      const results = await shards.write(shard, commands.splice(0, commandsPerProposal), readWithin(clock, timeoutMs));
      const failure = results.find(({ kind }) => kind !== 'collected' && kind !== 'nothing');
      if (failure !== undefined) throw failureOf(failure);
    }
  }
}
