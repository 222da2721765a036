// SPDX-License-Identifier: Apache-2.0
import type * as Api from '@shortlink/client/api.gen.ts';
import { connect } from '@shortlink/client/index.ts';
import { expect, onTestFinished, test } from 'vitest';
import { newAuthenticator } from '../../auth/authenticator.ts';
import { apiToken, pageEntry, pageToken, startApi, testTokens } from '../../testing/api-fixture.ts';

const name = { topic: 'orders', group: 'billing' };

async function start(partitions = 2, options: Parameters<typeof startApi>[0] = {}) {
  const fixture = await startApi(options);
  onTestFinished(async () => fixture.server.close());
  const { api } = connect({ nodes: [fixture.origin], token: apiToken });
  await api.createTopic({ topic: 'orders', body: { partitions } });
  const heartbeat = async (member: string, assignments: readonly Api.Assignment[] = []) => {
    const held = assignments.map(({ partition, epoch }) => ({ partition, epoch }));
    return (await api.heartbeat({ ...name, member, body: { held } })).assignments;
  };
  const commit = async ({ partition = 0, epoch = 0 }: Partial<Api.Assignment> = {}, offset = 1) =>
    api.commitOffset({ ...name, body: { partition, epoch, offset } });
  const append = async (messages: unknown[], key?: string) =>
    api.appendToTopic({ topic: 'orders', body: { key, messages } });
  return { ...fixture, api, heartbeat, commit, append };
}

test("the key's SHA-256 hash selects the partition; a retried append without a key uses the same partition", async () => {
  const { api, append } = await start(7);
  // SHA-256("abc") begins with ba7816bf.
  expect(await append([1, 2], 'abc')).toEqual({ partition: 0xba78_16bf % 7, firstNumber: 1, nextNumber: 3 });
  const retry = async () => api.appendToTopic({ topic: 'orders', body: { messages: [3] }, idempotencyKey: 'once' });
  expect(await retry()).toEqual(await retry());
});

test('an existing topic cannot be created with different settings; deleting it removes its partitions and offsets', async () => {
  const { api, heartbeat, commit, append, request } = await start(1);
  await api.createTopic({ topic: 'orders', body: { partitions: 1 } });
  await expect(api.createTopic({ topic: 'orders', body: { partitions: 3 } })).rejects.toMatchObject({ status: 409 });
  await append([1]);
  const [old] = await heartbeat('a');
  expect((await request('GET', '/api/v1/topics')).body).toMatchObject({
    topics: [{ name: 'orders', groups: ['billing'] }],
  });
  await api.deleteTopic({ topic: 'orders' });
  expect((await api.listStreams()).streams).toEqual([]);
  await api.createTopic({ topic: 'orders', body: { partitions: 1 } });
  await heartbeat('a');
  await expect(commit(old)).rejects.toMatchObject({ status: 412 });
});

test('a partition is reassigned only after its previous owner has released it, and the committed offset is kept', async () => {
  const { heartbeat, commit, api } = await start();
  const both = await heartbeat('a');
  expect(await heartbeat('b')).toEqual([]);
  const [kept, revoked] = await heartbeat('a', both);
  expect([kept?.isRevoked, revoked?.isRevoked]).toEqual([false, true]);
  await api.change({ body: [{ appendStream: { stream: 'orders.1', messages: [1, 2] } }] });
  await commit(revoked, 3);
  expect(await heartbeat('b')).toEqual([]);
  expect(await heartbeat('a', both.slice(0, 1))).toEqual([kept]);
  expect(await heartbeat('b')).toMatchObject([{ partition: 1, stream: 'orders.1', offset: 3 }]);
});

test('a commit is rejected after the member is replaced, restarts or leaves, or after the offsets are reset', async () => {
  const { heartbeat, commit, append, shards, api } = await start(1);
  await append([1, 2, 3]);
  const replacements = [
    async () => {
      shards.nowMs += 10_000;
      expect(await heartbeat('b')).toMatchObject([{ offset: 2 }]);
      await api.leaveGroup({ ...name, member: 'b' });
    },
    async () => heartbeat('a'),
    async () => api.resetOffsets({ ...name, body: { to: 2 } }),
    async () => api.leaveGroup({ ...name, member: 'a' }),
  ];
  for (const replace of replacements) {
    const [held] = await heartbeat('a');
    await commit(held, 2);
    await replace();
    await expect(commit(held, 4)).rejects.toMatchObject({ status: 412, field: 'epoch' });
    expect(await api.getGroup(name)).toMatchObject({ lag: 2, partitions: [{ offset: 2 }] });
  }
});

