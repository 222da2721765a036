// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import type { Methods } from '@shortlink/client/api.gen.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test, vi } from 'vitest';
import { maxPersonalKeys } from '../../../services/people/api-keys.ts';
import { isLive } from '../../../services/people/user-record.ts';
import { email, rolesOf, startPeople, statusOf } from '../../testing/people-fixture.ts';

const url = 'https://example.com/';
const options = { deadlineMs: Infinity };

/** Ann is invited, and then signs in through a provider that does not report verification. Both entries own things. */
async function startDuplicates() {
  const people = await startPeople();
  const { admin, accept, invite, singleSignOn, using } = people;
  const equip = async (session: Methods, name: string) => {
    const { userId: id = '' } = await session.getSession();
    await admin.setTeam({ name, body: { members: [id] } });
    await session.createLink({ body: { url, code: name } });
    const report = await session.createSharedReport({ body: { code: name } });
    return { id, session, report, key: using(await session.createPersonalKey({ body: { name } })) };
  };
  const invited = await equip(await accept(await invite('editor')), 'invited');
  const account = await equip(await singleSignOn({ email_verified: undefined }), 'account');
  const expectOnePerson = async (id: string): Promise<void> => {
    const { users } = await admin.listUsers({ addressKeys: true });
    expect(users.map((user) => [user.id, user.duplicateIds, user.unfinishedMerge])).toEqual([
      [id, undefined, undefined],
    ]);
    for (const client of [
      invited.key,
      account.key,
      account.session,
      await singleSignOn({ email_verified: undefined }),
    ]) {
      expect(await client.getSession()).toMatchObject({ userId: id, role: 'member' });
      expect((await client.listLinks({ creatorId: `user:${id}` })).links).toHaveLength(2);
      expect((await client.listTeams()).teams).toHaveLength(2);
    }
    expect([await people.read(invited.report), await people.read(account.report)]).toEqual([200, 200]);
    expect(await rolesOf(invited.session)).toEqual([401]);
  };
  return { ...people, invited, account, expectOnePerson };
}

test.each([
  ['invited', 'account'],
  ['account', 'invited'],
] as const)('the %s entry absorbs the %s entry, and is then offboarded as a whole', async (kept, merged) => {
  const people = await startDuplicates();
  const { admin, invited, account, using, read } = people;
  const { id } = people[kept];
  const from = people[merged].id;
  const addressKey = using(await people.addPerson());
  await admin.putDomain({ domain: 'go.example', body: { creators: [`user:${from}`] } });
  const preview = await admin.mergeUser({ id, body: { from, dryRun: true } });
  expect(preview.holdings).toMatchObject({ links: 1, teams: [merged], domains: ['go.example'], reports: 1 });
  expect(preview.warnings?.join()).toContain('changes from editor to member');
  expect(await admin.getUser({ id })).toMatchObject({ duplicateIds: [from] });

  expect(await admin.mergeUser({ id, body: { from } })).toMatchObject({ movedLinks: 1, user: { formerIds: [from] } });
  await people.expectOnePerson(id);
  expect(await addressKey.createLink({ body: { url, domain: 'go.example' } })).toMatchObject({
    creatorId: `user:${id}`,
  });
  expect((await account.session.listPersonalKeys()).personalKeys).toHaveLength(2);
  expect((await account.session.listSessions()).sessions).toHaveLength(2);
  expect((await admin.listEvents({ user: id, type: ['link.created'] })).events).toHaveLength(3);
  expect(await statusOf(admin.deleteUser({ id: from }))).toBe(404);

  for (const disabled of [true, false]) {
    expect((await admin.updateUser({ id: from, body: { disabled } })).remainingAccess).toBeUndefined();
    expect(await rolesOf(invited.key, account.key, account.session, addressKey)).toEqual([401, 401, 401, 401]);
    expect([await read(invited.report), await read(account.report)]).toEqual([404, 404]);
  }
});

test(
  'a merge that fails at any write leaves the account working, and can be repeated',
  { timeout: 120_000 },
  async () => {
    let writes = 0;
    for (let isComplete = false; !isComplete; writes++) {
      const { api, admin, invited, account, expectOnePerson } = await startDuplicates();
      const write = api.shards.write.bind(api.shards);
      let left = writes;
      const failing = vi.spyOn(api.shards, 'write').mockImplementation(async (...call) => {
        if (left-- <= 0) throw new ServiceError('unavailable', 'no quorum');
        return write(...call);
      });
      const request = { id: invited.id, body: { from: account.id } };
      isComplete = (await statusOf(admin.mergeUser(request))) === 200;
      failing.mockRestore();
      expect(await rolesOf(account.session, invited.key)).not.toContain(401);
      const { duplicateIds, unfinishedMerge } = await admin.getUser({ id: invited.id });
      expect((duplicateIds ?? unfinishedMerge) === undefined).toBe(isComplete);
      await admin.mergeUser(request);
      await expectOnePerson(invited.id);
    }
    expect(writes).toBeGreaterThan(8);
  },
);

