// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { ShortlinkError } from '@shortlink/client/errors.ts';
import { OwnerResolver } from '@shortlink/client/owners.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { adminToken } from '../../../servers/testing/api-fixture.ts';
import { email, rolesOf, startPeople, statusOf } from '../../../servers/testing/people-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';

const url = 'https://example.com/';
const options = { deadlineMs: Infinity };

async function start() {
  const people = await startPeople();
  const { api, admin } = people;
  // A single node needs no time to learn of a ban.
  const { setTimeout: real } = globalThis;
  const timers = vi
    .spyOn(globalThis, 'setTimeout')
    .mockImplementation((task, ms, ...rest) => real(task, ms === 2000 ? 0 : ms, ...rest));
  onTestFinished(() => timers.mockRestore());
  return {
    ...people,
    run: async (line: string) => runCli(line.split(' '), { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken }),
    adminKey: async (creatorId: string, application?: true) =>
      admin.createApiKey({ body: { name: 'script', role: 'admin', creatorId, application } }),
    deactivate: async () => api.scimUsers.create({ userName: email, externalId: 'ann', active: false }, options),
  };
}

describe('a key', () => {
  test('for person: follows its person, unless it is an application’s', async () => {
    const { admin, invite, adminKey, using, deactivate, id } = await start();
    await invite('admin');
    const own = using(await adminKey(`person:${email}`));
    const application = using(await adminKey(`person:${id}`, true));
    const granted = using(
      await admin.createApiKey({ body: { name: 'page', grants: [`write owner=person:${email}`] } }),
    );
    await admin.updateUser({ id, body: { role: 'viewer' } });
    expect(await rolesOf(own, application, granted)).toEqual(['viewer', 'admin', 'custom']);
    await deactivate();
    expect(await rolesOf(own, application, granted)).toEqual([401, 'admin', 401]);
  });

  test('for person: cannot offboard its holder through their account', async () => {
    const { invite, adminKey, using, singleSignOn, api, id } = await start();
    await invite('admin');
    const key = using(await adminKey(`person:${id}`));
    const { userId = '' } = await (await singleSignOn({ email_verified: undefined })).getSession();
    vi.spyOn(api.users, 'peek').mockReturnValue(undefined);
    expect(await statusOf(key.deleteUser({ id: userId }))).toBe(412);
  });

  test('for user:ID, or from an administrator, is named at each withdrawal and keeps working', async () => {
    const { admin, invite, accept, adminKey, using, deactivate, run, id } = await start();
    const ann = await accept(await invite('admin'));
    const literal = await adminKey(`user:${id}`);
    const created = await ann.createApiKey({ body: { name: 'spare', role: 'admin' } });
    const derived = await using(literal).createApiKey({ body: { name: 'derived', role: 'editor' } });
    const named = async (line: string) => {
      const { err } = await run(line);
      return [literal, created, derived].filter((key) => err.includes(key.id));
    };
    expect(await named('user list')).toEqual([]);
    expect(await named(`user update ${email} --role editor`)).toEqual([literal, created]);
    expect(await named('user list')).toEqual([literal, created]);
    expect(await named(`ban add owner ${email}`)).toEqual([created, derived]);
    expect((await deactivate()).remainingKeys).toHaveLength(3);
    await admin.updateApiKey({ id: created.id, body: { application: true } });
    expect(await named('user list')).toEqual([literal, derived]);
    for (const verb of ['disable', 'delete']) expect(await named(`user ${verb} ${email}`)).toHaveLength(3);
    expect(await rolesOf(using(literal), using(created))).toEqual(['admin', 'admin']);
  });

  test('that an interrupted offboarding has left is named when its person is enabled', async () => {
    const { api, admin, addPerson, run, id } = await start();
    const key = await addPerson();
    vi.spyOn(api.apiKeys, 'revoke').mockRejectedValueOnce(new ServiceError('unavailable', 'no quorum'));
    expect(await statusOf(admin.updateUser({ id, body: { disabled: true } }))).toBe(503);
    expect((await run(`user enable ${id}`)).err).toContain(key.id);
    expect((await run(`user enable ${id}`)).err).toBe('');
  });

  test('that cannot be listed neither fails a withdrawal nor goes unmentioned', async () => {
    const { api, invite, deactivate, run } = await start();
    const { userId } = await invite();
    vi.spyOn(api.apiKeys, 'listService').mockRejectedValue(new ServiceError('unavailable', 'no quorum'));
    expect(await run(`user update ${userId} --role viewer`)).toMatchObject({
      exitCode: 0,
      err: expect.stringContaining('could not be listed'),
    });
    expect(await deactivate()).toMatchObject({ active: false, remainingKeys: 'unknown' });
  });

  test.for(['user:ID', 'an address'])('of a deleted person with %s does not pass to a successor', async (kind) => {
    const { admin, invite, addPerson, accept, using, id } = await start();
    await (kind === 'user:ID' ? invite() : addPerson());
    const key = await admin.createApiKey({
      body: { name: 'left', role: 'member', creatorId: `person:${id}`, application: true },
    });
    const { code } = await using(key).createLink({ body: { url } });
    await admin.deleteUser({ id });
    await admin.setTeam({ name: 'sales', body: {} });
    const successor = await admin.inviteUser({ body: { email, role: 'member', teams: ['sales'], adopt: true } });
    expect(successor.warnings?.join()).toContain(key.id);
    await admin.mergeUser({ id: successor.userId, body: { from: key.creatorId } });
    expect(await statusOf((await accept(successor)).getLink({ code }))).toBe(200);
    expect(await statusOf(using(key).getLink({ code }))).toBe(404);
    expect((await using(key).listTeams()).teams).toEqual([]);
  });
});

