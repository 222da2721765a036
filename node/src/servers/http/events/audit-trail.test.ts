// SPDX-License-Identifier: Apache-2.0
// The questions that an auditor asks of the log.
import type { Json } from '@shortlink/api/operation.ts';
import type { auditEvent } from '@shortlink/api/resources/events.ts';
import { defaultWebhookTypes } from '@shortlink/common/admin/webhooks.ts';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { webhookTools } from '../../../services/admin/webhooks/testing/webhook-tools.ts';
import { Webhooks } from '../../../services/admin/webhooks/webhooks.ts';
import { FakeShards, fakeDependencies } from '../../../services/testing/fake-shards.ts';
import { adminToken, startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';
import { signedIn } from '../../testing/signed-in.ts';

type Event = Json<typeof auditEvent>;

const url = 'https://example.org/';
let api: ApiFixture;

beforeEach(async () => void (api = await startApi({ eventsKeepMs: 86_400_000 })));
afterEach(async () => api.server.close());

/** Sends a request that must succeed. */
async function send<T>(method: string, path: string, body?: unknown, token = adminToken): Promise<T> {
  const response = await api.request(method, `/api/v1/${path}`, { body, token });
  expect(response.status, JSON.stringify(response.body)).toBeLessThan(300);
  return response.body as T;
}

const events = async (query = ''): Promise<readonly Event[]> =>
  (await send<{ events: Event[] }>('GET', `events?${query}`)).events;
const newKey = async (name: string, role: string) =>
  send<{ id: string; token: string }>('POST', 'api-keys', { name, role });

describe('destinations', () => {
  const rules = [{ devices: ['ios'], url: 'https://phish.example/rule' }];
  const hidden = { expiredUrl: 'https://phish.example/late', urlTemplate: 'https://phish.example/{path}', rules };

  it('events keep every destination that a link has had, until it is purged', async () => {
    await send('POST', 'links', { code: 'menu', url, ...hidden });
    await send('PATCH', 'links/menu', { rules: null, urlTemplate: null, expiredUrl: null });
    expect((await events('code=menu')).map((event) => event.destinations)).toEqual([
      [
        { field: 'url', url },
        { field: 'expiredUrl', url: hidden.expiredUrl },
        { field: 'urlTemplate', url: hidden.urlTemplate },
        { field: 'rules[0].url', url: rules[0]?.url },
      ],
      [{ field: 'url', url }],
    ]);
    await send('POST', 'links:purge', { code: 'menu' });
    for (const query of ['', 'code=menu']) expect(JSON.stringify(await events(query))).not.toContain('example');
    expect(await events('code=menu')).toMatchObject(Array.from({ length: 3 }, () => ({ subject: 'menu' })));
  });

  it('the redirect of an imported expired link is recorded and purged like any destination', async () => {
    const { expiredUrl } = hidden;
    await send('POST', 'links:import', { links: [{ code: 'old', removalReason: 'expired', expiredUrl }] });
    const [event] = await events('code=old');
    expect(event?.destinations).toContainEqual({ field: 'expiredUrl', url: expiredUrl });
    await send('POST', 'links:purge', { code: 'old' });
    expect(JSON.stringify(await events())).not.toContain('phish');
  });

  it.each([
    ['member', true],
    ['contributor', true],
    ['editor', false],
  ])('whether default webhooks receive an import by the role %s is %s', async (role, isDelivered) => {
    const { token } = await newKey('bob', role);
    await send('POST', 'links:import', { links: [{ code: 'menu', url, rules }] }, token);
    const delivered = await events(defaultWebhookTypes.map((type) => `type=${type}`).join('&'));
    expect(delivered.map((event) => event.destinations?.at(-1)?.url)).toEqual(isDelivered ? [rules[0]?.url] : []);
    expect(await events('code=menu')).toHaveLength(1);
  });
});

describe('credentials', () => {
  it('keys with the same name, their sessions and their signed tokens are distinguished', async () => {
    const one = await newKey('ci', 'editor');
    const other = await newKey('ci', 'editor');
    await send('POST', 'links', { code: 'a', url }, one.token);
    await send('PATCH', 'links/a', { title: 'by the other key' }, other.token);
    const signed = await send<{ id: string; token: string }>('POST', 'tokens', { grants: ['write code=a'] }, one.token);
    await send('PATCH', 'links/a', { title: 'by a signed token' }, signed.token);
    const headers = { 'x-shortlink-session': '1' };
    const response = await api.request('POST', '/api/v1/session', { body: { token: other.token }, headers });
    const cookie = response.headers.get('set-cookie')?.split(';')[0] ?? '';
    await api.request('DELETE', '/api/v1/links/a', { token: undefined, headers: { ...headers, cookie } });
    const [session] = await events('type=session.created');
    expect(session).toMatchObject({ actor: 'ci', details: { role: 'editor' } });
    expect(session?.credential).toMatch(new RegExp(`^key:${other.id}/session:[0-9a-f]{16}$`));
    expect((await events('code=a')).map((event) => event.credential)).toEqual([
      `key:${one.id}`,
      `key:${other.id}`,
      `key:${one.id}/signed:${signed.id}`,
      session?.credential,
    ]);
  });
});

describe('access changes', () => {
  const changes = async () =>
    (await events('type=admin.request')).map(({ target, details, outcome }) => ({ target, details, outcome }));

  it('the events of a key name it and its role, but not its token', async () => {
    const { id, token } = await newKey('deploy', 'admin');
    await send('PATCH', `api-keys/${id}`, { requestsPerMinute: 60 });
    await send('DELETE', `api-keys/${id}`);
    const details = { name: 'deploy', role: 'admin', creatorId: 'deploy' };
    const limited = { ...details, requestsPerMinute: 60 };
    expect(await changes()).toEqual(
      [details, limited, limited].map((one) => ({ target: `key:${id}`, details: one, outcome: 'ok' })),
    );
    expect(JSON.stringify(await events())).not.toContain(token.slice(-64));
  });

  it('the events of a team say who joined and who left', async () => {
    await send('PUT', 'teams/sales', { members: ['ann', 'bob'] });
    await send('PUT', 'teams/sales', { members: ['bob'], groups: ['emea'] });
    await send('DELETE', 'teams/sales');
    expect(await changes()).toEqual(
      [
        { addedMembers: ['ann', 'bob'], members: ['ann', 'bob'] },
        { removedMembers: ['ann'], addedGroups: ['emea'], members: ['bob'], groups: ['emea'] },
        { removedMembers: ['bob'], removedGroups: ['emea'] },
      ].map((details) => ({ target: 'team:sales', details, outcome: 'ok' })),
    );
  });

  it('the events of a person say which roles and groups they received and lost', async () => {
    const { id } = await signedIn(api, 'mia', ['members']);
    await signedIn(api, 'mia', ['members']);
    await signedIn(api, 'mia', ['members', 'admins']);
    await send('PATCH', `users/${id}`, { disabled: true });
    await send('PATCH', `users/${id}`, { disabled: false });
    await expect(signedIn(api, 'mia', [])).rejects.toThrow('no role');
    const target = `user:${id}`;
    const mia = { name: 'mia', email: 'mia@example.com' };
    expect((await events('type=user.changed')).map(({ actor, details }) => [actor, details])).toEqual([
      [target, { ...mia, previousRole: 'none', role: 'member', addedGroups: ['members'] }],
      [target, { ...mia, previousRole: 'member', role: 'admin', addedGroups: ['admins'] }],
      ['root', { ...mia, previousRole: 'admin', role: 'none' }],
      ['root', { ...mia, previousRole: 'none', role: 'admin' }],
      [target, { ...mia, previousRole: 'admin', role: 'none', removedGroups: ['members', 'admins'] }],
    ]);
    const roles = (await events('type=session.created')).map(({ details }) => details?.['role']);
    expect(roles).toEqual(['member', 'member', 'admin']);
    expect(await changes()).toMatchObject([true, false].map((disabled) => ({ target, details: { disabled } })));
  });

  it('a scan for a ban records its first page, and the later ones that change links', async () => {
    // Each shard with a match ends a page.
    for (const code of ['ant', 'zoo']) await send('POST', 'links', { code, url });
    for (const dryRun of [true, false, false]) {
      let cursor: string | undefined;
      do {
        const scan = { kind: 'host', value: url, dryRun, cursor };
        cursor = (await send<{ nextCursor?: string }>('POST', 'links:blockMatching', scan)).nextCursor;
      } while (cursor !== undefined);
    }
    expect(await changes()).toMatchObject([true, false, false, false].map((dryRun) => ({ details: { dryRun } })));
  });

  it('the events of bans and domain restrictions name what they apply to, and auditors can read both', async () => {
    await send('PUT', 'bans/host/Phish.Example');
    await send('POST', 'links:blockMatching', { kind: 'host', value: 'https://phish.example/login?id=1' });
    await send('DELETE', 'bans/host/phish.example');
    const restrictions = { creators: ['brand-app'], reservedCodes: ['login'] };
    await send('PUT', 'domains/go.example', restrictions);
    expect(await changes()).toMatchObject([
      { target: 'host:phish.example', details: { banned: true } },
      { target: 'host:phish.example', details: { blocked: true, dryRun: false } },
      { target: 'host:phish.example', details: { banned: false } },
      { target: 'domain:go.example', details: restrictions },
    ]);
    const { token } = await newKey('audit', 'auditor');
    expect(await send('GET', 'domains', undefined, token)).toMatchObject({ domains: [{}, restrictions] });
    expect(await send('GET', 'bans', undefined, token)).toEqual({ bans: [] });
  });

  it('the events of a webhook reveal neither its secrets nor the path of its URL', async () => {
    await api.server.close();
    const tools = webhookTools(fakeDependencies(new FakeShards([])), 86_400_000);
    api = await startApi({ eventsKeepMs: 86_400_000, webhooks: new Webhooks(tools) });
    const { id } = await send<{ id: string }>('POST', 'webhooks', {
      url: `${url}hidden`,
      types: ['link.created'],
      authorization: 'Bearer hidden',
    });
    await send('POST', `webhooks/${id}:rotate`, { overlapSeconds: 60 });
    for (const paused of [true, false]) await send('PATCH', `webhooks/${id}`, { paused });
    await send('PATCH', `webhooks/${id}`, { authorization: 'Bearer later' });
    await send('DELETE', `webhooks/${id}`);
    const receiver = 'https://example.org';
    const state = { receiver, types: ['link.created'], paused: false, hasAuthorization: true };
    const expected = [
      state,
      { receiver, overlapSeconds: 60 },
      { ...state, paused: true, action: 'pause' },
      { ...state, action: 'resume' },
      { ...state, headerChanged: true },
      { receiver },
    ];
    expect(await changes()).toEqual(expected.map((details) => ({ target: `webhook:${id}`, details, outcome: 'ok' })));
  });

  it('a failed sign-in is recorded without its token', async () => {
    const headers = { 'x-shortlink-session': '1' };
    for (const token of ['guess1', 'guess2'])
      await api.request('POST', '/api/v1/session', { body: { token }, headers });
    api.failedSignIns.stop();
    const recorded = await events();
    expect(recorded).toMatchObject([{ type: 'session.failed', subject: 'links-0', details: { invalidToken: 1 } }]);
    expect(JSON.stringify(recorded)).not.toContain('guess');
  });

  it('a change that is too large for an event is recorded in part', async () => {
    const members = Array.from({ length: 3000 }, (_, i) => `${i}`.padEnd(100, 'é'));
    api.events.record({
      type: 'admin.request',
      subject: 'PUT',
      outcome: 'ok',
      target: 'team:all',
      details: { members },
    });
    expect(await changes()).toMatchObject([{ details: { members: members.slice(0, 128), truncated: true } }]);
  });
});

describe('names', () => {
  const carl = `user:${'c'.repeat(24)}`;

  it.each([carl, 'User:carl', `Carl (${carl})`])('a key cannot be named %s', async (name) => {
    const response = await api.request('POST', '/api/v1/api-keys', {
      body: { name, role: 'admin' },
      token: adminToken,
    });
    expect(response).toMatchObject({ status: 422, body: { field: 'name' } });
  });

  it('only an administrator can import a history that names a person', async () => {
    const { token } = await newKey('ed', 'editor');
    await send('POST', 'links', { code: 'a', url });
    await api.links.update('a', { title: 'b' }, { deadlineMs: Infinity, actor: { name: carl } });
    const [link] = (await send<{ links: object[] }>('GET', 'links:export')).links;
    const importAs = async (code: string, caller: string) => {
      await send('POST', 'links:import', { links: [{ ...link, code }] }, caller);
      return JSON.stringify(await send('GET', `links:history?code=${code}`)).includes(carl);
    };
    expect([await importAs('b', token), await importAs('c', adminToken)]).toEqual([false, true]);
  });

  it('a key that already has the name of a person acts under its own ID', async () => {
    const { key, token } = await api.apiKeys.create(
      { name: carl, role: 'admin', creatorId: 'x' },
      { deadlineMs: Infinity },
    );
    await send('POST', 'links', { code: 'a', url }, token);
    expect(await events()).toMatchObject([{ actor: `key:${key.id}` }]);
  });
});

describe('an auditor', () => {
  it('reads people, keys, team members and events, even if they also belong to a group that can write', async () => {
    const { id, session } = await signedIn(api, 'ada', ['auditors', 'editors']);
    await send('PUT', 'teams/sales', { members: ['ann'] });
    const key = await newKey('ci', 'viewer');
    const get = async (path: string) => api.request('GET', `/api/v1/${path}`, session);
    expect((await get('session')).body).toMatchObject({ role: 'auditor' });
    expect((await get('teams')).body).toMatchObject({ teams: [{ members: ['ann'] }] });
    for (const path of ['events', 'users', `users/${id}`, 'api-keys', `api-keys/${key.id}`, 'cluster'])
      expect((await get(path)).status, path).toBe(200);
    expect((await api.request('POST', '/api/v1/links', { ...session, body: { url } })).status).toBe(403);
  });

  it('cannot pass that access on to a signed token', async () => {
    const { token } = await newKey('audit', 'auditor');
    const signed = await send<{ token: string }>('POST', 'tokens', { grants: ['read links=all'] }, token);
    expect((await api.request('GET', '/api/v1/events', { token: signed.token })).status).toBe(403);
  });
});
