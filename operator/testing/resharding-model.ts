// SPDX-License-Identifier: Apache-2.0
import type { Resharding, ReshardingEvent, ShardListing } from '@shortlink/common/admin/shard-listing.ts';
import type { ReshardRequest } from '../src/ports/cluster-api.ts';
import { ClusterError } from '../src/ports/cluster-api.ts';
import type { ClusterModel } from './cluster-model.ts';

/** Simulates the reports that a cluster produces during splits and merges. It does not change any shard. */
export class ReshardingModel {
  readonly requests: ReshardRequest[] = [];
  running: Resharding | undefined;
  readonly #events: ReshardingEvent[] = [];

  begin(request: ReshardRequest): number {
    if (this.running !== undefined) throw new ClusterError(`the ${this.running.description} is still running`, true);
    const id = this.requests.push(request);
    const description = `${request.kind} of shard ${request.shard}`;
    this.running = { id, description, isAutomatic: false, phase: 'copying', percent: 40 };
    this.#record(this.running, 'started');
    return id;
  }

  end(kind: 'completed' | 'abandoned'): void {
    if (this.running === undefined) throw new ClusterError('no split or merge is running', true);
    this.#record(this.running, kind);
    this.running = undefined;
  }

  listing({ shards, nodes }: ClusterModel): ShardListing {
    const usage = { hotBytes: 3_000_000, chunkBytes: 120_000_000, writesPerSecond: 1234, bytesPerSecond: 99_000 };
    return {
      shards: shards.slice(1).map(({ id, leader }) => ({
        id,
        range: `["${id}", "${id + 1}")`,
        leader: nodes.find((node) => node.id === leader)?.name,
        usage: { ...usage, hotKeys: [{ key: '"hot"', percent: 50 }] },
      })),
      resharding: this.running,
      events: [...this.#events],
    };
  }

  #record({ id: reshardingId, description: message }: Resharding, kind: ReshardingEvent['kind']): void {
    this.#events.push({ id: this.#events.length + 1, reshardingId, kind, message });
  }
}
