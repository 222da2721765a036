// SPDX-License-Identifier: Apache-2.0
import { minimumLevel } from '@shortlink/common/levels.ts';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { runCli } from '../../../cli/testing/fake-io.ts';
import { adminToken, startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';

const bad = 'https://bad.example/';
const good = 'https://example.org/';
const call = { deadlineMs: Infinity };
let api: ApiFixture;

beforeEach(async () => {
  api = await startApi();
});
afterEach(async () => api.server.close());

async function send(method: string, path: string, body?: unknown): Promise<unknown> {
  return (await api.request(method, `/api/v1/${path}`, { body, token: adminToken })).body;
}

async function staticExport(): Promise<string> {
  const environment = { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken };
  return Buffer.from((await runCli(['export', '--format', 'nginx'], environment)).outBytes).toString();
}

async function scan(request: object): Promise<readonly (readonly string[])[]> {
  const pages: string[][] = [];
  let cursor: string | undefined;
  do {
    const page = (await send('POST', 'links:blockMatching', { ...request, cursor })) as {
      codes: string[];
      nextCursor?: string;
    };
    pages.push(page.codes);
    cursor = page.nextCursor;
  } while (cursor !== undefined);
  return pages;
}

test('a ban stops its links unless it keeps them, and repeating it changes that in place', async () => {
  const [first, second] = [
    { kind: 'host', value: 'a.example' },
    { kind: 'host', value: 'b.example' },
  ];
  expect(await send('PUT', 'bans/host/a.example?keepLinks=true')).toEqual(first);
  expect(await send('PUT', 'bans/host/b.example')).toEqual({ ...second, stopsLinks: true });
  await send('PUT', 'bans/host/b.example?keepLinks=true');
  await send('PUT', 'bans/host/a.example');
  expect(await send('GET', 'bans')).toEqual({ bans: [{ ...first, stopsLinks: true }, second] });
});

test('below feature level 13, a ban is stored without the flag, and the meta group rejects the flag', async () => {
  api.shards.level = minimumLevel;
  const ban = { kind: 'host', value: 'bad.example' } as const;
  expect(await send('PUT', 'bans/host/bad.example')).toEqual(ban);
  const command = { type: 'setBan', ban: { ...ban, stopsLinks: true }, isBanned: true } as const;
  expect(await api.shards.admin({ type: 'changeBans', command }, call)).toMatchObject({ type: 'refused' });
  expect(api.shards.map()?.bans).toStrictEqual([ban]);
});

test('an inherited ban stops links if its source does, and never loosens the heir’s own ban', async () => {
  await api.bans.add({ kind: 'owner', value: 'strict', stopsLinks: true }, call);
  await api.bans.add({ kind: 'owner', value: 'mild' }, call);
  await api.bans.extendToOwner(['mild'], 'strict', call);
  await api.bans.extendToOwner(['mild'], 'a', call);
  await api.bans.extendToOwner(['mild', 'strict'], 'b', call);
  const stopping = (await api.bans.list(call)).filter(({ stopsLinks }) => stopsLinks);
  expect(stopping.map(({ value }) => value)).toEqual(['strict', 'b']);
});

test.each(['host/bad.example', 'owner/eve'])('the API and exports report what the ban of %s stops', async (ban) => {
  await api.links.create({ code: 'phish', url: bad, creatorId: 'eve' }, call);
  await api.links.create({ code: 'alias', url: 'alias-of:phish' }, call);
  const expiry = { expiresAtMs: api.shards.nowMs + 1000, expiredUrl: bad };
  await api.links.create({ code: 'over', url: good, creatorId: 'eve', ...expiry }, call);
  api.shards.nowMs += 2000;
  const before = await staticExport();
  expect(before.split(bad)).toHaveLength(4);
  await send('PUT', `bans/${ban}`);
  expect(await send('GET', 'links/phish')).toMatchObject({ banned: true, disabled: false });
  expect(await send('GET', 'links?creatorId=eve')).toMatchObject({ links: [{ code: 'phish', banned: true }] });
  expect(await send('GET', 'links:search?creatorId=eve')).toMatchObject({
    links: expect.arrayContaining([expect.objectContaining({ code: 'phish', status: 'blocked' })]),
  });
  expect(await send('GET', 'links/alias')).toMatchObject({ targetStatus: 'blocked' });
  expect(await staticExport()).not.toContain(bad);
  await send('DELETE', `bans/${ban}`);
  expect(await send('GET', 'links/phish')).not.toHaveProperty('banned');
  expect(await staticExport()).toBe(before);
});

test('an unblocked link stays stopped until it is corrected', async () => {
  await api.links.create({ code: 'phish', url: bad }, call);
  await send('PUT', 'bans/host/bad.example');
  await scan({ kind: 'host', value: 'bad.example' });
  expect(await send('POST', 'links:unblock', { code: 'phish' })).toMatchObject({
    warnings: [expect.stringContaining('a ban or the blocklist still stops the link')],
  });
  expect(await send('PATCH', 'links/phish', { title: 'Login' })).toMatchObject({ banned: true });
  expect(await send('PATCH', 'links/phish', { url: good })).not.toHaveProperty('banned');
  expect(await staticExport()).toContain(good);
});

test('the scan of an owner reads only their links, in pages, whatever their state and creator ID', async () => {
  const create = async (creatorId: string, count: number) => {
    const links = Array.from({ length: count }, (_, i) => ({ code: `${creatorId}${i}`, url: good, creatorId }));
    await api.links.createBatch(links, call);
    return links.map(({ code }) => code);
  };
  const codes = [...(await create('eve', 250)), ...(await create('eva', 3)), 'over'];
  await create('ann', 5);
  await api.links.create({ code: 'over', url: good, creatorId: 'eva', expiresAtMs: api.shards.nowMs + 1000 }, call);
  await api.links.delete('eva1', call);
  api.shards.nowMs += 2000;
  const read = vi.spyOn(api.shards, 'read');
  for (const blocked of [true, false]) {
    const request = { kind: 'owner', value: 'eve', others: ['eva'], blocked, dryRun: false } as const;
    const first = await api.bans.blockMatching(request, call);
    const second = await api.bans.blockMatching({ ...request, cursor: first.nextCursor }, call);
    expect([first.codes.length, second.nextCursor]).toEqual([200, undefined]);
    expect([...first.codes, ...second.codes].toSorted()).toEqual(codes.toSorted());
  }
  expect(JSON.stringify(read.mock.settledResults)).not.toContain('"ann"');
});

test('the scan of an owner that began below feature level 13 continues after the level is raised', async () => {
  api.shards.level = minimumLevel;
  const links = Array.from({ length: 201 }, () => ({ url: good, creatorId: 'eve' }));
  await api.links.createBatch(links, call);
  const request = { kind: 'owner', value: 'eve', blocked: true, dryRun: true } as const;
  const { codes, nextCursor } = await api.bans.blockMatching(request, call);
  expect(nextCursor).toBe(codes.at(-1));
  api.shards.level++;
  expect((await api.bans.blockMatching({ ...request, cursor: nextCursor }, call)).codes).toHaveLength(1);
});
