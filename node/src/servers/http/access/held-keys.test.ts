// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { ServiceError } from '@shortlink/common/errors.ts';
import { includesRole } from '@shortlink/common/people/included-roles.ts';
import { roles } from '@shortlink/common/people/roles.ts';
import { describe, expect, test, vi } from 'vitest';
import { dayMs, email, rolesOf, startPeople, statusOf } from '../../testing/people-fixture.ts';

const link = { body: { url: 'https://example.com/', code: 'sale' } };
const options = { deadlineMs: Infinity };
const body = { name: 'script', role: 'admin' } as const;

describe('a key for a person', () => {
  test('is resolved once, whichever field and form names them', async () => {
    const { admin, invite, id } = await startPeople();
    await invite('admin');
    for (const name of ['Ann@Example.com', `person:${email}`, `person:${id}`, `user:${id}`]) {
      const expected = { holderId: id, creatorId: `user:${id}` };
      expect(await admin.createApiKey({ body: { ...body, creatorId: name } })).toMatchObject(expected);
      expect(await admin.createApiKey({ body: { name: 'page', grants: [`read owner=${name}`] } })).toMatchObject({
        ...expected,
        grants: [`read owner=user:${id}`],
      });
    }
    expect(await admin.createApiKey({ body: { ...body, name: email } })).toMatchObject({ holderId: id });
  });

  test('is rejected unless the name selects one person who has access', async () => {
    const { admin, invite, singleSignOn, id } = await startPeople();
    const create = async (creatorId: string) => admin.createApiKey({ body: { ...body, creatorId } });
    for (const name of [email, `person:${email}`, `person:${id}`, `user:${id}`])
      await expect(create(name)).rejects.toThrow(/matches no person.*user invite.*for an application/);
    await invite();
    await singleSignOn({ email_verified: undefined });
    await expect(create(email)).rejects.toThrow('matches several people');
    await admin.updateUser({ id, body: { disabled: true } });
    await expect(create(`user:${id}`)).rejects.toThrow('Ann is disabled');
    expect((await admin.listApiKeys()).apiKeys).toEqual([]);
  });

  test('has what both its role and theirs allow', async () => {
    const { admin, invite, using, id } = await startPeople();
    await invite('admin');
    const keys = [];
    for (const role of roles) keys.push(using(await admin.createApiKey({ body: { ...body, role, creatorId: email } })));
    const table: Record<string, string> = {};
    for (const role of roles) {
      await admin.updateUser({ id, body: { role } });
      const seen = await rolesOf(...keys);
      table[role] = seen.join(' ');
      expect(seen).toEqual(roles.map((own) => (includesRole(role, own) ? own : expect.not.stringMatching(own))));
    }
    expect(table).toMatchObject({
      viewer: 'viewer custom viewer viewer viewer viewer',
      member: 'custom member member member custom member',
      auditor: 'viewer custom viewer viewer auditor auditor',
    });
  });

  test('keeps only the grants that their role includes', async () => {
    const { admin, invite, using, id } = await startPeople();
    await invite('member');
    await admin.createLink(link);
    const grants = ['write links=all', 'read links=all', 'read key=secret'];
    const created = await admin.createApiKey({ body: { name: 'page', grants, creatorId: email } });
    expect(created.warnings?.join()).toContain('whose role is member');
    const key = using(created);
    const statuses = async () =>
      Promise.all([key.getLink({ code: 'sale' }), key.getKey({ key: 'secret' })].map(statusOf));
    expect(await key.createLink({ body: { url: link.body.url } })).toMatchObject({ creatorId: `user:${id}` });
    expect(await statuses()).toEqual([404, 403]);
    await admin.updateUser({ id, body: { role: 'admin' } });
    expect(await statuses()).toEqual([200, 404]);
  });

  test('is suspended after the grace period, which the list and the rejection explain', async () => {
    const { api, admin, singleSignOn, using } = await startPeople();
    await singleSignOn();
    const key = await admin.createApiKey({ body: { ...body, creatorId: email } });
    api.shards.nowMs += 31 * dayMs;
    await expect(using(key).getSession()).rejects.toMatchObject({ status: 401, reason: 'suspended' });
    await expect(using({ token: `${key.token.slice(0, -8)}00000000` }).getSession()).rejects.toThrow(
      'is missing, invalid',
    );
    expect((await admin.listApiKeys()).apiKeys).toMatchObject([
      { status: 'suspended', suspension: expect.stringMatching(/keyGraceDays.*api-key detach/) },
    ]);
    await singleSignOn();
    expect(await rolesOf(using(key))).toEqual(['member']);
  });

  test('stops with the first write of an offboarding, and never returns', async () => {
    const { api, admin, invite, using, id } = await startPeople();
    await invite();
    const key = using(await admin.createApiKey({ body: { ...body, creatorId: email } }));
    vi.spyOn(api.apiKeys, 'revoke').mockRejectedValueOnce(new ServiceError('unavailable', 'no quorum'));
    expect(await statusOf(admin.updateUser({ id, body: { disabled: true } }))).toBe(503);
    expect(await rolesOf(key)).toEqual([401]);
    await admin.updateUser({ id, body: { disabled: false } });
    expect(await rolesOf(key)).toEqual([401]);
  });

  test('cannot offboard its holder', async () => {
    const { admin, invite, using, id } = await startPeople();
    await invite('admin');
    const key = using(await admin.createApiKey({ body: { ...body, creatorId: email } }));
    expect(await statusOf(key.deleteUser({ id }))).toBe(412);
  });
});

