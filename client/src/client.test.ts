// SPDX-License-Identifier: Apache-2.0
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startApi } from '../../node/src/servers/testing/api-fixture.ts';
import type { ApiFixture } from '../../node/src/servers/testing/api-fixture.ts';
import { connect } from './index.ts';
import type { Shortlink } from './index.ts';

let api: ApiFixture;
let shortlink: Shortlink;
beforeAll(async () => {
  api = await startApi();
  // The first node is down, so the client must fail over.
  shortlink = connect({ nodes: ['http://127.0.0.1:1', api.origin], token: async () => 'api-token', timeoutMs: 5000 });
});
afterAll(async () => api.server.close());

it('creates, updates, lists and deletes links', async () => {
  const { links } = shortlink;
  const link = await links.create({ url: 'https://example.com/', code: 'a/b', creatorId: 'ann' });
  expect(await links.get(link.code)).toEqual(link);
  const changed = await links.update(link.code, { disabled: true }, { ifRevision: link.revision });
  expect(changed.disabled).toBe(true);
  await expect(links.delete(link.code, { ifRevision: link.revision })).rejects.toMatchObject({ status: 412 });
  expect(await Array.fromAsync(links.list('ann'))).toEqual([changed]);
  await links.delete(link.code);
  await expect(links.get(link.code)).rejects.toMatchObject({ status: 410, kind: 'gone', isRetryable: false });
});

it('sets, reads, lists and deletes keys', async () => {
  const { keys } = shortlink;
  expect(await keys.get('a/ü')).toBeUndefined();
  const { revision } = await keys.set('a/ü', 'one', { ifRevision: 0 });
  await expect(keys.set('a/ü', 'two', { ifRevision: 0 })).rejects.toMatchObject({ status: 412 });
  await keys.set('a/ü', 'two', { ifRevision: revision });
  expect(await keys.get('a/ü')).toMatchObject({ key: 'a/ü', value: 'two', version: 2 });
  await keys.set('b', '');
  expect((await Array.fromAsync(keys.list('a'))).map(({ key }) => key)).toEqual(['a/ü']);
  expect(await keys.delete('a/ü')).toMatchObject({ existed: true });
});

it('sets, reads and deletes messages by their numbers', async () => {
  const orders = shortlink.stream<{ item: string }>('orders/tea: green');
  expect(await orders.get(1)).toBeUndefined();
  for (const number of [1, 2, 3, 4]) await orders.set(number, { item: `${number}` });
  await expect(orders.set(4, { item: 'other' })).rejects.toMatchObject({ status: 412 });
  expect(await orders.get(4)).toMatchObject({ number: 4, value: { item: '4' } });
  expect(await orders.deleteMessage(4)).toBe(true);
  expect(await orders.deleteMessage(4)).toBe(false);
  expect(await orders.get(4)).toBeUndefined();
  await orders.trim(2);
  expect(await Promise.all([1, 2, 3].map(async (number) => (await orders.get(number))?.value.item))).toEqual([
    undefined,
    '2',
    '3',
  ]);
  await orders.keep({ messages: 2 });
  expect(await orders.get(2)).toBeUndefined();
  expect(await orders.get(3)).toMatchObject({ value: { item: '3' } });
});

it("an append succeeds only if its `expect` option equals the stream's next message number", async () => {
  const log = shortlink.stream<string[]>('expecting');
  await expect(log.append(['a'], { expect: 42 })).rejects.toMatchObject({ status: 412 });
  expect(await log.append(['a', 'b'], { expect: 1 })).toEqual({ firstNumber: 1, nextNumber: 2 });
  expect([(await log.get(1))?.value, await log.get(2)]).toEqual([['a', 'b'], undefined]);
});

it('changes a link, a key and a stream in one atomic request', async () => {
  const { revision, results } = await shortlink.change([
    { createLink: { code: 'team', url: 'https://example.com/' } },
    { putKey: { key: 'team', value: '1', ifRevision: 0 } },
    { appendStream: { stream: '{team}', messages: [{ is: 'new' }], create: true } },
  ]);
  const [link, key, numbers] = results;
  expect([link.revision, key.revision, numbers.nextNumber]).toEqual([revision, revision, 2]);
  const rejected = shortlink.change([
    { deleteKey: { key: 'team' } },
    { updateLink: { code: 'team', disabled: true, ifRevision: revision + 1 } },
  ]);
  await expect(rejected).rejects.toMatchObject({ status: 412, field: 'parts[1].ifRevision' });
  expect(await shortlink.keys.get('team')).toMatchObject({ value: '1' });
});

it('reports an invalid token, an unreachable node and an empty node list as distinct errors', async () => {
  const wrong = connect({ nodes: [api.origin], token: 'nobody' });
  await expect(wrong.keys.get('a')).rejects.toMatchObject({ status: 401 });
  const unavailable = connect({ nodes: ['http://127.0.0.1:1'], timeoutMs: 300 });
  await expect(unavailable.keys.get('a')).rejects.toThrow('fetch failed');
  expect(() => connect({ nodes: [] })).toThrow('at least one URL');
});

it('prevents path traversal through a link code or a message number', async () => {
  const { links, keys } = shortlink;
  await links.create({ url: 'https://example.com/', code: 'spared' });
  await keys.set('spared', 'yes');
  for (const code of ['a/../spared', './spared', '../keys/spared', '..']) {
    await expect(links.delete(code)).rejects.toThrow('relative path segments');
    await expect(links.get(code)).rejects.toThrow('relative path segments');
    await expect(links.update(code, { disabled: true })).rejects.toThrow('relative path segments');
  }
  // Untyped callers may pass user input through unchecked.
  const number = JSON.parse('"../../../keys/spared"') as number;
  await expect(shortlink.stream('a').deleteMessage(number)).rejects.toMatchObject({ kind: 'invalid' });
  expect(await links.get('spared')).toMatchObject({ disabled: false });
  expect(await keys.get('spared')).toMatchObject({ value: 'yes' });
});

it.each(['.', '..', 'x/../y', '%2e%2e'])('does not interpret the key "%s" as a relative path', async (key) => {
  const { keys } = shortlink;
  await keys.set(`${key}longer`, 'other');
  expect(await keys.get(key)).toBeUndefined();
  const written = await keys.set(key, 'one', { ifRevision: 0 });
  const { revision } = written;
  expect(written).toEqual({ revision, existed: false });
  await expect(keys.set(key, 'two', { ifRevision: 0 })).rejects.toMatchObject({ status: 412 });
  expect(await keys.get(key)).toEqual({ key, value: 'one', revision, createRevision: revision, version: 1 });
  await expect(keys.delete(key, { ifRevision: revision + 1 })).rejects.toMatchObject({ status: 412 });
  expect(await keys.delete(key, { ifRevision: revision })).toMatchObject({ existed: true });
  expect(await keys.delete(key)).toMatchObject({ existed: false });
});
