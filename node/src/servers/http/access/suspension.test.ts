// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// Withdrawn access stays withdrawn under other options, and a person outlasts their address and their provider.
import type { Methods } from '@shortlink/client/api.gen.ts';
import { defined } from '@shortlink/common/assert.ts';
import { describe, expect, test, vi } from 'vitest';
import { migrateKeys } from '../../../services/people/key-migration.ts';
import { freshMs } from '../../../services/people/record-cache.ts';
import type { UserPolicy } from '../../../services/people/user-policy.ts';
import { adminToken, userPolicy } from '../../testing/api-fixture.ts';
import { dayMs, email, rolesOf, startPeople, statusOf } from '../../testing/people-fixture.ts';
import type { People } from '../../testing/people-fixture.ts';
import type { SingleSignOn } from './sign-in-handlers.ts';

const singleSignOn = { publicUrl: 'https://links.example.com' } as SingleSignOn;
const noProvider = { issuer: '', invitations: undefined };
const provider = { invitations: undefined };
const nextProvider = { issuer: 'https://next.example.com', invitations: undefined };
const url = 'https://example.com/';

async function start(userOptions: Partial<UserPolicy> = {}): Promise<People> {
  return startPeople({ userOptions, singleSignOn });
}

async function restart({ api }: People, userOptions: Partial<UserPolicy>, afterMs = 0): Promise<People> {
  api.shards.nowMs += afterMs;
  const people = await startPeople({ userOptions, singleSignOn, restartedShards: api.shards });
  await migrateKeys(people.api, () => ({ deadlineMs: Infinity }));
  return people;
}

/** Gives a signed-in person a link and a personal key. */
async function settle(browser: Methods) {
  const { userId: id = '' } = await browser.getSession();
  const { code } = await browser.createLink({ body: { url } });
  return { id, code, token: (await browser.createPersonalKey({ body: { name: 'laptop' } })).token };
}

async function scim({ api }: People, method: string, path: string, body?: object) {
  const response = await api.request(method, `/scim/v2/${path}`, { token: adminToken, body });
  expect(response.status).toBeLessThan(300);
  api.shards.nowMs += freshMs;
  return response.body as { readonly id: string; readonly active: boolean };
}

