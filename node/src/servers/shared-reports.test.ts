// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { sharedReportOperations } from '@shortlink/api/resources/shared-reports.ts';
import type { Api } from '@shortlink/client';
import type { Role } from '@shortlink/common/people/roles.ts';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { readsPerMinute, reportsPerSubjectMax } from '../services/analytics/shared-reports/shared-reports.ts';
import { newAuthenticator } from './auth/authenticator.ts';
import { adminToken, startApi } from './testing/api-fixture.ts';
import type { ApiFixture, ApiResponse, RequestOptions } from './testing/api-fixture.ts';
import { targetsOf } from './testing/parameter-pairs.ts';
import { signedIn } from './testing/signed-in.ts';

const options = { deadlineMs: Infinity };
const dayMs = 86_400_000;
const path = '/api/v1/shared-reports';
const admin = { token: adminToken };
const brand = { organization: 'Acme', logo: 'data:image/png;base64,AAAA' };
let api: ApiFixture;
let ann: RequestOptions & { readonly id: string };

beforeEach(async () => {
  api = await startApi({ eventsKeepMs: dayMs, apiUrl: 'https://api.example/links/', brand });
  api.shards.nowMs = Date.parse('2030-03-10T12:00:00Z');
  ann = await keyOf('ann', 'member');
  await addLink('poster', 'ann', 5);
});
afterEach(async () => api.server.close());

async function keyOf(creatorId: string, role: Role): Promise<{ readonly id: string; readonly token: string }> {
  const { key, token } = await api.apiKeys.create({ name: creatorId, role, creatorId }, options);
  return { id: key.id, token };
}

async function addLink(code: string, creatorId: string, count: number, fields = {}): Promise<void> {
  api.shards.nowMs++;
  await api.links.create({ code, creatorId, url: 'https://example.com/', tags: ['spring'], ...fields }, options);
  const body = { code, visits: [{ at: '2030-03-10', count, country: 'DE' }] };
  expect((await api.request('POST', '/api/v1/clicks:import', { body, ...admin })).status).toBe(200);
}

async function share(body: Api.NewSharedReport, caller: RequestOptions = ann): Promise<Api.CreatedSharedReport> {
  const response = await api.request('POST', path, { ...caller, body });
  expect(response.status, JSON.stringify(response.body)).toBe(201);
  return response.body as Api.CreatedSharedReport;
}

async function read({ token }: { readonly token: string }, query = ''): Promise<ApiResponse> {
  return api.request('POST', `${path}:read?${query}`, { token: undefined, body: { token } });
}

/** Returns the clicks of the period, or the status of the error. */
async function clicksOf(report: { readonly token: string }, query = ''): Promise<number | string> {
  const { status, body } = await read(report, query);
  return status === 200 ? (body as Api.SharedStats).period.clicks : `status ${status}`;
}

async function list(caller: RequestOptions = ann, query = ''): Promise<Api.SharedReportPage> {
  return (await api.request('GET', `${path}?${query}`, caller)).body as Api.SharedReportPage;
}

test('a report is readable without an account until it is revoked, and its token is good for nothing else', async () => {
  const report = await share({ code: 'poster' });
  expect(report.url).toBe(`https://api.example/links/console/#/shared/${report.token}`);
  expect((await read(report)).body).toMatchObject({ code: 'poster', total: 5, countries: [{ name: 'DE' }] });
  expect(await clicksOf(report, 'country=FR')).toBe(0);
  expect(await clicksOf({ token: report.token.replace(/.$/, (last) => (last === '0' ? '1' : '0')) })).toBe(
    'status 404',
  );
  expect(await clicksOf({ token: ann.token ?? '' })).toBe('status 404');
  for (const target of ['/api/v1/clicks?code=poster', '/api/v1/session', path])
    expect((await api.request('GET', target, report)).status).toBe(401);
  expect(
    (
      await api.request('POST', '/api/v1/session', {
        body: { token: report.token },
        headers: { 'x-shortlink-session': '1' },
      })
    ).status,
  ).toBe(401);

  const { token: _, url: __, ...listed } = report;
  expect(await list()).toEqual({ reports: [listed] });
  expect((await api.request('DELETE', `${path}/${report.id}`, ann)).status).toBe(204);
  expect(await clicksOf(report)).toBe('status 404');
  expect(await list()).toEqual({ reports: [] });
});

