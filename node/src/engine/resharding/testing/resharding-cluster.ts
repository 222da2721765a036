// SPDX-License-Identifier: Apache-2.0
import { assert, defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { newestLevel } from '@shortlink/common/levels.ts';
import { sha256 } from '../../../adapters/system/sha256.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { ReshardingPlan } from '../../../core/cluster/meta-commands.ts';
import type { FullLifecycle } from '../../../core/lifecycle/object-status.ts';
import { chunkFormat } from '../../../core/lifecycle/testing/chunk-format.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import type { ReadOp, ReadResult } from '../../../core/statemachine/reads/base/reads.ts';
import { specOfRead } from '../../../core/statemachine/reads/table.ts';
import type { CommandResult } from '../../../core/statemachine/results/command-result.ts';
import type { AdminRequest, AdminResponse } from '../../../ports/admin.ts';
import type { Shards } from '../../../ports/shards.ts';
import type { ServiceDependencies } from '../../../services/shared/dependencies.ts';
import { shardOfKey } from '../../../services/shared/find-shard.ts';
import { proposeCommand } from '../../../services/shared/propose-command.ts';
import { ShardsClient } from '../../client/shards-client.ts';
import { readLifecycleNow } from '../../cold/base/read-lifecycle-now.ts';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import type { ChunkClusterOptions, ChunkNode } from '../../cold/testing/chunk-cluster.ts';
import type { Engine } from '../../engine.ts';
import type { Replica } from '../../host/replica.ts';
import { ShardMachine } from '../../machines/shard-machine.ts';

export const timeout = { deadlineMs: Infinity };
export const linearizable = { ...timeout, consistency: 'linearizable' } as const;

export function splitAt(shard: ShardId, at: string): ReshardingPlan {
  return { kind: 'split', shard, at: utf8(at) };
}

/** A cluster at the newest feature level, with a client that routes requests by the current cluster map. */
export class ReshardingCluster {
  readonly chunks: ChunkCluster;
  readonly #clients = new Map<Engine, Shards>();

  private constructor(chunks: ChunkCluster) {
    this.chunks = chunks;
  }

  static async start(options: Partial<ChunkClusterOptions> = {}): Promise<ReshardingCluster> {
    const made = new ReshardingCluster(await ChunkCluster.start({ nodes: 1, ...options }));
    const wanted = options.config?.supportedLevel ?? newestLevel;
    const isRaised = ({ machine }: Replica): boolean => !(machine instanceof ShardMachine) || machine.level === wanted;
    await made.chunks.untilAtRest('all shards reach the requested feature level', () =>
      [...made.node.engine.replicas.byShard.values()].every(isRaised),
    );
    return made;
  }

  get node(): ChunkNode {
    return defined(this.chunks.nodes[0], 'node');
  }

  get shards(): Shards {
    const { engine, context, cold: coldTier } = this.node;
    const shards = this.#clients.get(engine) ?? new ShardsClient({ ...context, engine, coldTier });
    this.#clients.set(engine, shards);
    return shards;
  }

  get map(): ClusterMap {
    return defined(this.shards.map(), 'map');
  }

  get ids(): ShardId[] {
    return this.map.shards.map(({ id }) => id);
  }

  get dependencies(): ServiceDependencies {
    const { clock, random } = this.node.context;
    return { shards: this.shards, clock, random, sha256 };
  }

  /** Sends the commands concurrently, each to the shard that owns its key. */
  async write(...commands: readonly Command[]): Promise<CommandResult[]> {
    return this.chunks.atRest(
      Promise.all(commands.map(async (command) => proposeCommand(this.shards, command, timeout))),
    );
  }

  /** Sends a point read to the shard that owns its key. */
  async read(operation: ReadOp): Promise<ReadResult | undefined> {
    const shard = shardOfKey(this.map, defined(specOfRead(operation).routingKey?.(operation), 'routing key'));
    return (await this.chunks.atRest(this.shards.read(shard, [operation], linearizable)))[0];
  }

  async admin(request: AdminRequest): Promise<AdminResponse> {
    return this.chunks.atRest(this.shards.admin(request, timeout));
  }

  async begin(plan: ReshardingPlan): Promise<ShardId> {
    const response = await this.admin({ type: 'beginSuccession', plan, force: true });
    assert(response.type === 'successionBegun', JSON.stringify(response));
    return response.id;
  }

  async untilEnded(): Promise<void> {
    await this.until('the end of resharding', () => this.map.succession === undefined);
  }

  /** Runs the chunk drivers only if the resharding depends on them. */
  async until(what: string, done: () => boolean): Promise<void> {
    if (this.map.succession?.dividesChunks === true) await this.chunks.until(what, done, 2000);
    else await this.chunks.untilAtRest(what, done);
  }

  async complete(plan: ReshardingPlan): Promise<void> {
    const id = await this.begin(plan);
    await this.untilEnded();
    assert(this.ids.includes(id), 'resharding was abandoned');
  }

  /** Seals the active generation of every shard, and waits until it has become a chunk. */
  async upload(): Promise<void> {
    for (const shard of this.ids) {
      const { id: generation } = defined((await this.lifecycle(shard)).generations[0], 'active generation');
      await this.chunks.atRest(this.shards.write(shard, [{ type: 'seal', generation, format: chunkFormat }], timeout));
    }
    await this.makeCold();
  }

  async lifecycle(shard: ShardId): Promise<FullLifecycle> {
    return this.chunks.atRest(readLifecycleNow(this.node.context, shard));
  }

  /** Waits until the rows of all shards have moved into chunks. */
  async makeCold(): Promise<void> {
    const isCold = ({ machine }: Replica): boolean => machine.status().generations.every(({ rows }) => rows === 0);
    const { byShard } = this.node.engine.replicas;
    await this.chunks.until('all rows are moved into chunks', () =>
      this.ids.every((id) => isCold(defined(byShard.get(id), 'replica'))),
    );
  }
}
