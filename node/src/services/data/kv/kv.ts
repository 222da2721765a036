// SPDX-License-Identifier: Apache-2.0
// The key-value service of the gRPC API: reads, puts and deletes, individually or in an atomic batch.
import { assert, defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { KvOperation } from '../../../core/statemachine/commands/kv/kv-batch.ts';
import type { KvRow } from '../../../core/statemachine/reads/base/reads.ts';
import type { MutationOptions, PagedOptions, QueryOptions, ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap, shardOfKey } from '../../shared/find-shard.ts';
import { proposeCommand } from '../../shared/propose-command.ts';
import { failureOf } from '../../shared/result-errors.ts';
import { checkKey, checkOperation, dedupOf } from './kv-operations.ts';
import { rangePage, rangePages } from './kv-range.ts';
import type { KvPage, KvRange, KvPageQuery } from './kv-range.ts';
import { newKvWriteMany } from './write-many.ts';
import type { KvWriteResult, KvWriteMany, KvWriteRequest, KvWritten } from './write-many.ts';

export interface KvValue {
  readonly row: KvRow | undefined;
  readonly shardRevision: Revision;
}

/** An ordered map from byte keys to byte values. Methods throw ServiceError. */
export interface KvService {
  get(key: Uint8Array, options: QueryOptions): Promise<KvValue>;
  put(put: KvPutRequest, options: MutationOptions): Promise<KvWritten>;
  delete(
    key: Uint8Array,
    options: MutationOptions & { readonly ifRevision?: Revision | undefined },
  ): Promise<KvWritten>;
  /** Executes the puts and deletes of many requests. Each succeeds or fails independently. */
  readonly writeMany: KvWriteMany;
  /** Applies the operations atomically. All keys must be in one shard. Returns the shard's new revision. */
  batch(operations: readonly KvOperation[], options: MutationOptions): Promise<Revision>;
  range(query: KvPageQuery, options: QueryOptions): Promise<KvPage>;
  /** Reads the whole range, page by page. */
  stream(
    range: KvRange & { readonly limit?: number | undefined },
    options: PagedOptions,
  ): AsyncGenerator<readonly KvRow[]>;
}

export interface KvPutRequest {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  /** The revision that the key must have, or 0 if the key must not exist. If undefined, the write is unconditional. */
  readonly ifRevision?: Revision | undefined;
}

export function newKvService(dependencies: ServiceDependencies): KvService {
  const { shards } = dependencies;
  const writeMany = newKvWriteMany(dependencies);
  return {
    get: async (key, options) => {
      checkKey(key, 'key');
      const [result] = await shards.read(shardOfKey(currentMap(shards), key), [{ type: 'kvGet', key }], options);
      assert(result?.kind === 'kv', 'a key read returns a row');
      return { row: result.row, shardRevision: result.shardRevision };
    },
    put: async ({ key, value, ifRevision }, { deadlineMs, idempotencyKey, actor }) =>
      writeOne(writeMany, { key, value, ifRevision, idempotencyKey, actor }, deadlineMs),
    delete: async (key, { deadlineMs, idempotencyKey, ifRevision, actor }) =>
      writeOne(writeMany, { key, value: undefined, ifRevision, idempotencyKey, actor }, deadlineMs),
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

async function writeOne(writeMany: KvWriteMany, request: KvWriteRequest, deadlineMs: number): Promise<KvWritten> {
  let writeResult: KvWriteResult | undefined;
  await writeMany([request], { deadlineMs }, (_index, settled) => (writeResult = settled));
  const settled = defined(writeResult, 'answer to a write');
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
