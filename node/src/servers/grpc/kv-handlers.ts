// SPDX-License-Identifier: Apache-2.0
// Implements the gRPC calls that read and write keys (kv.v1).
import { create } from '@bufbuild/protobuf';
import {
  BatchResponseSchema,
  DeleteResponseSchema,
  GetResponseSchema,
  KvService as KvContract,
  MutateRequestSchema,
  MutateResponseSchema,
  PutResponseSchema,
  RangeResponseSchema,
  ReadRequestSchema,
  ReadResponseSchema,
  StreamRangeResponseSchema,
} from '@shortlink/proto/kv.ts';
import type {
  BatchRequest,
  DeleteRequest,
  GetRequest,
  MutateRequest,
  MutateResponse,
  PutRequest,
  RangeRequest,
  ReadRequest,
  ReadResponse,
  StreamRangeRequest,
} from '@shortlink/proto/kv.ts';
import type { KvService } from '../../services/data/kv/kv.ts';
import type { KvWriteRequest, KvWritten } from '../../services/data/kv/write-many.ts';
import type { Caller } from '../../services/shared/dependencies.ts';
import type { GrpcContext } from './call-context.ts';
import { errorMessage } from './grpc-errors.ts';
import { pipelined, settle } from './pipeline.ts';
import type { Exchange } from './pipeline.ts';
import { decodeMessage, encodeMessage } from './raw-service.ts';
import type { RawHandlers } from './raw-service.ts';
import { RequestBatcher } from './request-batcher.ts';
import { rowMessage } from './row-message.ts';
import { serverStream, unary } from './unary.ts';
import { ageFieldOf, consistencyOf, missingField, numberOf, readAs, textOf } from './values.ts';

const defaultPageSize = 1000;

type MutateOutcome = MutateResponse['outcome'];
type ReadOutcome = ReadResponse['outcome'];

export function kvHandlers(context: GrpcContext, kv: KvService): RawHandlers<typeof KvContract> {
  const calls = kvCalls(kv);
  const writes = new RequestBatcher(kv.writeMany, ({ written }, { value }: KvWriteRequest): MutateOutcome =>
    value === undefined
      ? { case: 'delete', value: deleteResponse(written) }
      : { case: 'put', value: putResponse(written) },
  );
  const { method } = KvContract;
  return {
    get: unary(context, method.get, calls.get),
    put: unary(context, method.put, calls.put),
    delete: unary(context, method.delete, calls.delete),
    batch: unary(context, method.batch, calls.batch),
    range: unary(context, method.range, calls.range),
    streamRange: serverStream(context, method.streamRange, (request, timeoutMs) => streamRange(kv, request, timeoutMs)),
    mutate: pipelined<MutateRequest, MutateOutcome>(context, {
      decode: (bytes) => decodeMessage(MutateRequestSchema, bytes),
      encode: encodeMutateResponse,
      encodeError: (requestId, error) => encodeMutateResponse(requestId, { case: 'error', value: errorMessage(error) }),
      start: ({ mutation }, exchange) => {
        if (mutation.case === 'put') writes.add({ ...putRequestOf(mutation.value), actor: exchange.actor }, exchange);
        else if (mutation.case === 'delete')
          writes.add({ ...deleteRequestOf(mutation.value), actor: exchange.actor }, exchange);
        else {
          writes.flush();
          settle(mutateBatch(calls, mutation, exchange), exchange);
        }
      },
    }),
    read: pipelined<ReadRequest, ReadOutcome>(context, {
      decode: (bytes) => decodeMessage(ReadRequestSchema, bytes),
      encode: encodeReadResponse,
      encodeError: (requestId, error) => encodeReadResponse(requestId, { case: 'error', value: errorMessage(error) }),
      start: ({ read }, exchange) => settle(readOne(calls, read, exchange.deadlineMs), exchange),
    }),
  };
}

function encodeMutateResponse(requestId: bigint, outcome: MutateOutcome): Buffer {
  return encodeMessage(MutateResponseSchema, create(MutateResponseSchema, { requestId, outcome }));
}

function encodeReadResponse(requestId: bigint, outcome: ReadOutcome): Buffer {
  return encodeMessage(ReadResponseSchema, create(ReadResponseSchema, { requestId, outcome }));
}

type KvCalls = ReturnType<typeof kvCalls>;

