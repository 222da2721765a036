// SPDX-License-Identifier: Apache-2.0
// Starts and cancels splits and merges, and reports their progress. It works on any node.
import { defined } from '@shortlink/common/assert.ts';
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import { minimumLevel } from '@shortlink/common/levels.ts';
import { findShard, levelOf } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap, CutRule } from '../../core/cluster/cluster-map.ts';
import type { MetaCommand, MetaResult, ReshardingPlan } from '../../core/cluster/meta-commands.ts';
import { sourceShardsOf, validateResharding } from '../../core/cluster/resharding-steps.ts';
import { bytesOf } from '../../core/lifecycle/choose-merge.ts';
import type { AdminRequest, AdminResponse } from '../../ports/admin.ts';
import type { Shortage } from '../../ports/peers.ts';
import type { RingReport } from '../../ports/ring-report.ts';
import { noLeader, toAdminResponse } from '../wire/admin-response.ts';
import type { NoResult } from '../wire/admin-response.ts';
import { cutObjection } from './cut-check.ts';
import { estimateProgress } from './estimate-progress.ts';
import type { TierSizes } from './estimate-progress.ts';
import type { ShardCalls } from './shard-calls.ts';
import { StepError } from './shard-calls.ts';

export interface ReshardingRequestOptions {
  readonly calls: ShardCalls;
  /** Returns the wall clock time, or 0 while the clock is untrusted. */
  readonly readNowMs: () => number;
  readonly map: () => ClusterMap | undefined;
  readonly ringReport: () => Promise<RingReport | undefined>;
  readonly propose: (command: MetaCommand) => Promise<MetaResult | NoResult>;
  readonly diskSpace: { of(shard: ShardId): Shortage | undefined };
  /** Undefined without an object store. */
  readonly maxHotBytes: number | undefined;
}

type RequestOf<Type> = Extract<AdminRequest, { readonly type: Type }>;

/** The approximate ratio of a link's size in RocksDB to its size in a chunk. */
const expansion = 4;

export class ReshardingRequests {
  readonly #options: ReshardingRequestOptions;

  constructor(options: ReshardingRequestOptions) {
    this.#options = options;
  }

  /** Starts a split or merge, or rejects the plan with the reason why it cannot succeed. */
  async begin(request: RequestOf<'beginSuccession'>): Promise<AdminResponse> {
    const { plan, isAutomatic = false, reason = 'requested by an administrator', actor } = request;
    const map = this.#options.map();
    if (map === undefined) return noLeader;
    if (levelOf(map) < minimumLevel)
      return {
        type: 'unavailable',
        message: `the cluster has not reached feature level ${minimumLevel} yet; try again`,
      };
    return orUnavailable(async () => {
      const message =
        validateResharding(map, plan) ??
        (await this.#capacityObjection(map, plan)) ??
        (await this.#cutObjection(map, request));
      if (message !== undefined) return { type: 'refused', message };
      const rules = { keeps: cutRuleOf(request), ...(this.#dividesChunks(plan) && { dividesChunks: true }) };
      const result = await this.#options.propose({
        type: 'planSuccession',
        plan,
        isAutomatic,
        ...rules,
        reason,
        actor,
      });
      if (typeof result === 'string' || !result.ok) return toAdminResponse(result);
      return { type: 'successionBegun', id: defined(result.successionId, 'ID of the resharding') };
    });
  }

  async cancel({ actor }: RequestOf<'cancelSuccession'>): Promise<AdminResponse> {
    const id = this.#options.map()?.succession?.id;
    if (id === undefined) return { type: 'refused', message: 'no split or merge is running' };
    const result = await this.#options.propose({
      type: 'abandonSuccession',
      id,
      reason: 'cancelled by an administrator',
      actor,
    });
    return toAdminResponse(result);
  }

  async progress(): Promise<AdminResponse> {
    const resharding = this.#options.map()?.succession;
    if (resharding === undefined) return { type: 'successionProgress', progress: undefined };
    const { calls, readNowMs } = this.#options;
    const into = resharding.into.map(({ id }) => id);
    return orUnavailable(async () => {
      const sourceSize = await this.#sizeOf(resharding.from);
      const sources = await Promise.all(resharding.from.map(async (shard) => calls.stateOf(shard)));
      // Tolerate failures, because a newly created target shard has no leader yet.
      const states = await Promise.allSettled(into.map(async (shard) => calls.stateOf(shard)));
      const targets = states.flatMap((state) => (state.status === 'fulfilled' ? [state.value] : []));
      const targetSize = await this.#sizeOf(into.filter((_, i) => states[i]?.status === 'fulfilled'));
      const facts = { resharding, sources, targets, sourceSize, targetSize, nowMs: readNowMs() };
      return { type: 'successionProgress', progress: estimateProgress(facts) };
    });
  }