describe('a suspension', () => {
  test.for([{ invitations: true }, nextProvider, noProvider])('outlasts the options %o', async (options) => {
    const before = await start(noProvider);
    const boss = await settle(await before.accept(await before.invite('admin')));
    const unused = await before.admin.inviteUser({ body: { email: 'bob@example.com', role: 'member' } });
    const moved = await restart(before, provider);
    expect(await rolesOf(moved.using(boss))).toEqual(['admin']);
    await moved.singleSignOn({ email: 'dee@example.com', groups: ['admins'] }, 'dee');
    const after = await restart(moved, options);
    expect(await rolesOf(after.using(boss))).toEqual([401]);
    expect(await statusOf(after.accept(unused))).toBe(404);
  });

  test('ends when the person accepts a new invitation, which can change their role', async () => {
    const before = await start(noProvider);
    const ann = await settle(await before.accept(await before.invite('editor')));
    const { admin, accept, using } = await restart(await restart(before, provider), { invitations: true });
    await expect(using(ann).getSession()).rejects.toThrow('new invitation');
    const invitation = await admin.createInvitation({ id: ann.id, body: { role: 'member' } });
    expect(await admin.getUser({ id: ann.id })).toMatchObject({ suspended: true });
    expect(await rolesOf(await accept(invitation), using(ann))).toEqual(['member', 'member']);
  });

  test('spares guests, and the administrators whom a failed move to a provider would lock out', async () => {
    const before = await start(noProvider);
    const boss = await settle(await before.accept(await before.invite('admin')));
    let people = before;
    for (const options of [{ invitations: true }, provider, nextProvider, noProvider]) {
      people = await restart(people, options);
      expect(await rolesOf(people.using(boss))).toEqual(['admin']);
    }
  });

  test('of a former provider’s people ends with their next sign-in, not with its return', async () => {
    const before = await start(provider);
    const ann = await settle(await before.singleSignOn());
    const after = await restart(await restart(before, nextProvider), provider);
    expect(await rolesOf(after.using(ann))).toEqual([401]);
    await after.singleSignOn();
    expect(await rolesOf(after.using(ann))).toEqual(['member']);
  });

  test('is not stored at level 12, and the forced sign-out of an invited person says so', async () => {
    const before = await start(noProvider);
    before.api.shards.level = 12;
    const { userId: id } = await before.invite();
    const { api } = await restart(before, provider);
    const { headers } = await api.request('DELETE', `/api/v1/users/${id}/sessions`, { token: adminToken });
    expect(headers.get('x-shortlink-warning')).toContain('level 13');
    expect(await api.users.find(id, { deadlineMs: Infinity, consistency: 'linearizable' })).not.toHaveProperty(
      'suspendedAtMs',
    );
  });

  test.for([noProvider, provider, nextProvider])(
    'is stored only once every member has the options %o',
    async (options) => {
      const usual = { invitations: true };
      const before = await start(usual);
      const { shards } = before.api;
      const map = defined(shards.map(), 'the map');
      const own = defined(map.nodes[0], 'this node');
      vi.spyOn(shards, 'map').mockReturnValue({ ...map, nodes: [own, { ...own, id: 'b'.repeat(16) }] });
      const restartOther = async (otherOptions: Partial<UserPolicy>): Promise<void> => {
        const response = await shards.admin({ type: 'status' }, { deadlineMs: Infinity });
        if (response.type === 'status')
          shards.adminResponse = { ...response, status: { ...response.status, nodeId: 'b'.repeat(16) } };
        await restart(before, otherOptions);
        shards.adminResponse = undefined;
      };
      await restartOther(usual);
      const guest = await settle(await before.accept(await before.invite('admin')));
      const signInAdmin = async (people: People) =>
        people.singleSignOn({ email: 'dee@example.com', groups: ['admins'] }, 'dee');
      const dee = await settle(await signInAdmin(before));
      const rolesAsUsual = async () => {
        const { using } = await restart(before, usual);
        return rolesOf(using(guest), using(dee));
      };
      const stray = await restart(before, options);
      if (options === provider) await signInAdmin(stray);
      expect(await rolesAsUsual()).toEqual(['admin', 'admin']);
      await restartOther(options);
      await restart(before, options);
      expect(await rolesAsUsual()).toEqual(options === provider ? [401, 'admin'] : ['admin', 401]);
    },
  );

  test.for([false, true])(
    'of an invited administrator is stored only if another has signed in: %s',
    async (hasOther) => {
      const before = await start(noProvider);
      const boss = await settle(await before.accept(await before.invite('admin')));
      const moved = await restart(before, { invitations: false });
      if (hasOther) await moved.singleSignOn({ email: 'dee@example.com', groups: ['admins'] }, 'dee');
      expect(await rolesOf((await restart(moved, noProvider)).using(boss))).toEqual([hasOther ? 401 : 'admin']);
    },
  );

  test.for(['sign-out', 'group'])('is replaced by the end of the grace period at level 12: %s', async (how) => {
    const people = await start();
    const { api, admin, using } = people;
    api.shards.level = 12;
    const browser = await people.singleSignOn({ groups: ['admins'] });
    const ann = await settle(browser);
    const account = await scim(people, 'POST', 'Users', { userName: email, externalId: 'ann' });
    const group = await scim(people, 'POST', 'Groups', { displayName: 'admins', members: [{ value: account.id }] });
    await (how === 'group' ? scim(people, 'DELETE', `Groups/${group.id}`) : admin.revokeUserSessions({ id: ann.id }));
    expect(await rolesOf(browser, using(ann))).toEqual([401, 401]);
    expect(api.users.peek(ann.id)?.suspendedAtMs).toBeUndefined();
    await people.singleSignOn();
    expect(await rolesOf(browser, using(ann))).toEqual([401, 'member']);
  });

  test.for(['invitation', 'provider'])('follows a forced sign-out of a person with an %s', async (way) => {
    const { admin, using, invite, accept, singleSignOn: signIn } = await start();
    const browser = await (way === 'provider' ? signIn({ groups: ['admins'] }) : accept(await invite('admin')));
    const ann = await settle(browser);
    const held = await admin.createApiKey({ body: { name: 'phone', role: 'editor', creatorId: email } });
    await using(ann).revokeUserSessions({ id: ann.id });
    expect(await rolesOf(using(ann), using(held))).toEqual(['admin', 'editor']);
    await admin.revokeUserSessions({ id: ann.id });
    expect(await rolesOf(using(ann), using(held))).toEqual([401, 401]);
    if (way === 'provider') await signIn();
    else await accept(await admin.createInvitation({ id: ann.id, body: { role: 'member' } }));
    expect(await rolesOf(browser, using(ann), using(held))).toEqual([401, 'member', 'member']);
  });
});

