// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// What a person's keys, invitations and teams keep when their access changes, and the list of what remains.
import { createHash } from 'node:crypto';
import type { Methods } from '@shortlink/client/api.gen.ts';
import type { Role } from '@shortlink/common/people/roles.ts';
import { describe, expect, test } from 'vitest';
import { freshMs } from '../../../services/people/record-cache.ts';
import { newAuthenticator } from '../../auth/authenticator.ts';
import { testTokens } from '../../testing/api-fixture.ts';
import { dayMs, email, rolesOf, startPeople, statusOf } from '../../testing/people-fixture.ts';
import type { People } from '../../testing/people-fixture.ts';

test.for(['demoted', 'disabled', 'deleted'] as const)(
  'one list names the keys and webhooks of a %s administrator, until they are revoked or taken over',
  async (fate) => {
    const { admin, accept, invite, using, id } = await startPeople();
    const ann = await accept(await invite('admin'));
    await admin.inviteUser({ body: { email: 'bob@example.com', role: 'admin' } });
    const keyWith = async (fields: object) => ann.createApiKey({ body: { name: 'key', role: 'admin', ...fields } });
    const plain = await keyWith({});
    const application = await keyWith({ application: true });
    const held = await keyWith({ creatorId: 'bob@example.com' });
    const webhook = await ann.createWebhook({ body: { url: 'https://hooks.example.com/' } });
    const all = [plain, application, held, webhook].map((one) => one.id).toSorted();
    const listed = async () =>
      ((await admin.listUsers({ addressKeys: true })).remainingAccess ?? []).map((one) => one.id);
    expect(await listed()).toEqual([]);
    if (fate === 'deleted') await admin.deleteUser({ id });
    else {
      const body = fate === 'demoted' ? ({ role: 'editor' } as const) : { disabled: true };
      const { remainingAccess = [] } = await admin.updateUser({ id, body });
      expect(remainingAccess.map((one) => one.id).toSorted()).toEqual(all);
    }
    expect((await listed()).toSorted()).toEqual(all);
    for (const key of [plain, application, held]) {
      const body = { takeOver: true } as const;
      expect(await statusOf(using(key).updateApiKey({ id: key.id, body }))).toBe(403);
      expect(await statusOf(using(key).updateWebhook({ id: webhook.id, body }))).toBe(403);
      await using(key).updateApiKey({ id: application.id, body: { application: true } });
    }
    expect((await listed()).toSorted()).toEqual(all);
    await admin.revokeApiKey({ id: plain.id });
    await admin.updateApiKey({ id: application.id, body: { application: true } });
    expect(await admin.updateApiKey({ id: held.id, body: { takeOver: true } })).toMatchObject({
      holderId: held.holderId,
    });
    expect(await listed()).toEqual([webhook.id]);
    await admin.updateWebhook({ id: webhook.id, body: { takeOver: true } });
    expect(await listed()).toEqual([]);
  },
);

test.for([
  { role: 'member', listed: ['team:mk', 'cust', 'bob@example.com', 'reader'] },
  { role: 'contributor', listed: ['team:mk', 'cust', 'bob@example.com'] },
  { role: 'editor', listed: [] },
] as const)('the list names the keys that reach other links than a $role does', async ({ role, listed }) => {
  const { admin, accept, invite, id } = await startPeople();
  const ann = await accept(await invite('admin'));
  await admin.inviteUser({ body: { email: 'bob@example.com', role: 'admin' } });
  await admin.setTeam({ name: 'mk', body: {} });
  await admin.setTeam({ name: 'own', body: { members: [email] } });
  const ids = new Map<string, string>();
  for (const creatorId of ['team:mk', 'team:own', 'cust', 'bob@example.com', email])
    ids.set(creatorId, (await ann.createApiKey({ body: { name: 'key', role: 'member', creatorId } })).id);
  ids.set('reader', (await ann.createApiKey({ body: { name: 'key', grants: ['read owner=cust'] } })).id);
  const namesIn = ({ remainingAccess = [] }: { readonly remainingAccess?: readonly { readonly id: string }[] }) =>
    [...ids.keys()].filter((name) => remainingAccess.some((one) => one.id === ids.get(name)));
  expect(namesIn(await admin.updateUser({ id, body: { role } }))).toEqual(listed);
  expect(namesIn(await admin.listUsers({ addressKeys: true }))).toEqual(listed);
  await admin.updateUser({ id, body: { removeTeams: ['own'] } });
  expect(namesIn(await admin.listUsers({ addressKeys: true })).includes('team:own')).toBe(role !== 'editor');
});

