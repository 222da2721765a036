// SPDX-License-Identifier: Apache-2.0
import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { adminToken, startApi } from '../../servers/testing/api-fixture.ts';
import { startFakeApi } from '../testing/fake-api.ts';
import { runCli } from '../testing/fake-io.ts';

const url = 'https://example.com/page';
const secret = 'https://example.com/secret';
const call = { deadlineMs: Infinity };
const domains = { status: 200, body: { domains: [{ name: 'default', aliases: [] }] } };

function newSite(): string {
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-static-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return join(directory, 'site');
}

async function start() {
  const api = await startApi();
  onTestFinished(async () => api.server.close());
  const site = newSite();
  const cli = async (...args: string[]) => runCli(args, { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken });
  const create = async (code: string, fields: object = {}) => api.links.create({ code, url, ...fields }, call);
  const toSite = async (...args: string[]) => cli('export', '--format', 'site', '--out', site, ...args);
  const toNginx = async (...args: string[]) =>
    new TextDecoder().decode((await cli('export', '--format', 'nginx', ...args)).outBytes);
  return { links: api.links, site, cli, create, toSite, toNginx };
}

/**
 * Exports a site from a fake API that returns the given pages. The pages may contain links that a current cluster
 * cannot create.
 */
async function exportFrom(site: string, ...responses: Parameters<typeof startFakeApi>[0]) {
  const api = await startFakeApi([domains, ...responses]);
  onTestFinished(api.close);
  return runCli(['export', '--format', 'site', '--out', site], { SHORTLINK_API: api.url });
}

function codesIn(site: string): string[] {
  return globSync('*/**/index.html', { cwd: site }).map(dirname).toSorted();
}

test('omits every restricted link, and reports the reason for each', async () => {
  const { links, site, create, toSite, toNginx } = await start();
  const later = Date.UTC(2100, 0);
  await create('open', { forwardQuery: true, rules: [{ devices: ['ios'], url: secret }] });
  const restricted = {
    confirm: { confirmVisit: true },
    early: { validFromMs: later },
    expiring: { expiresAtMs: later },
    limited: { maxVisits: 5 },
    locked: { password: 'open sesame' },
    blocked: {},
    disabled: {},
    deleted: {},
  };
  for (const [code, fields] of Object.entries(restricted)) await create(code, { url: secret, ...fields });
  await links.setBlocked('blocked', true, call);
  await links.update('disabled', { disabled: true }, call);
  await links.delete('deleted', call);

  const { exitCode, err } = await toSite();
  expect(exitCode).toBe(0);
  expect(err.replaceAll('shortlink: ', '').split('\n')).toEqual([
    'omitted blocked, because it is blocked',
    'omitted confirm, because visits must be confirmed',
    'omitted disabled, because it is disabled',
    'omitted early, because it is not valid yet',
    'omitted expiring, because it expires',
    'omitted limited, because it has a visit limit',
    'omitted locked, because it has a password',
    '7 links omitted',
    '1 link exported without rules, templates or forwarding',
    `exported 1 link to ${site}`,
  ]);
  expect(codesIn(site)).toEqual(['open']);
  expect(readFileSync(join(site, 'index.html'), 'utf8')).not.toContain('open');
  expect((await toNginx()).match(/^location = .*/gm)).toEqual([
    'location = "/deleted" { return 410; }',
    `location = "/open" { return 302 "${url}"; }`,
  ]);
});

test("a repeated export removes the pages of purged links, and keeps the user's own files", async () => {
  const { links, site, create, toSite } = await start();
  mkdirSync(join(site, '.git'), { recursive: true });
  for (const name of ['.git/HEAD', 'CNAME']) writeFileSync(join(site, name), 'kept');
  for (const code of ['a', 'a/b', 'c', 'd']) await create(code);
  await toSite();
  expect(codesIn(site)).toEqual(['a', 'a/b', 'c', 'd']);
  for (const code of ['a/b', 'c']) await links.purge(code, call);
  await links.update('d', { url: `${url}/new` }, call);
  mkdirSync(join(site, '.shortlink-part-of-an-interrupted-export'));
  await toSite();
  const own = ['.nojekyll', '.shortlink-export', '404.html', 'index.html'];
  expect(readdirSync(site).toSorted()).toEqual([...own, '.git', 'CNAME', 'a', 'd'].toSorted());
  expect(codesIn(site)).toEqual(['a', 'd']);
  expect(readFileSync(join(site, 'd/index.html'), 'utf8')).toContain(`${url}/new`);
  expect(readFileSync(join(site, '.git/HEAD'), 'utf8')).toBe('kept');
});

test.each(['photos/2020/cat.jpg', 'about/index.html', 'a/notes.txt', 'work/.git/HEAD'])(
  "a repeated export fails instead of deleting the user's own file %s",
  async (name) => {
    const site = newSite();
    const page = { status: 200, body: { links: [{ code: 'a', url }] } };
    await exportFrom(site, page);
    writeFileSync(join(site, 'a/.DS_Store'), '');
    expect((await exportFrom(site, page)).exitCode).toBe(0);
    mkdirSync(dirname(join(site, name)), { recursive: true });
    const content = '<!doctype html><title>Redirecting</title>';
    writeFileSync(join(site, name), content);
    const { exitCode, err } = await exportFrom(site, page);
    expect(readFileSync(join(site, name), 'utf8')).toBe(content);
    expect(err).toContain(`${join(site, name)} is not a page of an export`);
    expect(exitCode).toBe(2);
  },
);