test.for([
  { how: 'after a sign-in', level: 13, days: [] },
  { how: 'after a sign-in at level 12', level: 12, days: [30] },
  { how: 'under a shorter period', level: 13, days: [10] },
])('a longer grace period revives no key that has lapsed $how', async ({ level, days }) => {
  const before = await start();
  before.api.shards.level = level;
  const ann = await settle(await before.singleSignOn());
  before.api.shards.level = 13;
  for (const keyGraceDays of days) await restart(before, { keyGraceDays });
  const after = await restart(before, { keyGraceDays: 90 }, (days[0] ?? 30) * dayMs);
  expect(await rolesOf(after.using(ann))).toEqual([401]);
  await after.singleSignOn();
  after.api.shards.nowMs += 89 * dayMs;
  expect(await rolesOf(after.using(ann))).toEqual(['member']);
});

describe('the address of a person without access', () => {
  test('admits no other account while SCIM has deactivated them, until they are deleted', async () => {
    const people = await start();
    const { id } = await settle(await people.singleSignOn());
    await scim(people, 'POST', 'Users', { userName: email, externalId: 'ann', active: false });
    await expect(people.singleSignOn({}, 'other')).rejects.toThrow('An earlier account with your address is disabled');
    await people.admin.deleteUser({ id });
    expect(await (await people.singleSignOn({}, 'other')).getSession()).not.toMatchObject({ userId: id });
    await expect(people.singleSignOn()).rejects.toThrow('deactivated');
  });

  test.for([{}, noProvider])('cannot be invited under the options %o', async (options) => {
    const before = await start();
    await before.singleSignOn();
    await scim(before, 'POST', 'Users', { userName: email, externalId: 'ann', active: false });
    await expect((await restart(before, options)).invite()).rejects.toThrow('or delete them');
  });

  const detours = [{ email_verified: false }, { email: 'other@example.com' }];
  test.for(detours)('denies an account that first signed in with %o', async (claims) => {
    const { admin, using, singleSignOn: signIn } = await start();
    const { id } = await settle(await signIn());
    await admin.updateUser({ id, body: { disabled: true } });
    const browser = await signIn(claims, 'other');
    const other = await settle(browser);
    for (const groups of [[], ['members']])
      await expect(signIn({ groups }, 'other')).rejects.toThrow('An earlier account with your address is disabled');
    expect(await rolesOf(browser, using(other))).toEqual([401, 401]);
    await admin.deleteUser({ id });
    expect(await rolesOf(await signIn({}, 'other'), using(other))).toEqual(['member', 'member']);
  });

  test.for(detours)('bans an account that first signed in with %o', async (claims) => {
    const { admin, singleSignOn: signIn } = await start();
    const { id } = await settle(await signIn());
    await admin.putBan({ kind: 'owner', value: `user:${id}` });
    await settle(await signIn(claims, 'other'));
    expect(await statusOf((await signIn({}, 'other')).createLink({ body: { url } }))).toBe(403);
  });
});

