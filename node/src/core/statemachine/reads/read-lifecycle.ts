// SPDX-License-Identifier: Apache-2.0
import {
  decodeChunkRecord,
  decodeGarbageRecord,
  decodeGenerationRecord,
  decodeMergeRecord,
} from '../../lifecycle/records-codec.ts';
import type { ChunkRecord } from '../../lifecycle/types.ts';
import type { LifecycleRecords, LifecycleView } from '../../lifecycle/view.ts';
import { mergeKey, namespaceRange, namespaces, shardStateKey } from '../rows/keys.ts';
import type { Namespace, ShardScope } from '../rows/keys.ts';
import { scanAll } from '../state/scan-all.ts';
import { decodeShardState } from '../state/shard-state.ts';
import type { StateReader } from '../state/state-reader.ts';

/**
 * Reads a shard's lifecycle state. Returns undefined if the replica's slot no longer exists. The lifecycle records are
 * omitted if their version equals `knownVersion`, because the caller already has them.
 */
export function readLifecycle(reader: StateReader, scope: ShardScope, knownVersion: number): LifecycleView | undefined {
  const row = reader.get(shardStateKey(scope));
  if (row === undefined) return undefined;
  const state = decodeShardState(row);
  const { lifecycleVersion, chunkSetVersion, timeMs, confState, generations, division } = state;
  const { voters, votersOutgoing } = confState;
  return {
    lifecycleVersion,
    chunkSetVersion,
    timeMs,
    voters,
    votersOutgoing,
    generations,
    ...(division && { division }),
    records: lifecycleVersion === knownVersion ? undefined : readRecords(reader, scope),
  };
}

function readRecords(reader: StateReader, scope: ShardScope): LifecycleRecords {
  const merge = reader.get(mergeKey(scope));
  return {
    generations: readAll(reader, scope, namespaces.generation).map(decodeGenerationRecord),
    chunks: readChunks(reader, scope),
    garbage: readAll(reader, scope, namespaces.garbage).map(decodeGarbageRecord),
    merge: merge === undefined ? undefined : decodeMergeRecord(merge),
  };
}

/** Returns the chunk set currently stored in a replica's slot. */
export function readChunks(reader: StateReader, scope: ShardScope): ChunkRecord[] {
  return readAll(reader, scope, namespaces.chunk).map(decodeChunkRecord);
}

function readAll(reader: StateReader, scope: ShardScope, namespace: Namespace): Uint8Array[] {
  return scanAll(reader, namespaceRange(namespace, scope)).map(({ value }) => value);
}
