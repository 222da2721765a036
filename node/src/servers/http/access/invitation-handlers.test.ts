// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { describe, expect, test, vi } from 'vitest';
import { newAuthenticator } from '../../auth/authenticator.ts';
import { dayMs, email, rolesOf, startPeople, statusOf } from '../../testing/people-fixture.ts';
import type { People } from '../../testing/people-fixture.ts';

const retryKey = 'the-key-of-one-browser';
const laptop = { body: { name: 'laptop' } };

describe('an invitation', () => {
  test('creates an ordinary user, whose session lasts 30 days and whose keys outlast it', async () => {
    const { api, admin, accept, using, id } = await startPeople({ apiUrl: 'https://example.com/links/' });
    await admin.setTeam({ name: 'sales', body: { members: ['bob'] } });
    const invitation = await admin.inviteUser({
      body: { email: ' Ann@Example.com ', role: 'member', teams: ['sales'] },
    });
    expect(invitation.url).toBe(`https://example.com/links/console/#/join/${invitation.token}`);
    expect((await admin.listUsers()).users).toMatchObject([{ id, email, pending: true, invited: true }]);
    const ann = await accept({ token: `<${invitation.url}>.` });
    expect(await ann.listTeams()).toMatchObject({ teams: [{ isMember: true }], memberId: `user:${id}` });
    const key = using(await ann.createPersonalKey(laptop));
    const { events } = await admin.listEvents();
    expect(events).toContainEqual(expect.objectContaining({ subject: 'POST /api/v1/users', target: `user:${id}` }));
    expect(events).toContainEqual(expect.objectContaining({ subject: 'invitation', actor: `user:${id}` }));
    expect(JSON.stringify([events, api.users.peek(id)])).not.toContain(invitation.token.slice(-64));
    api.shards.nowMs += 30 * dayMs - 1;
    expect(await rolesOf(ann, key)).toEqual(['member', 'member']);
    api.shards.nowMs += 1;
    expect(await rolesOf(ann, key)).toEqual([401, 'member']);
  });

  test('survives previews, wrong secrets and other origins, and admits one of many concurrent browsers', async () => {
    const { api, invite, accept, browser, using, id } = await startPeople();
    const { token } = await invite();
    expect(await browser().previewInvitation({ body: { token } })).toEqual({ id, name: 'Ann', email });
    expect(await statusOf(accept({ token: `sli_${id}_${'0'.repeat(64)}` }))).toBe(404);
    expect(await statusOf(accept({ token }, retryKey, browser({ origin: 'https://other.example' })))).toBe(403);
    expect(await rolesOf(using({ token }))).toEqual([401]);
    // Direct calls interleave at every read, unlike requests.
    const attempts = ['a', 'b', 'c', 'd'].map(async (key) =>
      api.invitations.accept({ token, retryKey: key, isAdmin: async () => true }, undefined, { deadlineMs: Infinity }),
    );
    expect((await Promise.allSettled(attempts)).filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
    expect(await statusOf(browser().previewInvitation({ body: { token } }))).toBe(404);
  });

  test('can be repeated after a failure, by the same browser and for five minutes', async () => {
    const { api, invite, accept } = await startPeople();
    const invitation = await invite();
    vi.spyOn(api.sessions, 'create').mockRejectedValueOnce(new ServiceError('unavailable', 'no quorum'));
    await expect(accept(invitation, retryKey)).rejects.toThrow('no quorum');
    expect(await statusOf(accept(invitation))).toBe(404);
    api.shards.nowMs += 5 * 60_000 - 1;
    expect(await rolesOf(await accept(invitation, retryKey))).toEqual(['member']);
    api.shards.nowMs += 1;
    expect(await statusOf(accept(invitation, retryKey))).toBe(404);
  });

  test.each<[string, (people: People) => unknown]>([
    ['seven days', ({ api }) => (api.shards.nowMs += 7 * dayMs)],
    ['a restore', ({ api }) => (api.shards.rebuilt = { origin: 'lost', count: 1 })],
    ['a new invitation', async ({ admin, id }) => admin.createInvitation({ id, body: {} })],
    ['a sign-out', async ({ admin, id }) => admin.revokeUserSessions({ id })],
    ['single sign-on', async ({ singleSignOn }) => singleSignOn()],
  ])('is invalid after %s', async (_, change) => {
    const people = await startPeople();
    const invitation = await people.invite();
    await change(people);
    expect(await statusOf(people.accept(invitation))).toBe(404);
  });

  test.each([{ role: 'editor' }, { disabled: true }] as const)('is invalid after its issuer gets %j', async (body) => {
    const { admin, invite, accept, id } = await startPeople();
    const ann = await accept(await invite('admin'));
    const kept = await ann.inviteUser({ body: { email: 'spare@example.com', role: 'admin' } });
    expect(await statusOf(ann.updateUser({ id, body }))).toBe(412);
    await admin.updateUser({ id, body });
    expect(await statusOf(accept(kept))).toBe(404);
    expect((await admin.getUserIntegrations({ id })).invitedUsers).toMatchObject([{ id: kept.userId, pending: true }]);
    const spare = await admin.getUser({ id: kept.userId });
    expect([spare.invitationInvalid, spare.invitationExpiresAt]).toEqual([true, undefined]);
  });

  test('is rejected for wrong input or a taken address, without creating a user', async () => {
    const { api, admin, invite, singleSignOn } = await startPeople();
    await singleSignOn({ email: 'bob@example.com' });
    const late = new Date(api.shards.nowMs + 31 * dayMs).toISOString();
    for (const [change, message] of [
      [{ email: 'Ann <ann@example.com>' }, 'one email address'],
      [{ email: 'ann\u200B@example.com' }, 'one email address'],
      [{ email: 'Bob@example.com' }, 'uses single sign-on'],
      [{ teams: ['missing'] }, 'does not exist'],
      [{ expiresAt: late }, '30 days'],
    ] as const)
      await expect(admin.inviteUser({ body: { email, role: 'admin', ...change } })).rejects.toThrow(message);
    expect(new Set(await Promise.all([statusOf(invite()), statusOf(invite('admin'))]))).toEqual(new Set([200, 409]));
  });

  test('requires authentication to be on', async () => {
    const { invite } = await startPeople({ authenticator: newAuthenticator(undefined) });
    await expect(invite('admin')).rejects.toThrow('require authentication');
  });
});

test('turning invitations off suspends invited people until they use single sign-on', async () => {
  const { api, admin, invite, accept, using, singleSignOn, id } = await startPeople();
  const ann = await accept(await invite());
  const key = using(await ann.createPersonalKey(laptop));
  const device = await ann.addDevice();
  vi.spyOn(api.users, 'allowsInvitations', 'get').mockReturnValue(false);
  api.shards.nowMs += 1000;
  expect(await rolesOf(ann, key)).toEqual([401, 401]);
  for (const request of [invite, async () => accept(device), async () => admin.createInvitation({ id, body: {} })])
    await expect(request()).rejects.toThrow('auth.invitations');
  expect(await rolesOf(await singleSignOn(), key)).toEqual(['member', 'member']);
});

describe('devices', () => {
  test('revoking a session also revokes its device URL, and prevents a repeated acceptance', async () => {
    const { invite, accept, singleSignOn } = await startPeople();
    const ann = await accept(await invite());
    const bob = await singleSignOn({ email: 'bob@example.com' }, 'bob');
    for (const addsDevice of [false, true]) {
      const first = await ann.addDevice();
      const phone = await accept(first, retryKey);
      const kept = addsDevice ? await phone.addDevice() : first;
      const id = (await ann.listSessions()).sessions.find(({ current }) => !current)?.id ?? '';
      expect(await statusOf(bob.revokeSession({ id }))).toBe(404);
      await ann.revokeSession({ id });
      expect(await rolesOf(ann, phone)).toEqual(['member', 401]);
      expect(await statusOf(accept(kept, retryKey))).toBe(404);
    }
  });

  test('keys, their sessions and single sign-on cannot create a device URL, which lasts ten minutes', async () => {
    const { api, admin, invite, accept, browser, using, singleSignOn } = await startPeople();
    const ann = await accept(await invite());
    const { token } = await ann.createPersonalKey(laptop);
    const ofKey = browser();
    await ofKey.createSession({ body: { token } });
    for (const client of [admin, using({ token }), ofKey, await singleSignOn({ email: 'bob@example.com' }, 'bob')])
      expect(await statusOf(client.addDevice())).toBe(403);
    const device = await ann.addDevice();
    api.shards.nowMs += 10 * 60_000;
    expect(await statusOf(accept(device))).toBe(404);
    await ann.revokeSessions();
    expect(await rolesOf(ann, ofKey, using({ token }))).toEqual([401, 401, 'member']);
  });

  test('a sign-out also covers a session that is being created', async () => {
    const { api, admin, invite, accept, id } = await startPeople();
    const create = api.sessions.create.bind(api.sessions);
    vi.spyOn(api.sessions, 'create').mockImplementationOnce(async (...call) => {
      await admin.revokeUserSessions({ id });
      return create(...call);
    });
    expect(await rolesOf(await accept(await invite()))).toEqual([401]);
  });
});

describe('single sign-on', () => {
  test('with the verified address continues the person, whom only the provider signs in from then on', async () => {
    const { admin, invite, accept, using, singleSignOn, id } = await startPeople();
    const invited = await accept(await invite('admin'));
    const key = using(await invited.createPersonalKey(laptop));
    await expect(singleSignOn({ groups: [] })).rejects.toThrow('no role');
    expect(await rolesOf(invited)).toEqual(['admin']);
    for (const address of ['Ann@Example.com', 'married@example.com'])
      expect(await (await singleSignOn({ email: address })).getSession()).toMatchObject({ userId: id, method: 'oidc' });
    expect(await rolesOf(invited, key)).toEqual([401, 'member']);
    expect(await statusOf(admin.createInvitation({ id, body: {} }))).toBe(412);
    expect(await statusOf(admin.updateUser({ id, body: { role: 'admin' } }))).toBe(412);
    expect((await (await singleSignOn({}, 'successor')).getSession()).userId).not.toBe(id);
  });

  test.each([
    { email_verified: false },
    { email_verified: undefined },
    { email: '\u212Aim@example.com' },
    { email: 'kim@example.com\n' },
  ])('with the claims %j creates another person', async (claims) => {
    const { admin, singleSignOn } = await startPeople();
    const { userId } = await admin.inviteUser({ body: { email: 'kim@example.com', role: 'admin' } });
    expect((await (await singleSignOn({ email: 'kim@example.com', ...claims })).getSession()).userId).not.toBe(userId);
  });

  test('continues a person for only one of two concurrent accounts', async () => {
    const { invite, singleSignOn } = await startPeople();
    await invite();
    const results = await Promise.allSettled([singleSignOn({}, 'a'), singleSignOn({}, 'b')]);
    expect(results.map(({ status }) => status).toSorted()).toEqual(['fulfilled', 'rejected']);
  });
});

describe('an address that the provider does not report as verified', () => {
  test('does not let a disabled person return as a new one', async () => {
    const { admin, invite, singleSignOn, id } = await startPeople();
    await invite();
    await admin.updateUser({ id, body: { disabled: true } });
    await expect(singleSignOn({ email_verified: undefined })).rejects.toThrow('disabled');
  });
});
