// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { reshardingLevel } from '../../../stored-levels.ts';
import type { CommandResult } from '../../results/command-result.ts';
import { commandCodec, field } from '../../rows/fields.ts';
import type { Field, ValueOf } from '../../rows/fields.ts';
import { readOptional, readOptionalNumber, writeOptional, writeOptionalNumber } from '../../rows/wire-fields.ts';
import { widenedSpan } from '../../state/resharding-state.ts';
import { nextRevision } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { coldLookupOf, readColdLookup, writeColdLookup } from '../base/cold-lookup.ts';
import type { ColdLookupResult } from '../base/cold-lookup.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { dedupField } from '../base/dedup.ts';
import { numberProblem } from '../base/field-problems.ts';
import { findPair, hasRevision, keyProblem, kvRowOf, putPair, removePair, valueProblem } from './kv-rows.ts';

export interface KvOperation {
  readonly key: Uint8Array;
  /** The value to write, or undefined to delete the key. */
  readonly value: Uint8Array | undefined;
  /** The required revision of the key. 0 requires that the key does not exist, and undefined skips the check. */
  readonly ifRevision: Revision | undefined;
  readonly cold?: ColdLookupResult | undefined;
}

/** Written by hand, because every combined write of a key passes through it. */
const operationField: Field<KvOperation> = {
  write(writer, { key, value, ifRevision, cold }) {
    writeOptional(writer.bytes(key), value, (bytes) => writer.bytes(bytes));
    writeOptionalNumber(writer, ifRevision);
    writeColdLookup(writer, cold);
  },
  read: (reader) => ({
    key: reader.bytes(),
    value: readOptional(reader, () => reader.bytes()),
    ifRevision: readOptionalNumber(reader),
    cold: readColdLookup(reader),
  }),
  problem: ({ key, value, ifRevision }) =>
    keyProblem(key) ?? (value && valueProblem(value)) ?? numberProblem('ifRevision', ifRevision),
};

const operationsMax = limits.kvBatchMaxOperations;
export const operationsField = field.checked(field.list(operationField), ({ length }) =>
  length === 0 || length > operationsMax
    ? `a batch must have 1 to ${operationsMax} operations, got ${length}`
    : undefined,
);

/**
 * Writes and deletes several keys atomically. If any condition fails, no operation takes effect. All keys must be in
 * one shard.
 */
export interface KvBatch extends ValueOf<typeof codec> {}
const codec = commandCodec('kvBatch', { dedup: dedupField, operations: operationsField });

export const kvBatch: CommandSpec<KvBatch> = {
  ...codec,
  number: 7,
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
