// SPDX-License-Identifier: Apache-2.0
// Begins and cancels splits and merges, and reports their progress. Works on any node.
import { defined } from '@shortlink/common/assert.ts';
import { compareBytes } from '@shortlink/common/bytes.ts';
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { findShard } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap, ShardInfo } from '../../core/cluster/cluster-map.ts';
import type { MetaCommand, MetaResult } from '../../core/cluster/meta-commands.ts';
import { describeKey, predecessorsOf, successionObjection } from '../../core/cluster/succession-plan.ts';
import { rowAtPlace } from '../../core/statemachine/rows/copied-row.ts';
import type { ShardState } from '../../core/statemachine/state/shard-state.ts';
import type { AdminRequest, AdminResponse } from '../../ports/admin.ts';
import type { Shortage } from '../../ports/peers.ts';
import type { RingReport } from '../../ports/ring-report.ts';
import type { ShardCalls } from './shard-calls.ts';
import { StepError } from './shard-calls.ts';

export interface SuccessionRequestOptions {
  readonly calls: ShardCalls;
  readonly map: () => ClusterMap | undefined;
  readonly ringReport: () => Promise<RingReport | undefined>;
  readonly propose: (command: MetaCommand) => Promise<MetaResult | undefined>;
  readonly room: { of(shard: ShardId): Shortage | undefined };
  /** Undefined without an object store. */
  readonly maxHotBytes: number | undefined;
}

type RequestOf<Type> = Extract<AdminRequest, { readonly type: Type }>;

const noLeader: AdminResponse = {
  type: 'unavailable',
  message: 'the meta group has no leader at the moment; try again',
};

/** Links take about this many times more space in RocksDB than in chunks. */
const expansion = 4;

export class SuccessionRequests {
  readonly #options: SuccessionRequestOptions;

  constructor(options: SuccessionRequestOptions) {
    this.#options = options;
  }

