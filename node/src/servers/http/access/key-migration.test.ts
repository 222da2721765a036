// SPDX-License-Identifier: Apache-2.0
// The migration of the keys and invited people of earlier releases. compat/released-people.e2e.ts uses recorded volumes.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Role } from '@shortlink/common/people/roles.ts';
import { describe, expect, test, vi } from 'vitest';
import type { NewApiKey } from '../../../core/access/stored-key.ts';
import { migrateKeys } from '../../../services/people/key-migration.ts';
import { freshMs } from '../../../services/people/record-cache.ts';
import { userPolicy } from '../../testing/api-fixture.ts';
import { email, rolesOf, startPeople, statusOf } from '../../testing/people-fixture.ts';
import type { People } from '../../testing/people-fixture.ts';
import { demotedHolder, keyWithoutHolder, storeRecorded } from '../../testing/recorded-people.ts';

const options = { deadlineMs: Infinity };
const migrate = async ({ api }: People): Promise<boolean> => migrateKeys(api, () => options);

async function storeKey({ api }: People, creatorId: string, fields: Partial<NewApiKey> = {}) {
  api.shards.nowMs += freshMs;
  const { key, token } = await api.apiKeys.create({ name: 'old', role: 'editor', creatorId, ...fields }, options);
  api.shards.nowMs += freshMs;
  return { ...key, token };
}

/** Stores one key of each kind, and returns them with the role that each must have. */
async function storeEveryKind(people: People) {
  const { api, admin, id } = people;
  const early = await storeKey(people, `user:${id}`);
  await api.users.add(api.users.newInvited(id, email, 'Ann', 'member'), options);
  await admin.createInvitation({ id, body: {} });
  await admin.putBan({ kind: 'owner', value: `user:${id}` });
  const kit = api.users.idOfAddress('kit@example.com', 1);
  const grants = { role: 'custom', grants: ['read links=all'] } as const;
  const expected = [
    [early, 401],
    [await storeKey(people, `user:${id}`), 'member'],
    [await storeKey(people, `user:${id}`, { isApplication: true }), 'editor'],
    [await storeKey(people, 'kit@example.com', { holderId: kit }), 'editor'],
    [await storeKey(people, 'kit@example.com', { isApplication: true }), 'editor'],
    [await storeKey(people, `user:${kit}`, { role: 'admin' }), 'editor'],
    [await storeKey(people, 'lea@example.com'), 'editor'],
    [await storeKey(people, 'reader@example.com', grants), 401],
    [await storeKey(people, `person:${email}`, { holderId: id }), 401],
    [await storeKey(people, `user:${'0'.repeat(24)}`), 401],
    [await storeKey(people, 'shop'), 'editor'],
  ] as const;
  return { keys: expected.map(([key]) => key), roles: expected.map(([, role]) => role) };
}

test('the migration has the same result after a failure at any write, and then writes nothing', async () => {
  const people = await startPeople();
  const { api, using } = people;
  const { keys, roles } = await storeEveryKind(people);
  const restore = api.shards.checkpoint();
  const write = api.shards.write.bind(api.shards);
  const state = async (): Promise<string> =>
    JSON.stringify(
      [await api.apiKeys.listAll(options), await api.users.allWithTombstones(options), await api.bans.list(options)],
      (field, value) => (field === 'sessionEpoch' ? undefined : (value as unknown)),
    );
  const states = new Set<string>();
  let allowed = 0;
  for (let writes = Infinity; writes >= allowed; allowed++) {
    restore();
    writes = 0;
    const failing = vi.spyOn(api.shards, 'write').mockImplementation(async (...request) => {
      if (++writes > allowed) throw new ServiceError('unavailable', 'killed');
      return write(...request);
    });
    await migrate(people).catch(() => undefined);
    failing.mockRestore();
    await migrate(people);
    states.add(await state());
  }
  expect([states.size, allowed > 8]).toEqual([1, true]);
  const writing = vi.spyOn(api.shards, 'write');
  await migrate(people);
  expect(writing).not.toHaveBeenCalled();
  expect(await rolesOf(...keys.map(using))).toEqual(roles);
});

test('a key has its final access before the migration has run, and a suspended one can be revived', async () => {
  const people = await startPeople();
  const { admin, using, id } = people;
  const { keys, roles } = await storeEveryKind(people);
  expect(await rolesOf(...keys.map(using))).toEqual(roles);
  const suspended = (await admin.listApiKeys()).apiKeys.filter(({ status }) => status === 'suspended');
  expect(suspended.map(({ suspension }) => suspension)).toEqual(
    Array.from({ length: 4 }, () => expect.stringContaining('api-key detach')),
  );
  for (const key of suspended) await admin.updateApiKey({ id: key.id, body: { application: true } });
  await migrate(people);
  expect(await rolesOf(...keys.map(using))).not.toContain(401);
  const applications = (await admin.listApiKeys()).apiKeys.filter(({ application }) => application);
  expect(applications.map(({ creatorId }) => creatorId)).not.toContain(`user:${id}`);
});

test('the holder of a recorded key stays listed after its revocation, so nobody gets their ID or links', async () => {
  const people = await startPeople();
  const { api, admin, using, invite, earlierId: id } = people;
  await storeRecorded(api.shards, keyWithoutHolder.rows);
  await migrate(people);
  const { code } = await using(keyWithoutHolder).createLink({ body: { url: 'https://example.com/' } });
  for (const key of (await admin.listApiKeys()).apiKeys) await admin.revokeApiKey({ id: key.id });
  expect((await admin.listUsers()).users).toMatchObject([{ id, creatorId: email, role: 'editor' }]);
  expect(await statusOf(invite())).toBe(409);
  await admin.deleteUser({ id });
  expect(await statusOf((await people.accept(await invite())).getLink({ code }))).toBe(404);
});

