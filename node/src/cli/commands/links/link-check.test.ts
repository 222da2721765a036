// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// Every destination here is a loopback server that the test starts.
import dns from 'node:dns/promises';
import { connect } from '@shortlink/client';
import { ServiceError } from '@shortlink/common/errors.ts';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { startLoopback } from '../../../adapters/outbound/testing/loopback.ts';
import { startNameServer } from '../../../adapters/outbound/testing/name-server.ts';
import type { NameServerMode } from '../../../adapters/outbound/testing/name-server.ts';
import { adminToken, startApi } from '../../../servers/testing/api-fixture.ts';
import type { ApiFixture } from '../../../servers/testing/api-fixture.ts';
import { outagesId } from '../../../services/analytics/attention/storage/attention-records.ts';
import { HostLists } from '../../../services/links/fields/host-lists.ts';
import { getRecords } from '../../../services/records/record-batches.ts';
import { runCli } from '../../testing/fake-io.ts';
import type { CliResult } from '../../testing/fake-io.ts';

let api: ApiFixture;
beforeEach(async () => void (api = await startApi()));
afterEach(async () => api.server.close());

const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const dayMs = 86_400_000;
const local = '--allow-network 127.0.0.1 --host-delay 0';

async function check(flags: string, token = adminToken): Promise<CliResult> {
  return runCli(`link check ${flags}`.split(' '), { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: token });
}

test('reports each dead destination as JSON, and exits with 1', { tags: ['integration'] }, async () => {
  const { origin, requests } = await startLoopback(({ path }) => Number(path.slice(1)));
  const rules = [{ devices: ['ios'], url: `${origin}/410` }];
  await api.links.create({ code: 'fine', url: `${origin}/200`, creatorId: 'ann' }, options);
  await api.links.create({ code: 'rule', url: `${origin}/200`, rules }, options);
  await api.links.create({ code: 'shut', url: `${origin}/403`, creatorId: 'ann' }, options);
  await api.links.create({ code: 'off', url: `${origin}/404` }, options);
  await api.links.update('off', { disabled: true }, options);
  await api.links.create({ code: 'down', url: `${origin}/404` }, options);
  await api.request('POST', '/api/v1/links:block', { body: { code: 'down' }, token: adminToken });
  const { exitCode, out, err } = await check(`${local} --output json`);
  expect(JSON.parse(out)).toEqual({
    links: 3,
    ok: 1,
    dead: 1,
    blocked: 0,
    unknown: 1,
    problems: [
      { code: 'rule', field: 'rules[0].url', url: `${origin}/410`, status: 'dead', detail: 'HTTP 410' },
      { code: 'shut', field: 'url', url: `${origin}/403`, status: 'unknown', detail: 'HTTP 403' },
    ],
  });
  expect([exitCode, err]).toEqual([1, 'shortlink: checked 3 links: 1 ok, 1 dead, 0 blocked, 1 unknown']);
  expect(requests.map(({ path }) => path)).toEqual(['/200', '/410', '/403', '/410']);
  const ofAnn = await check(`${local} --creator-id ann`);
  expect(ofAnn).toMatchObject({ exitCode: 0, out: expect.stringMatching(/shut +unknown +url/) });
});

test('--creator-id reads only the links of that creator, including an expired one with a fallback URL', async () => {
  const { origin, requests } = await startLoopback();
  await api.links.create({ code: 'other', url: `${origin}/other`, creatorId: 'bob' }, options);
  const expiring = { expiresAtMs: api.shards.nowMs + 1, expiredUrl: `${origin}/fallback` };
  await api.links.create({ code: 'over', url: `${origin}/over`, creatorId: 'ann', ...expiring }, options);
  api.shards.nowMs += 2;
  const read = vi.spyOn(api.shards, 'read');
  expect(await check(`${local} --creator-id ann`)).toMatchObject({ exitCode: 0 });
  expect(requests.map(({ path }) => path)).toEqual(['/fallback']);
  expect(read.mock.calls.flatMap(([, reads]) => reads.map(({ type }) => type))).not.toContain('linkRange');
});

test('contacts no private address without --allow-network, and fails if that leaves nothing to judge', async () => {
  const server = await startLoopback();
  await api.links.create({ url: server.origin }, options);
  for (const flags of ['--host-delay 0', '--host-delay 0 --scheduled'])
    expect(await check(flags)).toMatchObject({
      exitCode: 1,
      out: expect.stringContaining('add it to --allow-network'),
      err: expect.stringContaining('no destination could be judged'),
    });
  expect(server.connections()).toBe(0);
});

