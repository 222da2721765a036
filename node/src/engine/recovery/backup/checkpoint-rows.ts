// SPDX-License-Identifier: Apache-2.0
// Reads all rows of a generation for a checkpoint.
import { concatBytes, emptyBytes } from '@shortlink/common/bytes.ts';
import type { ChunkRow } from '../../../core/chunk/format/chunk-row.ts';
import type { Namespace, StateRange } from '../../../core/statemachine/rows/keys.ts';
import {
  generationRange,
  idempotencyKey,
  keySuffix,
  namespaceRange,
  namespaces,
  pointNamespaces,
} from '../../../core/statemachine/rows/keys.ts';
import type { ShardSnapshot } from './shard-snapshot.ts';

/**
 * Yields all rows of one generation in pages, sorted by key. The active generation also includes the idempotency
 * records.
 */
export function* generationRowsNow(snapshot: ShardSnapshot, generation: number): Generator<readonly ChunkRow[]> {
  const { scope, state } = snapshot;
  if (generation === state.generations[0]?.id) {
    yield* pagesOf(snapshot, namespaces.idempotency, namespaceRange(namespaces.idempotency, scope));
  }
  yield* pointRowsNow(snapshot, generation);
}

/** Like `generationRowsNow`, without idempotency records. */
export function* pointRowsNow(snapshot: ShardSnapshot, generation: number): Generator<readonly ChunkRow[]> {
  for (const namespace of pointNamespaces) {
    yield* pagesOf(snapshot, namespace, generationRange(namespace, snapshot.scope, generation));
  }
}

/** Yields all idempotency records of one epoch in pages, sorted by key. */
export function epochRowsNow(snapshot: ShardSnapshot, epoch: number): Generator<readonly ChunkRow[]> {
  const startOf = (startMs: number): Uint8Array => idempotencyKey(snapshot.scope, startMs, emptyBytes);
  return pagesOf(snapshot, namespaces.idempotency, { gte: startOf(epoch), lt: startOf(epoch + 1) });
}

function* pagesOf(snapshot: ShardSnapshot, namespace: Namespace, range: StateRange): Generator<readonly ChunkRow[]> {
  for (const page of snapshot.pages(range)) {
    yield page.map(({ key, value }) => ({ key: chunkKey(namespace, keySuffix(key)), value }));
  }
}

export function chunkKey(namespace: Namespace, suffix: Uint8Array): Uint8Array {
  return concatBytes(Uint8Array.of(namespace), suffix);
}
