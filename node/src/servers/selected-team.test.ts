// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// Tries every operation that selects links or reports, with every kind of caller.
import type { Operation } from '@shortlink/api/operation.ts';
import { operations } from '@shortlink/api/resources/all.ts';
import type { Methods } from '@shortlink/client/api.gen.ts';
import { previewOwners } from '@shortlink/client/transfer-owners.ts';
import { roles } from '@shortlink/common/people/roles.ts';
import { expect, test } from 'vitest';
import { runCli } from '../cli/testing/fake-io.ts';
import { adminToken, apiToken } from './testing/api-fixture.ts';
import { startAttention } from './testing/attention-fixture.ts';
import { clientOf, statusOf } from './testing/people-fixture.ts';
import { signedIn } from './testing/signed-in.ts';

const teams = ['bakery', 'florist'] as const;
const url = 'https://example.com/';
const tag = 'advent';
const userAgent = 'Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0';

interface Filter {
  readonly creatorId?: string;
}

/** The result of each request mentions the name of every team whose links it covers. */
const selections: Readonly<Record<string, (api: Methods, filter: Filter) => Promise<unknown>>> = {
  searchLinks: async (api, filter) => api.searchLinks(filter),
  listTags: async (api, filter) => api.listTags(filter),
  listTrash: async (api, filter) => api.listTrash(filter),
  exportLinks: async (api, filter) => api.exportLinks(filter),
  'exportLinks by tag': async (api, filter) => api.exportLinks({ ...filter, tag: [tag] }),
  getClicks: async (api, filter) => teamsWith((await api.getClicks(filter)).total),
  'getClicks by tag': async (api, filter) => (await api.getClicks({ ...filter, tag, top: 5 })).topLinks,
  exportClicks: async (api, filter) => api.exportClicks({ ...filter, rows: 'links' }),
  listAttention: async (api, filter) => api.listAttention({ ...filter, view: 'all' }),
  listSharedReports: async (api, filter) => api.listSharedReports(filter),
  listReportDomains: async (api, filter) => api.listReportDomains({ ...filter, tag }),
};

/** These always cover one owner. */
const lookups: typeof selections = {
  listLinks: async (api, filter) => api.listLinks(filter as Required<Filter>),
  findLink: async (api, filter) => api.findLink({ ...filter, externalId: 'order' }),
};

/** The bakery has one click, and the florist has two. */
function teamsWith(clicks = 0): readonly string[] {
  return teams.filter((_, i) => (clicks & (i + 1)) !== 0);
}

async function teamsIn(request: Promise<unknown>): Promise<unknown> {
  const status = await statusOf(request);
  if (status !== 200) return status;
  const text = JSON.stringify(await request, (name, value: unknown) => (name === 'primaryHosts' ? undefined : value));
  return teams.filter((name) => text.includes(name)).join();
}

async function start() {
  const fixture = await startAttention();
  const { api, node, visit } = fixture;
  for (const [i, name] of teams.entries()) {
    const domain = `${name}.example`;
    const creatorId = `team:${name}`;
    await api.setTeam({ name, body: name === 'bakery' ? { groups: ['bakers'], members: ['app-key'] } : {} });
    await api.putDomain({ domain, body: { creators: [creatorId] } });
    const body = { url, creatorId, domain, tags: [tag, name], externalId: 'order' };
    const { code } = await api.createLink({ body });
    const at = new Date(node.shards.nowMs).toISOString();
    await api.importClicks({ body: { code, visits: [{ at, count: i + 1, userAgent }] } });
    await api.createLink({ body: { url, creatorId, code: `${name}-gone` } });
    await api.deleteLink({ code: `${name}-gone` });
    await visit(`${name}-gone`, 5);
    await api.createSharedReport({ body: { tag, creatorId } });
  }
  const bearer = (token?: string) => ({ authorization: `Bearer ${token}` });
  const headersOf = async (kind: string, role: (typeof roles)[number]): Promise<Record<string, string>> => {
    if (kind === 'application key' || kind === 'team key') {
      const creatorId = kind === 'team key' ? 'team:bakery' : 'app-key';
      return bearer((await api.createApiKey({ body: { name: 'program', role, creatorId } })).token);
    }
    const session = { ...(await signedIn(node, role, [`${role}s`, 'bakers'])).session.headers };
    if (kind === 'session') return session;
    const body = { name: 'laptop', team: kind === 'personal team key' ? 'bakery' : undefined };
    return bearer((await clientOf(node.origin, session).createPersonalKey({ body })).token);
  };
  return { ...fixture, bearer, headersOf };
}

