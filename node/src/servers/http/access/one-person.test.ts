// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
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
import { email, startPeople, statusOf } from '../../testing/people-fixture.ts';
import { deletedHolder, storeRecorded } from '../../testing/recorded-people.ts';
import { bodyOwners } from '../request/owner-fields.ts';

const url = 'https://example.com/';
const options = { deadlineMs: Infinity };

describe('duplicates', () => {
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

test('the links of a deleted person cannot be adopted at an address that they had left', async () => {
  const { admin, invite, accept } = await startPeople();
  const leaver = await invite();
  await (await accept(leaver)).createLink({ body: { url } });
  await admin.updateUser({ id: leaver.userId, body: { email: 'corrected@example.com' } });
  await admin.deleteUser({ id: leaver.userId });
  expect((await admin.getAdoptable({ email })).adoptable).toBeUndefined();
  const successor = await admin.inviteUser({ body: { email, role: 'member', adopt: true } });
  expect(successor.adopted).toBeUndefined();
  expect(await statusOf(admin.mergeUser({ id: successor.userId, body: { from: leaver.userId } }))).toBe(404);
});

test('the successor of a key holder who was deleted without a tombstone gets a new ID', async () => {
  const { api, invite, earlierId } = await startPeople();
  await storeRecorded(api.shards, deletedHolder.rows);
  await api.links.create({ url, creatorId: email }, options);
  const { userId, adopted } = await invite();
  expect(userId).not.toBe(earlierId);
  expect(adopted).toBeUndefined();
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
  const { api, admin, accept, id } = await startPeople();
  const { code } = await api.links.create({ url, creatorId: email }, options);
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
  test('is resolved in every request body that has one', () => {
    const withOwner = Object.entries(operations as Operations).filter(
      ([, { body }]) =>
        body &&
        /"(?:creatorId|creators)":/.test(JSON.stringify(z.toJSONSchema(body, { io: 'input', unrepresentable: 'any' }))),
    );
    expect(Object.keys(bodyOwners)).toEqual(expect.arrayContaining(withOwner.map(([id]) => id)));
  });

  test('is the person at an address, in a transfer, a team and a domain, and for a person also in links', async () => {
    const { admin, invite, singleSignOn, id } = await startPeople();
    await invite();
    const editor = await singleSignOn({ email: 'eve@example.com', groups: ['editors'] }, 'eve');
    const { code } = await editor.createLink({ body: { url } });
    for (const creatorId of ['Ann@Example.com', `person:${email}`])
      for (const result of [
        await editor.createLink({ body: { url, creatorId } }),
        await editor.transferLink({ body: { code, creatorId } }),
        await editor.listLinks({ creatorId }),
        await admin.setTeam({ name: 'sales', body: { members: [creatorId] } }),
        await admin.putDomain({ domain: 'go.example', body: { creators: [creatorId] } }),
      ]) {
        expect(JSON.stringify(result)).toContain(`"user:${id}"`);
        expect(result.warnings?.join() ?? '').not.toContain('creator ID');
      }
  });

  test.for([email, `person:${email}`])('%s fails every request if it selects nobody', async (creatorId) => {
    const { admin, singleSignOn } = await startPeople();
    const editor = await singleSignOn({ email: 'eve@example.com', groups: ['editors'] }, 'eve');
    const { code } = await editor.createLink({ body: { url } });
    for (const request of [
      async () => editor.createLink({ body: { url, creatorId } }),
      async () => editor.transferLink({ body: { code, creatorId, ifCreatorId: 'someone' } }),
      async () => editor.listLinks({ creatorId }),
      async () => admin.transferLink({ body: { code, creatorId } }),
      async () => admin.setTeam({ name: 'sales', body: { members: [creatorId] } }),
      async () => admin.putDomain({ domain: 'go.example', body: { creators: [creatorId] } }),
    ])
      await expect(request()).rejects.toThrow(/matches no person.*user invite/);
  });

  test('that selects nobody fails a filter, unless it has a link, even a deleted one', async () => {
    const { api, admin, using } = await startPeople();
    const member = using(await admin.createApiKey({ body: { name: 'shop', role: 'member' } }));
    for (const creatorId of ['team:nobody', `person:${email}`, `user:${'a'.repeat(24)}`]) {
      const reads = async () =>
        Promise.all(
          [admin.listLinks({ creatorId }), admin.searchLinks({ creatorId }), admin.exportLinks({ creatorId })].map(
            statusOf,
          ),
        );
      expect(await reads()).toEqual([422, 422, 422]);
      expect(await statusOf(member.listLinks({ creatorId }))).toBe(403);
      const { code } = await api.links.create({ url, creatorId }, options);
      expect((await admin.listLinks({ creatorId })).links).toMatchObject([{ code }]);
      await admin.deleteLink({ code });
      expect(await reads()).toEqual([200, 200, 200]);
    }
  });

  test('that a program uses for its customer stays literal, even while people cannot be read', async () => {
    const { api, admin, invite, using } = await startPeople();
    await invite();
    const program = using(await admin.createApiKey({ body: { name: 'shop', role: 'editor' } }));
    vi.spyOn(api.users, 'find').mockRejectedValue(new ServiceError('unavailable', 'no quorum'));
    for (const creatorId of [email, `user:${'a'.repeat(24)}`])
      expect(await program.createLink({ body: { url, creatorId } })).toMatchObject({ creatorId });
  });

  test('that is stored as a literal address survives a replaced list and an undone transfer', async () => {
    const { api, admin } = await startPeople();
    await api.teams.put({ name: 'sales', groups: [], members: [email] }, { ...options, checkNew: async () => {} });
    expect(await admin.setTeam({ name: 'sales', body: { members: [email, 'app'] } })).toMatchObject({
      members: [email, 'app'],
    });
    const { code } = await api.links.create({ url, creatorId: email }, options);
    await admin.transferLink({ body: { code, creatorId: 'app' } });
    expect(await admin.transferLink({ body: { code, creatorId: email, ifCreatorId: 'app' } })).toMatchObject({
      creatorId: email,
    });
  });

  test('can be any active colleague for an editor, while a member learns of nobody', async () => {
    const { admin, invite, singleSignOn, id } = await startPeople();
    await invite();
    const editor = await singleSignOn({ email: 'eve@example.com', groups: ['editors'] }, 'eve');
    const member = await singleSignOn({ email: 'max@example.com' }, 'max');
    const addresses = async () => (await editor.listColleagues()).users.map((user) => user.email).toSorted();
    expect(await addresses()).toEqual([email, 'eve@example.com', 'max@example.com']);
    expect((await editor.resolveOwners({ name: [email] })).owners).toMatchObject([{ creatorId: `user:${id}` }]);
    expect(await statusOf(member.listColleagues())).toBe(403);
    const { code } = await member.createLink({ body: { url } });
    for (const creatorId of [email, 'nobody@example.com']) {
      await expect(member.transferLink({ body: { code, creatorId } })).rejects.toThrow('no person that you can see');
      expect(await statusOf(member.createLink({ body: { url, creatorId } }))).toBe(403);
    }
    await admin.updateUser({ id, body: { disabled: true } });
    expect(await addresses()).not.toContain(email);
    expect(await statusOf(editor.transferLink({ body: { code, creatorId: email } }))).toBe(422);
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
    await invite();
    const { code } = await admin.createLink({ body: { url, creatorId: `user:${id}` } });
    const key = await admin.createApiKey({ body: { name: 'page', grants } });
    const token = await admin.issueToken({ body: { grants } });
    expect(token.warnings?.join()).toContain('literal creator ID');
    const reads = [key, token].map(async (one) => statusOf(using(one).getLink({ code })));
    expect(await Promise.all(reads)).toEqual([200, 404]);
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