test('concurrent merges in opposite directions lose nobody', async () => {
  const { api, admin, invited, account, expectOnePerson } = await startDuplicates();
  const merge = async (id: string, from: string) => api.owners.merge({ id, from, callerId: undefined }, options);
  await Promise.allSettled([merge(invited.id, account.id), merge(account.id, invited.id)]);
  const { id } = await admin.getUser({ id: invited.id });
  await merge(id, id === invited.id ? account.id : invited.id);
  await expectOnePerson(id);
});

test('a ban follows, links move in pages, and a blocked link moves once it is unblocked', async () => {
  const { api, admin, invited, account } = await startDuplicates();
  const expiresAt = new Date(api.shards.nowMs + 1000).toISOString();
  await account.key.createLinks({
    body: { links: [...Array.from({ length: 450 }, () => ({ url })), { url, expiresAt }] },
  });
  api.shards.nowMs += 2000;
  await admin.blockLink({ body: { code: 'account' } });
  await admin.putBan({ kind: 'owner', value: `user:${account.id}` });
  const merge = async () => {
    const total = { moved: 0, skipped: 0 };
    let cursor: string | undefined;
    do {
      const page = await admin.mergeUser({ id: invited.id, body: { from: account.id, cursor } });
      total.moved += page.movedLinks;
      total.skipped += page.skippedLinks;
      cursor = page.nextCursor;
    } while (cursor !== undefined);
    return total;
  };
  expect(await merge()).toEqual({ moved: 451, skipped: 1 });
  await expect(account.key.createLink({ body: { url } })).rejects.toThrow('banned');
  await admin.deleteBan({ kind: 'owner', value: `person:${email}` });
  await admin.unblockLink({ body: { code: 'account' } });
  expect(await merge()).toEqual({ moved: 1, skipped: 0 });
  expect(await statusOf(account.key.createLink({ body: { url } }))).toBe(200);
});

test('a merge moves the webhooks of an owner, and skips a link until its external ID is free', async () => {
  const { admin, invited, account } = await startDuplicates();
  const [externalId, creatorId] = ['order-1', `user:${invited.id}`];
  for (const code of ['invited', 'account']) await admin.updateLink({ code, body: { externalId } });
  for (const owner of [`user:${account.id}`, 'app'])
    await admin.createWebhook({ body: { url: 'https://receiver.invalid/', creatorId: owner } });
  const request = { id: invited.id, body: { from: account.id } };
  expect(await admin.mergeUser(request)).toMatchObject({ movedLinks: 0, skippedLinks: 1 });
  expect((await admin.listLinks({ creatorId })).links).toMatchObject([{ code: 'invited' }]);
  expect(new Set((await admin.listWebhooks()).webhooks.map((one) => one.creatorId))).toEqual(
    new Set([creatorId, 'app']),
  );
  await admin.updateLink({ code: 'account', body: { externalId: 'order-2' } });
  expect(await admin.mergeUser(request)).toMatchObject({ movedLinks: 1, skippedLinks: 0 });
});

test('a merge is rejected if it could restore withdrawn access or lock out its caller', async () => {
  const { admin, invited, account, singleSignOn, id } = await startDuplicates();
  const request = { id, body: { from: account.id } };
  const { userId: bob = '' } = await (await singleSignOn({ email: 'bob@example.com' }, 'bob')).getSession();
  await expect(admin.mergeUser({ ...request, id: bob })).rejects.toThrow('different accounts');
  await expect(admin.mergeUser({ id, body: { from: id } })).rejects.toThrow('themselves');
  await expect(admin.mergeUser({ id, body: { from: 'team:sales' } })).rejects.toThrow('must be a user ID');
  await expect(admin.mergeUser({ id, body: { from: bob, cursor: 'x' } })).rejects.toThrow('nextCursor');
  await admin.updateUser({ id, body: { role: 'admin' } });
  await expect(invited.session.mergeUser(request)).rejects.toThrow('your own admin role');
  await admin.updateUser({ id, body: { disabled: true } });
  await expect(admin.mergeUser(request)).rejects.toThrow('disable both');
});

test('repeating a merge takes nothing from a successor at the merged address', async () => {
  const { admin, addPerson, using, id: from } = await startPeople();
  await addPerson();
  const { userId: id } = await admin.inviteUser({ body: { email: 'married@example.com', role: 'member' } });
  await admin.mergeUser({ id, body: { from } });
  const successor = using(await addPerson());
  const { code } = await successor.createLink({ body: { url } });
  await admin.mergeUser({ id, body: { from } });
  expect(await successor.getLink({ code })).toMatchObject({ creatorId: email });
});

