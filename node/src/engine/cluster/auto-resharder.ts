// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import { isEven } from '../../core/balance/key-sample.ts';
import type { ShardTrend } from '../../core/balance/load-history.ts';
import { reshardCandidates } from '../../core/balance/reshard-plan.ts';
import type { ReshardCandidate } from '../../core/balance/reshard-plan.ts';
import { findShard } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { areHomesHealthy } from '../../core/cluster/liveness.ts';
import type { ReshardingPlan } from '../../core/cluster/meta-commands.ts';
import type { BalancingSettings } from '../../core/cluster/shard-load.ts';
import type { AdminResponse } from '../../ports/admin.ts';
import type { Clock } from '../../ports/clock.ts';
import type { EngineConfig } from '../contract/engine-config.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import { StepError } from '../resharding/shard-calls.ts';
import type { Admin } from './admin-requests.ts';
import type { RingWatch } from './ring-watch.ts';

export interface AutoResharderOptions {
  readonly balancing: BalancingSettings;
  readonly config: Pick<EngineConfig, 'maxHotBytes'>;
  readonly ring: Pick<RingWatch, 'view' | 'isAnyHeld'>;
  /** Returns the shards' size and load trends, or undefined while a leader or replica still has to move. */
  readonly driver: { settledTrends(): ReadonlyMap<ShardId, ShardTrend> | undefined };
  readonly admin: Pick<Admin, 'reply' | 'inspector'>;
  readonly clock: Clock;
  readonly observer: EngineObserver;
}

interface Backoff {
  readonly lengthMs: number;
  readonly endMs: number;
}

/**
 * The maximum backoff, in multiples of `balancing.windowMs`. With the default window, a candidate that always fails is
 * retried once a day.
 */
const backoffMaxWindows = 288;
const unavailableRetryMs = 2000;

/**
 * Starts automatic splits and merges. It runs on the meta group leader, and acts only after all home regions have been
 * healthy for `balancing.windowMs`. A split or merge therefore never starts between two restarts of a rolling update.
 */
export class AutoResharder {
  readonly #options: AutoResharderOptions;
  /**
   * The backoff of each split or merge candidate that was tried. After a successful split or merge, the entry is
   * dropped when the old shard leaves the map.
   */
  readonly #backoffs = new Map<string, Backoff & { readonly shard: ShardId }>();
  #stableSinceMs: number | undefined;
  #running: { readonly id: ShardId; readonly from: readonly ShardId[] } | undefined;
  #isBusy = false;

  constructor(options: AutoResharderOptions) {
    this.#options = options;
  }

  async attempt(): Promise<void> {
    const { balancing, config, driver, clock } = this.#options;
    if (balancing.splits !== 'auto') return;
    const map = this.#stableMap();
    const trends = map && driver.settledTrends();
    if (this.#isBusy || map === undefined || trends === undefined) return;
    for (const [name, { shard }] of this.#backoffs) if (!trends.has(shard)) this.#backoffs.delete(name);
    const isDue = (one: ReshardCandidate): boolean =>
      (this.#backoffs.get(nameOf(one))?.endMs ?? 0) <= clock.monotonicMs();
    const hasObjectStore = config.maxHotBytes !== undefined;
    const candidate = reshardCandidates(map, trends, { ...balancing, hasObjectStore }).find(isDue);
    if (candidate === undefined) return;
    this.#isBusy = true;
    try {
      this.#backOff(candidate, await this.#begin(map, candidate));
    } finally {
      this.#isBusy = false;
    }
  }

  /** Returns the map if this node has led a healthy cluster for a whole window and no split or merge is running. */
  #stableMap(): ClusterMap | undefined {
    const { ring, balancing, clock } = this.#options;
    const view = ring.view();
    const nowMs = clock.monotonicMs();
    const isStable = view !== undefined && !ring.isAnyHeld() && areHomesHealthy(view.map, view.liveness);
    // After a split or merge is cancelled or abandoned, wait a whole window before starting another.
    const wasAbandoned = this.#running?.from.some((id) => view?.map.shards.some((shard) => shard.id === id));
    this.#running = view?.map.succession;
    if (!isStable || (wasAbandoned === true && this.#running === undefined)) this.#stableSinceMs = undefined;
    else this.#stableSinceMs ??= nowMs;
    const isReady = this.#running === undefined && nowMs - (this.#stableSinceMs ?? nowMs) >= balancing.windowMs;
    return isReady ? view?.map : undefined;
  }

  async #begin(map: ClusterMap, candidate: ReshardCandidate): Promise<AdminResponse> {
    const { admin, balancing } = this.#options;
    try {
      const plan = await this.#planOf(map, candidate);
      if (plan === undefined) return { type: 'refused', message: noCut };
      const request = { plan, isAutomatic: true, mayCutKeys: balancing.splitKeys, reason: candidate.reason };
      return await admin.reply({ type: 'beginSuccession', ...request });
    } catch (error) {
      if (error instanceof StepError) return { type: 'unavailable', message: error.message };
      throw error;
    }
  }

  async #planOf(map: ClusterMap, candidate: ReshardCandidate): Promise<ReshardingPlan | undefined> {
    const { admin, balancing } = this.#options;
    if (candidate.kind === 'merge') return { kind: 'merge', shards: [candidate.shard, candidate.withShard] };
    const shard = findShard(map, candidate.shard);
    const cut = shard && (await admin.inspector.safeCut(shard, candidate.by, balancing.splitKeys));
    return isEven(cut) ? { kind: 'split', shard: candidate.shard, at: cut.at } : undefined;
  }

  #backOff(candidate: ReshardCandidate, response: AdminResponse): void {
    const { balancing, clock, observer } = this.#options;
    const { shard, kind, reason } = candidate;
    const lastMs = this.#backoffs.get(nameOf(candidate))?.lengthMs ?? balancing.windowMs / 2;
    const isTransient = response.type === 'unavailable' || response.type === 'timeout';
    const lengthMs = isTransient ? lastMs : Math.min(2 * lastMs, backoffMaxWindows * balancing.windowMs);
    const endMs = clock.monotonicMs() + (isTransient ? unavailableRetryMs : lengthMs);
    this.#backoffs.set(nameOf(candidate), { shard, lengthMs, endMs });
    if (response.type === 'refused')
      observer.log('warn', `cannot ${kind} a shard automatically`, { shard, reason, problem: response.message });
  }
}

const noCut =
  'no split key leaves each side at least a quarter: one key dominates, keys are written in ascending order, or the cut would ' +
  'separate keys (see balancing.splitKeys)';

function nameOf(candidate: ReshardCandidate): string {
  return `${candidate.shard} ${candidate.kind === 'split' ? candidate.by : candidate.withShard}`;
}
