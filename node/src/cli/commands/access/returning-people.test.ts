// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// The commands that the guide and `user list` recommend work as they are printed.
import { expect, test } from 'vitest';
import { adminToken } from '../../../servers/testing/api-fixture.ts';
import { email, rolesOf, startPeople, statusOf } from '../../../servers/testing/people-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';

const url = 'https://example.com/';
const options = { deadlineMs: Infinity };

async function start() {
  const people = await startPeople();
  const run = async (line: string) =>
    runCli(line.split(' '), { SHORTLINK_API: people.api.origin, SHORTLINK_TOKEN: adminToken });
  return { ...people, run };
}

test.for(['single sign-on', 'an invitation'])(
  'a new account beside a leaver who had %s is advised to transfer and delete',
  async (method) => {
    const { api, admin, accept, invite, singleSignOn, run } = await start();
    const former = await (method === 'an invitation' ? accept(await invite()) : singleSignOn());
    const { code } = await former.createLink({ body: { url } });
    const rehire = await singleSignOn({ email_verified: undefined }, 'new');
    await api.scimUsers.create({ userName: 'new', externalId: 'new' }, options);
    await api.scimUsers.create({ userName: email, externalId: 'ann', active: false }, options);
    const { err } = await run('user list');
    expect(err).not.toContain('merge');
    const commands = [...err.matchAll(/shortlink ([^,\n]+)/g)].map((match) => String(match[1]));
    expect(commands).toHaveLength(2);
    for (const line of commands) expect(await run(line)).toMatchObject({ exitCode: 0 });
    expect(await statusOf(rehire.getLink({ code }))).toBe(200);
    expect((await admin.listUsers()).users).toHaveLength(1);
  },
);

test('a transfer from a person’s address prints no warning', async () => {
  const { admin, accept, invite, run } = await start();
  await (await accept(await invite())).createLink({ body: { url } });
  await admin.setTeam({ name: 'marketing', body: {} });
  const line = `link transfer --from ${email} --to team:marketing`;
  expect(await run(`${line} --dry-run`)).toMatchObject({ exitCode: 0, err: '' });
  expect(await run(line)).toMatchObject({ out: expect.stringContaining('transferred 1 link'), err: '' });
});

test('the links of a deleted team can be transferred, and then its reports', async () => {
  const { admin, run } = await start();
  await admin.setTeam({ name: 'gone', body: {} });
  await admin.createLinks({ body: { links: Array.from({ length: 321 }, () => ({ url, creatorId: 'team:gone' })) } });
  await admin.createSharedReport({ body: { allLinks: true, creatorId: 'team:gone' } });
  await admin.deleteTeam({ name: 'gone' });
  const transfer = 'link transfer --from team:gone --to archive';
  expect((await run(transfer)).out).toContain('transferred 321 links');
  expect((await run(`${transfer} --move-reports`)).out).toContain('moved and took over');
  expect(await run(transfer)).toMatchObject({ exitCode: 2, err: expect.stringContaining('matches no team') });
});

test('an invited person changes their address with a second invitation and a merge', async () => {
  const { admin, accept, invite, run, using, id } = await start();
  const former = await accept(await invite('editor'));
  const { code } = await former.createLink({ body: { url } });
  const key = using(await former.createPersonalKey({ body: { name: 'laptop' } }));
  const { out } = await run('user invite lee@example.com --name Ann --role editor --output json');
  expect(await run(`user merge ${id} --into lee@example.com --yes`)).toMatchObject({ exitCode: 0 });
  const ann = await accept(JSON.parse(out) as { token: string });
  expect(await rolesOf(former, key, ann)).toEqual([401, 'editor', 'editor']);
  expect((await admin.listLinks({ creatorId: 'person:lee@example.com' })).links).toMatchObject([{ code }]);
  expect((await admin.listUsers()).users).toMatchObject([{ email: 'lee@example.com' }]);
});
