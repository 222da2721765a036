// SPDX-License-Identifier: Apache-2.0
// What a person's keys, invitations and teams keep when their access changes, and the list of what remains.
import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { freshMs } from '../../../services/people/record-cache.ts';
import { newAuthenticator } from '../../auth/authenticator.ts';
import { testTokens } from '../../testing/api-fixture.ts';
import { email, rolesOf, startPeople, statusOf } from '../../testing/people-fixture.ts';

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