describe('a person who leaves a SCIM group is suspended, and the other members are not', () => {
  const patch = (operation: object) => ['PATCH', { Operations: [operation] }] as const;
  const removals: Record<string, (ann: string, bob: string) => readonly [string, object]> = {
    'a filter': (ann) => patch({ op: 'remove', path: `members[value eq "${ann}"]` }),
    'a value': (ann) => patch({ op: 'Remove', path: 'members', value: [{ value: ann }] }),
    'a replacement': (_, bob) => patch({ op: 'replace', path: 'members', value: [{ value: bob }] }),
    'a replacement without a path': (_, bob) => patch({ op: 'replace', value: { members: [{ value: bob }] } }),
    PUT: (_, bob) => ['PUT', { displayName: 'admins', members: [{ value: bob }] }],
  };

  async function startGroup(displayName: string, level: number) {
    const people = await start();
    const members = [];
    for (const name of ['ann', 'bob']) {
      const browser = await people.singleSignOn({ email: `${name}@example.com`, groups: ['admins'] }, name);
      const { id } = await scim(people, 'POST', 'Users', { userName: name, externalId: name });
      members.push({ value: id, browser, key: people.using(await settle(browser)) });
    }
    people.api.shards.level = level;
    const { id } = await scim(people, 'POST', 'Groups', {
      displayName,
      members: members.map(({ value }) => ({ value })),
    });
    people.api.shards.level = 13;
    const clients = members.flatMap(({ browser, key }) => [browser, key]);
    return {
      people,
      path: `Groups/${id}`,
      ids: members.map(({ value }) => value),
      roles: async () => rolesOf(...clients),
      key: defined(members[0], 'the first member').key,
    };
  }

  // The name of the second group is not the one in the claim. The first has no stored members.
  const groups = [
    ['admins', 12],
    ['Link administrators', 13],
  ] as const;
  test.for(groups.flatMap((group) => Object.entries(removals).map(([how, removal]) => ({ group, how, removal }))))(
    'by $how, from $group',
    async ({ group: [name, level], removal }) => {
      const { people, path, ids, roles } = await startGroup(name, level);
      const [ann = '', bob = ''] = ids;
      const [, rename] = patch({ op: 'replace', value: { externalId: 'g1' } });
      await scim(people, 'PATCH', path, rename);
      expect(await roles()).toEqual(['admin', 'admin', 'admin', 'admin']);
      const [method, body] = removal(ann, bob);
      await scim(people, method, path, body);
      expect(await roles()).toEqual([401, 401, 'admin', 'admin']);
      await people.singleSignOn();
      expect(await roles()).toEqual([401, 'member', 'admin', 'admin']);
    },
  );

  test.for(groups)('by the deletion of %s', async ([name, level]) => {
    const { people, path, roles, key } = await startGroup(name, level);
    await scim(people, 'DELETE', path);
    expect(await roles()).toEqual([401, 401, 401, 401]);
    await expect(key.getSession()).rejects.toThrow('removal from a SCIM group');
  });

  test('from a group that is too large to remember', async () => {
    const { people, path, ids, roles } = await startGroup('admins', 13);
    const others = Array.from({ length: 7000 }, (_, i) => i.toString(16).padStart(8, '0'));
    for (const kept of [ids, ids.slice(1)])
      await scim(people, 'PUT', path, {
        displayName: 'admins',
        members: [...kept, ...others].map((value) => ({ value })),
      });
    expect(await roles()).toEqual([401, 401, 'admin', 'admin']);
  });
});

describe('after a change of issuer', () => {
  test.for([
    { subject: 'other', afterMs: 0 },
    { subject: 'ann', afterMs: 59 * dayMs },
  ])('a verified account continues its person: %o', async ({ subject, afterMs }) => {
    const before = await start(provider);
    const ann = await settle(await before.singleSignOn());
    const after = await restart(before, nextProvider, afterMs);
    const browser = await after.singleSignOn({}, subject);
    expect(await browser.getLink({ code: ann.code })).toMatchObject({ creatorId: `user:${ann.id}` });
    expect(await rolesOf(after.using(ann))).toEqual(['member']);
    expect((await after.admin.listUsers()).users).toMatchObject([{ id: ann.id }]);
    expect(await (await after.singleSignOn({}, 'third')).getSession()).not.toMatchObject({ userId: ann.id });
  });

  test.for([
    { why: 'the old address was unverified', first: { email_verified: false } },
    { why: 'the old provider did not report verification', first: { email_verified: undefined } },
    { why: 'the new address is unverified', second: { email_verified: false } },
    { why: 'the new provider does not report verification', second: { email_verified: undefined } },
    { why: 'the keys have long been suspended', afterMs: 61 * dayMs },
    { why: 'only the subject of a long-suspended person is the same', afterMs: 61 * dayMs, subject: 'ann' },
    { why: 'the person is banned', isBanned: true },
  ])('a new account gets nothing if $why', async ({ first, second, afterMs, isBanned, subject = 'other' }) => {
    const before = await start(provider);
    const ann = await settle(await before.singleSignOn(first));
    if (isBanned) await before.admin.putBan({ kind: 'owner', value: `user:${ann.id}` });
    const after = await restart(before, nextProvider, afterMs);
    const browser = await after.singleSignOn(second, subject);
    expect(await statusOf(browser.getLink({ code: ann.code }))).toBe(404);
    expect(await rolesOf(after.using(ann))).toEqual([401]);
    expect(await statusOf(browser.createLink({ body: { url } }))).toBe(isBanned ? 403 : 200);
  });

  test('a leaver stays deactivated until an administrator enables them', async () => {
    const before = await start(provider);
    const ann = await settle(await before.singleSignOn());
    const account = await scim(before, 'POST', 'Users', { userName: email, externalId: 'ann', active: false });
    const after = await restart(before, { ...provider, issuer: `${userPolicy.issuer}/new` });
    await scim(after, 'PATCH', `Users/${account.id}`, { Operations: [{ op: 'replace', value: { active: true } }] });
    expect(await after.admin.getUser({ id: ann.id })).toMatchObject({ disabled: true });
    await expect(after.singleSignOn()).rejects.toThrow('disabled');
    await after.admin.updateUser({ id: ann.id, body: { disabled: false } });
    expect(await (await after.singleSignOn()).getSession()).toMatchObject({ userId: ann.id });
    expect(await rolesOf(after.using(ann))).toEqual([401]);
  });

  test.for([12, 13])('a guest of level %i stays deactivated until an administrator enables them', async (level) => {
    const before = await start();
    before.api.shards.level = level;
    const { id } = await settle(await before.accept(await before.invite()));
    await scim(before, 'POST', 'Users', { userName: email, externalId: 'ann', active: false });
    before.api.shards.level = 13;
    if (level === 12) await restart(before, {});
    const after = await restart(before, { ...nextProvider, invitations: true });
    expect(await after.admin.getUser({ id })).toMatchObject({ disabled: true });
    await expect(after.admin.createInvitation({ id, body: {} })).rejects.toThrow('enable them');
    await expect(after.singleSignOn()).rejects.toThrow('disabled');
    await after.admin.updateUser({ id, body: { disabled: false } });
    expect(await (await after.singleSignOn({}, 'other')).getSession()).toMatchObject({ userId: id });
  });
});

