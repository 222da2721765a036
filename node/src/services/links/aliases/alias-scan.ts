// SPDX-License-Identifier: Apache-2.0
// Records the aliases that may lack a record: those of a cluster that was formed without alias records, and those of a
// restored cluster, whose shards may differ in age. The node that leads the first shard reads all links once, and stores
// its position. Writing a record twice is harmless, so the leader may change at any time. The same pass records external
// IDs, which a restore can also leave without records.
import { compareBytes, keyAfter, utf8 } from '@shortlink/common/bytes.ts';
import { readWithin } from '../../../ports/deadline.ts';
import { newRecordStore, unlessChanged } from '../../records/records.ts';
import { progressId, progressRecords } from '../../records/scan-progress.ts';
import type { Progress } from '../../records/scan-progress.ts';
import { readStates } from '../../shared/code-holders.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { JobScheduler, ledShards } from '../../shared/leader-jobs.ts';
import type { JobTools } from '../../shared/leader-jobs.ts';
import { readLinkRange } from '../../shared/link-range.ts';
import { recordExternalIds } from '../external-ids/id-claims.ts';
import { recordAliases } from './alias-records.ts';

/** For this long after the first scan starts, a node with an outdated map may write an alias without a record. */
const settleMs = 60_000;
const roundIntervalMs = 1000;
/** How often the other nodes check whether they have become the leader. */
const followerIntervalMs = 10_000;
/** Limits the scan to 50,000 links per second, or five times as many if the shards apply the sieve. */
const defaultPagesPerRound = 50;
const timeoutMs = 30_000;
const sieve = { kind: 'recorded', values: [] } as const;

export class AliasScan {
  readonly #tools: ServiceDependencies & JobTools;
  readonly #jobs: JobScheduler;
  readonly #pagesPerRound: number;
  /** The monotonic time of the next check whether this node is the leader. */
  #nextCheckMs = -Infinity;

  constructor(tools: ServiceDependencies & JobTools, pagesPerRound = defaultPagesPerRound) {
    this.#tools = tools;
    this.#pagesPerRound = pagesPerRound;
    this.#jobs = new JobScheduler(tools);
    this.#jobs.repeat('aliasScan', async () => this.round(), roundIntervalMs);
  }

  stop(): void {
    this.#jobs.stop();
  }

  /** Scans the next links, if a scan is due. @throws ServiceError */
  async round(): Promise<void> {
    const { shards, clock } = this.#tools;
    if (this.#jobs.isStopped || clock.monotonicMs() < this.#nextCheckMs || shards.map() === undefined) return;
    const { policy, shards: all } = currentMap(shards);
    const rebuilds = policy.rebuilt?.count ?? 0;
    if (rebuilds === policy.aliasRecordRebuilds) return this.#finish();
    if (!(await ledShards(this.#tools)).some((id) => id === all[0]?.id)) {
      this.#nextCheckMs = clock.monotonicMs() + followerIntervalMs;
      return;
    }
    const store = newRecordStore(this.#tools, progressRecords);
    const { value: stored, revision: ifRevision = 0 } =
      (await store.get(progressId, readWithin(clock, timeoutMs))) ?? {};
    const nowMs = Math.floor(clock.nowMs());
    const startedAtMs = policy.aliasRecordRebuilds === undefined ? nowMs : undefined;
    let progress: Progress =
      stored?.rebuilds === rebuilds ? stored : { rebuilds, after: '', startedAtMs, isComplete: false };
    if (progress.startedAtMs !== undefined && Math.abs(nowMs - progress.startedAtMs) >= settleMs)
      progress = { rebuilds, after: '', isComplete: progress.isComplete };
    if (progress.after === undefined) {
      if (progress.startedAtMs === undefined) this.#finish();
      return;
    }
    const after = await this.#scan(progress.after);
    const advanced = { ...progress, after, isComplete: progress.isComplete || after === undefined };
    // A former leader must not move the position back, because its successor stops permanently at the end.
    await unlessChanged(store.put(progressId, advanced, { ...readWithin(clock, timeoutMs), ifRevision }));
  }

  #finish(): void {
    // A stopped scheduler no longer reports its round, so an earlier failure would remain a health problem.
    this.#tools.onRound?.('aliasScan', undefined);
    this.stop();
  }

  /** Returns the new position. It is a code, so it stays valid when shards split or merge. */
  async #scan(start: string): Promise<string | undefined> {
    const { shards, clock } = this.#tools;
    let after = start;
    let pages = 0;
    for (const { id, end } of currentMap(shards).shards) {
      if (end !== undefined && compareBytes(end, keyAfter(utf8(after))) <= 0) continue;
      for (;;) {
        const options = readWithin(clock, timeoutMs);
        const page = await readLinkRange(shards, { shard: id, after, sieve }, options);
        const removedCodes = page.removed.map(({ code }) => code);
        const histories = await readStates(this.#tools, removedCodes, options);
        const removed = [...histories.values()].flatMap((states) => states.slice(0, 1));
        const links = [...page.links, ...removed];
        await recordAliases(this.#tools, links, options);
        await recordExternalIds(this.#tools, links, options);
        if (page.next === undefined) break;
        after = page.next;
        if (++pages === this.#pagesPerRound || this.#jobs.isStopped) return after;
      }
    }
    return undefined;
  }
}
