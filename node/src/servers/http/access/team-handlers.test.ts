// SPDX-License-Identifier: Apache-2.0
import { connect } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { newAuthenticator } from '../../auth/authenticator.ts';
import { adminToken, pageEntry, startApi, testTokens } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';
import { signedIn } from '../../testing/signed-in.ts';

const url = 'https://example.com/';
let api: ApiFixture;
let admin: Api.Methods;

beforeEach(async () => {
  api = await startApi();
  admin = as(adminToken);
});
afterEach(async () => api.server.close());

function as(token: string, team?: string): Api.Methods {
  return connect({ nodes: [api.origin], token, team }).api;
}

async function keyOf(name: string, role: 'member' | 'contributor' = 'member'): Promise<string> {
  return (await admin.createApiKey({ body: { name, role } })).token;
}

test('a user who joins a team, through a provider group or by user ID, can create links for the team', async () => {
  const ann = await signedIn(api, 'ann', ['members', 'ops-group']);
  const bob = await signedIn(api, 'bob', ['members']);
  const eve = await signedIn(api, 'eve', ['members']);
  const team = await admin.setTeam({ name: 'ops', body: { groups: ['ops-group'], members: [bob.id] } });
  expect(team.members).toEqual([`user:${bob.id}`]);
  const create = async ({ session }: typeof ann) =>
    api.request('POST', '/api/v1/links', {
      ...session,
      headers: { ...session.headers, 'x-shortlink-team': 'ops' },
      body: { url },
    });
  const created = { status: 201, body: { creatorId: 'team:ops' } };
  expect([await create(ann), await create(bob), await create(eve)]).toMatchObject([created, created, { status: 403 }]);
});

test("members see only their own teams, and only administrators can see a team's member list", async () => {
  await admin.setTeam({ name: 'ops', body: { members: ['ann', 'cy'] } });
  await admin.setTeam({ name: 'hr', body: {} });
  const ops = { name: 'ops', creatorId: 'team:ops', isMember: true, revision: expect.any(Number) as number };
  expect(await as(await keyOf('ann'), 'ops').listTeams()).toEqual({ teams: [ops], memberId: 'ann' });
  expect((await as(await keyOf('cy', 'contributor')).listTeams()).teams).toMatchObject([{ isMember: false }, ops]);
});

test.each(['removing the member', 'deleting the team'])(
  "%s revokes the member's access, and keeps the team's links",
  async (how) => {
    await admin.setTeam({ name: 'ops', body: { members: ['ann'] } });
    const ann = as(await keyOf('ann'), 'ops');
    const { code } = await ann.createLink({ body: { url } });
    await (how === 'deleting the team' ? admin.deleteTeam({ name: 'ops' }) : admin.setTeam({ name: 'ops', body: {} }));
    await expect(ann.getLink({ code })).rejects.toThrow('not a member of the team "ops"');
    expect((await admin.getLink({ code })).creatorId).toBe('team:ops');
  },
);

test('a signed token can neither act for a team nor transfer a link to a team', async () => {
  await admin.setTeam({ name: 'ops', body: { members: ['ann'] } });
  const key = await keyOf('ann');
  const { code } = await as(key).createLink({ body: { url } });
  const { token = '' } = await as(key).issueToken({ body: { grants: ['read owner=ann', 'write owner=ann'] } });
  await expect(as(token, 'ops').getSession()).rejects.toMatchObject({ status: 403 });
  await expect(as(token).transferLink({ body: { code, creatorId: 'team:ops' } })).rejects.toMatchObject({
    status: 403,
  });
  await expect(as(key, 'ops').issueToken({ body: { grants: ['read owner=team:ops'] } })).rejects.toThrow(
    'key of that team',
  );
});

test('a member cannot transfer a link to another person, or to a team that the member does not belong to', async () => {
  await admin.setTeam({ name: 'hr', body: { members: ['bob'] } });
  const ann = as(await keyOf('ann'));
  const { code } = await ann.createLink({ body: { url } });
  for (const creatorId of ['bob', 'team:hr', 'team:missing'])
    await expect(ann.transferLink({ body: { code, creatorId } })).rejects.toMatchObject({ status: 403 });
});

