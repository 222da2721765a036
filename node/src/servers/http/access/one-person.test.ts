// SPDX-License-Identifier: Apache-2.0
import { Readable } from 'node:stream';
import type { Operations } from '@shortlink/api/operation.ts';
import { operations } from '@shortlink/api/resources/all.ts';
import { withdrawAccess } from '@shortlink/client/people.ts';
import { Transport } from '@shortlink/client/transport.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { ImportOwners } from '@shortlink/importer/import-owners.ts';
import { describe, expect, test, vi } from 'vitest';
import { z } from 'zod';
import { adminToken } from '../../testing/api-fixture.ts';
import { email, rolesOf, startPeople, statusOf } from '../../testing/people-fixture.ts';
import { deletedHolder, demotedHolder, storeRecorded } from '../../testing/recorded-people.ts';
import { bodyOwners } from '../request/owner-fields.ts';

const url = 'https://example.com/';
const options = { deadlineMs: Infinity };

describe('duplicates and renames', () => {
  test('each withdrawal names the duplicate that keeps the access', async () => {
    const { api, admin, invite, singleSignOn } = await startPeople();
    const { userId: id } = await invite();
    const name = 'Zoë 李 100%41';
    const { userId: other = '' } = await (await singleSignOn({ name, email_verified: undefined })).getSession();
    const named = [{ kind: 'user', id: other }];
    await admin.setTeam({ name: 'sales', body: { members: [id, other] } });
    expect((await admin.setTeam({ name: 'sales', body: { members: [other] } })).warnings?.join()).toContain(other);
    expect((await admin.putBan({ kind: 'owner', value: `user:${id}` })).remainingAccess).toMatchObject(named);
    for (const body of [{ removeTeams: ['sales'] }, { role: 'viewer' as const }, { disabled: true }])
      expect((await admin.updateUser({ id, body })).remainingAccess).toMatchObject(named);
    const transport = new Transport({ nodes: [api.origin], token: adminToken });
    for (const operation of ['revokeUserSessions', 'deleteUser'] as const) {
      const warning = await withdrawAccess(transport, operation, id);
      expect(warning).toContain(other);
      expect(warning).toContain(name);
    }
    expect(await withdrawAccess(transport, 'deleteUser', other)).toBeUndefined();
  });

  test('disabling an account lists what the invited entry at its address set up', async () => {
    const { admin, invite, accept, singleSignOn } = await startPeople();
    const invitation = await invite('admin');
    const key = await (await accept(invitation)).createApiKey({ body: { name: 'spare', role: 'admin' } });
    const { userId: id = '' } = await (await singleSignOn({ email_verified: undefined })).getSession();
    expect(await admin.updateUser({ id, body: { disabled: true } })).toMatchObject({
      alsoDisabledIds: [invitation.userId],
      integrations: { serviceKeys: [{ id: key.id }] },
    });
  });

  test('an invited person stays with their SCIM account when it is renamed', async () => {
    const { api, invite, accept, singleSignOn } = await startPeople();
    const ann = await accept(await invite());
    const { id } = await api.scimUsers.create({ userName: email, externalId: 'ann' }, options);
    await api.scimUsers.update(id, (old) => ({ ...old, userName: 'married@example.com' }), options);
    const successor = await singleSignOn({}, 'successor');
    expect(await rolesOf(ann)).toEqual(['member']);
    await api.scimUsers.update(id, (old) => ({ ...old, active: false }), options);
    expect(await rolesOf(ann, successor)).toEqual([401, 'member']);
  });
});

test('the next account at the old address of a renamed and deactivated person can sign in, as someone else', async () => {
  const { api, invite, accept, singleSignOn, id } = await startPeople();
  const ann = await accept(await invite());
  const account = await api.scimUsers.create({ userName: email, externalId: 'ann' }, options);
  for (const changes of [{ userName: 'married@example.com' }, { active: false }])
    await api.scimUsers.update(account.id, (old) => ({ ...old, ...changes }), options);
  const successor = await singleSignOn({}, 'successor');
  expect(await rolesOf(ann, successor)).toEqual([401, 'member']);
  expect((await successor.getSession()).userId).not.toBe(id);
  await expect(singleSignOn({}, 'ann')).rejects.toThrow('deactivated');
});