describe('an invalid invitation stays invalid', () => {
  type Change = (people: People, id: string) => Promise<unknown>;
  const setRole =
    (role: Role): Change =>
    async ({ admin }, id) =>
      admin.updateUser({ id, body: { role } });
  const signOut: Change = async ({ admin }, id) => admin.revokeUserSessions({ id });
  const signInAdmin = async ({ singleSignOn }: People) => singleSignOn({ groups: ['admins'] });
  const acceptAdmin = async ({ accept, invite }: People) => accept(await invite('admin'));
  const inviteAgain: Change = async ({ admin, accept }, id) => accept(await admin.createInvitation({ id, body: {} }));
  const mergeAdmin: Change = async ({ admin, singleSignOn }, id) => {
    const { userId } = await (await singleSignOn({ email: 'lee@example.com', groups: ['admins'] })).getSession();
    return admin.mergeUser({ id, body: { from: `user:${userId}` } });
  };
  const inviteWith = async (client: Methods, address: string) =>
    client.inviteUser({ body: { email: address, role: 'admin' } });
  const preview = async ({ browser }: People, { token }: { readonly token: string }) =>
    statusOf(browser().previewInvitation({ body: { token } }));

  test.for([
    { how: 'a promotion', join: acceptAdmin, lose: setRole('editor'), regain: setRole('admin') },
    { how: 'a merge', join: acceptAdmin, lose: setRole('editor'), regain: mergeAdmin },
    { how: 'a new invitation', join: acceptAdmin, lose: signOut, regain: inviteAgain },
    { how: 'a sign-in', join: signInAdmin, lose: signOut, regain: signInAdmin },
    { how: 'a sign-in at level 12', join: signInAdmin, lose: signOut, regain: signInAdmin, level: 12 },
    { how: 'a group', join: signInAdmin, lose: async (one: People) => one.singleSignOn(), regain: signInAdmin },
  ])('if its creator regains their access through $how', async ({ join, lose, regain, level = 13 }) => {
    const people = await startPeople();
    const { admin, api, using } = people;
    api.shards.level = level;
    const ann = await join(people);
    const { userId: id = '' } = await ann.getSession();
    const personal = using(await ann.createPersonalKey({ body: { name: 'laptop' } }));
    const held = using(await admin.createApiKey({ body: { name: 'phone', role: 'admin', creatorId: email } }));
    const invitations = await Promise.all(
      [ann, personal, held, admin].map(async (client, i) => inviteWith(client, `guest${i}@example.com`)),
    );
    const statuses = async () => Promise.all(invitations.map(async (one) => preview(people, one)));
    await (join === signInAdmin ? signInAdmin(people) : inviteAgain(people, id));
    expect(await statuses()).toEqual([200, 200, 200, 200]);
    await lose(people, id);
    expect(await statuses()).toEqual([404, 404, 404, 200]);
    await regain(people, id);
    expect(await rolesOf(personal)).toEqual(['admin']);
    expect(await statuses()).toEqual([404, 404, 404, 200]);
  });

  test.for(['extended', 'detached'])('if the key that created it is %s', async (how) => {
    const people = await startPeople();
    const { admin, api, using, id } = people;
    await acceptAdmin(people);
    const key = await admin.createApiKey({ body: { name: 'phone', role: 'admin', creatorId: email } });
    const invitation = await inviteWith(using(key), 'guest@example.com');
    const expiresAt = new Date(api.shards.nowMs + dayMs).toISOString();
    await admin.updateApiKey({ id: key.id, body: { expiresAt } });
    expect(await preview(people, invitation)).toBe(200);
    if (how === 'extended') api.shards.nowMs += dayMs;
    else await setRole('editor')(people, id);
    await admin.updateApiKey({ id: key.id, body: how === 'extended' ? { expiresAt: null } : { application: true } });
    expect(await rolesOf(using(key))).toEqual(['admin']);
    expect(await preview(people, invitation)).toBe(404);
  });
});

