// SPDX-License-Identifier: Apache-2.0
// Applies the retention of expired links in all shards and tiers, on the node that leads the first shard. In a cluster
// without `keepsExpiredLinks`, it first scans all codes once, to recover the expired links that are stored as tombstones.
// Both tasks only propose `retainExpired`, which decides by the link's current row, so concurrent or repeated runs are
// harmless. The same node erases what discarded links leave behind (`discarded-links.ts`).
import { assert } from '@shortlink/common/assert.ts';
import { compareBytes, emptyBytes, keyAfter, utf8 } from '@shortlink/common/bytes.ts';
import { dayMs, hourMs } from '@shortlink/common/durations.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { minimumLevel } from '@shortlink/common/levels.ts';
import { limits } from '@shortlink/common/limits.ts';
import { isObjectOf, isOptional, isText } from '@shortlink/common/shape.ts';
import type { Checked } from '@shortlink/common/shape.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { isRetentionHeld } from '../../../core/cluster/retention-hold.ts';
import type { ReadOp } from '../../../core/statemachine/reads/base/reads.ts';
import { expiryIndexSuffix } from '../../../core/statemachine/rows/keys.ts';
import { readWithin } from '../../../ports/deadline.ts';
import { jsonRecords } from '../../records/json-records.ts';
import { newRecordStore } from '../../records/records.ts';
import type { RecordStore } from '../../records/records.ts';
import type { QueryOptions, ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { JobScheduler, ledShards } from '../../shared/leader-jobs.ts';
import type { JobTools } from '../../shared/leader-jobs.ts';
import { failureOf } from '../../shared/result-errors.ts';
import type { LinkRetention } from '../fields/link-retention.ts';
import { ColdExpiry } from './cold-expiry.ts';
import { eraseDiscardedEvents, eraseEvents, eraseFormerDestinations, storesPosition } from './discarded-links.ts';

interface JanitorTools extends ServiceDependencies, JobTools {
  readonly retention: LinkRetention;
}

interface ScanProgress extends Checked<typeof isScanProgress> {}
const isScanProgress = isObjectOf({
  /** The last code that was scanned. Undefined once the scan is complete. */
  after: isOptional(isText),
});

const scanRecords = jsonRecords('expiredLinkScan', isScanProgress);
const scanId = 'scan';
const pagesPerSave = 20;
/** The leader attaches a link and its history to each command, if they are in a chunk. */
const commandsPerProposal = 8;
const roundIntervalMs = 5000;
const coldExpiryIntervalMs = 60_000;
const sweepIntervalMs = hourMs;
const firstErasureMs = 600_000;
/** Gives webhooks time to deliver the events of a link that is discarded as soon as it is deleted. */
const erasureMinAgeMs = hourMs;
const destinationScanIntervalMs = dayMs;
const timeoutMs = 30_000;

export class ExpiryJanitor {
  readonly #tools: JanitorTools;
  readonly #progress: RecordStore<ScanProgress>;
  readonly #jobs: JobScheduler;
  #isScanned = false;
  /** The monotonic time of the last complete scan of former destinations. */
  #destinationsScannedAtMs = -Infinity;
  /** The time of each shard's last successful sweep. */
  readonly #sweptAtMs = new Map<ShardId, number>();

  constructor(tools: JanitorTools) {
    this.#tools = tools;
    this.#progress = newRecordStore(tools, scanRecords);
    this.#jobs = new JobScheduler(tools);
    this.#jobs.repeat('linkRetention', async () => this.round(), roundIntervalMs);
    const coldExpiry = new ColdExpiry(tools, this.#jobs, tools.retention.holdLinksAfterMs);
    this.#jobs.repeat('coldExpiry', async () => coldExpiry.round(), coldExpiryIntervalMs);
    this.#jobs.repeat('linkErasure', async () => this.eraseDiscarded(), sweepIntervalMs, firstErasureMs);
  }

  stop(): void {
    this.#jobs.stop();
  }

  /** Performs the tasks that are due. @throws ServiceError */
  async round(): Promise<void> {
    const { shards, clock, retention } = this.#tools;
    const map = shards.map();
    if (map === undefined || isRetentionHeld(map, clock.nowMs())) return;
    const keepMs = retention.keepExpiredMs;
    const isScanDue = !this.#isScanned && map.policy.keepsExpiredLinks !== true;
    const sinceSweepMs = (shard: ShardId): number =>
      Math.abs(clock.nowMs() - (this.#sweptAtMs.get(shard) ?? -Infinity));
    const due = map.shards.filter(({ id }) => sinceSweepMs(id) >= sweepIntervalMs);
    const isSweepDue = keepMs !== undefined && due.length > 0;
    if (!isScanDue && !isSweepDue) return;
    const [firstLed] = await ledShards(this.#tools);
    if (firstLed !== map.shards[0]?.id) return;
    if (isScanDue) await this.#scan(map, keepMs);
    if (!isSweepDue) return;
    for (const { id } of due) await this.#jobs.attempt('linkRetention', async () => this.#sweep(id, keepMs));
  }

  /** @throws ServiceError */
  async eraseDiscarded(): Promise<void> {
    const { shards, clock, retention } = this.#tools;
    const [firstLed] = await ledShards(this.#tools);
    const isActive = (): boolean => !this.#jobs.isStopped && !isRetentionHeld(currentMap(shards), clock.nowMs());
    if (firstLed === undefined || firstLed !== shards.map()?.shards[0]?.id) return;
    const context = { ...this.#tools, policy: retention };
    while (isActive() && storesPosition(context))
      if ((await eraseDiscardedEvents(context, { minAgeMs: erasureMinAgeMs }, this.#page())) === undefined) break;
    if (clock.monotonicMs() - this.#destinationsScannedAtMs < destinationScanIntervalMs) return;
    for (let after: string | undefined = ''; after !== undefined;) {
      if (!isActive()) return;
      after = await eraseFormerDestinations(this.#tools, after, this.#page());
    }
    this.#destinationsScannedAtMs = clock.monotonicMs();
  }

  /** The position is a code, so it stays valid when shards split or merge. */
  async #scan(map: ClusterMap, keepMs: number | undefined): Promise<void> {
    const { shards } = this.#tools;
    const stored = await this.#progress.get(scanId, this.#page());
    let after = stored === undefined ? '' : stored.value.after;
    for (const { id, end } of map.shards) {
      if (after === undefined || (end !== undefined && compareBytes(end, keyAfter(utf8(after))) <= 0)) continue;
      // A shard that is behind the cluster's level could still discard a link after the scan has passed it.
      await shards.write(id, [{ type: 'raiseLevel', to: minimumLevel }], this.#page());
      for (let pages = 1; ; pages++) {
        if (this.#jobs.isStopped) return;
        const [page] = await shards.read(id, [{ type: 'linkRange', after, limit: limits.batchMaxLinks }], this.#page());
        assert(page?.kind === 'linkRange', 'a range read returns a range');
        const codes = page.removed.flatMap(({ code, reason }) => (reason === 'expired' ? code : []));
        await this.#retain(id, codes, keepMs);
        if (page.next === undefined) break;
        after = page.next;
        if (pages % pagesPerSave === 0) await this.#progress.put(scanId, { after }, this.#page());
      }
    }
    if (after !== undefined) await this.#progress.put(scanId, {}, this.#page());
    this.#isScanned = true;
  }

  async #sweep(shard: ShardId, keepMs: number): Promise<void> {
    const { shards, clock } = this.#tools;
    const endMs = Math.max(0, Math.floor(clock.nowMs()) - keepMs + 1);
    for (let before: Uint8Array | undefined = expiryIndexSuffix(endMs, emptyBytes); before !== undefined;) {
      if (this.#jobs.isStopped) return;
      const read: ReadOp = { type: 'trash', creatorId: undefined, sinceMs: 0, before, limit: limits.listMaxLinks };
      const [page] = await shards.read(shard, [read], this.#page());
      assert(page?.kind === 'trash', 'a trash read returns removals');
      const due = page.removals.filter(({ action, link }) => action === 'expired' && link.expiredUrl === undefined);
      const codes = due.map(({ link }) => link.code);
      // The events come first, because nothing leads to them once the link is discarded.
      for (const code of codes)
        while (!(await eraseEvents(this.#tools, { code, untilRevision: Infinity }, this.#page())))
          if (this.#jobs.isStopped) return;
      await this.#retain(shard, codes, keepMs);
      before = page.next;
    }
    this.#sweptAtMs.set(shard, clock.nowMs());
  }

  async #retain(shard: ShardId, codes: readonly string[], keepMs: number | undefined): Promise<void> {
    const commands = codes.map((code) => ({ type: 'retainExpired', code, keepMs }) as const);
    while (commands.length > 0) {
      const results = await this.#tools.shards.write(shard, commands.splice(0, commandsPerProposal), this.#page());
      const failure = results.find(({ kind }) => kind !== 'nothing');
      if (failure !== undefined) throw failureOf(failure);
    }
  }

  #page(): QueryOptions {
    return readWithin(this.#tools.clock, timeoutMs);
  }
}