test('no parameters reveal other links, or the destinations, notes, tags and owner of the shared ones', async () => {
  const url = 'https://example.com/hidden-rule';
  const fields = { url: 'https://example.com/hidden-url', notes: 'hidden-notes', rules: [{ countries: ['DE'], url }] };
  await addLink('flyer', 'hidden-owner', 1, { ...fields, tags: ['spring', 'hidden-tag'] });
  const visits = [{ at: '2030-03-10', rule: url }];
  await api.request('POST', '/api/v1/clicks:import', { body: { code: 'flyer', visits }, ...admin });
  await addLink('untagged', 'hidden-owner', 7_919_000, { title: 'hidden-title', tags: [] });
  await addLink('foreign', 'bob', 7_919_000, { title: 'hidden-title' });
  for (const code of ['blocked', 'deleted']) await addLink(code, 'hidden-owner', 7_919_000, { title: 'hidden-title' });
  await api.links.setBlocked('blocked', true, options);
  await api.links.delete('deleted', options);
  const samples = {
    ...Object.fromEntries(['utmSource', 'utmMedium', 'utmCampaign'].map((name) => [name, ['none']])),
    ...Object.fromEntries(['device', 'os', 'browser'].map((name) => [name, ['unknown']])),
    ...Object.fromEntries(['referrer', 'source'].map((name) => [name, ['direct']])),
    codes: ['flyer', 'untagged', 'foreign', 'blocked', 'deleted'],
    country: ['DE'],
    timeZone: ['Asia/Tokyo'],
    from: ['2030-03-10'],
    to: ['2030-03-10'],
    period: ['2030-Q1'],
  };
  const queries = targetsOf(sharedReportOperations.readSharedReport, samples).map((one) => one.split('?')[1]);
  const widening = ['code=foreign', 'tag=other', 'tags=other', 'creatorId=bob', 'currentLinks=true', `rule=${url}`];
  for (const selection of [{ code: 'flyer' }, { tag: 'spring', creatorId: 'hidden-owner' }]) {
    const report = await share(selection, admin);
    expect(await clicksOf(report)).toBe(2);
    for (const query of queries) {
      api.shards.nowMs += 1000;
      const { status, body } = await read(report, query);
      expect([200, 404, 422], query).toContain(status);
      expect(JSON.stringify(body), query).not.toMatch(/hidden|7919\d{3}|15838\d{3}/);
    }
    for (const query of widening) expect(await clicksOf(report, query)).toBe('status 422');
    const errors = ['untagged', 'foreign', 'blocked', 'deleted', 'unused'].map(async (code) =>
      JSON.stringify((await read(report, `codes=${code}`)).body),
    );
    expect(new Set(await Promise.all(errors)).size).toBe(1);
  }
}, 60_000);

test("a member's tag report covers their current links, and an editor's may cover all owners", async () => {
  await addLink('banner', 'bob', 20);
  const own = await share({ tag: ' Spring ' });
  const all = await share({ tag: 'spring' }, await keyOf('eve', 'editor'));
  expect([await clicksOf(own), await clicksOf(all), await clicksOf(all, 'codes=banner')]).toEqual([5, 25, 20]);
  expect((await list()).reports.map(({ id }) => id)).toEqual([own.id]);
  expect((await api.request('DELETE', `${path}/${all.id}`, ann)).status).toBe(404);
  expect((await api.request('POST', path, { ...ann, body: { tag: 'spring', creatorId: 'bob' } })).status).toBe(403);

  await addLink('flyer', 'ann', 100);
  await api.links.transfer('poster', 'bob', options);
  expect([await clicksOf(own), await clicksOf(all)]).toEqual([100, 125]);
  await api.links.update('flyer', { tags: [] }, options);
  expect([await clicksOf(own), await clicksOf(all)]).toEqual([0, 25]);
});