test("if a link's destination is on the blocklist, reports the link without contacting the destination", async () => {
  const server = await startLoopback();
  await api.links.create({ code: 'older', url: server.origin }, options);
  Object.defineProperty(api.links, 'hostLists', { value: new HostLists({ allowed: [], blocked: ['127.0.0.1'] }) });
  const { exitCode, out } = await check(local);
  expect(out).toMatch(/older +blocked +url .* blocked by links.blockedDestinations/);
  expect([exitCode, server.connections()]).toEqual([1, 0]);
});

test('--tag-broken tags a link while its destination is dead, and updates the link only if the tag must change', async () => {
  let status = 404;
  const { origin } = await startLoopback(() => status);
  await api.links.create({ code: 'page', url: origin, tags: ['docs'] }, options);
  const run = async (next: number): Promise<unknown> => {
    status = next;
    await check(`${local} --tag-broken Broken`);
    const { tags, revision } = await api.links.get('page', options);
    return { tags, revision };
  };
  const tagged = await run(404);
  expect(tagged).toMatchObject({ tags: ['docs', 'broken'] });
  expect([await run(404), await run(503)]).toEqual([tagged, tagged]);
  expect(await run(200)).toMatchObject({ tags: ['docs'] });
});

test('--tag-broken tags an expired link by its fallback URL, and does not revive it', async () => {
  let status = 404;
  const { origin } = await startLoopback(({ path }) => (path === '/fallback' ? status : 404));
  const expiredUrl = `${origin}/fallback`;
  const expiresAtMs = api.shards.nowMs + 1000;
  await api.links.create({ code: 'sale', url: origin, tags: ['docs'], expiredUrl, expiresAtMs }, options);
  api.shards.nowMs += 2000;
  const run = async (): Promise<unknown> => {
    await check(`${local} --tag-broken broken`);
    return (await api.links.history('sale', options))[0];
  };
  expect(await run()).toMatchObject({ action: 'expired', link: { tags: ['docs', 'broken'] } });
  status = 200;
  expect(await run()).toMatchObject({ action: 'expired', link: { tags: ['docs'] } });
});

test.each([
  '--tag-broken a,b',
  '--allow-network intranet',
  '--host-delay 2',
  '--scheduled --no-report',
  '--creator-id ',
])('rejects %s', async (flags) => {
  expect((await check(flags)).exitCode).toBe(2);
});

test('Needs attention lists a destination from when it is found dead until it works, and a failed report only warns', async () => {
  let status = 404;
  const { origin } = await startLoopback(() => status);
  await api.links.create({ code: 'page', url: origin }, options);
  const entriesAfter = async (next: number, flags = local): Promise<number> => {
    status = next;
    expect((await check(flags)).err).toContain('checked 1 link');
    return (await api.attention.list({ limit: 10 }, options)).entries.length;
  };
  expect(await entriesAfter(404, `${local} --no-report`)).toBe(0);
  expect([await entriesAfter(404), await entriesAfter(403), await entriesAfter(200)]).toEqual([1, 1, 0]);
  vi.spyOn(api.attention, 'reportChecks').mockRejectedValue(new ServiceError('invalid', 'rejected'));
  expect(await check(local)).toMatchObject({
    exitCode: 0,
    err: expect.stringContaining('cannot update Needs attention'),
  });
});

test('a read-only key gets no warning', async () => {
  const { origin } = await startLoopback(() => 200);
  await api.links.create({ code: 'page', url: origin }, options);
  const admin = connect({ nodes: [api.origin], token: adminToken }).api;
  const { token } = await admin.createApiKey({ body: { name: 'check', role: 'viewer' } });
  const expected = await check(`${local} --no-report`);
  expect(await check(local, token)).toEqual(expected);
});

test.each([{ maxVisits: 1 }, { confirmVisit: true }, { password: 'secret' }])(
  'opens only the fallback URL of a link with %j, unless --open-protected is passed',
  async (protection) => {
    const { origin, requests } = await startLoopback();
    const rules = [{ devices: ['ios'], url: `${origin}/rule` }];
    const body = { url: `${origin}/once`, rules, expiredUrl: `${origin}/fallback`, ...protection };
    expect((await api.request('POST', '/api/v1/links', { body, token: adminToken })).status).toBe(201);
    const { out, err } = await check(`${local} --output json`);
    expect(JSON.parse(out)).toMatchObject({ links: 1, ok: 0, notOpened: 1 });
    expect(err).toContain('0 ok, 0 dead, 0 blocked, 0 unknown, 1 not opened');
    expect(err).toContain('only compared with the host lists');
    expect(requests.splice(0).map(({ path }) => path)).toEqual(['/fallback']);
    await check(`${local} --open-protected`);
    expect(requests.map(({ path }) => path)).toEqual(['/once', '/fallback', '/rule']);
  },
);

