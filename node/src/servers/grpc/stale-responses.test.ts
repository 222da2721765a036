// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { durationMs } from '@bufbuild/protobuf/wkt';
import type { ServiceError as GrpcError } from '@grpc/grpc-js';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { KvService, PutRequestSchema, StreamRangeRequestSchema } from '@shortlink/proto/kv.ts';
import type { StreamRangeResponse } from '@shortlink/proto/kv.ts';
import { GetLinkRequestSchema, LinksService, ReadRequestSchema } from '@shortlink/proto/links.ts';
import type { ReadResponse } from '@shortlink/proto/links.ts';
import { Consistency } from '@shortlink/proto/types.ts';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ageTrailer, kindTrailer } from './grpc-errors.ts';
import { asApp, startGrpc } from './testing/grpc-fixture.ts';
import type { GrpcFixture } from './testing/grpc-fixture.ts';

const { STALE, LINEARIZABLE } = Consistency;
const bytes = (text: string) => new TextEncoder().encode(text);
let grpc: GrpcFixture;
beforeEach(async () => {
  grpc = await startGrpc();
});
afterEach(async () => grpc.close());

test('a notFound error from a stale read includes the age of the data', async () => {
  const links = serviceClient(LinksService, grpc.client);
  const failureOf = async (consistency: Consistency): Promise<GrpcError> =>
    links.getLink(create(GetLinkRequestSchema, { code: 'none', consistency }), asApp).then(
      () => {
        throw new Error('expected the call to fail');
      },
      (error: unknown) => error as GrpcError,
    );
  const { metadata } = await failureOf(STALE);
  expect(metadata.get(kindTrailer)).toEqual(['notFound']);
  expect(metadata.get(ageTrailer)).toEqual([String(grpc.shards.staleAgeMs)]);
  expect((await failureOf(LINEARIZABLE)).metadata.get(ageTrailer)).toEqual([]);
});

test('on a pipelined stream, a notFound error from a stale read includes the age of the data', async () => {
  const stream = serviceClient(LinksService, grpc.client).read(asApp);
  const response = new Promise<ReadResponse>((resolve) => stream.on('data', resolve));
  const ended = new Promise((resolve) => stream.on('end', resolve));
  const value = create(GetLinkRequestSchema, { code: 'none', consistency: STALE });
  stream.write(create(ReadRequestSchema, { requestId: 1n, read: { case: 'get', value } }));
  const { outcome } = await response;
  stream.end();
  await ended;
  const age = outcome.case === 'error' ? outcome.value.age : undefined;
  expect(age && durationMs(age)).toBe(grpc.shards.staleAgeMs);
});

test('each response to a stale streamRange call includes the age of the data, even if the range is empty', async () => {
  const kv = serviceClient(KvService, grpc.client);
  await kv.put(create(PutRequestSchema, { key: bytes('a'), value: bytes('a') }), asApp);
  const agesOf = async (gte: string, consistency: Consistency): Promise<(number | undefined)[]> => {
    const ages: (number | undefined)[] = [];
    const request = create(StreamRangeRequestSchema, { gte: bytes(gte), consistency });
    for await (const reply of kv.streamRange(request, asApp)) {
      const { age } = reply as StreamRangeResponse;
      ages.push(age && durationMs(age));
    }
    return ages;
  };
  expect(await agesOf('a', STALE)).toEqual([grpc.shards.staleAgeMs]);
  expect(await agesOf('b', STALE)).toEqual([grpc.shards.staleAgeMs]);
  expect(await agesOf('a', LINEARIZABLE)).toEqual([undefined]);
  expect(await agesOf('b', LINEARIZABLE)).toEqual([]);
});