test('a member can retry a transfer, but cannot use ifCreatorId to take another owner’s link', async () => {
  await admin.setTeam({ name: 'ops', body: { members: ['ann'] } });
  const ann = as(await keyOf('ann'));
  const { code } = await ann.createLink({ body: { url } });
  const request = { body: { code, creatorId: 'team:ops', ifCreatorId: 'ann' }, idempotencyKey: 'once' };
  const first = await ann.transferLink(request);
  expect(await ann.transferLink(request)).toEqual(first);
  await admin.createLink({ body: { url, code: 'b', creatorId: 'bob' } });
  for (const ifCreatorId of ['ann', 'bob'])
    await expect(ann.transferLink({ body: { code: 'b', creatorId: 'ann', ifCreatorId } })).rejects.toMatchObject({
      status: 404,
    });
});

test('an API key can be a team member even if its creator ID looks like a user ID', async () => {
  const objectId = '507f1f77bcf86cd799439011';
  await admin.setTeam({ name: 'ops', body: { members: [objectId] } });
  expect(await as(await keyOf(objectId), 'ops').getSession()).toMatchObject({ creatorId: 'team:ops' });
});

test("a contributor cannot change another owner's link, and the error explains why", async () => {
  await admin.createLink({ body: { url, code: 'a', creatorId: 'bob' } });
  const ann = as(await keyOf('ann', 'contributor'));
  expect(await ann.getSession()).toMatchObject({ role: 'contributor' });
  await expect(ann.deleteLink({ code: 'a' })).rejects.toThrow('another owner');
  await expect(ann.restoreLink({ body: { code: 'a' } })).rejects.toThrow('another owner');
  await expect(ann.deleteLink({ code: 'missing' })).rejects.toMatchObject({ status: 404 });
});

const creatorId = 'team:ops';
const importLink = async () => admin.importLinks({ body: { links: [{ url, code: 'a', creatorId }] } });
test.each<[string, () => Promise<unknown>]>([
  ['the link a', importLink],
  ['the link a in the trash', async () => importLink().then(async () => admin.deleteLink({ code: 'a' }))],
  [
    'the API key "team:ops"',
    async () => admin.createApiKey({ body: { name: creatorId, role: 'member', application: true } }),
  ],
  [
    'the API key "ci"',
    async () => admin.createApiKey({ body: { name: 'ci', grants: [`read creatorId=${creatorId}`] } }),
  ],
  [
    'a static token',
    async () => {
      const grants = newAuthenticator(() => [...testTokens, pageEntry(`write owner=${creatorId}`)]).staticGrants();
      vi.spyOn(api.authenticator, 'staticGrants').mockReturnValue(grants);
    },
  ],
])('if the ID of a new team is already used by %s, the request must set `adopt`', async (use, prepare) => {
  await prepare();
  await expect(admin.setTeam({ name: 'ops', body: {} })).rejects.toThrow(`already used by ${use},`);
  expect((await admin.listTeams()).teams).toEqual([]);
  await admin.setTeam({ name: 'ops', body: { adopt: true } });
  await admin.setTeam({ name: 'ops', body: { members: ['ann'] } });
});

test('rejects invalid names and nested teams', async () => {
  await expect(admin.setTeam({ name: 'Ops Team', body: {} })).rejects.toThrow('lower-case');
  await expect(admin.setTeam({ name: 'ops', body: { members: ['team:hr'] } })).rejects.toThrow('cannot be a member');
});

test('only an administrator can import a blocked link, and a link that is merely disabled is a conflict', async () => {
  const body = { links: [{ code: 'a', url, disabled: true, blocked: true }] };
  const member = as(await keyOf('ann'));
  expect((await member.importLinks({ body })).results).toMatchObject([{ status: 'invalid' }]);
  await member.importLinks({ body: { links: [{ code: 'a', url, disabled: true }] } });
  expect((await admin.importLinks({ body })).results).toMatchObject([{ status: 'conflict' }]);
});

test('a blocked link stays blocked after it is exported and imported', async () => {
  await admin.createLink({ body: { url, code: 'a' } });
  await admin.blockLink({ body: { code: 'a' } });
  const { links } = await admin.exportLinks({});
  const rows = [
    { code: 'a', url },
    { ...links[0], code: 'b' },
  ];
  const { results } = await admin.importLinks({ body: { links: rows } });
  expect(results.map(({ status }) => status)).toEqual(['conflict', 'created']);
  for (const code of ['a', 'b']) expect(await admin.getLink({ code })).toMatchObject({ blocked: true, disabled: true });
});
