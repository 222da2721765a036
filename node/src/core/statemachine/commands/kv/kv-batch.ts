// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { reshardingLevel } from '../../../stored-levels.ts';
import type { CommandResult } from '../../results/command-result.ts';
import { readOptional, readOptionalNumber, writeOptional, writeOptionalNumber } from '../../rows/wire-fields.ts';
import { widenedSpan } from '../../state/resharding-state.ts';
import { nextRevision } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { readColdLookup, coldLookupOf, writeColdLookup } from '../base/cold-lookup.ts';
import type { ColdLookupResult } from '../base/cold-lookup.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { dedupProblem, readDedup, writeDedup } from '../base/dedup.ts';
import type { Dedup } from '../base/dedup.ts';
import { findPair, hasRevision, kvRowOf, pairProblem, putPair, removePair } from './kv-rows.ts';

/**
 * Writes and deletes several keys atomically. If any condition fails, no operation takes effect. All keys must be in
 * one shard.
 */
export interface KvBatch {
  readonly type: 'kvBatch';
  readonly dedup: Dedup;
  readonly operations: readonly KvOperation[];
}

export interface KvOperation {
  readonly key: Uint8Array;
  /** The value to write, or undefined to delete the key. */
  readonly value: Uint8Array | undefined;
  /** The required revision of the key. 0 requires that the key does not exist, and undefined skips the check. */
  readonly ifRevision: Revision | undefined;
  readonly cold?: ColdLookupResult | undefined;
}

export const kvBatch: CommandSpec<KvBatch> = {
  number: 7,
  write(writer, command) {
    writeDedup(writer, command.dedup);
    writer.varint(command.operations.length);
    for (const { key, value, ifRevision, cold } of command.operations) {
      writer.bytes(key);
      writeOptional(writer, value, (bytes) => writer.bytes(bytes));
      writeOptionalNumber(writer, ifRevision);
      writeColdLookup(writer, cold);
    }
  },
  read: (reader) => ({ type: 'kvBatch', dedup: readDedup(reader), operations: readOperations(reader) }),
  problem: ({ dedup, operations }) => dedupProblem(dedup) ?? operationsProblem(operations),
  rows: ({ operations }) => operations.map(({ key }) => kvRowOf(key)),
  links: undefined,
  adds: ({ operations }) => (operations.some(({ value }) => value !== undefined) ? 'rows' : undefined),
  routingKeys: ({ operations }) => operations.map(({ key }) => key),
  coldCheck: {
    hasGeneratedCode: () => false,
    withColdRows: (command, coldRows) => ({
      ...command,
      operations: command.operations.map((operation, i) => ({ ...operation, cold: coldLookupOf(coldRows[i]) })),
    }),
  },
  apply,
};

function readOperations(reader: ByteReader): KvOperation[] {
  const operations: KvOperation[] = [];
  const count = reader.varint();
  for (let i = 0; i < count; i++) {
    const key = reader.bytes();
    const value = readOptional(reader, () => reader.bytes());
    operations.push({ key, value, ifRevision: readOptionalNumber(reader), cold: readColdLookup(reader) });
  }
  return operations;
}

function operationsProblem(operations: readonly KvOperation[]): string | undefined {
  const max = limits.kvBatchMaxOperations;
  if (operations.length === 0 || operations.length > max)
    return `a batch must have 1 to ${max} operations, got ${operations.length}`;
  for (const operation of operations) {
    const problem = pairProblem(operation);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/**
 * Checks all conditions against the state before the batch, then applies the operations in order under one revision. A
 * batch that only deletes missing keys has no effect and does not advance the revision.
 */
function apply(context: ApplyContext, { operations }: KvBatch): CommandResult {
  const { state } = context;
  if (state.level >= reshardingLevel && operations.length > 1)
    state.batchSpan = widenedSpan(
      state.batchSpan,
      operations.map(({ key }) => key),
    );
  let changes = false;
  for (const [operation, { key, value, ifRevision, cold }] of operations.entries()) {
    const found = findPair(context, key, cold);
    if (found === 'lookAgain') return { kind: 'lookAgain' };
    const { row } = found;
    if (!hasRevision(row, ifRevision)) return { kind: 'kvBatchMismatch', operation, actual: row?.revision ?? 0 };
    changes ||= value !== undefined || row !== undefined;
  }
  if (!changes) return { kind: 'kvBatch', revision: context.state.revision };
  const revision = nextRevision(context);
  for (const { key, value, cold } of operations) {
    // Look the key up again, because an earlier operation in the batch may have changed it.
    const found = findPair(context, key, cold);
    assert(found !== 'lookAgain', 'a batch key that passed the cold check failed it on the second lookup');
    const before = found.row;
    if (value !== undefined) putPair(context, key, { value, before, revision });
    else if (before !== undefined) removePair(context, key, revision);
  }
  return { kind: 'kvBatch', revision };
}
