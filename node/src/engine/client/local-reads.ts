// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import type { ColdNeed, ColdOverlay } from '../../core/statemachine/reads/base/cold-overlay.ts';
import type { ReadOp, ReadResult } from '../../core/statemachine/reads/base/reads.ts';
import { executeHotRead, executeReads } from '../../core/statemachine/reads/execute-read.ts';
import { shardStateKey } from '../../core/statemachine/rows/keys.ts';
import { decodeShardState } from '../../core/statemachine/state/shard-state.ts';
import type { KvReader } from '../../ports/kv-engine.ts';
import type { ReadView } from '../contract/engine-api.ts';
import { ReplicaChanges } from '../storage/replica-changes.ts';
import { stateReader } from '../storage/state-reader.ts';

export interface LocalSlot {
  readonly shard: ShardId;
  readonly view: ReadView;
  /** The rows fetched from chunks so far, or undefined if the shard has no chunks. */
  readonly cold: ColdOverlay | undefined;
  /** If true, no rows are fetched from chunks. */
  readonly isHot?: boolean | undefined;
}

export type LocalRead =
  | { readonly kind: 'results'; readonly results: readonly ReadResult[] }
  /** The read needs rows that must first be fetched from chunks. */
  | { readonly kind: 'cold'; readonly needs: readonly ColdNeed[] }
  /** Rows may have been deleted during the read. Retry with a new view. */
  | { readonly kind: 'stale' };

/**
 * Reads links and keys from RocksDB on a serving thread, then verifies that no rows were deleted during the read.
 *
 * Rows are deleted in two cases. When a slot is removed, its shard state row is deleted first. When a generation is
 * retired, the chunk set version changes first. If the state row still exists with the same version after the read, no
 * rows were missed.
 */
export function readLocally(
  reader: KvReader,
  { shard, view, cold, isHot = false }: LocalSlot,
  operations: readonly ReadOp[],
): LocalRead {
  const { slot, generations, revision, timeMs, heldAtMs } = view;
  const state = { generations, revision, timeMs, heldAtMs };
  const log = new ReplicaChanges(reader, { shard, slot });
  const entries = log.entries.bind(log);
  const context = { reader: stateReader(reader), shard, slot, state, cold, log, entries, rejectsReads: view.isClosed };
  const results = isHot
    ? operations.map((operation) => executeHotRead(operation, context))
    : executeReads(operations, context);
  if (!isCurrent(reader, shard, view)) return { kind: 'stale' };
  const needs = cold?.missing ?? [];
  return needs.length > 0 ? { kind: 'cold', needs } : { kind: 'results', results };
}

function isCurrent(reader: KvReader, shard: ShardId, { slot, generations, chunkSetVersion }: ReadView): boolean {
  const row = reader.get('state', shardStateKey({ shard, slot }));
  if (row === undefined) return false;
  // With one generation and no chunks, nothing could have been retired during the read.
  if (generations.length === 1 && chunkSetVersion === 0) return true;
  return decodeShardState(row).chunkSetVersion === chunkSetVersion;
}