  /** Rejects a plan that cannot succeed with the reason, and otherwise begins it. */
  async begin(request: RequestOf<'beginSuccession'>): Promise<AdminResponse> {
    const { plan, isAutomatic = false, reason = 'requested by an administrator', actor } = request;
    const map = this.#options.map();
    if (map === undefined) return noLeader;
    return orUnavailable(async () => {
      const message =
        successionObjection(map, plan) ??
        (await this.#capacityObjection(map, predecessorsOf(map, plan))) ??
        (await this.#batchObjection(map, request));
      if (message !== undefined) return { type: 'refused', message };
      const result = await this.#options.propose({ type: 'planSuccession', plan, isAutomatic, reason, actor });
      if (result === undefined) return noLeader;
      if (!result.ok) return { type: 'refused', message: result.message };
      return { type: 'successionBegun', id: defined(result.successionId, 'ID of the succession') };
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
    if (result === undefined) return noLeader;
    return result.ok ? { type: 'accepted' } : { type: 'refused', message: result.message };
  }

  async progress(): Promise<AdminResponse> {
    const succession = this.#options.map()?.succession;
    if (succession === undefined) return { type: 'successionProgress', progress: undefined };
    const { id, from, into } = succession;
    return orUnavailable(async () => {
      const sizes = await Promise.all(from.map(async (shard) => this.#sizeOf(shard)));
      const sources = await Promise.all(from.map(async (shard) => this.#stateOf(shard)));
      // A successor has no leader in its first moments.
      const targets = await Promise.allSettled(into.map(async (shard) => this.#stateOf(shard.id)));
      const fills = targets.flatMap((target) => (target.status === 'fulfilled' ? (target.value.fill ?? []) : []));
      const isScanned =
        fills.filter(({ place }) => rowAtPlace(place) === undefined).length === from.length * into.length;
      const isClosed = sources.some(({ closure }) => closure?.id === id);
      const copiedRows = sum(fills.map(({ rows }) => rows));
      const progress = {
        id,
        phase: isClosed ? 'switching' : isScanned ? 'catchingUp' : 'copying',
        copiedRows,
        copiedBytes: sum(fills.map(({ bytes }) => bytes)),
        estimatedRows: Math.max(copiedRows, isScanned ? 0 : sum(sizes.map(({ rows }) => rows))),
      } as const;
      return { type: 'successionProgress', progress };
    });
  }

  /** Checks the nodes that will host the successors, their disks, and the object store. */
  async #capacityObjection(map: ClusterMap, from: readonly ShardInfo[]): Promise<string | undefined> {
    const { ringReport, room, maxHotBytes = 0 } = this.#options;
    const report = await ringReport();
    if (report === undefined) throw new StepError('the meta group has no leader at the moment');
    const nameOf = (id: NodeId): string => map.nodes.find((node) => node.id === id)?.name ?? id;
    const hosts = report.nodes.filter(({ id }) => from[0]?.replicas.some(({ nodeId }) => nodeId === id));
    const down = hosts.find(({ state }) => state !== 'ALIVE');
    if (down !== undefined) return `node ${nameOf(down.id)}, which would host the new shards, is ${down.state}`;
    const failing = report.nodes.find(({ state, storeProblem }) => state === 'ALIVE' && storeProblem !== undefined);
    if (failing !== undefined)
      return `the object store is unavailable to node ${nameOf(failing.id)}: ${failing.storeProblem}`;
    const short = from.find(({ id }) => room.of(id) !== undefined);
    if (short !== undefined) return `a node of shard ${short.id} is low on disk space; add space first`;

    const sizes = await Promise.all(from.map(async ({ id }) => this.#sizeOf(id)));
    const chunkBytes = sum(sizes.map((size) => size.chunkBytes));
    // The rows and their log entries, the copies of new chunks, and cold rows on their way into those.
    const needed =
      2 * sum(sizes.map(({ hotBytes }) => hotBytes)) + chunkBytes + Math.min(maxHotBytes, expansion * chunkBytes);
    const full = hosts.find(({ diskFreeBytes = Infinity }) => diskFreeBytes < needed);
    return (
      full &&
      `node ${nameOf(full.id)} has ${full.diskFreeBytes} bytes of free disk space, but the copy needs about ${needed}`
    );
  }

  /** A batch is atomic only within one shard, so a split between its keys makes it fail from then on. */
  async #batchObjection(map: ClusterMap, request: RequestOf<'beginSuccession'>): Promise<string | undefined> {
    const { plan, force = false, isAutomatic = false, mayCutKeys = false } = request;
    if (plan.kind !== 'split' || (force && !isAutomatic)) return undefined;
    const { id, start, end } = defined(findShard(map, plan.shard), 'shard');
    const split = `splitting shard ${id} at ${describeKey(plan.at)}`;
    const advice = isAutomatic ? '' : '; choose another key, or use --force';
    const { batchSpan: span } = await this.#stateOf(id);
    if (span !== undefined && compareBytes(span.least, plan.at) < 0 && compareBytes(plan.at, span.greatest) <= 0)
      return `${split} could break batches, which have used keys from ${describeKey(span.least)} to ${describeKey(span.greatest)}${advice}`;
    if (isAutomatic ? mayCutKeys : span !== undefined) return undefined;
    const separates = (await this.#hasKeys(id, start, plan.at)) && (await this.#hasKeys(id, plan.at, end));
    return separates
      ? `${split} would separate keys, and a batch with keys on both sides would be rejected${advice}`
      : undefined;
  }

  /** A long run of deleted keys counts as keys. */
  async #hasKeys(shard: ShardId, gte: Uint8Array, lt: Uint8Array | undefined): Promise<boolean> {
    const size = { limit: 1, maxBytes: limits.rangePageMaxBytes };
    const page = await this.#options.calls.read(shard, {
      type: 'kvRange',
      gte,
      lt,
      reverse: false,
      keysOnly: true,
      ...size,
    });
    return page.rows.length > 0 || page.more;
  }

  async #stateOf(shard: ShardId): Promise<ShardState> {
    return (await this.#options.calls.read(shard, { type: 'copyState', after: undefined })).state;
  }

  async #sizeOf(shard: ShardId): Promise<{ rows: number; hotBytes: number; chunkBytes: number }> {
    const { view } = await this.#options.calls.read(shard, { type: 'lifecycle', knownVersion: 0 });
    const chunks = view.records?.chunks.map(({ object }) => object) ?? [];
    return {
      // A chunk also counts index rows, usually one for each link.
      rows: sum(view.generations.map(({ rows }) => rows)) + Math.ceil(sum(chunks.map(({ rows }) => rows)) / 2),
      hotBytes: sum(view.generations.map(({ bytes }) => bytes)),
      chunkBytes: sum(chunks.map(({ sizeBytes }) => sizeBytes)),
    };
  }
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
