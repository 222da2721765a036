// SPDX-License-Identifier: Apache-2.0
// Combines the key writes of many requests into a few Raft proposals.
import { defined, InvariantError } from '@shortlink/common/assert.ts';
import { toHex } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Revision, ShardId } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { actorsOf } from '../../../core/statemachine/commands/base/actors.ts';
import type { KvOperation } from '../../../core/statemachine/commands/kv/kv-batch.ts';
import type { KvWrites } from '../../../core/statemachine/commands/kv/kv-writes.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import type { CommandResult } from '../../../core/statemachine/results/command-result.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import type { Caller, ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap, shardOfKey } from '../../shared/find-shard.ts';
import { asServiceError, failureOf } from '../../shared/result-errors.ts';
import { checkOperation, dedupOf } from './kv-operations.ts';

export interface KvWriteRequest {
  readonly key: Uint8Array;
  /** Undefined deletes the key. */
  readonly value: Uint8Array | undefined;
  /** The revision that the key must have, or 0 if the key must not exist. If undefined, the write is unconditional. */
  readonly ifRevision?: Revision | undefined;
  readonly idempotencyKey?: string | undefined;
  readonly actor?: Caller | undefined;
}

export interface KvWritten {
  readonly revision: Revision;
  /** Whether the key existed before. */
  readonly existed: boolean;
}

export type KvWriteResult =
  | { readonly ok: true; readonly written: KvWritten }
  | { readonly ok: false; readonly error: ServiceError };

/** Called once per request, with the request's index and result. */
type Settle = (index: number, writeResult: KvWriteResult) => void;

/**
 * Executes any number of write requests in order. Each request succeeds or fails independently. The promise is rejected
 * only if there is a bug.
 */
export type KvWriteMany = (requests: readonly KvWriteRequest[], options: CallOptions, settle: Settle) => Promise<void>;

/** This many writes take about a millisecond to apply. A larger log entry would delay all other work on the node. */
const writesPerProposalMax = 256;
/** The bytes that a write takes in a proposal, in addition to its key and value. */
const writeOverheadBytes = 128;

interface Write extends KvWriteRequest {
  readonly index: number;
}

export function newKvWriteMany(dependencies: ServiceDependencies): KvWriteMany {
  return async (requests, { deadlineMs }, settle) => {
    const byShard = new Map<ShardId, Write[]>();
    for (const [index, request] of requests.entries()) {
      try {
        checkOperation({ ifRevision: undefined, ...request }, '');
        const shard = shardOfKey(currentMap(dependencies.shards), request.key);
        const writes = byShard.get(shard);
        if (writes === undefined) byShard.set(shard, [{ ...request, index }]);
        else writes.push({ ...request, index });
      } catch (error) {
        settle(index, { ok: false, error: asServiceError(error) });
      }
    }
    const proposals = [...byShard].flatMap(([shard, writes]) =>
      groupWrites(writes).map((part): Proposal => ({ shard, writes: part, options: { deadlineMs } })),
    );
    await Promise.all(proposals.map(async (proposal) => propose(dependencies, proposal, settle)));
  };
}

interface Proposal {
  readonly shard: ShardId;
  /** The writes that are proposed as one command. */
  readonly writes: readonly Write[];
  readonly options: CallOptions;
}

/** Groups consecutive writes that have no idempotency key, up to the proposal size limit. Preserves their order. */
function groupWrites(writes: readonly Write[]): Write[][] {
  const groups: Write[][] = [];
  let bytes = 0;
  for (const write of writes) {
    const last = groups.at(-1);
    bytes += write.key.length + (write.value?.length ?? 0) + writeOverheadBytes;
    const joins =
      last !== undefined &&
      last.length < writesPerProposalMax &&
      write.idempotencyKey === undefined &&
      last[0]?.idempotencyKey === undefined &&
      bytes <= limits.proposalMaxBytes / 2;
    if (joins) {
      last.push(write);
      continue;
    }
    groups.push([write]);
    bytes = write.key.length + (write.value?.length ?? 0) + writeOverheadBytes;
  }
  return groups;
}

function operationsOf(writes: readonly Write[]): readonly KvOperation[] {
  return writes.map(({ key, value, ifRevision }) => ({ key, value, ifRevision }));
}

function commandOf(dependencies: ServiceDependencies, writes: readonly Write[]): Command {
  const operations = operationsOf(writes);
  const [only] = writes;
  if (only === undefined || writes.length > 1)
    return { type: 'kvWrites', dedup: dedupOf(dependencies, 'kvWrites', operations, undefined), operations };
  const { key, value, ifRevision } = only;
  const type = value === undefined ? 'kvDelete' : 'kvPut';
  const dedup = dedupOf(dependencies, type, operations, only);
  return value === undefined
    ? { type: 'kvDelete', dedup, key, ifRevision }
    : { type: 'kvPut', dedup, key, value, ifRevision };
}