test.for([
  { way: 'as a further address', changes: [{ emails: [{ value: email }] }, { active: false }] },
  { way: 'with the deactivation', changes: [{ userName: email, active: false }] },
  { way: 'after the deactivation', changes: [{ active: false }, { userName: email }] },
])('a deactivated person denies other accounts at an address that they regained $way', async ({ changes }) => {
  const { api, invite, singleSignOn } = await startPeople();
  await invite();
  const account = await api.scimUsers.create({ userName: email, externalId: 'ann' }, options);
  for (const change of [{ userName: 'married@example.com' }, ...changes])
    await api.scimUsers.update(account.id, (old) => ({ ...old, ...change }), options);
  await expect(singleSignOn({}, 'other')).rejects.toThrow('deactivated');
});

test('a person regains their address with an account that is created again', async () => {
  const { api, admin, invite } = await startPeople();
  await invite();
  const { id } = await api.scimUsers.create({ userName: email, externalId: 'ann' }, options);
  const renamed = await api.scimUsers.update(id, (old) => ({ ...old, userName: 'married@example.com' }), options);
  await api.scimUsers.delete(renamed, options);
  const outdated = async () => (await admin.listUsers()).users.map(({ emailOutdated }) => emailOutdated);
  expect(await outdated()).toEqual([true]);
  await api.scimUsers.create({ userName: email, externalId: 'ann' }, options);
  expect(await outdated()).toEqual([undefined]);
});

test('offboarding the next account at a renamed person’s old address only names that person', async () => {
  const { api, admin, invite, accept, addPerson, using, singleSignOn, id } = await startPeople();
  const ann = [await accept(await invite()), using(await addPerson())];
  const update = async (account: { id: string }, changes: object) =>
    api.scimUsers.update(account.id, (old) => ({ ...old, ...changes }), options);
  const own = await api.scimUsers.create({ userName: email, externalId: 'ann' }, options);
  await update(own, { userName: 'married@example.com' });
  const next = await api.scimUsers.create({ userName: email, externalId: 'next' }, options);
  const { userId = '' } = await (await singleSignOn({}, 'next')).getSession();
  const { remainingAccess } = await admin.updateUser({ id: userId, body: { disabled: true } });
  expect(remainingAccess?.[0]).toMatchObject({ id });
  expect(await update(next, { active: false })).toMatchObject({ active: false });
  await update(next, { active: true });
  await update(next, { userName: 'next@example.com' });
  await update(next, { active: false });
  expect(await rolesOf(...ann)).toEqual(['member', 'member']);
  await update(own, { externalId: 'moved' });
  await update(own, { active: false });
  expect(await rolesOf(...ann)).toEqual([401, 401]);
});

test('a lesser key whose holder has had its role is not promoted', async () => {
  const { admin, addPerson, using, id } = await startPeople();
  const [main, dashboard] = [await addPerson('editor'), await addPerson('viewer')];
  for (const role of ['viewer', 'admin'] as const) await admin.updateUser({ id, body: { role } });
  expect(await rolesOf(using(main), using(dashboard))).toEqual(['admin', 'viewer']);
});

test('a lesser key that is marked by empty grants is not promoted', async () => {
  const { api, admin, using, earlierId: id } = await startPeople();
  const { rows, mainToken, lesserToken, lesserId } = demotedHolder;
  await storeRecorded(api.shards, rows);
  await admin.updateUser({ id, body: { role: 'admin' } });
  expect(await rolesOf(using({ token: mainToken }), using({ token: lesserToken }))).toEqual(['admin', 'viewer']);
  expect(await admin.getApiKey({ id: lesserId })).not.toHaveProperty('grants');
});

test('lists omit an expired report that its shard still holds', async () => {
  const { api, admin, invite, accept, id } = await startPeople();
  const expiresAtMs = api.shards.nowMs + 60_000;
  const ann = await accept(await invite());
  await ann.createSharedReport({ body: { tag: 'sale', expiresAt: new Date(expiresAtMs).toISOString() } });
  const listed = async () =>
    [(await admin.listSharedReports()).reports, (await admin.getUserIntegrations({ id })).sharedReports].flat();
  const clock = vi.spyOn(api.clock, 'nowMs').mockReturnValue(expiresAtMs);
  expect(await listed()).toEqual([]);
  clock.mockRestore();
  expect(await listed()).toHaveLength(2);
});

test('the successor of someone who was deleted without a tombstone gets nothing of theirs', async () => {
  const { api, admin, invite, accept, earlierId } = await startPeople();
  // Such a deletion left no record.
  const { code } = await api.links.create({ url, creatorId: `user:${earlierId}` }, options);
  expect(await statusOf((await accept(await invite())).getLink({ code }))).toBe(404);
  expect(await admin.getUserNames({ id: [earlierId] })).toEqual({ users: [] });
});

