// SPDX-License-Identifier: Apache-2.0
// Stores typed internal records, such as API keys, in the shards. They are replicated and backed up like links.
import { assert, defined } from '@shortlink/common/assert.ts';
import { compareBytes, keyAfter, utf8 } from '@shortlink/common/bytes.ts';
import { topicLimits } from '@shortlink/common/data/topic-limits.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Revision, ShardId } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { encodeCommand } from '../../core/statemachine/command-codec.ts';
import { commandProblem } from '../../core/statemachine/commands/table.ts';
import type { ReadOp, ReadResultOf, RecordEntry } from '../../core/statemachine/reads/base/reads.ts';
import type { CommandResult } from '../../core/statemachine/results/command-result.ts';
import {
  recordKeyProblem,
  recordKinds,
  recordRoutingKey,
  recordSuffix,
} from '../../core/statemachine/rows/record-row.ts';
import type { RecordKind } from '../../core/statemachine/rows/record-row.ts';
import { boundedName } from '../shared/bounded-name.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { MutationOptions, QueryOptions, ServiceDependencies, WriteOptions } from '../shared/dependencies.ts';
import { currentMap, retryMoved, shardOfKey } from '../shared/find-shard.ts';
import { noDedup, requestDedup } from '../shared/idempotency-keys.ts';
import { proposeCommand } from '../shared/propose-command.ts';
import { failureOf } from '../shared/result-errors.ts';

export interface RecordType<T> {
  readonly kind: RecordKind;
  encode(value: T): Uint8Array;
  decode(bytes: Uint8Array): T;
}

export interface StoredRecord<T> extends Omit<RecordEntry, 'value'> {
  readonly value: T;
}

interface RecordQuery {
  /** The `next` of the previous page. */
  readonly after?: string | undefined;
  /** Ends the list before this ID, so that later shards are not read. */
  readonly before?: string | undefined;
  readonly limit: number;
  /** Purges and revocations must also find expired records, because a correction of the time can bring them back. */
  readonly includesExpired?: boolean | undefined;
}

interface RecordPage<T> {
  readonly records: readonly StoredRecord<T>[];
  /** Undefined on the last page, which may be empty. */
  readonly next: string | undefined;
}

interface RecordWriteOptions extends MutationOptions {
  /** The revision that the record must have, or 0 if it must not exist. A mismatch fails with preconditionFailed. */
  readonly ifRevision?: Revision | undefined;
  /** When the record expires. If undefined, it never expires. */
  readonly expiresAtMs?: number | undefined;
}

export interface UpdateOptions<T> extends WriteOptions {
  /** Returns when the new value expires. By default, it never expires. */
  readonly expiryOf?: (value: T) => number | undefined;
}

export interface Updated<T, Value> {
  readonly previous: T | undefined;
  readonly value: Value;
  readonly revision: Revision;
}

/** Stores the records of one kind. */
export interface RecordStore<T> {
  get(id: string, options: QueryOptions): Promise<StoredRecord<T> | undefined>;
  /** Lists the records of all shards in ID order. */
  list(query: RecordQuery, options: QueryOptions): Promise<RecordPage<T>>;
  put(id: string, value: T, options: RecordWriteOptions): Promise<Revision>;
  /**
   * Applies `change` by compare-and-set, and calls it again after a conflict. Nothing is written if it returns the
   * current value or undefined.
   */
  update<Value extends T | undefined>(
    id: string,
    change: (current: StoredRecord<T> | undefined) => Value | Promise<Value>,
    options: UpdateOptions<T>,
  ): Promise<Updated<T, Value>>;
  /** Returns whether the record existed. */
  delete(id: string, options: Omit<RecordWriteOptions, 'expiresAtMs'>): Promise<boolean>;
}

/** One writer wins each round of conflicts, so this is enough even if all members of a consumer group write at once. */
const updateAttemptsMax = topicLimits.maxMembers + 1;

export function newRecordStore<T>(dependencies: ServiceDependencies, type: RecordType<T>): RecordStore<T> {
  const { shards } = dependencies;
  const decoded = (entry: RecordEntry): StoredRecord<T> => ({ ...entry, value: type.decode(entry.value) });
  const store: RecordStore<T> = {
    get: async (id, options) => {
      const map = currentMap(shards);
      const key = recordSuffix(type.kind, id);
      if (recordKeyProblem(key) !== undefined) return undefined;
      const [result] = await shards.read(shardOfKey(map, recordRoutingKey(key)), [{ type: 'record', key }], options);
      assert(result?.kind === 'records', 'a record read returns records');
      return result.records.map(decoded)[0];
    },
    list: async (query, options) => {
      const records = (await listRecords(dependencies, type.kind, query, options)).map(decoded);
      return { records, next: records.length === query.limit ? records.at(-1)?.id : undefined };
    },
    put: async (id, value, options) =>
      (await write(dependencies, { kind: type.kind, id }, type.encode(value), options)).revision,
    update: async (id, change, { deadlineMs, actor, expiryOf }) => {
      for (let attempt = 0; attempt < updateAttemptsMax; attempt++) {
        const current = await store.get(id, linearizable({ deadlineMs }));
        const { value: previous, revision: ifRevision = 0 } = current ?? {};
        const value = await change(current);
        if (value === undefined || value === previous) return { previous, value, revision: ifRevision };
        const options = { deadlineMs, actor, ifRevision, expiresAtMs: expiryOf?.(value) };
        const revision = await unlessChanged(store.put(id, value, options));
        if (revision !== undefined) return { previous, value, revision };
      }
      throw new ServiceError('overloaded', 'too many concurrent requests change the same record; retry with backoff');
    },
    delete: async (id, options) => (await write(dependencies, { kind: type.kind, id }, undefined, options)).existed,
  };
  return store;
}