  #dividesChunks({ kind }: ReshardingPlan): boolean {
    return kind === 'split' && this.#options.maxHotBytes !== undefined;
  }

  /** Checks the nodes that will host the target shards, their disk space, and the object store. */
  async #capacityObjection(map: ClusterMap, plan: ReshardingPlan): Promise<string | undefined> {
    const from = sourceShardsOf(map, plan);
    const { ringReport, diskSpace, maxHotBytes = 0 } = this.#options;
    const report = await ringReport();
    if (report === undefined) throw new StepError('the meta group has no leader at the moment');
    const nameOf = (id: NodeId): string => map.nodes.find((node) => node.id === id)?.name ?? id;
    const roleOf = (id: NodeId) => from[0]?.replicas.find(({ nodeId }) => nodeId === id)?.role;
    const hosts = report.nodes.filter(({ id }) => roleOf(id) !== undefined);
    const down = hosts.find(({ id, state }) => state !== 'ALIVE' && roleOf(id) !== 'reader');
    if (down !== undefined) return `node ${nameOf(down.id)}, which would host the new shards, is ${down.state}`;
    const failing = report.nodes.find(({ state, storeProblem }) => state === 'ALIVE' && storeProblem !== undefined);
    if (failing !== undefined)
      return `the object store is unavailable to node ${nameOf(failing.id)}: ${failing.storeProblem}`;
    const short = from.find(({ id }) => diskSpace.of(id) !== undefined);
    if (short !== undefined) return `a node of shard ${short.id} is low on disk space; add space first`;

    const { hotBytes, chunkBytes } = await this.#sizeOf(from.map(({ id }) => id));
    // The copy needs space for the hot rows, their log entries, the new chunks, and any cold rows that pass through the
    // hot tier.
    const passing = this.#dividesChunks(plan) ? 0 : Math.min(maxHotBytes, expansion * chunkBytes);
    const needed = 2 * hotBytes + chunkBytes + passing;
    const full = hosts.find(({ diskFreeBytes = Infinity }) => diskFreeBytes < needed);
    return (
      full &&
      `node ${nameOf(full.id)} has ${full.diskFreeBytes} bytes of free disk space, but the copy needs about ${needed}`
    );
  }

  async #cutObjection(map: ClusterMap, request: RequestOf<'beginSuccession'>): Promise<string | undefined> {
    const { plan, isAutomatic = false } = request;
    const rule = cutRuleOf(request);
    if (plan.kind !== 'split' || rule === undefined) return undefined;
    const shard = defined(findShard(map, plan.shard), 'shard');
    const objection = await cutObjection(this.#options.calls, shard, plan.at, rule);
    return objection === undefined || isAutomatic ? objection : `${objection}; choose another key, or use --force`;
  }

  async #sizeOf(shards: readonly ShardId[]): Promise<TierSizes> {
    const { calls } = this.#options;
    const results = await Promise.all(shards.map(async (id) => calls.read(id, { type: 'lifecycle', knownVersion: 0 })));
    const generations = results.flatMap(({ view }) => view.generations);
    const chunks = results.flatMap(({ view }) => view.records?.chunks ?? []);
    const outputs = results.flatMap(({ view }) => view.records?.merge?.result?.outputs ?? []);
    return {
      hotRows: sum(generations.map(({ rows }) => rows)),
      hotBytes: sum(generations.map(({ bytes }) => bytes)),
      chunkRows: sum(chunks.map(({ object }) => object.rows)),
      chunkBytes: bytesOf({ chunks }),
      unverifiedBytes: sum(outputs.map(({ object }) => object.sizeBytes)),
    };
  }
}

function cutRuleOf({ plan, force, isAutomatic, mayCutKeys }: RequestOf<'beginSuccession'>): CutRule | undefined {
  if (plan.kind !== 'split') return undefined;
  if (isAutomatic === true) return mayCutKeys === true ? 'batches' : 'keys';
  return force === true ? undefined : 'batchesOrKeys';
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

async function orUnavailable(work: () => Promise<AdminResponse>): Promise<AdminResponse> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof StepError) return { type: 'unavailable', message: `${error.message}; try again` };
    throw error;
  }
}
