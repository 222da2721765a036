// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// The next person at an address that SCIM has taken from a person.
import { defined } from '@shortlink/common/assert.ts';
import { expect, test } from 'vitest';
import { adminToken } from '../../../servers/testing/api-fixture.ts';
import { email, rolesOf, startPeople, statusOf } from '../../../servers/testing/people-fixture.ts';
import type { People } from '../../../servers/testing/people-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';

const url = 'https://example.com/';
const options = { deadlineMs: Infinity };

async function startRenamed(method: string) {
  const people = await startPeople();
  const { api, accept, invite, using, addPerson } = people;
  const ann = await (method === 'single sign-on'
    ? people.singleSignOn()
    : method === 'a key'
      ? using(await addPerson())
      : accept(await invite()));
  const { code } = await ann.createLink({ body: { url } });
  const account = await api.scimUsers.create({ userName: email, externalId: 'ann' }, options);
  const rename = async (userName: string) => api.scimUsers.update(account.id, (old) => ({ ...old, userName }), options);
  await rename('lee@example.com');
  if (method === 'a stored person without isEmailConfirmed')
    await api.users.modify(people.id, options, (user) => ({ ...defined(user, 'Ann'), isEmailConfirmed: undefined }));
  const run = async (line: string) =>
    runCli(line.split(' '), { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken });
  return { ...people, ann, code, run, rename };
}

const methods = ['an invitation', 'a key', 'a stored person without isEmailConfirmed'];

test.for(methods)('user invite does not sign a successor in as a person who began with %s', async (method) => {
  const { admin, accept, run, code, id } = await startRenamed(method);
  const inviteAs = async (name: string) => {
    const { out, err } = await run(`user invite ${name} --output json`);
    return { client: await accept(JSON.parse(out) as { token: string }), err };
  };
  const [first, again] = [await inviteAs(email), await inviteAs(email)];
  expect(await statusOf(first.client.getLink({ code }))).toBe(404);
  const { userId, creatorId } = await first.client.getSession();
  expect(await again.client.getSession()).toMatchObject({ userId });
  expect(await admin.createLink({ body: { url, creatorId: `person:${email}` } })).toMatchObject({ creatorId });
  const own = await inviteAs(id);
  expect(await statusOf(own.client.getLink({ code }))).toBe(200);
  expect(own.err).toContain(`no longer has the address ${email}`);
});

test.for([...methods, 'single sign-on'])(
  'both addresses select a renamed person who began with %s, with a warning',
  async (method) => {
    const { admin, ann, using, code } = await startRenamed(method);
    const { creatorId } = await ann.getSession();
    const warnings = [expect.stringContaining(`no longer has the address ${email}`)];
    for (const name of [`person:${email}`, 'person:lee@example.com']) {
      const team = await admin.setTeam({ name: 'sales', body: { members: [name] } });
      expect(team).toMatchObject({ members: [creatorId], warnings });
      expect(await admin.createLink({ body: { url, creatorId: name } })).toMatchObject({ creatorId, warnings });
      expect((await admin.listLinks({ creatorId: name })).links.map((link) => link.code)).toContain(code);
    }
    expect((await admin.resolveOwners({ name: [email], matching: 'verified' })).owners).toMatchObject([{ creatorId }]);

    const keyFor = async (address: string) =>
      admin.createApiKey({ body: { name: 'laptop', role: 'member', creatorId: `person:${address}` } });
    const key = await keyFor(email);
    expect(key.warnings?.join()).toContain(`no longer has the address ${email}`);
    expect(await statusOf(using(key).getLink({ code }))).toBe(200);
    expect(await statusOf(using(await keyFor('lee@example.com')).getLink({ code }))).toBe(404);
  },
);

test('an address of several people does not fail a list, but fails a transfer', async () => {
  const { admin, invite, singleSignOn } = await startPeople();
  await invite();
  await singleSignOn({ email_verified: undefined });
  const { userId } = await admin.inviteUser({ body: { email: 'bob@example.com', role: 'member' } });
  const names = ['person:bob@example.com', `person:${email}`];
  const applied = [`user:${userId}`, `person:${email}`];
  const warnings = [expect.stringMatching(/matches several people .* specify one of them, or merge them/)];
  await admin.setTeam({ name: 'sales', body: { members: ['leaver'] } });
  expect(await admin.setTeam({ name: 'sales', body: { members: names } })).toMatchObject({
    members: applied,
    warnings,
  });
  const domain = await admin.putDomain({ domain: 'brand.example', body: { creators: names } });
  expect(domain).toMatchObject({ creators: applied, warnings: expect.arrayContaining(warnings) });
  const { code } = await admin.createLink({ body: { url } });
  expect(await statusOf(admin.transferLink({ body: { code, creatorId: `person:${email}` } }))).toBe(409);
});

