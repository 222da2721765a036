// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// A name selects its owner, or the request fails.
import type { Methods } from '@shortlink/client/api.gen.ts';
import { blockLinks } from '@shortlink/client/block-links.ts';
import { creatorIdsOf, findBanScope } from '@shortlink/client/owners.ts';
import { expect, test } from 'vitest';
import { requireUserId } from '../../../cli/client/find-owner.ts';
import { apiToken } from '../../testing/api-fixture.ts';
import { email, startPeople, statusOf } from '../../testing/people-fixture.ts';

const url = 'https://example.com/';
const call = { deadlineMs: Infinity };

/** Each request returns the creator ID that the name has selected. */
const uses: Readonly<Record<string, (api: Methods, name: string) => Promise<unknown>>> = {
  create: async (api, creatorId) => (await api.createLink({ body: { url, creatorId } })).creatorId,
  list: async (api, creatorId) => (await api.listLinks({ creatorId })).links[0]?.creatorId,
  search: async (api, creatorId) => (await api.searchLinks({ creatorId })).links[0]?.creatorId,
  transfer: async (api, creatorId) => {
    const { code } = await api.createLink({ body: { url } });
    return (await api.transferLink({ body: { code, creatorId } })).creatorId;
  },
  report: async (api, creatorId) => (await api.createSharedReport({ body: { allLinks: true, creatorId } })).creatorId,
  webhook: async (api, creatorId) => (await api.createWebhook({ body: { url, creatorId } })).creatorId,
  key: async (api, creatorId) =>
    (await api.createApiKey({ body: { name: 'key', role: 'member', creatorId } })).creatorId,
  member: async (api, name) => (await api.setTeam({ name: 'staff', body: { members: [name] } })).members?.[0],
  domain: async (api, name) => (await api.putDomain({ domain: 'a.example', body: { creators: [name] } })).creators?.[0],
  ban: async (api, value) => {
    const ban = await api.putBan({ kind: 'owner', value });
    await api.deleteBan({ kind: 'owner', value });
    return ban.value;
  },
};

test.each(['admin token', 'administrator'])('a name means the same in every request of an %s', async (caller) => {
  const { admin, invite, accept, id } = await startPeople();
  await invite();
  await admin.setTeam({ name: 'sales', body: {} });
  const boss = await admin.inviteUser({ body: { email: 'boss@example.com', role: 'admin' } });
  const api = caller === 'admin token' ? admin : await accept(boss);
  for (const [label, use] of Object.entries(uses)) {
    for (const name of [email, 'ANN@example.com', id, `user:${id}`, `person:${id}`, `person:${email}`])
      expect(await use(api, name), `${label} ${name}`).toBe(`user:${id}`);
    for (const name of ['bob@example.com', `user:${'0'.repeat(24)}`, 'person:bob@example.com', 'team:marketng'])
      await expect(use(api, name), `${label} ${name}`).rejects.toMatchObject({ status: 422 });
    if (!['create', 'key', 'member'].includes(label))
      await expect(use(api, 'Sales'), label).rejects.toThrow('for the team, specify team:sales');
  }
  expect((await admin.listBans()).bans).toEqual([]);
});

test('a name stays literal for programs, in imports, and once it owns links', async () => {
  const { admin, invite, using } = await startPeople();
  await invite();
  await admin.setTeam({ name: 'sales', body: {} });
  const key = await admin.createApiKey({ body: { name: 'shop', role: 'admin' } });
  const names = [email, 'customer@example.com', `user:${'0'.repeat(24)}`, 'team:former', 'sales'];
  for (const creatorId of names) {
    for (const api of [using(key), using({ token: apiToken }), admin])
      expect(await uses['create']?.(api, creatorId)).toBe(creatorId);
    expect(await uses['list']?.(admin, creatorId)).toBe(creatorId);
  }
  await admin.importLinks({ body: { links: [{ url, code: 'row', creatorId: 'new@example.com' }] } });
  expect((await admin.getLink({ code: 'row' })).creatorId).toBe('new@example.com');
});

test('a key for the ID in the list of people ends with its person', async () => {
  const { admin, invite, using, id } = await startPeople();
  await invite();
  expect(await admin.createApiKey({ body: { name: 'laptop', role: 'member', creatorId: id } })).toMatchObject({
    holderId: id,
  });
  const key = await admin.createApiKey({ body: { name: 'tablet', role: 'member', creatorId: id } });
  await admin.updateUser({ id, body: { disabled: true } });
  expect(await statusOf(using(key).getSession())).toBe(401);
});

test('an address selects the person who has access, and a leaver only if there is no other', async () => {
  const { api, admin, singleSignOn } = await startPeople();
  const leaver = await (await singleSignOn()).getSession();
  const hire = await (await singleSignOn({}, 'rehired')).getSession();
  await api.scimUsers.create({ userName: 'ann', externalId: 'ann', active: false }, call);
  expect(await requireUserId(admin, email)).toBe(hire.userId);
  for (const [label, use] of Object.entries(uses)) expect(await use(admin, email), label).toBe(hire.creatorId);
  await admin.deleteUser({ id: hire.userId ?? '' });
  expect(await requireUserId(admin, email)).toBe(leaver.userId);
});

