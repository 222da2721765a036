// SPDX-License-Identifier: Apache-2.0
// Writes the rows of all shards once, to a database that is then copied to every node. Inserting rows is the main cost
// of a restore, and in a small cluster all nodes have the same rows.
import { defined } from '@shortlink/common/assert.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { StoredShard } from '../../../core/backup/restore/stored-state.ts';
import type { ShardState } from '../../../core/statemachine/state/shard-state.ts';
import type { KvEngine } from '../../../ports/kv-engine.ts';
import { newSlot } from './new-volumes.ts';
import type { RestoreContext } from './restore-context.ts';
import { restoreShard } from './restore-shard.ts';
import type { RestoredShard, ShardSink, ShardTarget } from './restore-shard.ts';

/** A shard's restored rows, before they are assigned to a replica. */
export interface StagedShard extends RestoredShard {
  readonly slot: number;
  readonly state: Partial<ShardState>;
}

/** @throws the errors of `restoreShard` */
export async function stageShards(
  context: RestoreContext,
  store: KvEngine,
  shards: readonly StoredShard[],
  target: Omit<ShardTarget, 'info'>,
): Promise<ReadonlyMap<ShardId, StagedShard>> {
  const staged = new Map<ShardId, StagedShard>();
  for (const shard of shards) {
    const slot = newSlot(store, shard.info.id);
    let state: Partial<ShardState> | undefined;
    const sink: ShardSink = {
      copiesOf: () => [{ store, slot, replicaId: 0 }],
      bootstrapShard: (_shard, _copies, known) => void (state = known),
    };
    const restored = await restoreShard(context, sink, shard, { ...target, info: shard.info });
    staged.set(shard.info.id, { ...restored, slot, state: defined(state, 'state of a restored shard') });
  }
  return staged;
}
