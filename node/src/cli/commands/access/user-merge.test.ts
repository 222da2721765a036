// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { exitCodes } from '@shortlink/common/cli/exit-codes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test, vi } from 'vitest';
import { adminToken } from '../../../servers/testing/api-fixture.ts';
import { email, startPeople } from '../../../servers/testing/people-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';

const url = 'https://example.com/';

async function start() {
  const people = await startPeople();
  const env = { SHORTLINK_API: people.api.origin, SHORTLINK_TOKEN: adminToken };
  const run = async (line: string, reply?: string) =>
    runCli(line.split(' '), env, reply === undefined ? undefined : async () => reply);
  return { ...people, run };
}

/** Invites a person, who then signs in through a provider that does not verify addresses. */
async function startWithDuplicate() {
  const people = await start();
  const { userId: older } = await people.invite();
  people.api.shards.nowMs += 1000;
  const browser = await people.singleSignOn({ email_verified: undefined });
  return { ...people, older, newer: String((await browser.getSession()).userId) };
}

test('user merge shows a preview, needs confirmation, and continues after an interruption', async () => {
  const { api, admin, run, older, newer } = await startWithDuplicate();
  await admin.createLinks({
    body: { links: Array.from({ length: 450 }, () => ({ url, creatorId: `user:${newer}` })) },
  });
  expect((await run(`user merge ${email} --dry-run`)).out).toMatch(
    new RegExp(`${newer}.* into .*${older}.*\\nIt moves 450 links`),
  );
  expect((await run(`user merge ${email}`)).exitCode).toBe(exitCodes.usage.code);
  expect((await run(`user merge ${email}`, 'n')).err).toContain('nothing was changed');
  expect((await run('user list')).err).toContain('share an address');

  const merge = api.owners.merge.bind(api.owners);
  vi.spyOn(api.owners, 'merge')
    .mockImplementationOnce(merge)
    .mockImplementationOnce(merge)
    .mockRejectedValueOnce(new ServiceError('conflict', 'interrupted'));
  expect((await run(`user merge ${email}`, 'y')).exitCode).toBe(exitCodes.conflict.code);
  expect((await run('user list')).err).toContain(`user merge ${newer} --into ${older}`);
  expect((await run(`user merge ${email} --yes`)).exitCode).toBe(0);
  expect((await admin.listLinks({ creatorId: `user:${older}`, limit: 1000 })).links).toHaveLength(450);
  expect((await run('user list')).err).toBe('');
  expect((await run(`user merge ${email} --yes`)).out).toContain('moved 0 links');
});

test('user merge moves what it can, names the other links, and fails unless they are deleted', async () => {
  const { admin, run, older, newer } = await startWithDuplicate();
  await admin.createLink({ body: { url, code: 'kept', creatorId: `user:${older}`, externalId: 'rival' } });
  for (const code of ['free', 'rival', 'blocked', 'deleted'])
    await admin.createLink({ body: { url, code, creatorId: `user:${newer}`, externalId: code } });
  await admin.blockLink({ body: { code: 'blocked' } });
  await admin.deleteLink({ code: 'deleted' });
  const merge = `user merge ${newer} --into ${older} --yes`;
  const { exitCode, out, err } = await run(merge);
  expect([exitCode, out]).toEqual([exitCodes.failed.code, expect.stringContaining('moved 1 link')]);
  for (const text of ['cannot transfer rival: ', 'cannot transfer blocked: ', 'transfer them: deleted', 'user merge'])
    expect(err).toContain(text);
  await admin.unblockLink({ body: { code: 'blocked' } });
  await admin.updateLink({ code: 'rival', body: { externalId: 'other' } });
  expect(await run(merge)).toMatchObject({ exitCode: 0, out: expect.stringContaining('moved 2 links') });
});

test.for(['disable', 'delete', 'sign-out', 'update --role viewer'])(
  'user %s names the duplicate that keeps its access',
  async (command) => {
    const { run, older, newer } = await startWithDuplicate();
    expect(await run(`user ${command} ${older}`)).toMatchObject({ exitCode: 0, err: expect.stringContaining(newer) });
  },
);