test('the successor of someone who was deleted gets nothing of theirs', async () => {
  const { admin, invite, accept } = await startPeople();
  const leaver = await invite();
  const { code } = await (await accept(leaver)).createLink({ body: { url } });
  await admin.deleteUser({ id: leaver.userId });
  const successor = await invite();
  expect(await statusOf((await accept(successor)).getLink({ code }))).toBe(404);
  expect(await admin.getUserNames({ id: [leaver.userId] })).toEqual({ users: [] });
  expect((await admin.listUsers({ limit: 1 })).users).toMatchObject([{ id: successor.userId }]);
});

test('the successor of a key holder who was deleted without a tombstone gets a new ID', async () => {
  const { api, admin, invite, earlierId } = await startPeople();
  await storeRecorded(api.shards, deletedHolder.rows);
  await api.links.create({ url, creatorId: email }, options);
  const { userId, adopted } = await invite();
  expect(userId).not.toBe(earlierId);
  // Such a deletion looks like the revocation of a lost key, after which an invitation adopts the address.
  expect(adopted).toMatchObject({ links: 1 });
  await admin.deleteUser({ id: userId });
  expect((await invite()).adopted).toBeUndefined();
});

test('the audit log keeps how a person signed in at the time', async () => {
  const { admin, invite, accept, singleSignOn } = await startPeople();
  await (await accept(await invite())).createLink({ body: { url, code: 'invitation' } });
  await (await singleSignOn()).createLink({ body: { url, code: 'oidc' } });
  const { events } = await admin.listEvents({ type: ['link.created'] });
  expect(Object.fromEntries(events.map((one) => [one.subject, one.signInMethod]))).toEqual({
    invitation: 'invitation',
    oidc: 'oidc',
  });
  expect(events[0]?.credential).toMatch(/^user:\w+\/session:\w+$/);
});

test.each([true, undefined])('an invitation with adopt %j reports what its address owns', async (adopt) => {
  const { admin, accept, id } = await startPeople();
  const { code } = await admin.createLink({ body: { url, creatorId: email } });
  await admin.setTeam({ name: 'sales', body: { members: [email] } });
  const holdings = { links: 1, teams: ['sales'] };
  expect(await admin.getAdoptable({ email })).toMatchObject({ adoptable: holdings });
  const invitation = await admin.inviteUser({ body: { email, role: 'member', adopt } });
  expect(invitation).toMatchObject(adopt ? { adopted: holdings } : { adoptable: holdings });
  const ann = await accept(invitation);
  expect(await statusOf(ann.getLink({ code }))).toBe(adopt ? 200 : 404);
  if (!adopt) await admin.mergeUser({ id, body: { from: email } });
  expect((await ann.listLinks({ creatorId: `user:${id}` })).links).toMatchObject([{ code }]);
  expect((await ann.listTeams()).teams).toHaveLength(1);
  expect(await admin.getAdoptable({ email })).toEqual({});
});

