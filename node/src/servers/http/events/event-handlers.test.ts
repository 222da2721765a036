// SPDX-License-Identifier: Apache-2.0
import type { Json } from '@shortlink/api/operation.ts';
import type { auditEvent } from '@shortlink/api/resources/events.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { eventRunLevel } from '../../../core/statemachine/rows/event-run.ts';
import { createLink } from '../../../core/statemachine/testing/commands.ts';
import { noDedup } from '../../../services/shared/idempotency-keys.ts';
import { proposeCommand } from '../../../services/shared/propose-command.ts';
import { adminToken, startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';

interface Page {
  readonly events: readonly Json<typeof auditEvent>[];
  readonly cursor: string;
  readonly more: boolean;
  readonly missed: boolean;
}

const dayMs = 86_400_000;
const url = 'https://example.org/secret';
const options = { deadlineMs: Infinity };
let api: ApiFixture;

beforeEach(async () => void (api = await startApi({ eventsKeepMs: 2 * dayMs })));
afterEach(async () => api.server.close());

const create = async (code: string) => api.request('POST', '/api/v1/links', { body: { code, url } });
const list = async (query = ''): Promise<Page> =>
  (await api.request('GET', `/api/v1/events?${query}`, { token: adminToken })).body as Page;
const subjects = ({ events }: Page): string[] => events.map(({ subject }) => subject);

async function allPages(query: string): Promise<string[]> {
  let page = await list(query);
  const all = subjects(page);
  while (page.more) all.push(...subjects((page = await list(`${query}&cursor=${page.cursor}`))));
  return all;
}

it('records who changed which fields of a link, but not its password', async () => {
  await api.request('POST', '/api/v1/links', { body: { code: 'a', url, creatorId: 'acme' } });
  await api.request('PATCH', '/api/v1/links/a', { body: { url: `${url}2`, password: 'hunter22' }, token: adminToken });
  await api.request('DELETE', '/api/v1/links/a');
  await api.request('POST', '/api/v1/links:restore', { body: { code: 'a' } });
  const same = {
    id: expect.any(String),
    time: '2030-01-01T00:00:00.000Z',
    subject: 'a',
    actor: 'app',
    creatorId: 'acme',
  };
  expect(JSON.stringify(await list())).not.toContain('hunter22');
  expect((await list()).events).toMatchObject([
    { ...same, type: 'link.created', revision: 1, url },
    { ...same, type: 'link.updated', revision: 2, url: `${url}2`, fields: ['url', 'password'], actor: 'root' },
    { ...same, type: 'link.deleted', revision: 3 },
    { ...same, type: 'link.restored', revision: 4, url: `${url}2` },
  ]);
});

it('pages through the events of all shards in either order, and applies filters', async () => {
  const codes = Array.from({ length: 45 }, (_, i) => `${i % 3 === 0 ? 'a' : 'z'}${i}`);
  for (const code of codes) {
    api.shards.nowMs += 1000;
    await api.links.create({ code, url }, { ...options, actor: { name: code === 'z44' ? 'root' : 'app' } });
  }
  await api.request('DELETE', '/api/v1/links/a3');
  const created = 'type=link.created&type=link.imported';
  expect(await allPages(`${created}&limit=7`)).toEqual(codes);
  expect(await allPages(`${created}&limit=7&order=newest`)).toEqual(codes.toReversed());
  expect(await allPages('actor=root&limit=1')).toEqual(['z44']);
  expect(await allPages('code=a3&limit=1')).toEqual(['a3', 'a3']);
  expect((await list('code=a3&order=newest&limit=1')).events).toMatchObject([{ type: 'link.deleted' }]);
  expect(await allPages(`${created}&since=2030-01-01T00:00:44Z`)).toEqual(['z43', 'z44']);
});

it("the filter by link finds a create in a run before the node's map has the new feature level", async () => {
  api.shards.level = eventRunLevel - 1;
  await create('a');
  const read = vi.spyOn(api.shards, 'read');
  expect(await allPages('code=a')).toEqual(['a']);
  expect(read.mock.calls.flatMap(([, operations]) => operations.map(({ type }) => type))).not.toContain('runEvent');
  await api.shards.writeAtLevel(eventRunLevel, createLink('b'));
  expect(await allPages('code=b')).toEqual(['b']);
});

it("if a shard's clock is behind, a cursor still does not skip the shard's events", async () => {
  await create('a1');
  api.shards.nowMs += 60_000;
  await create('z1');
  const first = await list();
  const latest = await api.events.latestCursor(options);
  api.shards.nowMs -= 30_000;
  await create('a2');
  const second = await list(`cursor=${first.cursor}`);
  expect(subjects(second)).toEqual(['a2']);
  expect(subjects(await list(`cursor=${latest}`))).toEqual(['a2']);
  expect(await list(`cursor=${second.cursor}`)).toEqual({ ...second, events: [] });
});

it('reports missed events only if the cursor is older than the retention period', async () => {
  await create('a');
  const { cursor } = await list();
  let polled = cursor;
  for (let day = 0; day < 3; day++) {
    api.shards.nowMs += dayMs;
    const page = await list(`cursor=${polled}`);
    expect(page.missed).toBe(false);
    polled = page.cursor;
  }
  await create('b');
  const late = await list(`cursor=${cursor}`);
  expect(late).toMatchObject({ missed: true, events: [{ subject: 'b' }] });
  expect(await list(`cursor=${late.cursor}`)).toMatchObject({ missed: false, events: [] });
  expect(subjects(await list())).toEqual(['b']);
});

it('erases the URLs from all events of a purged link, even if an update races with the purge', async () => {
  await create('a');
  await create('ab');
  const write = api.shards.write.bind(api.shards);
  vi.spyOn(api.shards, 'write').mockImplementation(async (shard, commands, given) => {
    if (commands[0]?.type === 'purgeLink') await api.links.update('a', { title: 'late' }, options);
    return write(shard, commands, given);
  });
  await api.request('POST', '/api/v1/links:purge', { body: { code: 'a' }, token: adminToken });
  const erased = ['created', 'updated', 'purged'].map((type) => [`link.${type}`, undefined]);
  for (const { events } of [await list(), await list('code=a')])
    expect(events.filter(({ subject }) => subject === 'a').map((one) => [one.type, one.url])).toEqual(erased);
  expect((await list('code=ab')).events).toMatchObject([{ url }]);
});

it('rejects invalid queries, and rejects callers that lack the admin scope', async () => {
  expect((await api.request('GET', '/api/v1/events')).status).toBe(403);
  const { cursor } = await list();
  const queries = ['cursor=x', 'cursor=', `order=newest&cursor=${cursor}`, 'limit=0', 'type=link', 'since=1h', 'code='];
  for (const query of queries) expect(await list(query), query).toMatchObject({ field: expect.any(String) });
});

it('records sign-ins and administrative changes with their outcome', async () => {
  const key = { name: 'ci', role: 'viewer' };
  const { token } = (await api.request('POST', '/api/v1/api-keys', { body: key, token: adminToken })).body as {
    token: string;
  };
  await api.request('POST', '/api/v1/session', { body: { token }, headers: { 'x-shortlink-session': '1' } });
  await api.request('DELETE', '/api/v1/domains/go.example');
  await api.request('DELETE', '/api/v1/domains/go.example', { token: 'unknown' });
  await api.request('DELETE', `/api/v1/api-keys/${token}`, { token: adminToken });
  await api.request('GET', '/api/v1/api-keys', { token: adminToken });
  await api.request('POST', '/api/v1/tokens', { body: {} });
  const same = { id: expect.any(String), time: expect.any(String), type: 'admin.request', outcome: 'ok' };
  expect((await list()).events).toMatchObject([
    { ...same, actor: 'root', subject: 'POST /api/v1/api-keys' },
    { ...same, actor: 'ci', subject: 'token', type: 'session.created' },
    { ...same, actor: 'app', subject: 'DELETE /api/v1/domains/{domain}', outcome: 'forbidden' },
    { ...same, actor: 'root', subject: 'DELETE /api/v1/api-keys/{id}', outcome: 'invalid' },
  ]);
  expect(JSON.stringify(await list())).not.toContain(token);
});

it('lists a stored event that has no credential, target or details', async () => {
  const event = { type: 'admin.request', actor: 'root', subject: 'POST /api/v1/api-keys', outcome: 'ok' } as const;
  const command = {
    type: 'appendEvent',
    dedup: noDedup,
    keepMs: dayMs,
    event: { ...event, id: '0123456789abcdef0123' },
  } as const;
  await proposeCommand(api.shards, command, options);
  expect((await list()).events).toEqual([{ ...event, id: expect.any(String), time: '2030-01-01T00:00:00.000Z' }]);
});

it('an administrative request succeeds and is logged even if its audit event cannot be stored', async () => {
  const logged = vi.fn<() => void>();
  api.events.onRecord(logged);
  vi.spyOn(api.shards, 'write').mockRejectedValue(new ServiceError('unavailable', 'no quorum'));
  expect((await api.request('POST', '/api/v1/admin/operator:takeEpoch', { token: adminToken })).status).toBe(200);
  expect(logged).toHaveBeenCalledWith(expect.objectContaining({ actor: 'root', outcome: 'ok' }));
});
