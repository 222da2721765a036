// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { Client, credentials, status } from '@grpc/grpc-js';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import * as kvProto from '@shortlink/proto/kv.ts';
import * as linksProto from '@shortlink/proto/links.ts';
import * as streamsProto from '@shortlink/proto/streams.ts';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { asApp, startGrpc } from './testing/grpc-fixture.ts';
import type { GrpcFixture } from './testing/grpc-fixture.ts';

// The fixture's client uses gRPC's defaults, so it accepts messages of up to 4 MiB.

let grpc: GrpcFixture;
beforeEach(async () => {
  grpc = await startGrpc({ linksUrl: `https://s.example/${'a'.repeat(200)}` });
});
afterEach(async () => grpc.close());

test('a client with default gRPC limits can read maximum-size pages of links', { tags: ['integration'] }, async () => {
  const url = `https://example.org/${'a'.repeat(8000)}`;
  const codes = Array.from({ length: 1000 }, (_, i) => `c${i}`);
  const rows = codes.map((code) => ({ url, code, creatorId: 'me' }));
  await grpc.links.createBatch(rows, { deadlineMs: Infinity });
  const listed: string[] = [];
  let pageToken = '';
  do {
    const request = create(linksProto.ListLinksRequestSchema, { creatorId: 'me', pageSize: 1000, pageToken });
    const page = await serviceClient(linksProto.LinksService, grpc.client).listLinks(request, asApp);
    listed.push(...page.links.map((link) => link.code));
    pageToken = page.nextPageToken;
  } while (pageToken !== '');
  expect(listed).toEqual(codes);
});

test('a client with default gRPC limits can read maximum-size pages of keys', async () => {
  const kv = serviceClient(kvProto.KvService, grpc.client);
  for (const [key, length] of Object.entries({ a: 1, b: 1024 * 1024, c: 1024 * 1024 }))
    await grpc.kv.put({ key: Buffer.from(key), value: new Uint8Array(length) }, { deadlineMs: Infinity });
  const { rows, nextPageToken } = await kv.range(create(kvProto.RangeRequestSchema, { pageSize: 10_000 }), asApp);
  expect(rows.map(({ key }) => Buffer.from(key).toString())).toEqual(['a', 'b']);
  expect(nextPageToken).not.toBe('');
});

test(
  "if a batch response exceeds the client's message size limit, a retry with a higher limit succeeds",
  { tags: ['slow'] },
  async () => {
    // Percent-encoding makes the stored URL three times as long.
    const url = `https://example.org/${'短'.repeat(890)}`;
    const links = Array.from({ length: 600 }, () => ({ url }));
    const batch = create(linksProto.BatchCreateLinksRequestSchema, { links, idempotencyKey: 'k' });
    const withDefaults = serviceClient(linksProto.LinksService, grpc.client);
    await expect(withDefaults.batchCreateLinks(batch, asApp)).rejects.toMatchObject({
      code: status.RESOURCE_EXHAUSTED,
    });
    const query = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
    const created = await grpc.links.list({ creatorId: 'anonymous', limit: 1000 }, query);
    expect(created.links).toHaveLength(600);

    const options = { 'grpc.max_receive_message_length': 16 * 1024 * 1024 };
    const client = new Client(`127.0.0.1:${grpc.port}`, credentials.createInsecure(), options);
    const { results } = await serviceClient(linksProto.LinksService, client).batchCreateLinks(batch, asApp);
    client.close();
    const codes = results.map(({ outcome }) => (outcome.case === 'link' ? outcome.value.code : outcome.case));
    expect(codes.sort()).toEqual(created.links.map(({ code }) => code).sort());
  },
);

const bytesOf = (length: number) => ({ headers: [], value: new Uint8Array(length) });
const manyHeaders = { headers: Array.from({ length: 4000 }, () => ['a', 'b'] as const), value: new Uint8Array(0) };
const times = <T>(length: number, one: T): T[] => Array.from({ length }, () => one);

test.each([
  ['a batch of many small messages', [times(250_000, bytesOf(2))]],
  ['messages with many small headers', [times(60, manyHeaders), times(130, manyHeaders)]],
  ['a very large message followed by many small messages', [[bytesOf(1_048_000)], times(26_000, bytesOf(77))]],
])('a client can read and follow %s', { tags: ['slow'] }, async (_, batches) => {
  const settings = { contentType: 'text/plain', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };
  for (const messages of batches)
    await grpc.streams.append('s', { messages, create: settings }, { deadlineMs: Infinity });
  await grpc.streams.append('s', { messages: [], closes: true }, { deadlineMs: Infinity });
  const client = serviceClient(streamsProto.StreamService, grpc.client);
  const all = batches.flat().map((_one, i) => i + 1);

  const read: number[] = [];
  for (let position = '', isAtEnd = false; !isAtEnd;) {
    const page = await client.read(create(streamsProto.ReadRequestSchema, { stream: 's', position }), asApp);
    for (const { number } of page.messages) read.push(Number(number));
    ({ position, isAtEnd } = page);
  }
  expect(read.join()).toBe(all.join());

  const followed: number[] = [];
  for await (const response of client.follow(create(streamsProto.FollowRequestSchema, { stream: 's' }), asApp))
    for (const { number } of (response as streamsProto.FollowResponse).messages) followed.push(Number(number));
  expect(followed.join()).toBe(all.join());
});