test.for([
  ['deleted', async () => api.links.delete('poster', options), async () => api.links.restore('poster', options)],
  [
    'blocked',
    async () => api.links.setBlocked('poster', true, options),
    async () => api.links.setBlocked('poster', false, options),
  ],
  [
    'transferred',
    async () => api.links.transfer('poster', 'bob', options),
    async () => api.links.transfer('poster', 'ann', options),
  ],
] as const)(
  'a report is suspended while its link is %s, even if an administrator created it',
  async ([, change, undo]) => {
    const report = await share({ code: 'poster' }, admin);
    await change();
    expect((await read(report)).body).toEqual((await read({ token: 'wrong' })).body);
    expect((await list()).reports).toMatchObject([{ status: 'linkUnavailable' }]);
    await undo();
    expect(await clicksOf(report)).toBe(5);
  },
);

test('a report outlives the expiry of its link, but not its own', async () => {
  await addLink('sale', 'ann', 3, { expiresAtMs: api.shards.nowMs + 1000 });
  const report = await share({ code: 'sale', expiresAt: '2030-03-12T00:00:00Z' });
  api.shards.nowMs += dayMs;
  expect(await clicksOf(report)).toBe(3);
  api.shards.nowMs += dayMs;
  expect([await clicksOf(report), await list()]).toEqual(['status 404', { reports: [] }]);
});

test('a report does not pass to a new link with the same code, and a purge deletes it', async () => {
  const report = await share({ code: 'poster' });
  const ofTag = await share({ tag: 'poster' });
  const map = api.shards.map() ?? expect.fail('no cluster map');
  api.shards.map = () => ({ ...map, policy: { ...map.policy, reuseDeadCodes: true } });
  await api.links.delete('poster', options);
  await api.links.create({ code: 'poster', creatorId: 'ann', url: 'https://example.com/' }, options);
  expect(await clicksOf(report)).toBe('status 404');
  await api.links.purge('poster', options);
  expect((await list()).reports.map(({ id }) => id)).toEqual([ofTag.id]);
});

test('a report stops when its key is revoked', async () => {
  const report = await share({ code: 'poster' });
  await api.apiKeys.revoke(ann.id, options);
  expect(await clicksOf(report)).toBe('status 404');
  expect((await list(admin)).reports).toMatchObject([{ status: 'issuerUnauthorized', keyId: ann.id }]);
});

test("a team's report stops if its sender is disabled, demoted or removed from the team, but not if they are absent", async () => {
  const setTeam = async (groups: readonly string[]) =>
    api.teams.put({ name: 'ops', groups, members: [] }, { ...options, checkNew: async () => undefined });
  await setTeam(['staff']);
  await addLink('guide', 'team:ops', 3);
  const { id, session } = await signedIn(api, 'cy', ['members', 'staff']);
  const report = await share(
    { code: 'guide' },
    { ...session, headers: { ...session.headers, 'x-shortlink-team': 'ops' } },
  );
  const disable = async (disabled: boolean) =>
    api.request('PATCH', `/api/v1/users/${id}`, { ...admin, body: { disabled } });
  const signIn = async (role: string) => signedIn(api, 'cy', [role, 'staff']);
  for (const [lose, regain] of [
    [async () => disable(true), async () => disable(false)],
    [async () => signIn('viewers'), async () => signIn('members')],
    [async () => setTeam([]), async () => setTeam(['staff'])],
  ] as const) {
    await lose();
    expect(await clicksOf(report)).toBe('status 404');
    await regain();
    expect(await clicksOf(report)).toBe(3);
  }
  const { session: renewed } = await signIn('members');
  const created = await api.request('POST', '/api/v1/personal-keys', { ...renewed, body: { name: 'cli' } });
  const key = { token: (created.body as typeof admin).token, headers: { 'x-shortlink-team': 'ops' } };
  const byKey = await share({ tag: 'spring' }, key);
  api.shards.nowMs += 31 * dayMs;
  for (const one of [report, byKey]) expect(await clicksOf(one, 'from=2030-03-10')).toBe(3);
  expect((await api.request('GET', path, key)).status).toBe(401);
});