/** Waits for a conditional `put`. Returns undefined if the record did not have the required revision. */
export async function unlessChanged(put: Promise<Revision>): Promise<Revision | undefined> {
  try {
    return await put;
  } catch (error) {
    if (error instanceof ServiceError && error.field === 'ifRevision') return undefined;
    throw error;
  }
}

/** The minimum number of rows per read, so that a run of tombstones takes few round trips. */
const scanMinRows = 256;
/** One empty shard says little about the others, so a list of 64 shards reads 1, 8 and then 55. */
const readAheadGrowth = 8;
const concurrentShardsMax = 64;

export async function listRecords(
  { shards }: Pick<ServiceDependencies, 'shards'>,
  kind: RecordKind,
  query: RecordQuery,
  options: QueryOptions,
): Promise<readonly RecordEntry[]> {
  return retryMoved(async () => readRecords(shards, kind, query, options));
}

async function readRecords(
  shards: ServiceDependencies['shards'],
  kind: RecordKind,
  { after: cursor = '', before, limit, includesExpired = false }: RecordQuery,
  options: QueryOptions,
): Promise<readonly RecordEntry[]> {
  const map = currentMap(shards);
  const after = boundedName(cursor, limits.recordIdMaxBytes);
  const indexOf = (recordId: string): number => {
    const shard = shardOfKey(map, recordRoutingKey(recordSuffix(kind, recordId)));
    return map.shards.findIndex(({ id }) => id === shard);
  };
  const isInRange = (id: string): boolean => before === undefined || compareBytes(utf8(id), utf8(before)) < 0;
  const readPage = async (shard: ShardId, last: string): Promise<ReadResultOf<'records'>> => {
    const gte = keyAfter(recordSuffix(kind, last));
    const operation: ReadOp = includesExpired
      ? { type: 'storedRecords', gte, lt: Uint8Array.of(recordKinds[kind] + 1) }
      : { type: 'records', gte, limit: Math.max(limit, scanMinRows) };
    const [page] = await shards.read(shard, [operation], options);
    assert(page?.kind === 'records', 'a record read returns records');
    return page;
  };
  if (!isInRange(after)) return [];
  const listed = map.shards.slice(indexOf(after), before === undefined ? undefined : indexOf(before) + 1);
  const firstPages: Promise<ReadResultOf<'records'>>[] = [];
  const entries: RecordEntry[] = [];
  for (const [i, shard] of listed.entries()) {
    if (entries.length >= limit) break;
    for (const { id } of listed.slice(firstPages.length, i + shardsToRead(i, entries.length, limit))) {
      const page = readPage(id, after);
      // A shard's failure matters only if the list reaches that shard.
      page.catch(() => {});
      firstPages.push(page);
    }
    for (let page = await defined(firstPages[i], 'the first page'); ; page = await readPage(shard.id, page.next)) {
      entries.push(...page.records.filter(({ id }) => isInRange(id)));
      if (page.next === undefined || !isInRange(page.next) || entries.length >= limit) break;
    }
  }
  return entries.slice(0, limit);
}

/** Estimates from the shards read so far how many more will fill the page. These are read concurrently. */
function shardsToRead(shardsRead: number, found: number, limit: number): number {
  const needed = found === 0 ? Infinity : Math.ceil((shardsRead * (limit - found)) / found);
  return Math.max(1, Math.min(needed, readAheadGrowth * shardsRead, concurrentShardsMax));
}

async function write(
  dependencies: ServiceDependencies,
  { kind, id }: { readonly kind: RecordKind; readonly id: string },
  value: Uint8Array | undefined,
  options: RecordWriteOptions,
): Promise<Extract<CommandResult, { readonly kind: 'kv' }>> {
  const { ifRevision, expiresAtMs } = options;
  const key = recordSuffix(kind, id);
  const fields = { type: 'writeRecord', dedup: noDedup, key, value, expiresAtMs, ifRevision } as const;
  const problem = commandProblem(fields);
  if (problem !== undefined) throw new ServiceError('invalid', problem);
  const dedup = requestDedup(dependencies, options, encodeCommand(fields));
  const result = await proposeCommand(dependencies.shards, { ...fields, dedup }, options);
  if (result.kind !== 'kv') throw failureOf(result);
  return result;
}