describe('an account', () => {
  test.for(['SCIM', 'disabling'])('is offboarded by %s with the entry of a former provider', async (way) => {
    const { api, admin, addPerson, using, deactivate, singleSignOn } = await start();
    const profile = { issuer: 'https://old.example', name: 'Ann', email, verifiedAddress: email, groups: [] };
    await api.users.record({ ...profile, subject: 'ann' }, options);
    const key = using(await addPerson('admin'));
    const namesake = await api.users.record({ ...profile, subject: 'other' }, options);
    await admin.updateUser({ id: namesake.id, body: { disabled: true } });
    expect(await rolesOf(key)).toEqual(['admin']);
    const { userId: id = '' } = await (await singleSignOn()).getSession();
    await (way === 'SCIM' ? deactivate() : admin.updateUser({ id, body: { disabled: true } }));
    expect(await rolesOf(key)).toEqual([401]);
    expect((await api.scimUsers.list(options)).filter(({ active }) => active)).toEqual([]);
  });

  test.for([true, undefined])(
    'is a duplicate of the invited person whom SCIM renamed (verified: %s)',
    async (verified) => {
      const { api, invite, singleSignOn, run, id } = await start();
      await invite();
      const account = await api.scimUsers.create({ userName: email, externalId: 'ann' }, options);
      await api.scimUsers.update(account.id, (old) => ({ ...old, userName: 'lee@example.com' }), options);
      const ann = await singleSignOn({ email: 'lee@example.com', email_verified: verified });
      expect((await ann.getSession()).userId).not.toBe(id);
      expect((await run('user list')).err).toContain('shortlink user merge');
    },
  );

  test.for([
    [true, 200, 1],
    [undefined, 404, 2],
    [false, 404, 1],
  ] as const)('follows a revoked key at its address (verified: %s)', async ([verified, status, entries]) => {
    const { admin, addPerson, using, singleSignOn } = await start();
    const key = await addPerson();
    const { code } = await using(key).createLink({ body: { url } });
    await admin.revokeApiKey({ id: key.id });
    expect(await statusOf((await singleSignOn({ email_verified: verified })).getLink({ code }))).toBe(status);
    expect((await admin.listUsers()).users).toHaveLength(entries);
  });

  test('that was deleted gets its own ID back, not that of a revoked key', async () => {
    const { admin, addPerson, singleSignOn, run } = await start();
    const { userId } = await (await singleSignOn()).getSession();
    await run(`ban add owner ${email}`);
    expect((await run(`user delete ${email}`)).err).toBe('');
    await admin.revokeApiKey({ id: (await addPerson()).id });
    expect(await (await singleSignOn()).getSession()).toMatchObject({ userId });
  });

  test('stays banned after a deletion if the warning’s advice is followed', async () => {
    const { invite, singleSignOn, run } = await start();
    await invite();
    await singleSignOn();
    await run(`ban add owner ${email}`);
    const { err } = await run(`user delete ${email}`);
    await run(`ban add ${/ends if they return.*(owner user:\w+)/.exec(err)?.[1]}`);
    await expect((await singleSignOn()).createLink({ body: { url } })).rejects.toThrow('banned');
  });
});