test('a personal report states when its sender must sign in again, and that their absence suspended it', async () => {
  const { session } = await signedIn(api, 'cy', ['members']);
  const report = await share({ tag: 'spring' }, session);
  expect(report.signInBy).toMatch(/^2030-04-09T/);
  api.shards.nowMs += 31 * dayMs;
  expect(await clicksOf(report)).toBe('status 404');
  expect((await list(admin)).reports).toMatchObject([{ status: 'issuerUnauthorized', needsSignIn: true }]);
  await signedIn(api, 'cy', ['members']);
  expect(await clicksOf(report)).toBe(0);
});

test("a campaign's report has a title and the logo, and the figures that its sender can preview", async () => {
  const url = 'https://example.com/?utm_campaign=Sale';
  await addLink('mail', 'ann', 10, { url });
  await addLink('print', 'ann', 20, { url, tags: [] });
  await addLink('blocked', 'ann', 40, { url });
  await addLink('foreign', 'bob', 80, { url });
  await api.links.setBlocked('blocked', true, options);
  const report = await share({ utmCampaign: ' SALE ', title: 'Spring sale' });
  const preview = await api.request('GET', '/api/v1/clicks?utmCampaign=sale&excludeBlocked=true', ann);
  const { period } = preview.body as Api.ClickStats;
  expect((await read(report)).body).toMatchObject({ ...brand, title: 'Spring sale', utmCampaign: 'sale', period });
  const tagged = await share({ utmCampaign: 'sale', tag: 'spring' });
  expect([period.clicks, await clicksOf(report, 'codes=print'), await clicksOf(tagged)]).toEqual([30, 20, 10]);
  for (const query of ['codes=poster', 'codes=foreign', 'codes=blocked', 'codes=unused', 'utmCampaign=none'])
    expect(await clicksOf(report, query), query).toBe('status 404');
  await share({ tag: 'spring' });
  expect((await list(ann, 'utmCampaign=Sale')).reports).toHaveLength(2);

  await api.links.update('print', { url: 'https://example.com/?utm_campaign=hidden' }, options);
  const visits = [{ at: '2030-03-10', count: 7_919_000 }];
  await api.request('POST', '/api/v1/clicks:import', { body: { code: 'print', visits }, ...admin });
  expect([await clicksOf(report), await clicksOf(report, 'codes=print')]).toEqual([30, 20]);
  for (const query of ['top=5', 'codes=print', 'utmSource=none'])
    expect(JSON.stringify((await read(report, query)).body), query).not.toMatch(/hidden|7919\d{3}/);
});

test('reads are rate-limited per report, and wrong tokens do not count', async () => {
  const report = await share({ code: 'poster' });
  const other = await share({ code: 'poster' });
  for (let i = 0; i < readsPerMinute; i++) {
    await read({ token: report.token.replace(/[^_]+$/, '0'.repeat(64)) });
    expect(await clicksOf(report)).toBe(5);
  }
  const { status, headers } = await read(report);
  expect([status, headers.get('retry-after'), await clicksOf(other)]).toEqual([429, '1', 5]);
  api.shards.nowMs += 1000;
  expect(await clicksOf(report)).toBe(5);
});

