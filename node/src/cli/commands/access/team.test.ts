// SPDX-License-Identifier: Apache-2.0
import { exitCodes } from '@shortlink/common/cli/exit-codes.ts';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { adminToken, startApi, userPolicy } from '../../../servers/testing/api-fixture.ts';
import type { ApiFixture } from '../../../servers/testing/api-fixture.ts';
import { signedIn } from '../../../servers/testing/signed-in.ts';
import { signIn } from '../../../services/people/provider-sign-in.ts';
import { runCli } from '../../testing/fake-io.ts';
import type { CliResult } from '../../testing/fake-io.ts';

const url = 'https://example.com/';
const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
let api: ApiFixture;
beforeEach(async () => void (api = await startApi()));
afterEach(async () => api.server.close());

async function run(line: string): Promise<CliResult> {
  return runCli(line.split(' '), { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken });
}

async function codesOf(creatorId: string): Promise<readonly string[]> {
  return (await api.links.list({ creatorId, limit: 100 }, options)).links.map(({ code }) => code);
}

test('team set keeps the members if only groups are given, and team list shows members by name', async () => {
  await signedIn(api, 'ann', ['members']);
  await run('team set ops --member Ann@example.com');
  await run('team set team:ops --group cn=ops,dc=example');
  expect((await run('team list')).out).toMatch(/ops +\S+ +cn=ops,dc=example +ann$/);
  expect((await run('team delete ops')).out).toContain('--from team:ops');
  expect((await run('team delete ops')).exitCode).toBe(exitCodes.notFound.code);
});

test("team set requires --adopt if links already belong to the new team's ID", async () => {
  await api.links.create({ url, creatorId: 'team:ops' }, options);
  const { err, exitCode } = await run('team set ops');
  expect([err, exitCode]).toEqual([expect.stringContaining('confirm with --adopt'), exitCodes.conflict.code]);
  expect((await run('team set ops --adopt')).exitCode).toBe(0);
});

test('a bulk transfer can be rerun after an interruption, and reports the blocked links that it skips', async () => {
  const from = `user:${(await signedIn(api, 'ann', ['members'])).id}`;
  await run('team set ops');
  for (let i = 0; i < 20; i++) await api.links.create({ url, code: `a${i}`, creatorId: from }, options);
  await run('link block a19');
  vi.spyOn(api.links, 'transfer').mockRejectedValueOnce(new Error('crash'));
  expect((await run('link transfer --from ann@example.com --to team:ops')).exitCode).not.toBe(0);
  expect((await run(`link transfer --from ${from} --to team:ops`)).err).toContain('not transferred: a19');
  expect(await codesOf(from)).toEqual(['a19']);
  await run('link unblock a19');
  expect((await run(`link transfer --from ${from} --to team:ops`)).out).toBe('transferred 1 link to team:ops');
  expect(await codesOf('team:ops')).toHaveLength(20);
  expect((await run('link history a0')).out).toMatch(/updated +root +creatorId[^]*created +owner: ann /);
});

test('link transfer rejects invalid argument combinations, and a new owner who does not exist', async () => {
  await api.links.create({ url, code: 'a' }, options);
  await run('team set ops');
  for (const rest of ['a', '--to bob', 'a --from ann --to bob'])
    expect((await run(`link transfer ${rest}`)).exitCode).toBe(exitCodes.usage.code);
  expect((await run('link transfer a --to ops')).err).toContain('for the team, specify team:ops');
  expect((await run('link transfer a --to team:opps')).err).toContain('matches no team');
  expect((await run('link transfer a --to typo@example.com')).err).toContain('matches no person');
});

test("--from EMAIL transfers both the user's links and any link whose creator ID is the email address", async () => {
  const [email, ann] = ['ann@example.com', `user:${(await signedIn(api, 'ann', ['members'])).id}`];
  await api.links.create({ url, code: 'a', creatorId: email }, options);
  expect((await run(`link transfer --from ${email} --to ${email}`)).out).toBe('transferred 1 link to ann');
  expect(await codesOf(ann)).toEqual(['a']);
  await api.links.create({ url, code: 'b', creatorId: email }, options);
  expect((await run(`link transfer --from ${email} --to bob`)).out).toBe('transferred 2 links to bob');
});

test('an unverified email address cannot be used to add a team member or to receive links', async () => {
  const profile = { issuer: userPolicy.issuer, subject: 'eve', name: 'Boss', groups: ['members'] };
  const { user } = await signIn(api, { ...profile, email: 'boss@example.com', isEmailUnverified: true }, 1000);
  await api.links.create({ url, code: 'a' }, options);
  for (const line of ['team set ops --member', 'link transfer a --to'])
    expect((await run(`${line} boss@example.com`)).err).toMatch(new RegExp(`not verified.*person:${user.id}`));
  expect([await api.teams.list(options), await codesOf(`user:${user.id}`)]).toEqual([[], []]);
});

test('if another administrator concurrently removes a member, team set does not add the member back', async () => {
  await run('team set ops --member ann');
  const list = api.teams.list.bind(api.teams);
  vi.spyOn(api.teams, 'list').mockImplementationOnce(async () => {
    const before = await list(options);
    await api.teams.put({ name: 'ops', groups: [], members: [] }, { ...options, checkNew: async () => undefined });
    return before;
  });
  expect((await run('team set ops --group staff')).exitCode).not.toBe(0);
  expect(await list(options)).toMatchObject([{ members: [] }]);
});

test('a bulk transfer moves the other links if the new owner has an external ID, and names the one that stays', async () => {
  for (let i = 0; i < 40; i++)
    await api.links.create({ url, code: `a${i}`, creatorId: 'ann', externalId: `${i}` }, options);
  await api.links.create({ url, code: 'b', creatorId: 'bob', externalId: '20' }, options);
  const line = 'link transfer --from ann --to bob';
  expect((await run(`${line} --dry-run`)).out).toMatch(/would transfer 39 links.*would skip a20, because/s);
  expect(await run(line)).toMatchObject({
    exitCode: exitCodes.failed.code,
    out: 'transferred 39 links to bob',
    err: expect.stringMatching(/cannot transfer a20: .*external ID "20"/),
  });
  expect(await codesOf('ann')).toEqual(['a20']);
});

test('a bulk transfer shows its links in a dry run, and before it starts in a terminal', async () => {
  for (const code of ['a', 'b']) await api.links.create({ url, code, creatorId: 'ann' }, options);
  await run('link block b');
  const line = 'link transfer --from ann --to bob';
  const preview = `This would transfer 1 link to bob.\n  a  ${url}\nIt would skip 1 blocked or deleted link.`;
  expect((await run(`${line} --dry-run`)).out).toBe(preview);
  const env = { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken };
  expect((await runCli(line.split(' '), env, async () => 'no')).err).toContain(preview.replaceAll('would', 'will'));
  expect(await codesOf('bob')).toEqual(['a']);
});