function kvCalls(kv: KvService) {
  return {
    get: async ({ key, consistency }: GetRequest, deadlineMs: number) => {
      const { value, ageField } = await readAs({ consistency, deadlineMs }, async (options) => kv.get(key, options));
      const { row, shardRevision } = value;
      return create(GetResponseSchema, {
        ...ageField,
        ...(row === undefined ? {} : { row: rowMessage(row) }),
        shardRevision: BigInt(shardRevision),
      });
    },
    put: async (request: PutRequest, deadlineMs: number, actor: Caller) => {
      const { idempotencyKey, ...put } = putRequestOf(request);
      return putResponse(await kv.put(put, { deadlineMs, actor, idempotencyKey }));
    },
    delete: async (request: DeleteRequest, deadlineMs: number, actor: Caller) => {
      const { key, ...conditions } = deleteRequestOf(request);
      return deleteResponse(await kv.delete(key, { deadlineMs, actor, ...conditions }));
    },
    batch: async ({ operations, idempotencyKey }: BatchRequest, deadlineMs: number, actor: Caller) => {
      const plain = operations.map(({ key, value, ifRevision }, i) => {
        return { key, value, ifRevision: numberOf(ifRevision, `operations[${i}].if_revision`) };
      });
      const revision = await kv.batch(plain, { deadlineMs, actor, idempotencyKey: textOf(idempotencyKey) });
      return create(BatchResponseSchema, { revision: BigInt(revision) });
    },
    range: async (request: RangeRequest, deadlineMs: number) => {
      const { pageSize, pageToken, consistency } = request;
      const query = {
        ...boundsOf(request),
        limit: pageSize === 0 ? defaultPageSize : pageSize,
        cursor: textOf(pageToken),
      };
      const { value: page, ageField } = await readAs({ consistency, deadlineMs }, async (options) =>
        kv.range(query, options),
      );
      return create(RangeResponseSchema, {
        rows: page.rows.map(rowMessage),
        nextPageToken: page.cursor ?? '',
        ...ageField,
      });
    },
  };
}

async function* streamRange(kv: KvService, request: StreamRangeRequest, pageTimeoutMs: number) {
  const limit = numberOf(request.limit, 'limit');
  const range = { ...boundsOf(request), limit: limit === 0 ? undefined : limit };
  // The maximum age of the data read since the last message.
  let ageMs: number | undefined;
  const onAge = (oneMs: number): void => void (ageMs = Math.max(ageMs ?? 0, oneMs));
  for await (const rows of kv.stream(range, {
    pageTimeoutMs,
    consistency: consistencyOf(request.consistency),
    onAge,
  })) {
    yield create(StreamRangeResponseSchema, { rows: rows.map(rowMessage), ...ageFieldOf(ageMs) });
    ageMs = undefined;
  }
  // If a stale read found that there are no more rows, send a final empty message with the age of that read.
  if (ageMs !== undefined) yield create(StreamRangeResponseSchema, ageFieldOf(ageMs));
}

/** An empty bound means unbounded. Protobuf cannot distinguish empty from absent, and keys are never empty. */
function boundsOf({ gte, lt, reverse, keysOnly }: RangeRequest | StreamRangeRequest) {
  return { gte: gte.length === 0 ? undefined : gte, lt: lt.length === 0 ? undefined : lt, reverse, keysOnly };
}

function putRequestOf({ key, value, ifRevision, idempotencyKey }: PutRequest) {
  return {
    key,
    value,
    ifRevision: numberOf(ifRevision, 'if_revision'),
    idempotencyKey: textOf(idempotencyKey),
  };
}

function deleteRequestOf({ key, ifRevision, idempotencyKey }: DeleteRequest) {
  return {
    key,
    value: undefined,
    ifRevision: numberOf(ifRevision, 'if_revision'),
    idempotencyKey: textOf(idempotencyKey),
  };
}

function putResponse({ revision, existed }: KvWritten) {
  return create(PutResponseSchema, { revision: BigInt(revision), existed });
}

function deleteResponse({ revision, existed }: KvWritten) {
  return create(DeleteResponseSchema, { revision: BigInt(revision), existed });
}

async function mutateBatch(
  calls: KvCalls,
  mutation: MutateRequest['mutation'],
  { deadlineMs, actor }: Pick<Exchange<MutateOutcome>, 'deadlineMs' | 'actor'>,
): Promise<MutateOutcome> {
  if (mutation.case !== 'batch') throw missingField('mutation');
  return { case: 'batch', value: await calls.batch(mutation.value, deadlineMs, actor) };
}

async function readOne(calls: KvCalls, read: ReadRequest['read'], deadlineMs: number): Promise<ReadOutcome> {
  switch (read.case) {
    case 'get':
      return { case: 'get', value: await calls.get(read.value, deadlineMs) } as const;
    case 'range':
      return { case: 'range', value: await calls.range(read.value, deadlineMs) } as const;
    default:
      throw missingField('read');
  }
}