test('a link has a limited number of reports, which are listed in pages', async () => {
  const ids: string[] = [];
  for (let i = 0; i < reportsPerSubjectMax; i++) ids.push((await share({ code: 'poster' })).id);
  expect((await api.request('POST', path, { ...ann, body: { code: 'poster' } })).status).toBe(412);
  await share({ tag: 'poster' });
  const first = await list(ann, 'code=poster&limit=15');
  const second = await list(ann, `code=poster&cursor=${first.nextCursor}`);
  expect([...first.reports, ...second.reports].map(({ id }) => id)).toEqual(ids.toSorted());
  expect(second.nextCursor).toBeUndefined();
});

test('sharing is rejected for an invalid selection, a signed token or a cluster without authentication', async () => {
  const statusOf = async (body: unknown, caller = admin) =>
    (await api.request('POST', path, { ...caller, body })).status;
  for (const body of [
    {},
    { tag: ' ' },
    { tag: 'a,b' },
    { utmCampaign: 'none' },
    { code: 'poster', utmCampaign: 'sale' },
    { code: 'poster', tag: 'spring' },
    { tag: 'a', expiresAt: '2020-01-01T00:00:00Z' },
  ])
    expect(await statusOf(body)).toBe(422);
  expect(await statusOf({ code: 'unused' })).toBe(404);
  const grants = ['read links=all', 'write links=all'];
  const { body: signed } = await api.request('POST', '/api/v1/tokens', { ...admin, body: { grants } });
  expect(await statusOf({ code: 'poster' }, signed as typeof admin)).toBe(403);
  await api.links.setBlocked('poster', true, options);
  expect(await statusOf({ code: 'poster' })).toBe(412);

  const open = await startApi({ authenticator: newAuthenticator(undefined) });
  onTestFinished(async () => open.server.close());
  expect((await open.request('POST', path, { body: { tag: 'spring' } })).status).toBe(412);
});

test('the audit log records who shared and revoked a report, without its token', async () => {
  const { id, token } = await share({ tag: 'spring' });
  await read({ token });
  await api.request('DELETE', `${path}/${id}`, ann);
  const events = async () =>
    ((await api.request('GET', '/api/v1/events?type=admin.request', admin)).body as Api.EventPage).events.filter(
      ({ subject }) => subject.includes(path),
    );
  const event = { actor: 'ann', outcome: 'ok', target: `report:${id}`, details: { tag: 'spring', creatorId: 'ann' } };
  await expect.poll(events).toMatchObject([event, event]);
  expect(JSON.stringify(await events())).not.toContain(token.slice(-64));
});

test('a report counts the links that it leaves out, except blocked links and those of other owners', async () => {
  const report = await share({ tag: 'spring' });
  for (const code of ['flyer', 'blocked']) await addLink(code, 'ann', 1);
  await addLink('foreign', 'bob', 1);
  await api.links.setBlocked('blocked', true, options);
  expect((await read(report)).body).not.toHaveProperty('omittedLinks');
  vi.spyOn(api.search, 'links').mockResolvedValue({ links: [], nextCursor: undefined, complete: false });
  expect((await read(report)).body).toMatchObject({ omittedLinks: 2 });
});

test('a report counts a link with a visit limit, but reveals neither its code nor that of its alias', async () => {
  await addLink('ticket', 'ann', 3, { maxVisits: 9 });
  await addLink('former', 'ann', 2);
  await api.links.update('former', { url: 'alias-of:ticket' }, options);
  const totals: unknown[] = [];
  for (const body of [{ tag: 'spring' }, { allLinks: true }, { code: 'ticket' }]) {
    const { token } = (await api.request('POST', path, { ...ann, body })).body as { token: string };
    const { body: stats } = await read({ token }, 'top=10');
    expect(JSON.stringify(stats)).not.toMatch(/ticket|former/);
    totals.push(stats);
  }
  const ofSeveral = { total: 10, topLinks: [{ code: 'poster', clicks: 5 }] };
  expect(totals).toMatchObject([ofSeveral, ofSeveral, { total: 3, isOfOneLink: true }]);
});
