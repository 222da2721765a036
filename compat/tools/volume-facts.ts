// SPDX-License-Identifier: Apache-2.0
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

interface Store {
  get(column: 'state', key: Uint8Array): Uint8Array | undefined;
  close(): Promise<void>;
}

interface Scope {
  readonly shard: number;
  readonly slot: number;
}

interface ShardState {
  readonly generations: readonly { readonly id: number; readonly state: string; readonly rows: number }[];
  readonly chunkSetVersion: number;
  readonly confState: { readonly voters: readonly number[]; readonly votersOutgoing: readonly number[] };
}

/** The work in progress on one replica when its node was killed. */
export interface ReplicaFacts {
  readonly shard: number;
  /**
   * The states of the replica's non-empty generations. The list also contains `retired`, `merging` and `joint` if they
   * apply.
   */
  readonly caughtIn: readonly string[];
}

/**
 * Reads a copy of a node's RocksDB, using the release that wrote the data. The module paths are those of release 0.2,
 * and may differ in later releases.
 */
export async function readVolume(tree: string, folder: string): Promise<readonly ReplicaFacts[]> {
  // The modules of a released tree have no types here.
  const load = async (path: string): Promise<unknown> => import(pathToFileURL(join(tree, 'node/src', path)).href);
  const rocks = (await load('adapters/rocksdb/rocks-kv-engine.ts')) as {
    readonly RocksKvEngine: { open(options: { readonly path: string }): Promise<Store> };
  };
  const directory = (await load('engine/storage/directory.ts')) as {
    readReplicaRecords(store: Store): readonly (Scope & { readonly replicaId?: number })[];
  };
  const keys = (await load('core/statemachine/rows/keys.ts')) as {
    readonly namespaces: { readonly merge: number };
    shardStateKey(scope: Scope): Uint8Array;
    generationKey(namespace: number, scope: Scope, generation: number, suffix: Uint8Array): Uint8Array;
  };
  const states = (await load('core/statemachine/state/shard-state.ts')) as {
    decodeShardState(bytes: Uint8Array): ShardState;
  };

  const copy = mkdtempSync(join(tmpdir(), 'shortlink-volume-'));
  cpSync(join(folder, 'store'), copy, { recursive: true });
  const store = await rocks.RocksKvEngine.open({ path: copy });
  try {
    const replicas = directory.readReplicaRecords(store).filter(({ shard, replicaId }) => shard > 0 && replicaId);
    return replicas.flatMap((scope): ReplicaFacts[] => {
      const bytes = store.get('state', keys.shardStateKey(scope));
      if (bytes === undefined) return [];
      const { generations, chunkSetVersion, confState } = states.decodeShardState(bytes);
      const merge = keys.generationKey(keys.namespaces.merge, scope, 0, new Uint8Array(0));
      const caughtIn = generations.filter(({ rows }) => rows > 0).map(({ state }) => state);
      if (chunkSetVersion > 0) caughtIn.push('retired');
      if (store.get('state', merge) !== undefined) caughtIn.push('merging');
      if (confState.votersOutgoing.length > 0) caughtIn.push('joint');
      return [{ shard: scope.shard, caughtIn }];
    });
  } finally {
    await store.close();
    rmSync(copy, { recursive: true });
  }
}
