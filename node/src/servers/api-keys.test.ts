// SPDX-License-Identifier: Apache-2.0
// Tests API keys on the gRPC and live listeners.
import { create } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import { ServiceError } from '@shortlink/common/errors.ts';
import { ChangeService } from '@shortlink/proto/changes.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { LinksService, MutateRequestSchema, ReadRequestSchema } from '@shortlink/proto/links.ts';
import { ServerReflection, ServerReflectionRequestSchema } from '@shortlink/proto/reflection.ts';
import { WatchRequestSchema, WatchService } from '@shortlink/proto/watch.ts';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { SystemRandom } from '../adapters/system/system-random.ts';
import { ApiKeys } from '../services/people/api-keys.ts';
import { graceMs } from '../services/people/record-cache.ts';
import { fakeDependencies } from '../services/testing/fake-shards.ts';
import { collectResponses, startGrpc, withToken } from './grpc/testing/grpc-fixture.ts';
import { startLive } from './live/testing/live-fixture.ts';

const url = 'https://example.com/';
const options = { deadlineMs: Infinity };
const { method } = LinksService;
const member = { name: 'Ann', role: 'member', creatorId: 'ann' } as const;

afterEach(() => vi.useRealTimers());

async function startWithMember() {
  const grpc = await startGrpc();
  onTestFinished(async () => grpc.close());
  await grpc.links.create({ url, code: 'bob', creatorId: 'bob' }, options);
  const { key, token } = await grpc.apiKeys.create(member, options);
  return { grpc, key, asMember: withToken(token), links: serviceClient(LinksService, grpc.client) };
}

test('unary gRPC calls confine a member to its own links', async () => {
  const { grpc, links, asMember } = await startWithMember();
  await links.createLink(create(method.createLink.input, { link: { url, code: 'a' } }), asMember);
  expect((await links.getLink(create(method.getLink.input, { code: 'a' }), asMember)).link?.creatorId).toBe('ann');
  const value = { code: 'bob' };
  const results = await Promise.allSettled([
    links.getLink(create(method.getLink.input, value), asMember),
    links.updateLink(create(method.updateLink.input, { ...value, disabled: true }), asMember),
    links.deleteLink(create(method.deleteLink.input, value), asMember),
    serviceClient(ChangeService, grpc.client).change(
      create(ChangeService.method.change.input, { parts: [{ part: { case: 'deleteLink', value } }] }),
      asMember,
    ),
  ]);
  for (const result of results) expect(result).toMatchObject({ reason: { code: status.NOT_FOUND } });
  await expect(links.listLinks(create(method.listLinks.input, { creatorId: 'bob' }), asMember)).rejects.toThrow(
    'read creatorId=bob',
  );
});

test('pipelined gRPC calls confine a member to its own links', async () => {
  const { links, asMember } = await startWithMember();
  const [reads, writes] = [links.read(asMember), links.mutate(asMember)];
  const [read, written] = [collectResponses(reads), collectResponses(writes)];
  reads.end(create(ReadRequestSchema, { read: { case: 'get', value: { code: 'bob' } } }));
  writes.write(create(MutateRequestSchema, { requestId: 1n, mutation: { case: 'delete', value: { code: 'bob' } } }));
  writes.end(create(MutateRequestSchema, { requestId: 2n, mutation: { case: 'create', value: { link: { url } } } }));
  await Promise.all([read.ended, written.ended]);
  expect(read.replies).toMatchObject([{ outcome: { case: 'error' } }]);
  expect(written.replies.toSorted((a, b) => Number(a.requestId - b.requestId))).toMatchObject([
    { outcome: { case: 'error' } },
    { outcome: { value: { link: { creatorId: 'ann' } } } },
  ]);
});

test('a token without a scope may use gRPC reflection', async () => {
  const { grpc, asMember } = await startWithMember();
  const call = serviceClient(ServerReflection, grpc.client).serverReflectionInfo(asMember);
  const { replies, ended } = collectResponses(call);
  call.end(create(ServerReflectionRequestSchema, { messageRequest: { case: 'listServices', value: '' } }));
  expect([await ended, replies.length]).toEqual([undefined, 1]);
});

test.each([
  ['is revoked on another node', status.UNAUTHENTICATED],
  ['can no longer be verified', status.UNAVAILABLE],
])('a gRPC watch closes when its API key %s', async (_, code) => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const { grpc, key, asMember } = await startWithMember();
  const call = serviceClient(WatchService, grpc.client).watch(asMember);
  const { ended } = collectResponses(call);
  call.write(create(WatchRequestSchema, { watchId: 1n, request: { case: 'add', value: { creators: ['ann'] } } }));
  await new Promise((resolve) => call.once('data', resolve));
  if (code === status.UNAUTHENTICATED)
    await new ApiKeys({ ...fakeDependencies(grpc.shards), random: new SystemRandom() }).revoke(key.id, options);
  else for (const shard of [1, 2]) grpc.shards.failures.set(shard, new ServiceError('unavailable', 'no quorum'));
  grpc.shards.nowMs += graceMs;
  await vi.advanceTimersByTimeAsync(5000);
  expect((await ended)?.code).toBe(code);
});

test.each([
  ['creatorId=ann', 200],
  ['creatorId=bob', 403],
  ['code=bob', 403],
])('when a member watches %s, the status is %d even if a proxy adds Basic credentials', async (query, expected) => {
  const live = await startLive();
  onTestFinished(async () => live.server.close());
  const { token } = await live.apiKeys.create(member, options);
  const response = await live.request(`${query}&access_token=${token}`, { headers: { authorization: 'Basic YTpi' } });
  await response.body?.cancel();
  expect(response.status).toBe(expected);
});