test('the table has every operation with an owner filter', () => {
  const filtering = Object.entries<Operation>(operations)
    .filter(([, { parameters = {}, access }]) => 'creatorId' in parameters && access !== 'public')
    .map(([id]) => id);
  expect(Object.keys({ ...selections, ...lookups })).toEqual(expect.arrayContaining(filtering));
});

test.each(['session', 'personal key', 'personal team key', 'application key', 'team key'])(
  'a selected team is the default selection of a %s in every role',
  async (kind) => {
    const { node, headersOf } = await start();
    const florist = { creatorId: 'team:florist' };
    for (const role of roles) {
      const headers = await headersOf(kind, role);
      const plain = clientOf(node.origin, headers);
      const selecting = clientOf(node.origin, { ...headers, 'x-shortlink-team': 'bakery' });
      const isLimited = role === 'member';
      const own = kind === 'team key' ? 'bakery' : '';
      for (const [name, select] of Object.entries({ ...selections, ...lookups })) {
        const label = `${name} as ${role}`;
        expect(await teamsIn(select(selecting, {})), label).toBe('bakery');
        for (const api of [plain, selecting])
          expect(await teamsIn(select(api, florist)), label).toBe(isLimited ? 403 : 'florist');
        if (kind === 'personal team key') expect(await teamsIn(select(plain, {})), label).toBe('bakery');
        else if (name in selections)
          expect(await teamsIn(select(plain, {})), label).toBe(isLimited ? own : 'bakery,florist');
      }
      expect(await teamsIn(selecting.listCreators({})), role).toBe('bakery');
      expect(await teamsIn(selecting.searchLinks({ creatorId: '' })), role).toBe('bakery');
      if (role === 'viewer' || role === 'auditor') continue;
      expect(await teamsIn(selecting.listAttention({ view: 'fixable' })), role).toBe('bakery');
      const { token, creatorId } = await selecting.createSharedReport({ body: { tag } });
      expect([creatorId, (await plain.readSharedReport({ body: { token } })).total]).toEqual(['team:bakery', 1]);
    }
  },
);

test.each(['session', 'personal team key', 'team key'])('a purge with a %s covers the selected team', async (kind) => {
  const { node, headersOf } = await start();
  const selection = kind === 'personal team key' ? {} : { 'x-shortlink-team': 'bakery' };
  const api = clientOf(node.origin, { ...(await headersOf(kind, 'admin')), ...selection });
  expect(await statusOf(api.purgeLinks({ body: { tag, allOwners: true } }))).toBe(422);
  expect(await teamsIn(api.purgeLinks({ body: { tag } }))).toBe('bakery');
});

test('a transfer with the key of one team finds the reports of another', async () => {
  const { node, headersOf } = await start();
  const api = clientOf(node.origin, await headersOf('personal team key', 'editor'));
  const { reports } = await previewOwners(api, ['team:florist'], { to: 'team:bakery' });
  expect(reports).toMatchObject([{ creatorId: 'team:florist' }]);
});

test('tokens cannot select a team, and cover what they may read', async () => {
  const { api, node, bearer } = await start();
  const signed = await api.issueToken({ body: { grants: ['read owner=team:bakery'] } });
  for (const token of [adminToken, apiToken, signed.token]) {
    const plain = clientOf(node.origin, bearer(token));
    const outsider = clientOf(node.origin, { ...bearer(token), 'x-shortlink-team': 'florist' });
    const isLimited = token === signed.token;
    for (const [name, select] of Object.entries(selections)) {
      expect(await teamsIn(select(plain, {})), name).toBe(isLimited ? 'bakery' : 'bakery,florist');
      expect(await teamsIn(select(plain, { creatorId: 'team:florist' })), name).toBe(isLimited ? 403 : 'florist');
      expect(await teamsIn(select(outsider, {})), name).toBe(403);
    }
  }
});

test('an editor with a selected team can still name a link of another team', async () => {
  const { node, headersOf } = await start();
  const api = clientOf(node.origin, { ...(await headersOf('session', 'editor')), 'x-shortlink-team': 'bakery' });
  const { code } = await api.findLink({ externalId: 'order', creatorId: 'team:florist' });
  expect([(await api.getClicks({ code })).total, (await api.getClicks({ codes: [code] })).total]).toEqual([2, 2]);
  expect(await api.createSharedReport({ body: { code } })).toMatchObject({ creatorId: 'team:florist' });
  expect((await api.listSharedReports({ code })).reports).toHaveLength(1);
});