test('a scheduled check tags the links that it can, names the others, and fails', async () => {
  const { origin } = await startLoopback(() => 404);
  for (const code of ['a', 'b']) await api.links.create({ code, url: origin }, options);
  vi.spyOn(api.links, 'update').mockRejectedValueOnce(new ServiceError('invalid', 'too many tags'));
  const { exitCode, err } = await check(`${local} --scheduled --tag-broken broken`);
  expect(err).toMatch(/cannot update the tags of [ab].*1 added.*not all tags were updated/s);
  expect(exitCode).toBe(1);
});

test('a protected link that was not opened keeps its tag and its entry, until it is exempted', async () => {
  const { origin } = await startLoopback(() => 404);
  await api.links.create({ code: 'page', url: origin, confirmVisit: true }, options);
  const stateAfter = async (flag: string): Promise<unknown> => {
    await check(`${local} --tag-broken broken ${flag}`);
    return [
      (await api.links.get('page', options)).tags,
      (await api.attention.list({ limit: 10 }, options)).entries.length,
    ];
  };
  expect(await stateAfter('--open-protected')).toEqual([['broken'], 1]);
  expect(await stateAfter('--scheduled')).toEqual([['broken'], 1]);
  await api.links.update('page', { tags: ['broken', 'no-check'] }, options);
  expect(await stateAfter('--scheduled')).toEqual([['no-check'], 0]);
});

test('no check opens a link that is exempt or has not started, and a scheduled one succeeds despite dead links', async () => {
  const { origin, requests } = await startLoopback(() => 404);
  const validFromMs = Math.max(Date.now(), api.shards.nowMs) + 86_400_000;
  await api.links.create({ code: 'dead', url: `${origin}/dead` }, options);
  await api.links.create({ code: 'soon', url: `${origin}/soon`, validFromMs }, options);
  await api.links.create({ code: 'private', url: `${origin}/private`, tags: ['No-Check'] }, options);
  const listed = async () =>
    (await api.attention.list({ limit: 10 }, options)).entries.map(({ code }) => code).toSorted();
  for (const [flags, exitCode] of [
    [local, 1],
    [`${local} --scheduled`, 0],
  ] as const) {
    expect((await check(flags)).exitCode).toBe(exitCode);
    expect(requests.splice(0).map(({ path }) => path)).toEqual(['/dead', '/dead']);
    expect(await listed()).toEqual(['dead']);
  }
});

test.each(['viewer', 'contributor'] as const)(
  'a scheduled check fails if the key of a %s cannot store it',
  async (role) => {
    const { origin } = await startLoopback(() => 404);
    await api.links.create({ code: 'page', url: origin, creatorId: 'ann' }, options);
    const { token } = await connect({ nodes: [api.origin], token: adminToken }).api.createApiKey({
      body: { name: 'check', role },
    });
    expect(await check(`${local} --scheduled`, token)).toMatchObject({
      exitCode: 1,
      err: expect.stringMatching(/Needs attention.*not all results were stored/s),
    });
  },
);

test('a scheduled check of no links succeeds', async () => {
  expect((await check('--scheduled')).exitCode).toBe(0);
});

/** Makes the system's resolver fail with `code`, and sends all DNS queries to the test's own name server. */
async function failLookups(code: string, mode: NameServerMode): Promise<void> {
  const server = await startNameServer(mode);
  const resolver = new dns.Resolver({ timeout: 200, tries: 1 });
  resolver.setServers([server]);
  const spies = [
    vi.spyOn(dns, 'lookup').mockRejectedValue(Object.assign(new Error(`getaddrinfo ${code}`), { code })),
    vi.spyOn(dns, 'Resolver').mockImplementation(function () {
      return resolver;
    }),
  ];
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
  });
}

test.each([
  ['ENOTFOUND', 'serverFailure', 'ESERVFAIL'],
  ['ENOTFOUND', 'refused', 'EREFUSED'],
  ['ENOTFOUND', 'silent', 'ETIMEOUT'],
  ['ENOTFOUND', 'stopped', 'ECONNREFUSED'],
  ['ENOTFOUND', 'address', 'although the name has an address'],
  ['ENOTFOUND', 'deniesAll', 'does not know the top-level domain'],
  ['ENOTFOUND', 'emptyAll', 'does not know the top-level domain'],
  ['EAI_AGAIN', 'nameError', 'EAI_AGAIN'],
] as const)('no link is dead if lookups fail with %s and the name server is in mode %s', async (code, mode, cause) => {
  await failLookups(code, mode);
  for (const path of ['a', 'b']) await api.links.create({ url: `http://shop.test/${path}` }, options);
  const { exitCode, out } = await check('--host-delay 0 --output json');
  expect([exitCode, JSON.parse(out)]).toMatchObject([1, { dead: 0, unknown: 2 }]);
  expect(out).toContain(cause);
  const scheduled = await check('--host-delay 0 --scheduled');
  expect(scheduled).toMatchObject({ exitCode: 1, err: expect.stringContaining('no destination could be judged') });
  expect((await api.attention.list({ limit: 10 }, options)).entries).toEqual([]);
});

