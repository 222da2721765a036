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
    adminKey: async (creatorId: string) => admin.createApiKey({ body: { name: 'script', role: 'admin', creatorId } }),
    deactivate: async () => api.scimUsers.create({ userName: email, externalId: 'ann', active: false }, options),
  };
}

test('user invite changes nothing for a disabled person, and names both remedies', async () => {
  const { admin, invite, run } = await start();
  await admin.setTeam({ name: 'sales', body: {} });
  await invite();
  await run(`user disable ${email}`);
  expect((await run(`user invite ${email} --role admin --teams sales`)).err).toMatch(/enable them.*or delete them/);
  expect((await admin.listTeams()).teams).toMatchObject([{ members: [] }]);
});

describe('a key', () => {
  test('from an administrator is named at each withdrawal and keeps working', async () => {
    const { admin, invite, accept, using, deactivate, run } = await start();
    const ann = await accept(await invite('admin'));
    const literal = await ann.createApiKey({ body: { name: 'deploy', role: 'admin' } });
    const created = await ann.createApiKey({ body: { name: 'spare', role: 'admin' } });
    const derived = await using(literal).createApiKey({ body: { name: 'derived', role: 'editor' } });
    const named = async (line: string) => {
      const { err } = await run(line);
      return [literal, created, derived].filter((key) => err.includes(key.id));
    };
    expect(await named('user list')).toEqual([]);
    expect(await named(`user update ${email} --role editor`)).toEqual([literal, created]);
    expect(await named('user list')).toEqual([literal, created]);
    expect(await named(`ban add owner ${email}`)).toEqual([literal, created, derived]);
    expect((await deactivate()).remainingKeys).toHaveLength(3);
    await admin.updateApiKey({ id: created.id, body: { application: true } });
    expect(await named('user list')).toEqual([literal, derived]);
    for (const verb of ['disable', 'delete']) expect(await named(`user ${verb} ${email}`)).toEqual([literal, derived]);
    expect(await rolesOf(using(literal), using(created))).toEqual(['admin', 'admin']);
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
});

describe('an account', () => {
  test('stays banned after a deletion', async () => {
    const { invite, singleSignOn, run } = await start();
    await invite();
    await singleSignOn();
    await run(`ban add owner ${email}`);
    await run(`user delete ${email}`);
    await expect((await singleSignOn()).createLink({ body: { url } })).rejects.toThrow('banned');
  });
});

describe('an address', () => {
  test.for([`link transfer --to archive --from ${email}`, `ban add owner ${email}`])(
    'that is one person’s owner ID and has passed to a colleague needs person: in %s',
    async (line) => {
      const { admin, addPerson, singleSignOn, run, id } = await start();
      await addPerson();
      await singleSignOn();
      const first = await singleSignOn({ email: 'lee@example.com' });
      const kept = await first.createLink({ body: { url } });
      const changed = await (await singleSignOn({}, 'second')).createLink({ body: { url } });
      expect((await run(line)).err).toMatch(new RegExp(`matches several people.*${id}`));
      expect((await run(line.replace(email, `person:${email}`))).exitCode).toBe(0);
      expect((await admin.getLink({ code: kept.code })).revision).toBe(kept.revision);
      expect((await admin.getLink({ code: changed.code })).revision).not.toBe(changed.revision);
      expect((await admin.resolveOwners({ name: [email] })).owners[0]?.problem).toContain(changed.creatorId);
    },
  );

  test('of two people gets no key or ban', async () => {
    const { admin, invite, singleSignOn, adminKey, id } = await start();
    await invite();
    const { userId } = await (await singleSignOn({ email_verified: undefined })).getSession();
    const creatorId = `person:${email}`;
    await expect(adminKey(creatorId)).rejects.toThrow(id);
    await expect(admin.putBan({ kind: 'owner', value: creatorId })).rejects.toThrow(userId);
  });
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
  const { api, admin, invite, id } = await start();
  await api.links.create({ url, creatorId: email }, options);
  const body = {
    rootUrl: 'https://bad.example/',
    aliases: ['www.go.example'],
    reservedCodes: ['hr'],
    previewPage: true,
  };
  await admin.putDomain({ domain: 'go.example', body: { ...body, creators: [email] } });
  await invite();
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

test('user list and api-key list name what is suspended, with the remedy', async () => {
  const { api, addPerson, run } = await start();
  const key = await addPerson();
  vi.spyOn(api.users, 'allowsInvitations', 'get').mockReturnValue(false);
  expect(await run('user list')).toMatchObject({
    out: expect.stringContaining('suspended'),
    err: expect.stringMatching(/suspended until .*: Ann/),
  });
  expect((await run('api-key list')).err).toContain(`shortlink api-key detach ${key.id}`);
  expect((await run(`api-key detach ${key.id}`)).out).toContain(`with the creator ID ${email}`);
  expect((await run('api-key list')).err).toBe('');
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
