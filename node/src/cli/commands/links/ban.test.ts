// SPDX-License-Identifier: Apache-2.0
import type { Methods } from '@shortlink/client/api.gen.ts';
import { addBan, banPreviewMs } from '@shortlink/client/block-links.ts';
import { exitCodes } from '@shortlink/common/cli/exit-codes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { adminToken, startApi } from '../../../servers/testing/api-fixture.ts';
import type { ApiFixture } from '../../../servers/testing/api-fixture.ts';
import { signedIn } from '../../../servers/testing/signed-in.ts';
import { servedDomains } from '../../../services/links/bans/domain-destinations.ts';
import { migrateKeys } from '../../../services/people/key-migration.ts';
import { currentMap } from '../../../services/shared/find-shard.ts';
import { runCli } from '../../testing/fake-io.ts';

const url = 'https://example.org/';
const call = { deadlineMs: Infinity };
let api: ApiFixture;

beforeEach(async () => {
  api = await startApi();
  // A single node needs no time to learn of a ban.
  const { setTimeout: real } = globalThis;
  vi.spyOn(globalThis, 'setTimeout').mockImplementation((task, ms, ...rest) =>
    real(task, ms === 2000 ? 0 : ms, ...rest),
  );
});
afterEach(async () => {
  vi.restoreAllMocks();
  await api.server.close();
});

/** With a `reply`, the command runs as if in a terminal. */
async function run(line: string, reply?: string): ReturnType<typeof runCli> {
  return runCli(
    line.split(' '),
    { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken },
    reply === undefined ? undefined : async () => reply,
  );
}

test('an email address bans the user and the creator ID, and lifts both bans', async () => {
  const { id } = await signedIn(api, 'eve', ['editors']);
  await api.links.create({ url, code: 'by-key', creatorId: 'eve@example.com' }, call);
  await api.links.create({ url, code: 'by-user', creatorId: `user:${id}` }, call);
  expect(JSON.parse((await run('ban add owner eve@example.com --output json')).out)).toMatchObject({
    value: `user:${id}`,
    values: [`user:${id}`, 'eve@example.com'],
    codes: ['by-key', 'by-user'],
  });
  expect((await run('ban remove owner eve@example.com --unblock')).out).toContain('unblocked 2 links');
  expect(currentMap(api.shards).bans ?? []).toEqual([]);
  expect((await run('ban remove owner eve@example.com')).exitCode).toBe(exitCodes.notFound.code);
});

test('the ban of an address needs a person or links, and can be lifted after a sign-in', async () => {
  expect((await run('ban add owner eve@example.com')).exitCode).toBe(exitCodes.usage.code);
  await api.links.create({ url, code: 'early', creatorId: 'eve@example.com' }, call);
  expect((await run('ban add owner eve@example.com')).err).toContain('does not cover a person who signs in');
  const { id } = await signedIn(api, 'eve', ['editors']);
  await api.links.create({ url, code: 'abuse', creatorId: `user:${id}` }, call);
  await api.links.setBlocked('abuse', true, call);
  expect((await run('ban remove owner eve@example.com --unblock')).out).toBe(
    'early\nlifted the ban of the owner eve@example.com; unblocked 1 link',
  );
});

test('a host ban names the domains that redirect there, and suspends those destinations until it is lifted', async () => {
  await run(`domain add brand.example --root-url ${url} --not-found-url https://www.bad.example/`);
  const served = () => servedDomains(currentMap(api.shards));
  const exported = async () =>
    Buffer.from((await run('export --format nginx --domain brand.example')).outBytes).toString();
  for (const flag of ['--dry-run', '--keep-links'])
    expect((await run(`ban add host *.bad.example ${flag}`)).err).toContain('the domain brand.example');
  expect(served()).toMatchObject([{ rootUrl: url, notFoundUrl: undefined }]);
  expect(await exported()).not.toContain('bad.example');
  await run('ban remove host *.bad.example');
  expect(served()).toMatchObject([{ notFoundUrl: 'https://www.bad.example/' }]);
  expect(await exported()).toContain('bad.example');
});

test('in a terminal, a ban and its removal show their links, and only the URL of a page needs confirmation', async () => {
  for (let i = 0; i < 8; i++) await api.links.create({ url, code: `a${i}` }, call);
  await run('link block a7');
  const declined = await run(`ban add host ${url}phish`, '');
  expect(declined.err).toMatch(/whole host[^]*host example.org, and blocks 7 links.\n {2}a0 {2}https[^]*and 2 more/);
  expect([declined.exitCode, currentMap(api.shards).bans]).toEqual([exitCodes.failed.code, undefined]);
  expect((await run('ban add host example.org', 'n')).out).toContain('blocked 7 links');
  expect((await run(`ban add host ${url}phish`, 'y')).exitCode).toBe(0);
  const lift = 'ban remove host example.org --unblock';
  expect((await run(`${lift} --dry-run`)).out).toContain('would unblock 7 links');
  expect(currentMap(api.shards).bans).toHaveLength(1);
  const lifted = await run(lift, 'n');
  expect(lifted.err).toMatch(/unblocks 7 links[^]*Skipping 1 link blocked individually/);
  expect(lifted.out).toContain('unblocked 7 links');
  expect((await run(`ban add host ${url}phish --yes`, 'n')).out).toContain('blocked 7 links');
});