describe('an address', () => {
  test.for([`link transfer --to archive --from ${email}`, `ban add owner ${email}`])(
    'that has passed to a colleague selects only them in %s',
    async (line) => {
      const { admin, addPerson, singleSignOn, run, id } = await start();
      await addPerson();
      await singleSignOn();
      const first = await singleSignOn({ email: 'lee@example.com' });
      const kept = await first.createLink({ body: { url } });
      expect((await run(`${line} --dry-run`)).err).toContain('owner ID of lee@example.com');
      const changed = await (await singleSignOn({}, 'second')).createLink({ body: { url } });
      expect(await run(line)).toMatchObject({ exitCode: 0, err: expect.stringContaining(id) });
      expect((await admin.getLink({ code: kept.code })).revision).toBe(kept.revision);
      expect((await admin.getLink({ code: changed.code })).revision).not.toBe(changed.revision);
      expect((await admin.resolveOwners({ name: [email] })).owners[0]?.problem).toContain(changed.creatorId);
    },
  );

  test('of two people gets no key or ban, unless it is a creator ID with links', async () => {
    const { admin, invite, singleSignOn, adminKey, id } = await start();
    await invite();
    const { userId } = await (await singleSignOn({ email_verified: undefined })).getSession();
    const creatorId = `person:${email}`;
    await expect(adminKey(creatorId)).rejects.toThrow(id);
    await expect(admin.putBan({ kind: 'owner', value: creatorId })).rejects.toThrow(userId);
    await admin.createLink({ body: { url, creatorId } });
    expect(await adminKey(creatorId)).toMatchObject({ creatorId });
  });

  test.for(['before', 'after'])(
    'has the ID of release 0.7 in a new cluster, for an import %s the invitation',
    async (when) => {
      const { api, admin, invite, accept, earlierId, id } = await start();
      api.shards.formedForLevel = 9;
      const load = async () =>
        admin.importLinks({ body: { links: [{ url, code: 'old', creatorId: `user:${earlierId}` }] } });
      if (when === 'before') await load();
      const ann = await accept(await invite());
      if (when === 'after') await load();
      expect(await ann.getSession()).toMatchObject({ userId: id });
      expect(await statusOf(ann.getLink({ code: 'old' }))).toBe(200);
      await admin.deleteUser({ id: earlierId });
      const successor = await invite();
      expect(await statusOf((await accept(successor)).getLink({ code: 'old' }))).toBe(404);
      expect(await admin.getUser({ id: successor.userId })).not.toHaveProperty('formerIds');
    },
  );
});

describe('shared reports', () => {
  test('are listed by a transfer of all links, and move when it is repeated with --move-reports', async () => {
    const { admin, invite, accept, using, browser, read, run } = await start();
    const ann = await accept(await invite());
    for (const code of ['sale', 'gone']) await ann.createLink({ body: { url, code } });
    const reports = [
      await ann.createSharedReport({ body: { code: 'sale' } }),
      await ann.createSharedReport({ body: { allLinks: true } }),
    ];
    await ann.createSharedReport({ body: { code: 'gone' } });
    await ann.deleteLink({ code: 'gone' });
    const leaked = await ann.createPersonalKey({ body: { name: 'leaked' } });
    const stopped = await using(leaked).createSharedReport({ body: { code: 'sale' } });
    await admin.revokeApiKey({ id: leaked.id });
    const transfer = `link transfer --from ${email} --to archive`;
    const texts = [(await run(`${transfer} --dry-run`)).out, (await run(transfer)).err];
    for (const text of texts) expect(text.match(/\b[0-9a-f]{16}\b/g)).toEqual(reports.map(({ id }) => id).toSorted());
    expect((await run(`${transfer} --move-reports`)).exitCode).toBe(0);
    for (const { token } of reports)
      expect(await statusOf(browser().readSharedReport({ codes: ['sale'], body: { token } }))).toBe(200);
    expect(await read(stopped)).toBe(404);
  });

  test('fail a transfer with --move-reports if their link belongs to a third owner', async () => {
    const { admin, invite, accept, run } = await start();
    const ann = await accept(await invite());
    const { code } = await ann.createLink({ body: { url } });
    const ofLink = await ann.createSharedReport({ body: { code } });
    await admin.transferLink({ body: { code, creatorId: 'bob' } });
    expect(await run(`link transfer --from ${email} --to archive --move-reports`)).toMatchObject({
      exitCode: 1,
      err: expect.stringContaining(ofLink.id),
    });
  });
});

test('a merge changes only the creators of a domain whose root URL is banned', async () => {
  const { admin, invite, id } = await start();
  await invite();
  const body = {
    rootUrl: 'https://bad.example/',
    aliases: ['www.go.example'],
    reservedCodes: ['hr'],
    previewPage: true,
  };
  await admin.putDomain({ domain: 'go.example', body: { ...body, creators: [email] } });
  await admin.putBan({ kind: 'host', value: 'bad.example' });
  await admin.mergeUser({ id, body: { from: email } });
  expect((await admin.listDomains()).domains.at(-1)).toMatchObject({ ...body, creators: [`user:${id}`] });
});

test('an administrator’s team key and webhook are named when they lose that access', async () => {
  const { admin, invite, accept, deactivate, run, id } = await start();
  const ann = await accept(await invite('admin'));
  await admin.setTeam({ name: 'sales', body: { members: [id] } });
  const key = await ann.createApiKey({ body: { name: 'crm', role: 'member', creatorId: 'team:sales' } });
  const webhook = await ann.createWebhook({ body: { url } });
  expect((await run(`user update ${id} --remove-teams sales`)).err).toContain(key.id);
  expect((await run('user list')).err).toBe('');
  await deactivate();
  for (const line of ['user list', `user delete ${id}`]) expect((await run(line)).err).toContain(webhook.id);
});