test.for([...methods, 'single sign-on'])(
  'a former address does not select a person who began with %s once another account has it',
  async (method) => {
    const { api, admin, using, run, code } = await startRenamed(method);
    await api.scimUsers.create({ userName: 'next', externalId: 'next', emails: [{ value: email }] }, options);
    const key = await admin.createApiKey({ body: { name: 'next', role: 'member', creatorId: `person:${email}` } });
    expect(await statusOf(using(key).getLink({ code }))).toBe(404);
    expect(key.warnings?.join()).toContain('matches no person');
    expect(await run(`user disable ${email}`)).toMatchObject({ exitCode: 0 });
  },
);

test('a transfer to an address selects its successor, and names the person whose owner ID it is', async () => {
  const { admin, invite, singleSignOn, run, id } = await startRenamed('a key');
  const { userId: from = '' } = await (await singleSignOn({ email: 'lee@example.com' })).getSession();
  await admin.mergeUser({ id, body: { from } });
  const { userId } = await invite();
  const { code } = await admin.createLink({ body: { url } });
  const { err } = await run(`link transfer ${code} --to ${email}`);
  expect(await admin.getLink({ code })).toMatchObject({ creatorId: `user:${userId}` });
  expect(err).toContain(`it is also a creator ID of lee@example.com (person:${id})`);
});

test.for(['a key', 'an invitation'])(
  'an address selects a successor with %s while the renamed person is still listed under it',
  async (method) => {
    const { admin, accept, invite, using, addPerson, run, ann } = await startRenamed('single sign-on');
    const successor = method === 'a key' ? using(await addPerson()) : await accept(await invite());
    const { code } = await admin.createLink({ body: { url } });
    expect(await run(`link transfer ${code} --to ${email}`)).toMatchObject({ exitCode: 0 });
    expect(await statusOf(successor.getLink({ code }))).toBe(200);
    expect(await run(`user disable ${email}`)).toMatchObject({ exitCode: 0 });
    expect(await rolesOf(ann, successor)).toEqual(['member', 401]);
  },
);

test('the preview of a merge warns that a successor may be someone else', async () => {
  const { invite, run } = await startRenamed('an invitation');
  const { userId } = await invite();
  expect((await run(`user merge ${email} --dry-run`)).err).toContain(`(user:${userId}) may be someone else`);
});

test.for(methods)('a second rename frees the intermediate address of a person who began with %s', async (method) => {
  const people = await startRenamed(method);
  const { api, admin, rename } = people;
  await rename('kim');
  await api.scimUsers.create({ userName: 'lee@example.com', externalId: 'next', active: false }, options);
  const [ann] = (await admin.listUsers()).users;
  expect([ann?.emailOutdated, ann?.deactivated]).toEqual([true, undefined]);
});

async function hasAddress({ admin }: People): Promise<boolean> {
  const { owners } = await admin.resolveOwners({ name: [`person:${email}`], matching: 'all' });
  return owners.some(({ creatorId, problem }) => creatorId.startsWith('user:') && problem === undefined);
}

test.for(['an invitation', 'single sign-on'])(
  'a person with %s can regain an address, and lose it again',
  async (method) => {
    const people = await startRenamed(method);
    await people.rename(email);
    expect(await hasAddress(people)).toBe(true);
    await people.rename('kim@example.com');
    expect(await hasAddress(people)).toBe(false);
  },
);

test.for([true, false])(
  'a merge and a deactivation do not change who has an address (renamed: %s)',
  async (isRenamed) => {
    const people = isRenamed ? await startRenamed('an invitation') : await startPeople();
    const { api, admin, invite, id } = people;
    if (!isRenamed) await invite();
    const { userId: from } = await admin.inviteUser({ body: { email: 'private@example.com', role: 'member' } });
    await admin.mergeUser({ id, body: { from } });
    await api.scimUsers.create({ userName: email, externalId: 'next', active: false }, options);
    expect(await hasAddress(people)).toBe(!isRenamed);
  },
);

test('a key for a former address that is still an owner ID warns whose it is', async () => {
  const { addPerson, id } = await startRenamed('a key');
  expect((await addPerson()).warnings).toEqual([expect.stringContaining(id)]);
});