test("a commit cannot move the offset backwards or past the partition's end; lag counts only retained messages", async () => {
  const { heartbeat, commit, append, api, request } = await start(1);
  await append([1, 2, 3, 4, 5]);
  const [held] = await heartbeat('a');
  await commit(held, 3);
  await commit(held, 2);
  await expect(commit(held, 7)).rejects.toMatchObject({ status: 422, field: 'offset' });
  expect((await request('GET', '/api/v1/topics/orders/groups/billing')).body).toEqual({
    ...name,
    members: ['a'],
    lag: 3,
    partitions: [{ partition: 0, stream: 'orders.0', member: 'a', offset: 3, nextNumber: 6, lag: 3 }],
  });
  await api.trimStream({ stream: 'orders.0', before: 5 });
  expect((await api.getGroup(name)).lag).toBe(1);
  expect((await api.resetOffsets({ ...name, body: { to: 'latest' } })).lag).toBe(0);
  expect((await api.resetOffsets({ ...name, body: { to: 'earliest' } })).partitions[0]?.offset).toBe(5);
});

test('concurrent joins all succeed, and no two members share a partition', async () => {
  const { heartbeat, api } = await start(8);
  const members = ['a', 'b', 'c', 'd', 'e', 'f'];
  const partitions = (await Promise.all(members.map(async (member) => heartbeat(member))))
    .flat()
    .map((one) => one.partition);
  expect(new Set(partitions).size).toBe(partitions.length);
  expect((await api.getGroup(name)).members.toSorted()).toEqual(members);
  await expect(api.deleteGroup(name)).rejects.toThrow('stop them first');
  for (const member of members) await api.leaveGroup({ ...name, member });
  await api.deleteGroup(name);
  await expect(api.getGroup(name)).rejects.toMatchObject({ status: 404 });
});

test.each([
  ['PUT', 'a.*', { partitions: 1 }, 'topic'],
  ['PUT', 'a%00b', { partitions: 1 }, 'topic'],
  ['PUT', 'a', { partitions: 65 }, 'partitions'],
  ['POST', 'orders/messages', { messages: [] }, 'messages'],
  ['PUT', 'orders/groups/a.b/members/a', {}, 'group'],
  ['PUT', 'orders/groups/a/members/a', { leaseMs: 10 }, 'leaseMs'],
  ['POST', 'orders/groups/a:reset', { to: 'start' }, 'to'],
  ['POST', 'orders/groups/a:reset', { to: 1, partition: 2 }, 'partition'],
])('%s %s with %j is rejected, and the error names the invalid field', async (method, path, body, field) => {
  const { request } = await start();
  expect(await request(method, `/api/v1/topics/${path}`, { body })).toMatchObject({ status: 422, body: { field } });
});

test('a grant can cover one consumer group, or all groups of a topic', async () => {
  const tokens = [
    ...testTokens.slice(0, 1),
    pageEntry('append stream=orders.*, write group=orders.billing, read group=orders.*'),
  ];
  const { origin } = await start(1, { authenticator: newAuthenticator(() => tokens, false) });
  const { api } = connect({ nodes: [origin], token: pageToken });
  await api.appendToTopic({ topic: 'orders', body: { messages: [1] } });
  await api.heartbeat({ ...name, member: 'a', body: {} });
  expect((await api.getGroup(name)).lag).toBe(1);
  await expect(api.heartbeat({ ...name, group: 'audit', member: 'a', body: {} })).rejects.toThrow(
    'write group=orders.audit',
  );
  await expect(api.deleteTopic({ topic: 'orders' })).rejects.toMatchObject({ status: 403 });
});

test('a lease that was granted under a fast clock does not block its partition', async () => {
  const { heartbeat, shards } = await start(1);
  shards.nowMs += 86_400_000;
  await heartbeat('a');
  expect(await heartbeat('b')).toEqual([]);
  shards.nowMs -= 86_400_000;
  expect(await heartbeat('b')).toMatchObject([{ partition: 0 }]);
});