test('a key for a person acts as them within its own role, and does not reach their other keys', async () => {
  const { api, admin, using, singleSignOn } = await startPeople();
  await admin.setTeam({ name: 'sales', body: { groups: ['sales'] } });
  const gil = await singleSignOn({ groups: ['admins', 'sales'] });
  const { userId } = await gil.getSession();
  const key = await admin.createApiKey({ body: { name: 'phone', role: 'member', creatorId: email } });
  const headers = { 'x-shortlink-team': 'sales' };
  const body = { url: 'https://example.com/' };
  const created = await api.request('POST', '/api/v1/links', { token: key.token, headers, body });
  expect(created.body).toMatchObject({ creatorId: 'team:sales' });
  expect(await using(key).getSession()).toMatchObject({ userId, role: 'member' });
  const { events } = await admin.listEvents({ actor: `user:${userId}`, type: ['link.created'] });
  expect(events).toMatchObject([{ credential: `key:${key.id}` }]);
  const personal = await gil.createPersonalKey({ body: { name: 'laptop' } });
  expect(await statusOf(using(key).listPersonalKeys())).toBe(403);
  expect(await statusOf(using(key).revokePersonalKey({ id: personal.id }))).toBe(403);
  expect(await statusOf(using(key).createPersonalKey({ body: { name: 'other' } }))).toBe(403);
});

test('a deleted person leaves their teams, even if their account can return', async () => {
  const { api, admin, singleSignOn } = await startPeople();
  const { userId: id = '' } = await (await singleSignOn()).getSession();
  await admin.setTeam({ name: 'sales', body: { members: [`user:${id}`] } });
  await admin.deleteUser({ id });
  api.shards.nowMs += freshMs;
  expect((await (await singleSignOn()).listTeams()).teams.filter(({ isMember }) => isMember)).toEqual([]);
});

test('an invitation ends with the static token that created it', async () => {
  const { api, invite, accept, admin } = await startPeople();
  const used = await admin.inviteUser({ body: { email: 'bob@example.com', role: 'admin' } });
  const bob = await accept(used);
  const invitation = await invite('admin');
  const hash = createHash('sha256').update('next').digest();
  const replaced = testTokens.map((entry) => (entry.scope === 'admin' ? { ...entry, hash } : entry));
  const authenticator = newAuthenticator(
    () => replaced,
    false,
    api.signed,
    () => api,
  );
  const after = await startPeople({ restartedShards: api.shards, authenticator });
  expect(await statusOf(after.accept(invitation))).toBe(404);
  const root = after.using({ token: 'next' });
  expect(await root.getUser({ id: invitation.userId })).toMatchObject({ invitationInvalid: true });
  await after.accept(await root.createInvitation({ id: invitation.userId, body: {} }));
  expect(await rolesOf(bob)).toEqual(['admin']);
});

test('inviting a disabled person or their address gets one message, which also names deletion', async () => {
  const { admin, invite, id } = await startPeople();
  await invite();
  await admin.updateUser({ id, body: { disabled: true } });
  const message = /enable them if they have returned, or delete them/;
  await expect(invite()).rejects.toThrow(message);
  await expect(admin.createInvitation({ id, body: {} })).rejects.toThrow(message);
});
