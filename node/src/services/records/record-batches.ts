// SPDX-License-Identifier: Apache-2.0
// Reads and writes many records of one kind, with few requests to each shard.
import { defined } from '@shortlink/common/assert.ts';
import type { Revision, ShardId } from '@shortlink/common/ids.ts';
import type { ReadOp, RecordEntry } from '../../core/statemachine/reads/base/reads.ts';
import { recordIdOf, recordRoutingKey, recordSuffix } from '../../core/statemachine/rows/record-row.ts';
import type { RecordKind } from '../../core/statemachine/rows/record-row.ts';
import type { CallOptions, Shards } from '../../ports/shards.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { ServiceDependencies } from '../shared/dependencies.ts';
import { currentMap, shardOfKey } from '../shared/find-shard.ts';
import { ownDedup } from '../shared/idempotency-keys.ts';
import { failureOf } from '../shared/result-errors.ts';

export interface RecordChange {
  readonly id: string;
  /** Undefined deletes the record. */
  readonly value: Uint8Array | undefined;
  readonly expiresAtMs?: number | undefined;
  /** The revision that the record must have, or 0 if it must not exist. */
  readonly ifRevision?: Revision | undefined;
}

const recordsPerRequest = 250;

function shardOf(shards: Shards, key: Uint8Array): ShardId {
  return shardOfKey(currentMap(shards), recordRoutingKey(key));
}

/** Returns those of the records that exist, by ID. They must be small. @throws ServiceError */
export async function getRecords(
  shards: Shards,
  kind: RecordKind,
  ids: readonly string[],
  options: CallOptions,
): Promise<ReadonlyMap<string, RecordEntry>> {
  const found = new Map<string, RecordEntry>();
  const reads = ids.map((id) => ({ type: 'record', key: recordSuffix(kind, id) }) as const);
  const readShard = async ([shard, own]: readonly [ShardId, ReadOp[]]): Promise<void> => {
    while (own.length > 0) {
      const results = await shards.read(shard, own.splice(0, recordsPerRequest), linearizable(options));
      for (const record of results.flatMap((result) => (result.kind === 'records' ? result.records : [])))
        found.set(record.id, record);
    }
  };
  await Promise.all(
    Array.from(
      Map.groupBy(reads, ({ key }) => shardOf(shards, key)),
      readShard,
    ),
  );
  return found;
}

/** The changes are not atomic. Returns the IDs of the records that lacked the required revision. @throws ServiceError */
export async function changeRecords(
  dependencies: ServiceDependencies,
  kind: RecordKind,
  changes: readonly RecordChange[],
  options: CallOptions,
): Promise<ReadonlySet<string>> {
  const { shards } = dependencies;
  const commands = changes.map(({ id, value, expiresAtMs, ifRevision }) => {
    const key = recordSuffix(kind, id);
    return { type: 'writeRecord', dedup: ownDedup(dependencies), key, value, expiresAtMs, ifRevision } as const;
  });
  const mismatched = new Set<string>();
  for (const [shard, own] of Map.groupBy(commands, ({ key }) => shardOf(shards, key))) {
    while (own.length > 0) {
      const some = own.splice(0, recordsPerRequest);
      for (const [i, result] of (await shards.write(shard, some, options)).entries()) {
        if (result.kind === 'revisionMismatch') mismatched.add(recordIdOf(defined(some[i], 'command').key));
        else if (result.kind !== 'kv') throw failureOf(result);
      }
    }
  }
  return mismatched;
}
