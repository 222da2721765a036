// SPDX-License-Identifier: Apache-2.0
import { beforeEach, expect, test } from 'vitest';
import type { Link } from '../../../core/links/rows/link.ts';
import { fakeDependencies, FakeShards } from '../../testing/fake-shards.ts';
import type { NewLink } from '../fields/link-fields.ts';
import { newLinksService } from '../links.ts';
import type { LinksService } from '../links.ts';
import { takeVisit } from '../visit/visit-limits.ts';

const url = 'https://example.org/';
const externalId = 'order-1';
const options = { deadlineMs: Infinity };
const policy = { codeLength: 8, destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() } };
let shards: FakeShards;
let dependencies: ReturnType<typeof fakeDependencies>;
let links: LinksService;

beforeEach(() => {
  shards = new FakeShards(['i']);
  const base = fakeDependencies(shards);
  dependencies = { ...base, clock: { ...base.clock, nowMs: () => shards.nowMs } };
  links = newLinksService(dependencies, policy);
});

const create = async (fields: Partial<NewLink> = {}) => links.create({ url, externalId, ...fields }, options);
const conflict = (linkCode: string, problem: string): object => ({
  kind: 'conflict',
  field: 'externalId',
  linkCode,
  message: expect.stringMatching(new RegExp(`"${linkCode}".* ${problem};`)) as string,
});

test.each<[Partial<NewLink>, Partial<NewLink>, string]>([
  [{}, { url: `${url}other` }, 'url'],
  [{}, { code: 'other' }, 'code'],
  [{}, { codeLength: 12 }, 'codeLength'],
  [{}, { password: 'a' }, 'password'],
  [{ password: 'a' }, {}, 'password'],
  [{ password: 'a' }, { password: 'b' }, 'password'],
  [{}, { maxVisits: 1 }, 'maxVisits, confirmVisit'],
  [{ maxVisits: 1, confirmVisit: false }, { maxVisits: 1 }, 'confirmVisit'],
  [{}, { expiresAtMs: 4e12 }, 'expiresAt'],
  [{ expiresAtMs: 4e12 }, {}, 'expiresAt'],
  [{ cardTitle: 'Red' }, { cardTitle: 'Blue' }, 'cardTitle'],
  [{}, { reportClicks: true }, 'reportClicks'],
  [{ tags: ['a'] }, { tags: ['a', 'customer:9'], reuse: true }, 'tags'],
])('a link with %j conflicts with a request for %j', async (first, second, fields) => {
  const { code } = await create(first);
  await expect(create(second)).rejects.toMatchObject(conflict(code, `differs in ${fields}`));
  expect(await create(first)).toMatchObject({ code, reused: true });
});

test('a retry that computes its expiry again succeeds until the link has expired', async () => {
  const retry = async () => create({ expiresAtMs: shards.nowMs + 2000, password: 'a', maxVisits: 1, tags: ['a'] });
  const first = await retry();
  shards.nowMs += 1000;
  expect(await retry()).toEqual({ ...first, reused: true });
  shards.nowMs += 1000;
  await expect(retry()).rejects.toMatchObject(conflict(first.code, 'has expired'));
});

test('a retry succeeds until the link is used up', async () => {
  const link = await create({ maxVisits: 2 });
  await takeVisit(dependencies, link, options);
  expect(await create({ maxVisits: 2 })).toMatchObject({ reused: true });
  await takeVisit(dependencies, link, options);
  await expect(create({ maxVisits: 2 })).rejects.toMatchObject(conflict(link.code, 'has reached its visit limit'));
});

test('a disabled or blocked link is a conflict', async () => {
  const { code } = await create();
  await links.update(code, { disabled: true }, options);
  await expect(create()).rejects.toMatchObject(conflict(code, 'differs in disabled'));
  await links.setBlocked(code, true, options);
  await expect(create()).rejects.toMatchObject(conflict(code, 'is blocked'));
  await expect(create()).rejects.toThrow('ask an administrator to unblock it, or use another ID');
});

test.each<[string, (target: Link) => unknown]>([
  ['has expired', () => (shards.nowMs += 2000)],
  ['has reached its visit limit', async (target) => takeVisit(dependencies, target, options)],
  ['is disabled', async ({ code }) => links.update(code, { disabled: true }, options)],
])('an alias is a conflict, also for reuse, while its target %s', async (state, stop) => {
  const target = await links.create({ url, code: 'menu', maxVisits: 1, expiresAtMs: shards.nowMs + 2000 }, options);
  const requests = [{ externalId }, { reuse: true }, { reuse: true, code: 'mneu' }].map((fields) => ({
    url: 'alias-of:menu',
    ...fields,
  }));
  const codes: string[] = [];
  for (const request of requests) codes.push((await links.create(request, options)).code);
  const repeat = async () => links.createBatch(requests, options);
  const reused = codes.map((code) => ({ link: { code, reused: true } }));
  expect(await repeat()).toMatchObject(reused);
  await stop(target);
  const message = expect.stringContaining(`"menu", which ${state}; update "menu"`) as string;
  expect(await repeat()).toMatchObject(codes.map((linkCode) => ({ error: { kind: 'conflict', linkCode, message } })));
  await links.update('menu', { disabled: false, maxVisits: 2, expiresAtMs: null }, options);
  expect(await repeat()).toMatchObject(reused);
});

test('a retry returns an alias whose target has not started yet', async () => {
  await links.create({ url, code: 'menu', validFromMs: shards.nowMs + 2000 }, options);
  await create({ url: 'alias-of:menu' });
  expect(await create({ url: 'alias-of:menu' })).toMatchObject({ reused: true });
});

test('the rows of a batch that have one ID are compared with the link of the first that succeeds', async () => {
  await links.create({ url, code: 'taken' }, options);
  const rows = ['taken', 'a', 'b', undefined].map((code) => ({ url, externalId, code }));
  expect(await links.createBatch(rows, options)).toMatchObject([
    { error: { kind: 'conflict' } },
    { link: { code: 'a' } },
    { error: conflict('a', 'differs in code') },
    { link: { code: 'a', reused: true } },
  ]);
});