test('the ban of an address stops its person, and one scan covers all of their creator IDs', async () => {
  const { api, admin, invite, accept, id } = await startPeople();
  await api.links.create({ url, code: 'earlier', creatorId: email }, call);
  const ann = await accept(await invite());
  const former = await admin.inviteUser({ body: { email: 'old@example.com', role: 'member' } });
  await admin.createLink({ body: { url, code: 'merged', creatorId: former.userId } });
  await admin.mergeUser({ id, body: { from: former.userId } });
  expect(await findBanScope(admin, email)).toMatchObject({ value: `user:${id}`, spellings: [email] });
  expect(await findBanScope(admin, `user:${former.userId}`)).toMatchObject({ value: `user:${id}`, spellings: [] });
  const ban = { kind: 'owner', value: email } as const;
  expect(await admin.putBan(ban)).toMatchObject({ value: `user:${id}`, alsoBanned: [email] });
  await expect(ann.createLink({ body: { url } })).rejects.toThrow('banned');
  const codes = ['earlier', 'merged'];
  expect(await blockLinks(admin, ban)).toMatchObject({ codes });
  const lifting = { ...ban, blocked: false };
  expect(await blockLinks(admin, { ...lifting, dryRun: true, asIfLifted: true })).toMatchObject({ codes });
  await admin.deleteBan(ban);
  expect(await blockLinks(admin, lifting)).toMatchObject({ codes });
  expect((await admin.listBans()).bans).toEqual([]);
});

test('a misspelt name selects its owner or fails, unless it is in use', async () => {
  const { admin, invite, using, id } = await startPeople();
  await invite();
  await admin.setTeam({ name: 'mk', body: {} });
  const app = using(await admin.createApiKey({ body: { name: 'shop', role: 'editor' } }));
  const ofTeam = ['team:MK', 'Team:mk', 'team:', 'team: mk', 'team:mk '];
  const ofUser = ['user:zzz', `user:${email}`, `user:${id.toUpperCase()}`];
  const ofPerson = ['person:', `PERSON:${email}`, `mailto:${email}`, `Ann <${email}>`, ` ${email}`, `${email},`];
  for (const name of [...ofTeam, ...ofUser, ...ofPerson]) {
    for (const [label, use] of Object.entries(uses)) {
      const allowed = [422, ofTeam.includes(name) ? 'team:mk' : `user:${id}`];
      const request = use(admin, name);
      expect(allowed, `${label} ${name}`).toContain(await request.catch(async () => statusOf(request)));
    }
    if (!ofUser.includes(name)) await expect(uses['transfer']?.(app, name), name).rejects.toThrow('not a valid name');
    expect([await uses['create']?.(app, name), await uses['list']?.(admin, name)]).toEqual([name, name]);
  }
  expect(await uses['transfer']?.(admin, id.toUpperCase())).toBe(`user:${id}`);
  expect(await uses['transfer']?.(app, 'user:42')).toBe('user:42');
  expect(await uses['domain']?.(admin, 'team:*')).toBe('team:*');
  expect(await uses['key']?.(admin, `CI of ${email}`)).toBe(`CI of ${email}`);
});

test.each([true, undefined])(
  'an address that nobody has verified does not displace a suspended person (email_verified: %s)',
  async (verified) => {
    const { admin, using, singleSignOn } = await startPeople();
    const editor = using(await admin.createApiKey({ body: { name: 'shop', role: 'editor' } }));
    const { userId: id = '' } = await (await singleSignOn({ email_verified: verified })).getSession();
    await expect(singleSignOn({ email_verified: verified, groups: [] })).rejects.toThrow('role');
    await singleSignOn({ email_verified: undefined }, 'newcomer');
    for (const [label, use] of Object.entries(uses)) expect(await statusOf(use(admin, email)), label).toBe(409);
    await expect(creatorIdsOf(admin, email)).rejects.toThrow('several people');
    await admin.updateUser({ id, body: { disabled: true } });
    await expect(uses['transfer']?.(editor, email)).rejects.toThrow('no person that you can see');
  },
);

test('a ban stores only the spellings in use, and none of them remains unnoticed', async () => {
  const { api, admin, invite, id } = await startPeople();
  await invite();
  const ban = { kind: 'owner', value: 'ANN@example.com' } as const;
  const banned = async () => (await admin.listBans()).bans.map(({ value }) => value).toSorted();
  await admin.putBan(ban);
  expect(await banned()).toEqual([`user:${id}`]);
  await api.links.create({ url, creatorId: email }, call);
  await admin.putBan(ban);
  expect(await banned()).toEqual([email, `user:${id}`]);
  await admin.deleteBan({ ...ban, value: `user:${id}` });
  expect(await banned()).toEqual([]);
  await admin.putBan(ban);
  await expect(admin.updateUser({ id, body: { email: 'lee@example.com' } })).rejects.toThrow('lift the ban');
  await admin.mergeUser({ id, body: { from: email } });
  await admin.updateUser({ id, body: { email: 'lee@example.com' } });
  await admin.deleteBan({ ...ban, value: 'lee@example.com' });
  expect(await banned()).toEqual([]);
});

test('messages do not explain an address with itself', async () => {
  const { api, admin } = await startPeople();
  const { userId } = await admin.inviteUser({ body: { email, role: 'member' } });
  const other = await admin.inviteUser({ body: { email: 'bob@example.com', role: 'member' } });
  await api.links.create({ url, creatorId: email }, call);
  expect((await admin.listLinks({ creatorId: email })).warnings?.[0]?.split(email)).toHaveLength(2);
  await expect(admin.updateUser({ id: other.userId, body: { email } })).rejects.toThrow(
    `already belongs to another person (user:${userId})`,
  );
});