test.each(['nameError', 'noData'] as const)('all links are dead if the name server returns %s', async (mode) => {
  await failLookups('ENOTFOUND', mode);
  for (const host of ['a.test', 'b.test', `${'c'.repeat(64)}.test`])
    await api.links.create({ url: `http://${host}/` }, options);
  const { exitCode, out } = await check('--host-delay 0 --output json');
  expect([exitCode, JSON.parse(out)]).toMatchObject([1, { dead: 3, unknown: 0 }]);
});

test('a scheduled check succeeds if only some destinations cannot be resolved', async () => {
  await failLookups('ENOTFOUND', 'serverFailure');
  for (const url of ['http://shop.test/', (await startLoopback()).origin]) await api.links.create({ url }, options);
  const { exitCode, out } = await check(`${local} --scheduled --output json`);
  expect([exitCode, JSON.parse(out)]).toMatchObject([0, { ok: 1, dead: 0, unknown: 1 }]);
});

test('a name that only an intranet can know is never dead', async () => {
  await failLookups('ENOTFOUND', 'nameError');
  const urls = ['http://wiki/start', 'https://jira.corp.internal/browse', (await startLoopback()).origin];
  for (const url of urls) await api.links.create({ url }, options);
  for (let day = 0; day < 2; day++, api.shards.nowMs += dayMs) {
    const { exitCode, out } = await check(`${local} --output json`);
    expect([exitCode, JSON.parse(out)]).toMatchObject([0, { ok: 1, dead: 0, unknown: 2 }]);
  }
  expect((await api.attention.list({ limit: 10 }, options)).entries).toEqual([]);
});

/** Creates a link to a site that can fail, and one to another site. Returns a function that checks them later. */
async function startFlaky() {
  const modes = { flaky: '200', other: '200' };
  const { origin } = await startLoopback(({ path }, response) => {
    const mode = path === '/flaky' ? modes.flaky : modes.other;
    if (mode === 'reset') return response.destroy();
    return mode === 'loop' ? response.writeHead(302, { location: path }).end() : Number(mode);
  });
  for (const code of Object.keys(modes)) await api.links.create({ code, url: `${origin}/${code}` }, options);
  return async (flaky: string, { other = '200', afterMs = dayMs } = {}): Promise<readonly string[]> => {
    Object.assign(modes, { flaky, other });
    api.shards.nowMs += afterMs;
    await check(`${local} --scheduled`);
    return (await api.attention.list({ limit: 10 }, options)).entries.map(({ code }) => code);
  };
}

test.each(['reset', 'loop'])('a destination that is unreachable (%s) in consecutive checks is listed', async (mode) => {
  const listedAfter = await startFlaky();
  expect(await listedAfter(mode)).toEqual([]);
  expect(await listedAfter(mode, { afterMs: 60_000 })).toEqual([]);
  expect(await listedAfter(mode)).toEqual(['flaky']);
  expect(await listedAfter('200')).toEqual([]);
  expect(await listedAfter(mode)).toEqual([]);
});

test('failures are not consecutive if the destination responded between them', async () => {
  const listedAfter = await startFlaky();
  for (const mode of ['reset', '403', 'reset', '200', 'reset']) expect(await listedAfter(mode)).toEqual([]);
});

test('a purge erases the failures of a link', async () => {
  const listedAfter = await startFlaky();
  await listedAfter('reset');
  const flags = async () => getRecords(api.shards, 'linkFlag', [outagesId('flaky')], options);
  expect((await flags()).size).toBe(1);
  await connect({ nodes: [api.origin], token: adminToken }).api.purgeLink({ body: { code: 'flaky' } });
  expect((await flags()).size).toBe(0);
});

test('a host that limits requests is not unreachable', async () => {
  const { origin } = await startLoopback(() => 429);
  for (let i = 0; i < 7; i++) await api.links.create({ url: `${origin}/${i}` }, options);
  vi.spyOn(dns, 'lookup').mockResolvedValue([{ address: '127.0.0.1', family: 4 }] as never);
  onTestFinished(() => void vi.restoreAllMocks());
  await api.links.create({ url: `http://other.test:${(await startLoopback()).port}/` }, options);
  for (let day = 0; day < 2; day++, api.shards.nowMs += dayMs)
    expect(await check(local)).toMatchObject({ exitCode: 0, out: expect.stringContaining('not checked') });
  expect((await api.attention.list({ limit: 10 }, options)).entries).toEqual([]);
});

test('a failure does not count if no other destination works', async () => {
  const listedAfter = await startFlaky();
  for (const other of ['reset', 'reset', '200']) expect(await listedAfter('reset', { other })).toEqual([]);
});