test('repeating an import that names a merged entry creates no second link', async () => {
  const { admin, account, id } = await startDuplicates();
  const body = { links: [{ url: `${url}imported`, creatorId: `user:${account.id}` }] };
  await admin.importLinks({ body });
  await admin.mergeUser({ id, body: { from: account.id } });
  expect((await admin.importLinks({ body })).results).toMatchObject([{ status: 'exists' }]);
});

test('concurrent merges do not join two accounts of the provider through an invited entry', async () => {
  const { api, admin, account, singleSignOn, id } = await startDuplicates();
  const { userId: bob = '' } = await (await singleSignOn({ email: 'bob@example.com' }, 'bob')).getSession();
  await Promise.allSettled(
    [account.id, bob].map(async (from) => api.owners.merge({ id, from, callerId: undefined }, options)),
  );
  expect((await admin.getUser({ id })).formerIds).toHaveLength(1);
  expect((await api.users.allWithTombstones(options)).filter(isLive).map(({ mergedInto }) => mergedInto)).toEqual([
    undefined,
    undefined,
  ]);
});

test('an invited person who is merged into a key holder keeps their sign-in and role', async () => {
  const { admin, addPerson, accept, using, id } = await startPeople();
  await addPerson('admin');
  const invitation = await admin.inviteUser({ body: { email: 'married@example.com', role: 'member' } });
  const session = await accept(invitation);
  const key = using(await session.createPersonalKey({ body: { name: 'laptop' } }));
  await admin.mergeUser({ id, body: { from: invitation.userId } });
  expect(await rolesOf(session, key)).toEqual(['member', 'member']);
});

test('a preview names the keys that lose the links that their grants name', async () => {
  const { admin, addPerson, id: from } = await startPeople();
  await addPerson('admin');
  const other = await admin.createApiKey({ body: { name: 'dashboard', grants: [`read creatorId=${email}`] } });
  const { userId: id } = await admin.inviteUser({ body: { email: 'married@example.com', role: 'member' } });
  const { warnings } = await admin.mergeUser({ id, body: { from, dryRun: true } });
  expect(warnings?.join()).toContain(`(${other.id}) has a grant`);
});

test('the integrations and events of a deleted person include those of their merged entry', async () => {
  const {
    admin,
    invited,
    account: { id },
  } = await startDuplicates();
  await admin.updateUser({ id: invited.id, body: { role: 'admin' } });
  const key = await invited.session.createApiKey({ body: { name: 'spare', role: 'admin' } });
  await admin.mergeUser({ id, body: { from: invited.id } });
  await admin.deleteUser({ id });
  expect((await admin.getUserIntegrations({ id })).serviceKeys).toMatchObject([{ id: key.id }]);
  expect((await admin.listEvents({ user: id, type: ['link.created'] })).events).toHaveLength(2);
});

test('an invitation offers the links of someone who was deleted without a tombstone', async () => {
  const { api, admin, accept, earlierId } = await startPeople();
  // Such a deletion left no record.
  const from = `user:${earlierId}`;
  const { code } = await api.links.create({ url, creatorId: from }, { ...options, actor: { name: from } });
  const successor = await admin.inviteUser({ body: { email, role: 'member', adopt: true } });
  expect(successor.adopted).toMatchObject({ creatorIds: [from], links: 1 });
  expect(await statusOf((await accept(successor)).getLink({ code }))).toBe(200);
  expect(await admin.getUserNames({ id: [earlierId] })).toEqual({ users: [] });
  expect((await admin.listEvents({ user: successor.userId, type: ['link.created'] })).events).toEqual([]);
});

test.each([true, undefined])('an invitation offers the links of someone who was deleted (adopt: %j)', async (adopt) => {
  const { admin, invite, accept } = await startPeople();
  const leaver = await invite();
  const from = `user:${leaver.userId}`;
  const { code } = await (await accept(leaver)).createLink({ body: { url } });
  expect(await admin.getAdoptable({ email })).toEqual({});
  await admin.deleteUser({ id: leaver.userId });
  const successor = await admin.inviteUser({ body: { email, role: 'member', adopt } });
  expect(successor[adopt ? 'adopted' : 'adoptable']).toMatchObject({ creatorIds: [from], links: 1 });
  if (!adopt) await admin.mergeUser({ id: successor.userId, body: { from } });
  expect(await statusOf((await accept(successor)).getLink({ code }))).toBe(200);
  expect(await admin.getUserNames({ id: [leaver.userId] })).toEqual({ users: [] });
  expect((await admin.listEvents({ user: successor.userId, type: ['link.created'] })).events).toEqual([]);
});

test('the limit on personal keys counts those of both entries', async () => {
  const { admin, invited, account } = await startDuplicates();
  await admin.mergeUser({ id: account.id, body: { from: invited.id } });
  const create = async () => account.session.createPersonalKey({ body: { name: 'more' } });
  for (let count = 2; count < maxPersonalKeys; count++) await create();
  expect(await statusOf(create())).toBe(412);
});