describe('the key of an application', () => {
  test('cannot be created with the name of a person, even a deleted one', async () => {
    const { admin, invite, id } = await startPeople();
    const create = async (creatorId: string) => admin.createApiKey({ body: { ...body, creatorId, application: true } });
    await invite();
    await admin.deleteUser({ id });
    for (const name of [`user:${id}`, `person:${email}`]) await expect(create(name)).rejects.toThrow('names a person');
    for (const creatorId of [email, `user:${'a'.repeat(24)}`])
      expect(await create(creatorId)).toMatchObject({ creatorId });
  });

  test('leaves the links and teams with the person from whom it is detached, but not a ban', async () => {
    const { admin, invite, using, id } = await startPeople();
    await invite();
    await admin.setTeam({ name: 'sales', body: { members: [email] } });
    const created = await admin.createApiKey({ body: { name: 'page', grants: [`write owner=${email}`] } });
    const key = using(created);
    await key.createLink(link);
    await admin.putBan({ kind: 'owner', value: `user:${id}` });
    const creatorId = `key:${created.id}`;
    for (let i = 0; i < 2; i++)
      expect(await admin.updateApiKey({ id: created.id, body: { application: true } })).toMatchObject({ creatorId });
    await expect(key.createLink({ body: { url: link.body.url } })).rejects.toThrow('banned');
    await admin.deleteBan({ kind: 'owner', value: creatorId });
    await admin.deleteUser({ id });
    expect(await key.createLink({ body: { url: link.body.url } })).toMatchObject({ creatorId });
    expect(await statusOf(key.deleteLink({ code: 'sale' }))).toBe(404);
    expect((await key.listTeams()).teams).toEqual([]);
  });

  test('keeps the links of an address that was never invited', async () => {
    const { admin, addPerson, using, accept, id } = await startPeople();
    const key = await addPerson();
    await using(key).createLink(link);
    await admin.updateApiKey({ id: key.id, body: { application: true } });
    const ann = await accept(await admin.createInvitation({ id, body: {} }));
    expect(await Promise.all([using(key), ann].map(async (one) => statusOf(one.getLink({ code: 'sale' }))))).toEqual([
      200, 404,
    ]);
  });

  test.for([email, 'the next ID'])('does not act as a person who is invited later, if it has %s', async (name) => {
    const { admin, using, accept, id } = await startPeople();
    const creatorId = name === email ? email : `user:${id}`;
    const key = using(await admin.createApiKey({ body: { ...body, role: 'member', creatorId, application: true } }));
    await key.createLink(link);
    const ann = await accept(await admin.inviteUser({ body: { email, role: 'member', adopt: true } }));
    const { code } = await ann.createLink({ body: { url: link.body.url } });
    expect(await statusOf(key.getLink({ code }))).toBe(404);
  });
});

test.for(['disabling', 'SCIM', 'deletion'])(
  'after %s, the unused invitations of an administrator stay invalid',
  async (way) => {
    const { api, admin, singleSignOn, accept } = await startPeople();
    const ann = await singleSignOn({ groups: ['admins'] });
    const { userId: id = '' } = await ann.getSession();
    const invitation = await ann.inviteUser({ body: { email: 'bob@example.com', role: 'admin' } });
    // The offboarding cannot read all users, so the readmission must end the invitation.
    vi.spyOn(api.users, 'endInvitationsBy').mockRejectedValueOnce(new ServiceError('unavailable', 'no quorum'));
    if (way === 'deletion') await admin.deleteUser({ id });
    else if (way === 'disabling')
      for (const disabled of [true, false]) await admin.updateUser({ id, body: { disabled } });
    else {
      const account = await api.scimUsers.create({ userName: email, externalId: 'ann', active: false }, options);
      await api.scimUsers.update(account.id, (old) => ({ ...old, active: true }), options);
    }
    expect(await rolesOf(await singleSignOn({ groups: ['admins'] }))).toEqual(['admin']);
    expect(await statusOf(accept(invitation))).toBe(404);
    expect(await admin.getUser({ id: invitation.userId })).toMatchObject({ invitationInvalid: true });
  },
);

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
  const { api, admin, addPerson, id } = await startPeople();
  const ban = await api.bans.add({ kind: 'owner', value: `user:${id}` }, { deadlineMs: Infinity });
  await addPerson();
  await admin.deleteBan(ban);
  expect(await admin.listBans()).toEqual({ bans: [] });
});