async function propose(dependencies: ServiceDependencies, proposal: Proposal, settle: Settle): Promise<void> {
  const { writes } = proposal;
  const command = commandOf(dependencies, writes);
  const result = await send(dependencies, proposal, command);
  if (!(result instanceof ServiceError)) return settleResult(dependencies, proposal, result, settle);
  // A split has moved these keys to different shards.
  if (result.isMoved && command.type === 'kvWrites') {
    return result.kind === 'timeout'
      ? recover(dependencies, proposal, command, settle)
      : regroup(dependencies, proposal, settle);
  }
  for (const { index } of writes) settle(index, { ok: false, error: result });
}

async function send(
  { shards }: ServiceDependencies,
  { shard, writes, options }: Proposal,
  command: Command,
): Promise<CommandResult | ServiceError> {
  for (const { actor } of writes) actor?.writtenShards?.add(shard);
  try {
    const signed = { ...command, actors: actorsOf(writes.map(({ actor }) => actor)) };
    return defined((await shards.write(shard, [signed], options))[0], 'result of a command');
  } catch (thrown) {
    return asServiceError(thrown);
  }
}

function byOwner({ shards }: ServiceDependencies, { writes, options }: Proposal): readonly Proposal[] {
  const byShard = Map.groupBy(writes, ({ key }) => shardOfKey(currentMap(shards), key));
  return Array.from(byShard, ([shard, own]) => ({ shard, writes: own, options }));
}

/** Proposes writes that were not applied to their current shards, under new idempotency keys. */
async function regroup(dependencies: ServiceDependencies, proposal: Proposal, settle: Settle): Promise<void> {
  await Promise.all(byOwner(dependencies, proposal).map(async (own) => propose(dependencies, own, settle)));
}

/**
 * Completes writes that may have been applied before their shard was split (SP-I4). Every new shard has inherited the
 * idempotency rows, so one of them gets its share of the writes under the original key. It either returns the stored
 * result of all writes, or applies its share, which proves that the other writes were not applied.
 */
async function recover(
  dependencies: ServiceDependencies,
  proposal: Proposal,
  { dedup }: KvWrites,
  settle: Settle,
): Promise<void> {
  const sent = [proposal];
  let result: CommandResult | ServiceError;
  do {
    const share = defined(byOwner(dependencies, defined(sent.at(-1), 'last attempt'))[0], 'first share');
    sent.push(share);
    result = await send(dependencies, share, { type: 'kvWrites', dedup, operations: operationsOf(share.writes) });
    // Another split makes the share smaller, so this loop ends.
  } while (result instanceof ServiceError && result.isMoved && sent.length <= proposal.writes.length);
  if (result instanceof ServiceError || result.kind !== 'kvWrites') {
    const cause = result instanceof ServiceError ? result : failureOf(result);
    const error = new ServiceError('timeout', `the outcome of the write is unknown: ${cause.message}`, { cause });
    for (const { index } of proposal.writes) settle(index, { ok: false, error });
    return;
  }
  // Each attempt is a subset of the previous one, so the number of outcomes identifies the one that was applied.
  const { length } = result.outcomes;
  const applied = defined(
    sent.find(({ writes }) => writes.length === length),
    'applied attempt',
  );
  const others = proposal.writes.filter((write) => !applied.writes.includes(write));
  await Promise.all([
    settleResult(dependencies, applied, result, settle),
    regroup(dependencies, { ...proposal, writes: others }, settle),
  ]);
}

async function settleResult(
  dependencies: ServiceDependencies,
  proposal: Proposal,
  result: CommandResult,
  settle: Settle,
): Promise<void> {
  const retries: Write[] = [];
  for (const [position, write] of proposal.writes.entries()) {
    const writeResult = resultOf(result, position);
    if (writeResult === 'lookAgain') retries.push(write);
    else settle(write.index, writeResult);
  }
  await proposeAlone(dependencies, { ...proposal, writes: retries }, settle);
}

/**
 * Proposes writes individually, because their keys exist only in chunks and the lookup may be slow. Writes to the same
 * key run in order.
 */
async function proposeAlone(dependencies: ServiceDependencies, proposal: Proposal, settle: Settle): Promise<void> {
  const byKey = Map.groupBy(proposal.writes, ({ key }) => toHex(key));
  await Promise.all(
    Array.from(byKey.values(), async (writes) => {
      for (const write of writes) await propose(dependencies, { ...proposal, writes: [write] }, settle);
    }),
  );
}

function resultOf(result: CommandResult, position: number): KvWriteResult | 'lookAgain' {
  if (result.kind === 'notFound') throw new InvariantError('a key write or deletion unexpectedly returned notFound');
  if (result.kind === 'kv') return { ok: true, written: { revision: result.revision, existed: result.existed } };
  if (result.kind !== 'kvWrites') return { ok: false, error: failureOf(result) };
  const { verdict, revision, existed } = defined(result.outcomes[position], 'outcome of a write');
  if (verdict === 'lookAgain') return verdict;
  return verdict === 'done'
    ? { ok: true, written: { revision, existed } }
    : { ok: false, error: failureOf({ kind: 'revisionMismatch', actual: revision }) };
}
