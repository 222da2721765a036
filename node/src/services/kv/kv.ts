// SPDX-License-Identifier: Apache-2.0
// Reads, sets and deletes keys for the gRPC API, one by one or in an atomic batch.
import { assert, defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { KvOperation } from '../../core/statemachine/commands/kv/kv-batch.ts';
import type { KvRow } from '../../core/statemachine/reads/reads.ts';
import type { MutationOptions, QueryOptions, ServiceDependencies } from '../shared/dependencies.ts';
import { currentMap, shardOfKey } from '../shared/find-shard.ts';
import { proposeCommand } from '../shared/propose-command.ts';
import { failureOf } from '../shared/result-errors.ts';
import { checkKey, checkOperation, dedupOf } from './kv-operations.ts';
import { rangePage, rangePages } from './kv-range.ts';
import type { KvPage, KvRange, KvPageQuery } from './kv-range.ts';
import { newKvWriteMany } from './write-many.ts';
import type { KvWriteAnswer, KvWriteMany, KvWriteRequest, KvWritten } from './write-many.ts';

export interface KvValue {
  readonly row: KvRow | undefined;
  readonly shardRevision: Revision;
}

/** An ordered map of keys to values, both of them bytes. Failures are ServiceErrors. */
export interface KvService {
  get(key: Uint8Array, options: QueryOptions): Promise<KvValue>;
  put(put: KvPutRequest, options: MutationOptions): Promise<KvWritten>;
  delete(
    key: Uint8Array,
    options: MutationOptions & { readonly ifRevision?: Revision | undefined },
  ): Promise<KvWritten>;
  /** Handles puts and deletes of many requests, each on its own. */
  readonly writeMany: KvWriteMany;
  /** Applies all operations or none; all keys must lie in one shard. Returns the shard's revision afterwards. */
  batch(operations: readonly KvOperation[], options: MutationOptions): Promise<Revision>;
  range(query: KvPageQuery, options: QueryOptions): Promise<KvPage>;
  /** Reads the whole range, page by page. */
  stream(
    range: KvRange & { readonly limit?: number | undefined },
    options: QueryOptions,
  ): AsyncGenerator<readonly KvRow[]>;
}

export interface KvPutRequest {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  /** 0: the key must not exist; undefined: no condition. */
  readonly ifRevision?: Revision | undefined;
}

export function newKvService(dependencies: ServiceDependencies): KvService {
  const { shards } = dependencies;
  const writeMany = newKvWriteMany(dependencies);
  return {
    get: async (key, options) => {
      checkKey(key, 'key');
      const [result] = await shards.read(shardOfKey(currentMap(shards), key), [{ type: 'kvGet', key }], options);
      assert(result?.kind === 'kv', 'a read of a key is answered with a row');
      return { row: result.row, shardRevision: result.shardRevision };
    },
    put: async ({ key, value, ifRevision }, { timeoutMs, idempotencyKey, actor }) =>
      writeOne(writeMany, { key, value, ifRevision, idempotencyKey, actor }, timeoutMs),
    delete: async (key, { timeoutMs, idempotencyKey, ifRevision, actor }) =>
      writeOne(writeMany, { key, value: undefined, ifRevision, idempotencyKey, actor }, timeoutMs),
    writeMany,
    batch: async (operations, options) => {
      checkBatch(dependencies, operations);
      const dedup = dedupOf(dependencies, 'kvBatch', operations, options);
      const result = await proposeCommand(shards, { type: 'kvBatch', dedup, operations }, options);
      if (result.kind !== 'kvBatch') throw failureOf(result);
      return result.revision;
    },
    range: (query, options) => rangePage(dependencies, query, options),
    stream: (range, options) => rangePages(dependencies, range, options),
  };
}

async function writeOne(writeMany: KvWriteMany, request: KvWriteRequest, timeoutMs: number): Promise<KvWritten> {
  let answer: KvWriteAnswer | undefined;
  await writeMany([request], { timeoutMs }, (_index, settled) => (answer = settled));
  const settled = defined(answer, 'answer to a write');
  if (settled.ok) return settled.written;
  throw settled.error;
}

function checkBatch({ shards }: ServiceDependencies, operations: readonly KvOperation[]): void {
  if (operations.length === 0 || operations.length > limits.kvBatchMaxOperations) {
    const message = `a batch must have 1 to ${limits.kvBatchMaxOperations} operations, got ${operations.length}`;
    throw new ServiceError('invalid', message, { field: 'operations' });
  }
  const map = currentMap(shards);
  let bytes = 0;
  let shard: number | undefined;
  for (const [i, operation] of operations.entries()) {
    checkOperation(operation, `operations[${i}].`);
    bytes += operation.key.length + (operation.value?.length ?? 0);
    const owner = shardOfKey(map, operation.key);
    shard ??= owner;
    if (owner !== shard) {
      const message = `operations 0 and ${i} have keys in different shards (${shard} and ${owner}); all keys in a batch must be in one shard`;
      throw new ServiceError('invalid', message, { field: `operations[${i}].key` });
    }
  }
  if (bytes > limits.proposalMaxBytes / 2) {
    throw new ServiceError(
      'tooLarge',
      `the keys and values in a batch must total at most ${limits.proposalMaxBytes / 2} bytes`,
    );
  }
}
