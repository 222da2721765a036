// SPDX-License-Identifier: Apache-2.0
// Writes and deletes keys on behalf of several requests. Each operation has its own condition, and succeeds or fails
// independently of the others.
import type { CommandResult, KvWriteOutcome } from '../../results/command-result.ts';
import { commandCodec } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
import { nextRevision } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { dedupField } from '../base/dedup.ts';
import { kvBatch, operationsField } from './kv-batch.ts';
import type { KvOperation } from './kv-batch.ts';
import { findPair, hasRevision, putPair, removePair } from './kv-rows.ts';

/**
 * Independent writes, applied in order. They share one gateway-generated idempotency key, so a single row stores all of
 * their results, as with `createLinks`.
 */
export interface KvWrites extends ValueOf<typeof codec> {}
const codec = commandCodec('kvWrites', { dedup: dedupField, operations: operationsField });

/** Uses the same encoding and limits as `kvBatch`, but is not atomic. */
export const kvWrites: CommandSpec<KvWrites> = {
  ...codec,
  number: 23,
  rows: (command) => kvBatch.rows(asBatch(command)),
  links: undefined,
  adds: (command) => kvBatch.adds(asBatch(command)),
  routingKeys: (command) => kvBatch.routingKeys(asBatch(command)),
  coldCheck: {
    hasGeneratedCode: () => false,
    withColdRows: (command, coldRows, version) => {
      const seen = kvBatch.coldCheck?.withColdRows(asBatch(command), coldRows, version);
      return { ...command, operations: seen?.operations ?? command.operations };
    },
  },
  apply,
};

function asBatch({ dedup, operations }: KvWrites): Parameters<typeof kvBatch.problem>[0] {
  return { type: 'kvBatch', dedup, operations };
}

function apply(context: ApplyContext, { operations }: KvWrites): CommandResult {
  return { kind: 'kvWrites', outcomes: operations.map((operation) => applyOne(context, operation)) };
}

function applyOne(context: ApplyContext, { key, value, ifRevision, cold }: KvOperation): KvWriteOutcome {
  const found = findPair(context, key, cold);
  if (found === 'lookAgain') return { verdict: 'lookAgain', existed: false, revision: 0 };
  const before = found.row;
  const existed = before !== undefined;
  if (!hasRevision(before, ifRevision)) return { verdict: 'refused', existed, revision: before?.revision ?? 0 };
  if (value === undefined && !existed) return { verdict: 'done', existed, revision: context.state.revision };
  const revision = nextRevision(context);
  if (value === undefined) removePair(context, key, revision);
  else putPair(context, key, { value, before, revision });
  return { verdict: 'done', existed, revision };
}
