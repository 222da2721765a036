// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test, vi } from 'vitest';
import { dayMs, email, rolesOf, startPeople, statusOf } from '../../testing/people-fixture.ts';
import { keyWithoutHolder, providerUser, storeRecorded, unverifiedUser } from '../../testing/recorded-people.ts';

const link = { body: { url: 'https://example.com/', code: 'sale' } };
const options = { deadlineMs: Infinity };

test.each(['an invitation', 'single sign-on'])(
  'after %s, the links, teams and reports of a key outlast it',
  async (way) => {
    const { admin, addPerson, using, accept, singleSignOn, read, id } = await startPeople();
    const key = await addPerson();
    await admin.setTeam({ name: 'sales', body: { members: [email] } });
    await using(key).createLink(link);
    const report = await using(key).createSharedReport({ body: { code: 'sale' } });
    const ann =
      way === 'single sign-on' ? await singleSignOn() : await accept(await admin.createInvitation({ id, body: {} }));
    expect(await rolesOf(using(key))).toEqual(['member']);
    await admin.revokeApiKey({ id: key.id });
    expect(await ann.getLink({ code: 'sale' })).toMatchObject({ creatorId: email });
    expect(await read(report)).toBe(200);
    const bound = using(await ann.createPersonalKey({ body: { name: 'ci', team: 'sales' } }));
    const signed = using(await bound.issueToken({ body: { grants: ['write owner=team:sales'] } }));
    await admin.putBan({ kind: 'owner', value: email });
    for (const client of [ann, bound, signed])
      await expect(client.createLink({ body: { url: link.body.url } })).rejects.toThrow('banned');
  },
);

test('a new role applies to the keys, without promoting a lesser one', async () => {
  const { api, admin, addPerson, using, earlierId: id } = await startPeople();
  await storeRecorded(api.shards, keyWithoutHolder.rows);
  const main = using(keyWithoutHolder);
  const dashboard = using(await addPerson('viewer'));
  await admin.updateUser({ id, body: { role: 'admin' } });
  expect(await rolesOf(main, dashboard)).toEqual(['admin', 'viewer']);
  expect(await statusOf(main.deleteUser({ id }))).toBe(412);
  await admin.updateUser({ id, body: { role: 'member' } });
  expect(await rolesOf(main, dashboard)).toEqual(['member', 'custom']);
  expect(await statusOf(dashboard.createLink(link))).toBe(403);
  expect(await statusOf(dashboard.listLinks({ creatorId: email }))).toBe(200);
  expect(await statusOf(dashboard.listLinks({ creatorId: 'bob' }))).toBe(403);
});

test('a lesser key is not promoted after its holder has had its role, and every changed key is named', async () => {
  const { admin, addPerson, using, id } = await startPeople();
  const main = await addPerson('editor');
  const dashboard = await addPerson('viewer');
  for (const role of ['viewer', 'admin'] as const)
    expect((await admin.updateUser({ id, body: { role } })).changedKeys).toMatchObject([{ id: main.id, role }]);
  expect(await rolesOf(using(main), using(dashboard))).toEqual(['admin', 'viewer']);
  expect((await admin.listEvents()).events.map(({ details }) => details)).toContainEqual({
    role: 'admin',
    changedKeys: [main.id],
  });
});

test('the key of an application is not revoked with the person at its address', async () => {
  const { admin, addPerson, using, id } = await startPeople();
  const own = await addPerson();
  const marked = await addPerson();
  await admin.updateApiKey({ id: marked.id, body: { application: true } });
  const created = await admin.createApiKey({
    body: { name: 'news', role: 'member', creatorId: email, application: true },
  });
  const { integrations } = await admin.updateUser({ id, body: { disabled: true } });
  expect(await rolesOf(using(own), using(marked), using(created))).toEqual([401, 'member', 'member']);
  expect(integrations?.serviceKeys).toHaveLength(2);
});

test('pages list each stored or derived person once, and derived ones only on request', async () => {
  const { admin } = await startPeople();
  for (const name of ['a', 'b', 'c'])
    await admin.inviteUser({ body: { email: `${name}@x.example`, name, role: 'member' } });
  for (const name of ['c', 'd', 'd', 'e', 'f'])
    await admin.createApiKey({ body: { creatorId: `${name}@x.example`, name, role: 'member' } });
  const names: string[] = [];
  let cursor: string | undefined;
  do {
    const page = await admin.listUsers({ addressKeys: true, limit: 2, cursor });
    names.push(...page.users.map(({ name }) => name));
    cursor = page.nextCursor;
  } while (cursor !== undefined);
  expect(names.toSorted().join('')).toBe('abcdef');
  expect((await admin.listUsers()).users).toHaveLength(3);
});