test('an application key gives up the owner ID of an account at its first sign-in', async () => {
  const { api, admin, using, singleSignOn } = await startPeople();
  const creatorId = `user:${api.users.idOf({ issuer: userPolicy.issuer, subject: 'ann', name: 'Ann', groups: [] })}`;
  const key = await admin.createApiKey({ body: { name: 'shop', role: 'member', creatorId, application: true } });
  const body = { url: 'https://example.com/' };
  expect(await using(key).createLink({ body })).toMatchObject({ creatorId });
  const link = await (await singleSignOn()).createLink({ body });
  expect(link).toMatchObject({ creatorId });
  expect(await statusOf(using(key).getLink({ code: link.code }))).toBe(404);
  expect(await using(key).createLink({ body })).toMatchObject({ creatorId: `key:${key.id}` });
});

test('a suspended key has that status in the lists of users and integrations', async () => {
  const { api, admin, singleSignOn } = await startPeople();
  const withKey = async (subject: string, creatorName: string): Promise<string> => {
    const claims = { email: `${subject}@example.com` };
    await singleSignOn(claims, subject);
    const id = api.users.idOf({ issuer: userPolicy.issuer, subject, name: subject, groups: [] });
    const key = { name: subject, role: 'member', creatorId: `user:${id}`, holderId: id } as const;
    await api.apiKeys.create(key, { ...options, actor: { name: creatorName } });
    await expect(singleSignOn({ ...claims, groups: [] }, subject)).rejects.toThrow('no role');
    return id;
  };
  const id = await withKey('ann', 'root');
  await withKey('bob', `user:${id}`);
  const suspended = [{ status: 'suspended', suspension: expect.stringContaining('no role') }];
  const { users } = await admin.listUsers({ addressKeys: true });
  expect(users).toMatchObject([{ addressKeys: suspended }, { addressKeys: suspended }]);
  expect(await admin.getUserIntegrations({ id })).toMatchObject({ addressKeys: suspended, serviceKeys: suspended });
});

test('a promotion widens no recorded key', async () => {
  const { api, admin, using, earlierId: id } = await startPeople();
  const { rows, mainToken, lesserToken, lesserId } = demotedHolder;
  await storeRecorded(api.shards, rows);
  await admin.updateUser({ id, body: { role: 'admin' } });
  expect(await rolesOf(using({ token: mainToken }), using({ token: lesserToken }))).toEqual(['viewer', 'viewer']);
  expect(await admin.getApiKey({ id: lesserId })).not.toHaveProperty('grants');
});

describe('with a provider, and without the option auth.invitations', () => {
  /** Invites an administrator and a member before the provider is configured. */
  async function start(invitations?: false) {
    const people = await startPeople({ userOptions: { invitations } });
    const invite = async (address: string, role: Role) => {
      const allowing = vi.spyOn(people.api.users, 'allowsInvitations', 'get').mockReturnValue(true);
      const browser = await people.accept(await people.admin.inviteUser({ body: { email: address, role } }));
      const key = people.using(await browser.createPersonalKey({ body: { name: 'laptop' } }));
      allowing.mockRestore();
      people.api.shards.nowMs += freshMs;
      return [browser, key] as const;
    };
    return {
      ...people,
      boss: await invite('boss@example.com', 'admin'),
      guest: await invite('guest@example.com', 'member'),
    };
  }

  test('invited people are suspended and told why, but administrators only once one has used the provider', async () => {
    const { api, admin, invite, accept, singleSignOn, boss, guest } = await start();
    await expect(invite()).rejects.toThrow('auth.invitations=true');
    for (const client of guest) await expect(client.getSession()).rejects.toThrow('must use single sign-on');
    await singleSignOn();
    api.shards.nowMs += freshMs;
    expect(await rolesOf(...boss, await accept(await boss[0].addDevice()))).toEqual(['admin', 'admin', 'admin']);
    const states = async () =>
      (await admin.listUsers()).users
        .filter(({ invited }) => invited)
        .map(({ suspended }) => suspended ?? 'stand-in')
        .toSorted();
    expect(await states()).toEqual(['stand-in', true]);
    await singleSignOn({ groups: ['admins'] });
    await singleSignOn({ groups: ['members'] });
    api.shards.nowMs += freshMs;
    expect(await rolesOf(...boss)).toEqual([401, 401]);
    expect(await states()).toEqual([true, true]);
    await singleSignOn({ email: 'guest@example.com' }, 'guest');
    expect(await rolesOf(...guest)).toEqual([401, 'member']);
  });

  test('an administrator who used the provider before the upgrade counts, unless they have been disabled', async () => {
    const people = await start();
    const { api, boss } = people;
    const { id } = await api.users.record(
      { issuer: 'https://id.example.com', subject: 'ann', name: 'Ann', groups: ['admins'] },
      options,
    );
    for (const [disabled, role] of [
      [true, 'admin'],
      [false, 401],
    ] as const) {
      await api.users.setDisabled(id, disabled, options);
      await migrate(people);
      api.shards.nowMs += freshMs;
      expect(await rolesOf(...boss)).toEqual([role, role]);
    }
  });

  test('an explicit false suspends administrators at once', async () => {
    expect(await rolesOf(...(await start(false)).boss)).toEqual([401, 401]);
  });
});
