// SPDX-License-Identifier: Apache-2.0
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { adminToken, startApi } from '../../servers/testing/api-fixture.ts';
import type { ApiFixture } from '../../servers/testing/api-fixture.ts';
import { signedIn } from '../../servers/testing/signed-in.ts';
import { runCli } from '../testing/fake-io.ts';

const url = 'https://example.com/';
const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
let api: ApiFixture;
let ann: string;

beforeAll(async () => {
  api = await startApi({ shortUrlBase: 'https://go.example.com' });
  ann = `user:${(await signedIn(api, 'ann', ['members'])).id}`;
  for (const name of ['marketing', 'sales', 'web-shop']) await run(`team set ${name} --member cleo`);
  for (const creatorId of ['sales', 'billing-app']) await api.links.create({ url, creatorId }, options);
});
afterAll(async () => api.server.close());

async function run(line: string, token = adminToken): ReturnType<typeof runCli> {
  return runCli(line.split(' '), { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: token }, async () => 'y');
}

async function importCsv(text: string, flags = '', token = adminToken): Promise<string> {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'shortlink-owners-'));
  const path = join(directory.path, 'sheet.csv');
  writeFileSync(path, text);
  return (await run(`import ${path} ${flags}`.trim(), token)).out;
}

async function ownerOf(code: string): Promise<string> {
  return (await api.links.get(code, options)).creatorId;
}

test.each([
  'link list --creator-id',
  'link trash --creator-id',
  'link check --creator-id',
  'link transfer --dry-run --to team:sales --from',
  'link transfer --dry-run --from billing-app --to',
  'report update 0123456789abcdef --creator-id',
  'ban add --dry-run owner',
  'domain add brand.example --creator k8s:web/* --creator',
  'team set ops --member',
])('"%s" rejects an address that selects nobody', async (line) => {
  expect(await run(`${line} nobody@example.com`)).toMatchObject({
    exitCode: 2,
    err: expect.stringContaining('"nobody@example.com" matches no person'),
  });
});

test.each(['export', 'link export-clicks'])('%s keeps its file if the team does not exist', async (command) => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'shortlink-owners-'));
  const path = join(directory.path, 'links.csv');
  writeFileSync(path, 'earlier');
  expect(await run(`${command} --out ${path} --creator-id team:nobody`)).toMatchObject({ exitCode: 2 });
  expect(readFileSync(path, 'utf8')).toBe('earlier');
  await api.links.create({ url, creatorId: 'team:former' }, options);
  for (const owner of ['team:sales', 'team:former', 'unused-app'])
    expect(await run(`${command} --out ${path} --creator-id ${owner}`)).toMatchObject({ exitCode: 0 });
});

test.each(['--dry-run', '--move-reports'])(
  'the transfer of one link rejects %s instead of ignoring it',
  async (flag) => {
    const { code } = await api.links.create({ url, creatorId: 'sales' }, options);
    expect((await run(`link transfer ${code} --to team:sales ${flag}`)).err).toContain(`${flag} requires --from`);
    expect(await ownerOf(code)).toBe('sales');
  },
);

test('a flag keeps a free-form creator ID, and suggests a team with that name', async () => {
  expect((await run('link trash --creator-id billing-app')).err).toBe('');
  expect((await run(`link create ${url} --creator-id new-app`)).err).toBe('');
  expect((await run('link list --creator-id SALES')).err).toContain('specify team:sales');
});

test('an import matches teams and addresses, but neither display names nor creator IDs that own links', async () => {
  const names = ['Marketing', 'Web Shop', 'Ann@example.com', 'ann', 'sales', 'billing-app', 'Markting'];
  const out = await importCsv(`Code,URL,Owner\n${names.map((name, i) => `n${i},${url},${name}\n`).join('')}`);
  const owners = await Promise.all(names.map(async (_, i) => ownerOf(`n${i}`)));
  expect(owners).toEqual(['team:marketing', 'team:web-shop', ann, ...names.slice(3)]);
  for (const text of ['"Marketing" is the team', `use ${ann}`, 'use team:sales', '"Markting" matches no'])
    expect(out).toContain(text);
  expect(out).not.toContain('billing-app');
  await importCsv(`Code,URL,Owner\nexact,${url},MARKETING\n`, '--exact-owners');
  expect(await ownerOf('exact')).toBe('MARKETING');
});

test.each([
  ['Owner', 'script', [], 'team:marketing'],
  ['Owner', 'script', ['--match-owners'], 'team:marketing'],
  ['creator_id', 'terminal', [], 'Marketing'],
  ['creatorId', 'script', ['--match-owners'], 'team:marketing'],
])('the column %s, imported in a %s with the flags %j, gives the owner %s', async (heading, place, flags, owner) => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'shortlink-owners-'));
  const path = join(directory.path, 'sheet.csv');
  const code = [heading, ...flags].join('');
  writeFileSync(path, `Code,URL,${heading}\n${code},${url},Marketing\n`);
  const environment = { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken };
  const { out } = await runCli(
    ['import', path, ...flags],
    environment,
    place === 'terminal' ? async () => 'y' : undefined,
  );
  expect(out).toContain('the team marketing');
  expect(await ownerOf(code)).toBe(owner);
  await api.links.delete(code, options);
});

test('an import for a team that does not exist says how to create the team', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'shortlink-owners-'));
  const path = join(directory.path, 'sheet.csv');
  writeFileSync(path, `Code,URL\nno-team,${url}\n`);
  expect(await run(`import ${path} --owner team:support`)).toMatchObject({
    exitCode: 2,
    err: expect.stringMatching(/shortlink team set$/m),
  });
  expect((await run(`import ${path} --owner support`)).err).toContain('pass --exact-owners');
});

test('a contributor imports the rows of the selected team, and learns why others fail', async () => {
  const { token } = JSON.parse((await run('api-key create cleo --role contributor --output json')).out) as {
    token: string;
  };
  const sheet = `Code,URL,Owner\nours,${url},Marketing\n`;
  expect(await importCsv(sheet, '', token)).toContain('pass --team marketing');
  await importCsv(sheet, '--team marketing', token);
  expect(await ownerOf('ours')).toBe('team:marketing');
  expect(await run('link transfer ours --to cleo --team marketing', token)).toMatchObject({ exitCode: 0, err: '' });
});

test('an import recognizes the host of the default domain', async () => {
  const out = await importCsv(`Short URL,URL\nhttps://Go.example.com/h1,${url}\nhttps://old.example/h2,${url}\n`);
  expect(out.match(/\S+ is not a configured/g)).toEqual(['old.example is not a configured']);
});

test('a transfer from an address to its person can be repeated after the last link has moved', async () => {
  const email = 'dora@example.com';
  const { userId } = (
    await api.request('POST', '/api/v1/users', { token: adminToken, body: { email, role: 'member' } })
  ).body as { userId: string };
  const { code } = await api.links.create({ url, creatorId: email }, options);
  const transfer = `link transfer --from ${email} --to person:${userId}`;
  expect(await run(transfer)).toMatchObject({ exitCode: 0, out: expect.stringContaining('transferred 1 link ') });
  expect(await ownerOf(code)).toBe(`user:${userId}`);
  expect(await run(transfer)).toMatchObject({ exitCode: 0, err: expect.stringContaining('name the same owner') });
});