test.each([
  ['not reported as unverified', providerUser, 401],
  ['unverified', unverifiedUser, 'editor'],
])(
  'disabling a recorded user whose address is %s leaves the key of that address with the expected access',
  async (_, { id, rows }, expected) => {
    const { api, admin, using } = await startPeople();
    await storeRecorded(api.shards, [...keyWithoutHolder.rows, ...rows]);
    await admin.updateUser({ id, body: { disabled: true } });
    expect(await rolesOf(using(keyWithoutHolder))).toEqual([expected]);
  },
);

test('neither disabling nor SCIM reports success while a key works', async () => {
  const { api, admin, using, earlierId: id } = await startPeople();
  await storeRecorded(api.shards, keyWithoutHolder.rows);
  const key = using(keyWithoutHolder);
  const account = await api.scimUsers.create({ userName: 'ANN@example.com', externalId: 'ann' }, options);
  const deactivate = async () => api.scimUsers.update(account.id, (old) => ({ ...old, active: false }), options);
  const revoke = vi.spyOn(api.apiKeys, 'revoke').mockRejectedValue(new ServiceError('unavailable', 'no quorum'));
  await expect(admin.updateUser({ id, body: { disabled: true } })).rejects.toThrow('no quorum');
  await expect(deactivate()).rejects.toThrow('no quorum');
  expect(await api.scimUsers.list(options)).toMatchObject([{ active: true }]);
  revoke.mockRestore();
  await deactivate();
  expect(await api.scimUsers.list(options)).toMatchObject([{ active: false }]);
  expect(await rolesOf(key)).toEqual([401]);
  expect((await admin.listUsers()).users).toHaveLength(1);
});

test('the events of a person include those of their key after its record has expired, but not those of a namesake', async () => {
  const { api, admin, addPerson, using, id } = await startPeople();
  await using(await addPerson()).createLink(link);
  await using(await admin.createApiKey({ body: { name: 'Ann', role: 'member' } })).createLink({
    body: { ...link.body, code: 'other' },
  });
  expect((await admin.listEvents({ user: id })).events).toMatchObject([{ subject: 'sale' }]);
  await admin.updateUser({ id, body: { disabled: true } });
  api.shards.nowMs += 31 * dayMs;
  expect((await admin.listApiKeys()).apiKeys).toHaveLength(1);
  expect((await admin.listEvents({ user: id })).events).toMatchObject([{ subject: 'sale' }]);
});

test('someone who is invited after their lost key was revoked keeps their links and teams', async () => {
  const { admin, addPerson, using, invite, accept } = await startPeople();
  const key = await addPerson();
  await admin.setTeam({ name: 'sales', body: { members: [email] } });
  await using(key).createLink(link);
  await admin.revokeApiKey({ id: key.id });
  const ann = await accept(await invite());
  expect(await statusOf(ann.getLink({ code: 'sale' }))).toBe(200);
  expect((await ann.listTeams()).teams).toMatchObject([{ isMember: true }]);
  expect(await rolesOf(using(key))).toEqual([401]);
});

test('a transfer to user:ID reaches someone who first had a key', async () => {
  const { admin, addPerson, singleSignOn, id } = await startPeople();
  await addPerson();
  const ann = await singleSignOn();
  await admin.createLink(link);
  await admin.transferLink({ body: { code: 'sale', creatorId: `user:${id}` } });
  expect(await statusOf(ann.getLink({ code: 'sale' }))).toBe(200);
});

test.each([false, true])(
  'a ban of user:ID reaches the key and links of an address (single sign-on: %s)',
  async (usesProvider) => {
    const { admin, addPerson, using, singleSignOn, id } = await startPeople();
    const key = using(await addPerson());
    await key.createLink(link);
    if (usesProvider) await singleSignOn();
    const ban = { kind: 'owner', value: `user:${id}` } as const;
    const create = async () => statusOf(key.createLink({ body: { url: link.body.url } }));
    expect(await admin.putBan(ban)).toMatchObject({ value: email });
    expect(await create()).toBe(403);
    expect(await admin.blockMatchingLinks({ body: ban })).toMatchObject({ codes: ['sale'] });
    await admin.deleteBan(ban);
    expect(await create()).toBe(200);
  },
);

test('a ban of user:ID that predates the key can be lifted', async () => {
  const { admin, addPerson, id } = await startPeople();
  const ban = await admin.putBan({ kind: 'owner', value: `user:${id}` });
  await addPerson();
  await admin.deleteBan(ban);
  expect(await admin.listBans()).toEqual({ bans: [] });
});
