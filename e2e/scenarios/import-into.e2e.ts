// SPDX-License-Identifier: Apache-2.0
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import { cli } from '../harness/command-line.ts';
import { visitWithRetry } from '../harness/links-api.ts';
import { directoryStore, s3Store } from '../harness/object-stores.ts';
import type { TestStore } from '../harness/object-stores.ts';
import { freeBasePort } from '../harness/ports.ts';
import { shortlink } from '../harness/program.ts';
import { whyNoS3Servers } from '../harness/s3-server.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

const url = 'https://example.com/';
const token = 'admin-test-token';
/** These links have 1.2% of all codes of four characters. */
const codes = Array.from({ length: 20_000 }, (_, i) => ((i * 83) % 36 ** 4).toString(36).padStart(4, '0'));
const special = [
  `jira,${url}issues,ann,Issue tracker,,true`,
  `go.example/sale,${url}sale,ann,,2040-01-01T00:00:00Z,`,
  `${codes[0]},${url}duplicate,ann,,,`,
];
const offline = { nodes: [] };
let directory: string;
let input: string;

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'shortlink-into-'));
  input = join(directory, 'links.csv');
  const rows = codes.map((code, i) => `${code},${url}${i},owner-${i % 100},,,`);
  writeFileSync(input, ['code,url,creatorId,title,expiresAt,forwardPath', ...rows, ...special].join('\n'));
  writeFileSync(join(directory, 'token'), token);
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const asFlags = (settings: readonly string[]): string[] => settings.flatMap((one) => ['--set', one]);

function importArgs(store: TestStore): string[] {
  const settings = asFlags([...store.set, 'balancing.splitSizeBytes=256KiB']);
  return ['import', input, '--into', store.url, '--add-domain', 'go.example', '--on-conflict', 'skip', ...settings];
}

async function rebuild(store: TestStore, nodes: number, ...args: readonly string[]) {
  const place = { data: mkdtempSync(join(directory, 'nodes-')), basePort: await freeBasePort(nodes), nodes };
  const flags = ['--data', place.data, '--nodes', String(nodes), '--base-port', String(place.basePort)];
  const settings = asFlags([...store.set, `auth.adminTokenFile=${directory}/token`]);
  return { place, ...(await cli(offline, 'cluster', 'rebuild', '--from', store.url, ...flags, ...settings, ...args)) };
}

/** Returns the exit code and the temporary files that remain after a signal that follows the first chunk. */
async function interrupt(store: TestStore, signal: NodeJS.Signals): Promise<readonly unknown[]> {
  const TMPDIR = mkdtempSync(join(directory, 'temporary-'));
  const args = [...importArgs(store), '--set', 'shards.initial=200'];
  const child = spawn(shortlink, args, { env: { ...process.env, TMPDIR }, stdio: 'ignore' });
  const exited = once(child, 'exit');
  await eventually('the first chunk', async () => store.names().some((name) => name.endsWith('.chunk')), 120_000);
  child.kill(signal);
  const [exitCode] = (await exited) as [number | null];
  return [exitCode, readdirSync(TMPDIR).filter((name) => name.startsWith('shortlink-')).length];
}

it('a later import finds the secret codes of a load, and corrects its cold links', { timeout: 300_000 }, async () => {
  await using store = directoryStore();
  const file = join(directory, 'tickets.csv');
  const rows = (path: string) => codes.slice(0, 1000).map((code) => `${code},${url}${path},\n`);
  const write = (path: string) => writeFileSync(file, `code,url,max_visits\n,${url},1\n${rows(path).join('')}`);
  write('wrong');
  expect((await cli(offline, 'import', file, '--into', store.url)).out).toContain('1001 created');
  await using cluster = await TestCluster.open((await rebuild(store, 3)).place);
  const destinations = async () =>
    Promise.all(cluster.nodes.map(async (node) => (await visitWithRetry(node, '0000')).location));
  expect(await destinations()).toEqual(cluster.nodes.map(() => `${url}wrong`));
  write('right');
  const { out } = await cli(cluster, 'import', file, '--on-conflict', 'update', '--token', token);
  // A batch that is retried after a timeout reports the links that it has changed as existing.
  expect(out.split('\n').at(-1)).toMatch(/^0 created, \d+ updated, \d+ exists$/);
  expect(await destinations()).toEqual(cluster.nodes.map(() => `${url}right`));
  const exported = await cli(cluster, 'export', '--format', 'csv', '--token', token);
  expect(exported.out.split('\n').filter((line) => line.includes(`${url}right`))).toHaveLength(1000);
});

it('the links of a load name their aliases', { timeout: 300_000 }, async () => {
  await using store = directoryStore();
  const file = join(directory, 'aliases.csv');
  // These aliases fill several batches, each of which records their target.
  const others = Array.from({ length: 3000 }, (_, i) => `other${i},alias-of:other\n`).join('');
  writeFileSync(file, `code,url\nmenu,${url}\nother,${url}\n0,alias-of:menu\n${others}z,alias-of:menu\n`);
  expect((await cli(offline, 'import', file, '--into', store.url)).out).toMatch(/3,?004 created/);
  await using cluster = await TestCluster.open((await rebuild(store, 1)).place);
  const { err } = await cli(cluster, 'link', 'delete', 'menu', '--token', token);
  expect(err.trim()).toBe('shortlink: warning: this also affects the aliases of menu: 0, z');
  expect((await cli(cluster, 'link', 'delete', 'other', '--token', token)).err).toMatch(/ and 2980 more$/);
});