test('exports the links of a team', async () => {
  const api = await startFakeApi([domains, { status: 200, body: { links: [] } }]);
  onTestFinished(api.close);
  expect((await runCli(['export', '--format', 'nginx', '--team', 'web'], { SHORTLINK_API: api.url })).exitCode).toBe(0);
  expect(Object.values(api.seen[1]?.headers ?? {})).toContain('web');
});

test("if a link's code is not a usable file name, reports the link as omitted and writes nothing outside the site", async () => {
  const site = newSite();
  mkdirSync(site);
  writeFileSync(join(site, 'CNAME'), 'kept');
  const omitted = ['../outside', 'a//b', '.htaccess', '404.html', '404.html/x', 'CNAME', 'a/index.html', 'index.html'];
  const links = ['a', ...omitted].map((code) => ({ code, url }));
  const { err } = await exportFrom(site, { status: 200, body: { links } });
  expect([...err.matchAll(/omitted (\S+), because/g)].map(([, code]) => code)).toEqual(omitted);
  expect(err).toContain('omitted a/index.html, because its page would collide with another file');
  expect(codesIn(site)).toEqual(['a']);
  expect(readdirSync(dirname(site))).toEqual(['site']);
});

test('reports codes that differ only in case, whether or not the local file system can hold both', async () => {
  const links = ['3xAbC', '3xabc', '3xabd'].map((code) => ({ code, url }));
  const { err } = await exportFrom(newSite(), { status: 200, body: { links } });
  expect(err).toMatch(/3xAbC and 3xabc differ only in case|omitted 3xabc/);
  expect(err).not.toContain('3xabd');
});

test('a repeated export replaces the pages of a release that wrote no script', async () => {
  const site = newSite();
  const page = { status: 200, body: { links: [{ code: 'a', url }] } };
  await exportFrom(site, page);
  const current = readFileSync(join(site, 'a/index.html'), 'utf8');
  writeFileSync(join(site, 'a/index.html'), current.replaceAll(/; script-src [^"]*|<script>.*<\/script>/g, ''));
  expect((await exportFrom(site, page)).exitCode).toBe(0);
  expect(readFileSync(join(site, 'a/index.html'), 'utf8')).toBe(current);
});

test('a failed export leaves the previous site unchanged', async () => {
  const site = newSite();
  await exportFrom(site, { status: 200, body: { links: [{ code: 'old', url }] } });
  const before = readdirSync(site);
  const first = { status: 200, body: { links: [{ code: 'new', url }], nextCursor: 'new' } };
  expect((await exportFrom(site, first, { status: 403, body: { detail: 'revoked' } })).exitCode).not.toBe(0);
  expect(readdirSync(site)).toEqual(before);
});

test("exports the domain that a name or alias selects, including the domain's root and not-found destinations", async () => {
  const { site, cli, create, toSite, toNginx } = await start();
  const destinations = ['--root-url', `${url}/root`, '--not-found-url', `${url}/missing`];
  await cli('domain', 'add', 'brand.example', '--alias', 'www.brand.example', ...destinations);
  await create('plain');
  await create('sale@brand.example');
  expect((await toSite()).err).toContain('1 link in other domains');
  expect(codesIn(site)).toEqual(['plain']);
  await toSite('--domain', 'https://WWW.brand.example/');
  expect(codesIn(site)).toEqual(['sale']);
  expect(readFileSync(join(site, 'index.html'), 'utf8')).toContain(`url=${url}/root"`);
  expect(readFileSync(join(site, '404.html'), 'utf8')).toContain(`url=${url}/missing"`);
  expect((await toNginx('--domain', 'brand.example')).match(/^location .*/gm)).toEqual([
    `location / { rewrite ^(/.*[^/])/+$ $1 last; return 302 "${url}/missing"; }`,
    `location = "/" { return 302 "${url}/root"; }`,
    `location = "/sale" { return 302 "${url}"; }`,
  ]);
});

test('rejects invalid input before changing any file', async () => {
  const { site, cli, toSite } = await start();
  const failure = (exitCode: number, text: string) => ({ exitCode, err: expect.stringContaining(text) as unknown });
  expect(await cli('export', '--format', 'site')).toMatchObject(failure(2, 'requires --out'));
  expect(await toSite('--domain', 'typo.example')).toMatchObject(failure(2, 'must be one of: default'));
  expect(existsSync(site)).toBe(false);
  writeFileSync(site, '');
  expect(await toSite()).toMatchObject(failure(1, `${site} cannot be written`));
  rmSync(site);
  mkdirSync(join(site, 'photos'), { recursive: true });
  expect(await toSite()).toMatchObject(failure(2, 'is not an earlier export, and contains photos'));
  expect(readdirSync(site)).toEqual(['photos']);
});

test('an alias is exported like its target, unless either is restricted', async () => {
  const { links, site, create, toSite, toNginx } = await start();
  await create('menu');
  await create('locked', { url: secret, maxVisits: 1 });
  await create('deleted', { url: secret });
  for (const [code, target] of Object.entries({ a: 'menu', z: 'menu', b: 'locked', c: 'deleted' }))
    await create(code, { url: `alias-of:${target}` });
  await create('limited', { url: 'alias-of:menu', maxVisits: 1 });
  await links.delete('deleted', call);

  expect((await toSite()).err).toContain('omitted b, because it is an alias of locked, which is not exported');
  expect(codesIn(site)).toEqual(['a', 'menu', 'z']);
  const config = await toNginx();
  expect(config).toContain(`"/z" { return 302 "${url}"; }`);
  expect(config).toContain('"/c" { return 410; }');
  expect(config).not.toContain(secret);
});