test('the commands of an editor cover the selected team, and those of a member say how to select it', async () => {
  const { api, node } = await start();
  const runAs = async (role: 'editor' | 'member') => {
    const { token } = await api.createApiKey({ body: { name: role, role, creatorId: 'app-key' } });
    return async (line: string) => runCli(line.split(' '), { SHORTLINK_API: node.origin, SHORTLINK_TOKEN: token });
  };
  const [editor, member] = [await runAs('editor'), await runAs('member')];
  for (const line of [
    'link list',
    'link search',
    'link tags',
    'link trash',
    'link stats --top 5',
    'link export-clicks --rows links',
    'link replace example.com example.org --dry-run',
    'export --format csv',
    'attention list',
    'report list',
  ]) {
    const { out, outBytes } = await editor(`${line} --team bakery`);
    expect(await teamsIn(Promise.resolve(out + Buffer.from(outBytes).toString())), line).toBe('bakery');
    expect((await member(`${line} --creator-id team:bakery`)).err, line).toContain('select it (--team bakery)');
  }
  expect((await member('link check --creator-id team:bakery')).err).toContain('select it (--team bakery)');
});

test('a caller who is limited to one owner sees only the domains that accept their links', async () => {
  const { api, node, bearer, headersOf } = await start();
  await api.putDomain({ domain: 'former.example', body: {} });
  await api.createLink({ body: { url, domain: 'former.example' } });
  await api.deleteDomain({ domain: 'former.example' });
  const listed = async (headers: Record<string, string>) => {
    const { domains, retiredHosts = [] } = await clientOf(node.origin, headers).listDomains();
    return [...domains.map(({ name }) => name), ...retiredHosts.map(({ host }) => host)].join();
  };
  const signed = async (grant: string) => bearer((await api.issueToken({ body: { grants: [grant] } })).token);
  const member = await headersOf('session', 'member');
  expect(await listed(member)).toBe('default,bakery.example');
  expect(await listed({ ...member, 'x-shortlink-team': 'bakery' })).toBe('default,bakery.example');
  expect(await listed(await signed('read owner=acme'))).toBe('default');
  expect(await listed(await signed('read owner=team:florist'))).toBe('default,florist.example');
  expect(await listed(await signed('write creatorId=team:florist'))).toBe('default,florist.example');
  expect(await listed(await headersOf('session', 'viewer'))).toBe(
    'default,bakery.example,florist.example,former.example',
  );
});

test('a member cannot tell the domain of another customer from an unknown one, unless they have links on it', async () => {
  const { api, node, headersOf } = await start();
  const member = clientOf(node.origin, await headersOf('application key', 'member'));
  const { id } = await member.createSharedReport({ body: { tag, allDomains: true } });
  const requests: Readonly<Record<string, (domain: string) => Promise<unknown>>> = {
    brand: async (domain) => member.getDomainBrand({ domain }),
    search: async (domain) => member.searchLinks({ domain }),
    export: async (domain) => member.exportLinks({ domain }),
    clicks: async (domain) => member.getClicks({ domain }),
    clickExport: async (domain) => member.exportClicks({ domain, rows: 'links' }),
    attention: async (domain) => member.listAttention({ domain, view: 'all' }),
    report: async (domain) => member.createSharedReport({ body: { tag, domain } }),
    reportBrand: async (brandDomain) => member.createSharedReport({ body: { tag, allDomains: true, brandDomain } }),
    reportChange: async (domain) => member.updateSharedReport({ id, body: { domain } }),
  };
  await api.putDomain({ domain: 'former.example', body: {} });
  await api.createLink({ body: { url, domain: 'former.example' } });
  await api.deleteDomain({ domain: 'former.example' });
  for (const [name, request] of Object.entries(requests)) {
    const outcome = async (domain: string) =>
      request(domain).then(
        () => 200,
        async (error: Error) => [await statusOf(Promise.reject(error)), error.message.replace(domain, '')],
      );
    for (const domain of ['florist.example', 'former.example'])
      expect(await outcome(domain), `${name} ${domain}`).toEqual(await outcome('unknown.example'));
    expect(await outcome('bakery.example'), name).not.toContainEqual(expect.stringMatching(/not (found|configured)/));
  }
  const { code } = await api.findLink({ externalId: 'order', creatorId: 'team:florist' });
  await api.transferLink({ body: { code, creatorId: 'app-key' } });
  expect((await member.searchLinks({ domain: 'florist.example' })).links).toMatchObject([{ code }]);
  expect(await statusOf(member.getDomainBrand({ domain: 'florist.example' }))).toBe(200);
});