test('lifting a ban lists the blocks without a cause, and reverts them once they are confirmed', async () => {
  // An imported block is stored without a cause.
  const body = { links: [{ url, code: 'old', blocked: true }] };
  await api.request('POST', '/api/v1/links:import', { token: adminToken, body });
  await run('ban add host example.org');
  const lift = 'ban remove host example.org --unblock';
  expect(await run(`${lift} --fail-unconfirmed`)).toMatchObject({
    exitCode: 4,
    err: expect.stringContaining(`another reason:\n  old  ${url}`),
  });
  expect(await run(lift)).toMatchObject({
    exitCode: 0,
    out: expect.stringContaining('unblocked 0 links'),
  });
  expect(await run(`${lift} --include-unconfirmed`)).toMatchObject({
    exitCode: 0,
    out: expect.stringContaining('unblocked 1 link'),
  });
});

test('a ban stops its links unless --keep-links is given, which a node of release 0.11 does not know', async () => {
  await run('ban add host a.example');
  await run('ban add host b.example --keep-links');
  expect((await run('ban list')).out).toMatch(/a\.example .*(?:true|yes)\n.*b\.example .*(?:false|no)$/);
  const ban = { kind: 'host', value: 'c.example' } as const;
  const rejection = new ServiceError('invalid', 'unknown parameter', { field: 'keepLinks', reason: 'unknownField' });
  const putBan = vi.fn<Methods['putBan']>().mockRejectedValueOnce(rejection).mockResolvedValue(ban);
  await addBan({ putBan }, ban, true);
  expect(putBan.mock.calls).toEqual([[{ ...ban, keepLinks: true }], [ban]]);
});

test('a preview that takes long ends early, and says that its count is incomplete', async () => {
  await api.links.createBatch(
    Array.from({ length: 201 }, () => ({ url })),
    call,
  );
  let nowMs = Date.now();
  const { blockMatching } = api.bans;
  vi.spyOn(Date, 'now').mockImplementation(() => nowMs);
  vi.spyOn(api.bans, 'blockMatching').mockImplementation(async (...request) => {
    nowMs += banPreviewMs;
    return blockMatching(...request);
  });
  expect(await run('ban add host example.org', 'y')).toMatchObject({
    err: expect.stringContaining('blocks at least 200 links'),
    out: expect.stringContaining('blocked 201 links'),
  });
});

function bannedValues(): readonly string[] {
  return (currentMap(api.shards).bans ?? []).map(({ value }) => value).toSorted();
}

test.each(['address', 'ID'])('a ban by %s covers every spelling in a person’s keys, and lifts them all', async (by) => {
  const spellings = ['EVE@example.com', 'Eve@example.com', 'eve@example.com'];
  for (const creatorId of [...spellings, 'steve@example.com']) {
    const { key } = await api.apiKeys.create({ name: 'Eve', role: 'member', creatorId }, call);
    await api.links.create({ url, creatorId }, call);
    if (creatorId === spellings[0]) await api.apiKeys.revoke(key.id, call);
  }
  await migrateKeys(api, () => call);
  const owner = by === 'ID' ? `user:${api.users.idOfAddress('eve@example.com')}` : 'eve@example.com';
  expect(await run(`ban add owner ${owner}`)).toMatchObject({ out: expect.stringContaining('3 links'), err: '' });
  expect(bannedValues()).toEqual(spellings);
  // The record of the revoked key expires.
  api.shards.nowMs += 31 * 86_400_000;
  expect((await run(`ban remove owner ${owner} --unblock`)).out).toContain('unblocked 3 links');
  expect(bannedValues()).toEqual([]);
});

test('the ban of an account that only claims an address names the invited entry, without banning it', async () => {
  await run('user invite eve@example.com');
  const other = `user:${api.users.idOfAddress('eve@example.com', 1)}`;
  const { id } = await signedIn(api, 'eve', ['editors']);
  for (const flag of ['--dry-run', '--keep-links'])
    expect((await run(`ban add owner user:${id} ${flag}`)).err).toContain(`does not cover ${other},`);
  expect(bannedValues()).toEqual([`user:${id}`]);
  expect((await run(`ban add owner ${other} --keep-links`)).err).toBe('');
  expect(bannedValues()).toEqual([`user:${id}`, other].toSorted());
});