test('an invitation adopts the links of its address on request, or prints the command that does', async () => {
  const { api, run } = await start();
  for (const name of ['ann', 'bob'])
    await api.links.create({ url, code: `${name}1`, creatorId: `${name}@example.com` }, { deadlineMs: Infinity });
  expect((await run('user invite bob@example.com --adopt')).err).toContain('they get 1 link');
  const command = /shortlink (user merge .*)/.exec((await run(`user invite ${email}`)).err)?.[1];
  expect((await run(`${command} --yes`)).out).toContain('moved 1 link');
  for (const name of ['ann', 'bob'])
    expect((await run(`link list --creator-id person:${name}@example.com`)).out).toContain(`${name}1`);
});

test('user merge takes the address of another user for that user', async () => {
  const { run, admin, invite } = await start();
  const { userId } = await invite();
  await run('user invite lee@example.com');
  expect((await run(`user merge lee@example.com --into ${email} --yes`)).exitCode).toBe(0);
  expect((await admin.listUsers({})).users).toMatchObject([{ id: userId }]);
});

test('an export of an address that has links of its own warns once', async () => {
  const length = 101;
  const { api, run, admin, invite } = await start();
  await invite();
  for (let i = 0; i < length; i++) await api.links.create({ url, creatorId: email }, { deadlineMs: Infinity });
  expect(await admin.exportLinks({ creatorId: email })).toMatchObject({
    links: { length },
    warnings: [expect.stringContaining('links of its own')],
  });
  for (const command of ['export', 'export --format csv'])
    expect((await run(`${command} --creator-id ${email}`)).err.match(/links of its own/g)).toHaveLength(1);
});

test('person: names its holder, not someone with that display name', async () => {
  const { run, admin, invite, singleSignOn } = await start();
  const { userId } = await invite();
  await singleSignOn({ name: `person:${email}`, email: 'eve@example.com' }, 'eve');
  await run(`link create ${url} --code one`);
  await run(`link transfer one --to person:${email}`);
  expect(await admin.getLink({ code: 'one' })).toMatchObject({ creatorId: `user:${userId}` });
  expect((await run(`ban add owner person:${email} --dry-run`)).out).toContain(
    `the owner user:${userId}, and block 1 link`,
  );
  expect((await run(`user disable ${email}`)).out).toContain(userId);
});

test('offboarding keeps the key of an application', async () => {
  const { run, invite, addPerson } = await start();
  await invite('editor');
  const { id } = await addPerson('viewer');
  await run(`api-key create newsletter --role editor --creator-id ${email} --application`);
  await run(`api-key detach ${id}`);
  await run(`user delete ${email}`);
  expect((await run('api-key list')).out.match(/active/g)).toHaveLength(2);
});

test('user invite requires a role for someone whose provider is gone, and keeps their ID', async () => {
  const { api, run, accept } = await start();
  const profile = { issuer: 'https://former.example.com', subject: 'ann', name: 'Ann', email, groups: [] };
  const { id } = await api.users.record(profile, { deadlineMs: Infinity });
  expect(await run(`user invite ${email}`)).toMatchObject({ out: '', err: expect.stringContaining('--role') });
  const { out } = await run(`user invite ${email} --role editor --name Anne --output json`);
  expect((await run('user list')).out).toContain('Anne');
  const browser = await accept(JSON.parse(out) as { token: string });
  expect(await browser.getSession()).toMatchObject({ userId: id, role: 'editor' });
});

test('a transfer counts each link once if user:ID is not the owner ID', async () => {
  const { run, using, addPerson, id } = await start();
  await using(await addPerson()).createLink({ body: { url } });
  expect((await run(`link transfer --from user:${id} --to archive --dry-run`)).out).toContain('transfer 1 link ');
});

test.each(['--dry-run', '--keep-links', '--yes'])(
  'ban add %s lists a merged person and their links once',
  async (flag) => {
    const { admin, run, older, newer } = await startWithDuplicate();
    await admin.createLink({ body: { url, code: 'one', creatorId: `user:${newer}` } });
    await admin.mergeUser({ id: older, body: { from: newer } });
    expect(JSON.parse((await run(`ban add owner user:${older} ${flag} --output json`)).out)).toMatchObject({
      values: [`user:${older}`],
      codes: flag === '--keep-links' ? [] : ['one'],
    });
  },
);