it('a cluster that is rebuilt from an import serves its links', { timeout: 300_000 }, async () => {
  await using store = directoryStore();
  await using backups = directoryStore();
  const loaded = await cli(offline, ...importArgs(store));
  expect(loaded).toMatchObject({
    exitCode: 0,
    out: expect.stringMatching(/20002 created, 1 conflict\nwrote 3 shards/),
  });
  const rebuilt = await rebuild(store, 1, '--set', `backup.url=${backups.url}`);
  expect(rebuilt).toMatchObject({ exitCode: 0, out: expect.not.stringContaining('lost') });
  await using cluster = await TestCluster.open(rebuilt.place);
  const apiAs = (as: string) =>
    connect({ nodes: cluster.nodes.map(({ api }) => api), token: as, timeoutMs: 60_000 }).api;
  const api = apiAs(token);

  for (const i of [0, 10_000, 19_999])
    expect((await visitWithRetry(cluster.node(0), codes[i] ?? '')).location).toBe(`${url}${i}`);
  expect((await visitWithRetry(cluster.node(0), 'jira/ABC-1')).location).toBe(`${url}issues/ABC-1`);
  expect(await api.getLink({ code: 'sale@go.example' })).toMatchObject({ expiresAt: '2040-01-01T00:00:00.000Z' });

  const listed: string[] = [];
  for (let cursor: string | null | undefined; cursor !== null;) {
    const page = await api.listLinks({ creatorId: 'owner-7', limit: 70, cursor });
    listed.push(...page.links.map(({ code }) => code));
    cursor = page.cursor;
  }
  expect(listed).toEqual(codes.filter((_, i) => i % 100 === 7));

  await eventually('a complete search index', async () => (await api.searchLinks({ limit: 1 })).complete, 120_000);
  expect((await api.searchLinks({ q: 'tracker' })).links).toMatchObject([{ code: 'jira', creatorId: 'ann' }]);

  const member = apiAs((await api.createApiKey({ body: { name: 'bob', role: 'member' } })).token);
  await expect(member.createLink({ body: { url, code: 'jira/ABC-1' } })).rejects.toThrow('has another owner');
  await expect(api.createLink({ body: { url, code: 'jira' } })).rejects.toThrow('already in use');

  // About twelve of the first codes that the cluster draws are taken.
  const links = Array.from({ length: 1000 }, () => ({ url, codeLength: 4 }));
  const { results } = await api.createLinks({ body: { links } });
  expect(new Set([...codes, ...results.flatMap((one) => ('link' in one ? one.link.code : []))]).size).toBe(
    codes.length + 1000,
  );

  const { revision } = await api.getLink({ code: 'jira' });
  await api.updateLink({ code: 'jira', ifRevision: revision, body: { url: `${url}new` } });
  await api.deleteLink({ code: codes[1] ?? '' });
  expect((await visitWithRetry(cluster.node(0), 'jira')).location).toBe(`${url}new`);

  const output = join(directory, 'links.ndjson');
  expect(await cli(cluster, 'export', '--out', output, '--token', token)).toMatchObject({ exitCode: 0 });
  expect(readFileSync(output, 'utf8').trimEnd().split('\n')).toHaveLength(21_002);

  expect(await cli(cluster, 'backup', 'create', 'first', '--wait', '--token', token)).toMatchObject({ exitCode: 0 });
  await cluster.kill();
  await using restored = await TestCluster.open((await rebuild(backups, 1, '--backup', 'first')).place);
  expect((await visitWithRetry(restored.node(0), 'jira')).location).toBe(`${url}new`);
  expect((await visitWithRetry(restored.node(0), codes[1] ?? '')).status).toBe(410);
  expect((await visitWithRetry(restored.node(0), codes[2] ?? '')).location).toBe(`${url}2`);
});

it('an interrupted import leaves nothing from which a cluster can be rebuilt', { timeout: 300_000 }, async () => {
  await using store = directoryStore();
  expect([await interrupt(store, 'SIGINT'), store.names()]).toEqual([[1, 0], []]);
  expect(await interrupt(store, 'SIGKILL')).toEqual([null, 1]);
  expect(await rebuild(store, 1)).toMatchObject({ exitCode: 1, err: expect.stringContaining('unfinished import') });
  expect(await cli(offline, ...importArgs(store))).toMatchObject({
    exitCode: 4,
    err: expect.stringContaining('if that import was killed, delete the contents'),
  });
});

it.skipIf(whyNoS3Servers() !== undefined)(
  'of two imports into one S3 bucket, one succeeds, and a node adopts its chunks',
  { timeout: 300_000 },
  async () => {
    await using store = await s3Store();
    expect([await interrupt(store, 'SIGTERM'), store.names()]).toEqual([[1, 0], []]);
    const results = await Promise.all([1, 2].map(async () => cli(offline, ...importArgs(store))));
    expect(new Set(results.map(({ exitCode }) => exitCode))).toEqual(new Set([0, 4]));

    await using cluster = await TestCluster.open((await rebuild(store, 1, '--adopt')).place);
    expect((await visitWithRetry(cluster.node(0), codes[9] ?? '')).location).toBe(`${url}9`);
  },
);