test.for([12, 13])('a move to the provider that lies a year back counts from then, at level %i', async (level) => {
  const before = await start(noProvider);
  before.api.shards.level = 12;
  const ann = await settle(await before.accept(await before.invite()));
  await (await restart(before, provider)).singleSignOn({ email: 'dee@example.com', groups: ['admins'] }, 'dee');
  before.api.shards.level = level;
  let after = await restart(before, provider, 365 * dayMs);
  // The time of the move is recorded for one issuer, so the suspension itself must have it.
  if (level === 13) after = await restart(after, nextProvider);
  expect(await (await after.singleSignOn({ groups: ['admins'] })).getSession()).not.toMatchObject({ userId: ann.id });
  expect(await rolesOf(after.using(ann))).toEqual([401]);
});

test.for([29, 31])('a first sign-in after %i days of suspension', async (days) => {
  const before = await start(noProvider);
  const ann = await settle(await before.accept(await before.invite()));
  const after = await restart(await restart(before, provider), provider, days * dayMs);
  const browser = await after.singleSignOn({ groups: ['admins'] });
  expect((await browser.getSession()).userId === ann.id).toBe(days < 30);
  expect(await rolesOf(after.using(ann))).toEqual([days < 30 ? 'admin' : 401]);
});

describe('a new address', () => {
  const next = 'ann.lee@example.com';

  test('keeps the person, and frees the old one', async () => {
    const { admin, accept, invite, singleSignOn: signIn } = await start();
    const browser = await accept(await admin.inviteUser({ body: { email, role: 'admin' } }));
    const { id } = await settle(browser);
    const user = await admin.updateUser({ id, body: { email: 'Ann.Lee@example.com' } });
    expect(user).toMatchObject({ id, email: next, name: next, role: 'admin' });
    expect(await rolesOf(browser)).toEqual(['admin']);
    expect((await invite()).userId).not.toBe(id);
    expect(await (await signIn({}, 'successor')).getSession()).not.toMatchObject({ userId: id });
    expect(await (await signIn({ email: next })).getSession()).toMatchObject({ userId: id });
  });

  test('is rejected if someone has it, even a disabled person, or if the provider decides it', async () => {
    const { admin, invite, singleSignOn: signIn } = await start();
    const { userId: id } = await invite();
    const other = await settle(await signIn({ email: next }, 'lee'));
    expect(await statusOf(admin.updateUser({ id: other.id, body: { email: 'lee@example.com' } }))).toBe(412);
    await admin.updateUser({ id: other.id, body: { disabled: true } });
    expect(await statusOf(admin.updateUser({ id, body: { email: next } }))).toBe(409);
    expect(await statusOf(admin.updateUser({ id, body: { email: 'a@b, c@d' } }))).toBe(422);
  });

  test('lets the next provider continue a person whose old address was unverified', async () => {
    const before = await start(provider);
    const { id } = await settle(await before.singleSignOn({ email_verified: false }));
    const after = await restart(before, nextProvider);
    await after.admin.updateUser({ id, body: { email: next } });
    expect(await (await after.singleSignOn({ email: next }, 'lee')).getSession()).toMatchObject({ userId: id });
  });
});
