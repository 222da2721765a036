// SPDX-License-Identifier: Apache-2.0
import { metaShardId } from '@shortlink/common/ids.ts';
import { sizeOf } from '../../core/cluster/shard-load.ts';
import { codeSpace } from '../../core/links/codes/code-space.ts';
import type { Engine } from '../../engine/engine.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';

const gauges = [
  'shortlink_node_shard_size_bytes',
  'shortlink_node_shard_writes_per_second',
  'shortlink_node_shard_code_share',
] as const;
/**
 * The code length used to compute a shard's share of all codes. It is long enough to distinguish the range sizes of a
 * thousand shards.
 */
const codeLength = 4;

/** Publishes the size and load of the shards that this node leads, and the progress of a split or merge. */
export class ShardGauges {
  readonly #engine: Engine;
  readonly #metrics: MetricsSink;
  #published: readonly string[] = [];
  #isRequestPending = false;

  constructor(engine: Engine, metrics: MetricsSink) {
    this.#engine = engine;
    this.#metrics = metrics;
  }

  publish(): void {
    const { volume, replicas, deps } = this.#engine;
    for (const shard of this.#published) for (const name of gauges) this.#metrics.remove(name, { shard });
    this.#published = (volume.map?.shards ?? []).flatMap((info) => {
      const replica = replicas.byShard.get(info.id);
      const load = replica?.isLeader === true ? replica.load(deps.clock.monotonicMs()) : undefined;
      if (load === undefined) return [];
      const shard = String(info.id);
      const share = Number(codeSpace(info, codeLength).count) / 36 ** codeLength;
      this.#metrics.set('shortlink_node_shard_size_bytes', sizeOf(load), { shard });
      this.#metrics.set('shortlink_node_shard_writes_per_second', load.writesPerSecond, { shard });
      this.#metrics.set('shortlink_node_shard_code_share', share, { shard });
      return [shard];
    });
    if (volume.map?.succession !== undefined && replicas.leads(metaShardId)) this.#publishProgress();
    else this.#metrics.remove('shortlink_node_resharding_progress');
  }

  #publishProgress(): void {
    if (this.#isRequestPending) return;
    this.#isRequestPending = true;
    this.#engine.admin({ type: 'successionProgress' }, (response) => {
      this.#isRequestPending = false;
      if (response.type !== 'successionProgress' || response.progress === undefined) return;
      this.#metrics.set('shortlink_node_resharding_progress', response.progress.share);
    });
  }
}