describe('an owner', () => {
  test('is resolved in every request body that has one', { tags: ['integration'] }, () => {
    const withOwner = Object.entries(operations as Operations).filter(
      ([, { body }]) =>
        body &&
        /"(?:creatorId|creators)":/.test(JSON.stringify(z.toJSONSchema(body, { io: 'input', unrepresentable: 'any' }))),
    );
    expect(Object.keys(bodyOwners)).toEqual(expect.arrayContaining(withOwner.map(([id]) => id)));
  });

  test('is a person with person:, and literal with a warning without it', async () => {
    const { admin, invite, id } = await startPeople();
    await invite();
    const { code } = await admin.createLink({ body: { url } });
    const use = async (creatorId: string) => [
      await admin.createLink({ body: { url, creatorId } }),
      await admin.transferLink({ body: { code, creatorId } }),
      await admin.listLinks({ creatorId }),
      await admin.setTeam({ name: 'sales', body: { members: [creatorId] } }),
      await admin.createApiKey({ body: { name: 'app', role: 'member', creatorId } }),
      await admin.putBan({ kind: 'owner', value: creatorId }),
    ];
    for (const { warnings } of await use(email)) expect(warnings?.join()).toContain(`use person:${id}`);
    for (const result of await use('person:Ann@Example.com')) {
      expect(JSON.stringify(result)).toContain(`"user:${id}"`);
      expect(result.warnings?.join() ?? '').not.toContain('creator ID');
    }
  });

  test('that a program already uses stays literal, even while people cannot be read', async () => {
    const { api, admin, invite } = await startPeople();
    const body = { url, creatorId: `person:${email}` };
    expect((await admin.createLink({ body })).warnings?.join()).toContain('matches no person');
    await invite();
    expect(await admin.createLink({ body })).toMatchObject(body);
    vi.spyOn(api.users, 'find').mockRejectedValue(new ServiceError('unavailable', 'no quorum'));
    for (const creatorId of [email, `user:${'a'.repeat(24)}`])
      expect(await admin.createLink({ body: { url, creatorId } })).toMatchObject({ creatorId });
  });

  test('gives an editor the same responses whether or not a person has the address', async () => {
    const { admin, using, invite } = await startPeople();
    await invite();
    const editor = using(await admin.createApiKey({ body: { name: 'editor', role: 'editor' } }));
    const responses = async (address: string): Promise<string> => {
      const name = [address, `person:${address}`];
      const seen: unknown[] = [await editor.resolveOwners({ name })];
      for (const creatorId of name) {
        const { code, warnings } = await editor.createLink({ body: { url, creatorId } });
        const moved = await editor.transferLink({ body: { code, creatorId } });
        expect(moved.warnings).toHaveLength(1);
        seen.push(warnings, moved.warnings, moved.creatorId);
      }
      return JSON.stringify(seen).replaceAll(address, '');
    };
    expect(await responses(email)).toBe(await responses('nobody@example.com'));
  });

  test('receives a transfer to user:ID from a signed token, which cannot name an address', async () => {
    const { admin, using, addPerson, singleSignOn, id } = await startPeople();
    await addPerson();
    await singleSignOn();
    const { code } = await admin.createLink({ body: { url } });
    const page = using(await admin.issueToken({ body: { grants: ['write links=all'] } }));
    const transfer = async (creatorId: string) => (await page.transferLink({ body: { code, creatorId } })).creatorId;
    expect(await transfer(`user:${id}`)).toBe(email);
    expect(await transfer(`person:${email}`)).toBe(`person:${email}`);
  });

  test('takes a bounded number of lookups in an import with another one in every row', async () => {
    const { api, admin, invite, id } = await startPeople();
    await invite();
    const names = [...Array.from({ length: 1000 }, (_, i) => `customer-${i}`), email];
    const rows = names.map((creatorId) => ({ link: { url, creatorId } }));
    const lookups = vi.spyOn(api.owners, 'ownsLinks');
    const [batch]: unknown[] = await Readable.from(
      new ImportOwners({ ...admin, listUsers: () => expect.fail('matched locally') }, 'verified').resolve(
        Readable.from([rows]),
      ),
    ).toArray();
    expect(batch).toHaveProperty([rows.length - 1, 'link', 'creatorId'], `user:${id}`);
    expect(lookups.mock.calls.length).toBeLessThan(250);
  });

  test('in a grant is resolved for a new key, and literal with a warning for a signed token', async () => {
    const { admin, using, invite, id } = await startPeople();
    const grants = [`read owner=person:${email}`];
    const early = await admin.createApiKey({ body: { name: 'early', grants } });
    expect(early.warnings?.join()).toContain('matches no person');
    await invite();
    const { code } = await admin.createLink({ body: { url, creatorId: `user:${id}` } });
    const key = await admin.createApiKey({ body: { name: 'page', grants } });
    const token = await admin.issueToken({ body: { grants } });
    expect(token.warnings?.join()).toContain('literal creator ID');
    const reads = [key, early, token].map(async (one) => statusOf(using(one).getLink({ code })));
    expect(await Promise.all(reads)).toEqual([200, 404, 404]);
    expect(await statusOf(using(key).resolveOwners({ name: [email], banScope: true }))).toBe(403);
  });

  test('in a grant does not extend to the owner ID of that person', async () => {
    const { admin, using, addPerson, singleSignOn, id } = await startPeople();
    await addPerson();
    await (await singleSignOn()).createLink({ body: { url } });
    const creatorId = `user:${id}`;
    const page = using(await admin.createApiKey({ body: { name: 'page', grants: [`read creatorId=${creatorId}`] } }));
    expect((await admin.listLinks({ creatorId })).links).toHaveLength(1);
    expect((await page.listLinks({ creatorId })).links).toEqual([]);
  });
});