test('a key that was detached from a deleted account is not adopted, and a new key at its address names it', async () => {
  const { admin, singleSignOn, addPerson, using } = await start();
  const { userId: id = '' } = await (await singleSignOn()).getSession();
  const key = await addPerson();
  await admin.updateApiKey({ id: key.id, body: { application: true } });
  const { code } = await using(key).createLink({ body: { url } });
  await admin.deleteUser({ id });
  await admin.inviteUser({ body: { email, role: 'member', adopt: true } });
  expect(await statusOf(using(key).getLink({ code }))).toBe(404);
  expect((await addPerson()).warnings?.join()).toContain(key.id);
});

test.each(['invitation', 'single sign-on'])(
  'a successor’s %s does not take an owner ID that a leaver’s application key has',
  async (method) => {
    const { admin, addPerson, adminKey, invite, accept, singleSignOn, id } = await start();
    await addPerson();
    await adminKey(email, true);
    await admin.deleteUser({ id });
    await admin.revokeApiKey({ id: (await addPerson()).id });
    const successor = method === 'invitation' ? await accept(await invite()) : await singleSignOn();
    expect((await successor.getSession()).creatorId).toMatch(/^user:/);
  },
);

describe('an application key for a plain address', () => {
  test.for([
    ['deleted', 'adoption'],
    ['deleted', 'a revoked key'],
    ['renamed', 'adoption'],
    ['renamed', 'a revoked key'],
  ])('does not pass from a %s account to a successor through %s', async ([fate, way]) => {
    const { admin, addPerson, using, accept, singleSignOn } = await start();
    // A deletion also covers a key that is older than its person.
    if (fate === 'renamed') await singleSignOn();
    const body = { name: 'left', role: 'member', creatorId: email, application: true } as const;
    const key = using(await admin.createApiKey({ body }));
    await key.createLink({ body: { url } });
    const { userId: id = '' } = await (await singleSignOn()).getSession();
    await (fate === 'deleted' ? admin.deleteUser({ id }) : singleSignOn({ email: 'lee@example.com' }));
    if (way === 'a revoked key') await admin.revokeApiKey({ id: (await addPerson()).id });
    const adopt = way === 'adoption' || undefined;
    const successor = await accept(await admin.inviteUser({ body: { email, role: 'member', adopt } }));
    const { code } = await successor.createLink({ body: { url } });
    expect(await statusOf(key.getLink({ code }))).toBe(404);
  });

  test.for(['adopts', 'merges'])('keeps its links if the first person there %s them', async (way) => {
    const { admin, using, id } = await start();
    const body = { name: 'importer', role: 'member', creatorId: email, application: true } as const;
    const key = using(await admin.createApiKey({ body }));
    const { code } = await key.createLink({ body: { url } });
    await admin.inviteUser({ body: { email, role: 'member', adopt: way === 'adopts' } });
    if (way === 'merges') await admin.mergeUser({ id, body: { from: email } });
    expect(await statusOf(key.getLink({ code }))).toBe(200);
  });
});

test('a new address key names the application key of a leaver who began with single sign-on', async () => {
  const { admin, addPerson, adminKey, singleSignOn } = await start();
  const { userId: id = '' } = await (await singleSignOn()).getSession();
  const [left, revoked] = [await adminKey(email, true), await adminKey(email, true)];
  await admin.revokeApiKey({ id: revoked.id });
  await admin.deleteUser({ id });
  await addPerson();
  const { warnings = [] } = await addPerson();
  expect(warnings.filter((text) => text.includes('API key'))).toEqual([expect.stringContaining(left.id)]);
});

test('user list warns when its JSON omits key holders', async () => {
  const { addPerson, run } = await start();
  await addPerson();
  expect((await run('user list --output json')).err).toContain('omitted 1 key holder');
  expect((await run('user list --output json --key-holders')).err).toBe('');
});

test('names stay as typed if the caller may not resolve them, but other errors are passed on', async () => {
  const { admin, using } = await start();
  const page = using(await admin.issueToken({ body: { grants: ['write links=all'] } }));
  const names = ['x'.repeat(2000), email];
  const resolve = async (client: typeof admin) =>
    (await new OwnerResolver(client).resolve(names, 'verified')).map(({ creatorId }) => creatorId);
  expect(await resolve(page)).toEqual(names);
  const error = new ShortlinkError('invalid', { status: 422, kind: 'invalid', field: undefined, isRetryable: false });
  await expect(resolve({ ...admin, resolveOwners: async () => Promise.reject(error) })).rejects.toBe(error);
});
