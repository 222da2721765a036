// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { assert, defined } from '@shortlink/common/assert.ts';
import { fromUtf8, toHex, utf8 } from '@shortlink/common/bytes.ts';
import { newestLevel } from '@shortlink/common/levels.ts';
import type { RowReport } from '@shortlink/importer/run-import.ts';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { FileObjectStore } from '../../../adapters/object-store/file-store.ts';
import { systemClock } from '../../../adapters/system/system-clock.ts';
import { SystemRandom } from '../../../adapters/system/system-random.ts';
import { zlibChunkCodec as codec } from '../../../adapters/system/zlib-chunk-codec.ts';
import { ChunkReader } from '../../../core/chunk/chunk-reader.ts';
import { openTail } from '../../../core/chunk/chunk-source.ts';
import type { ChunkRow } from '../../../core/chunk/format/chunk-row.ts';
import { isClusterMap } from '../../../core/cluster/cluster-map.ts';
import { runsOf } from '../../../core/lifecycle/chunk-set.ts';
import { decodeLinkRow } from '../../../core/links/rows/link-row.ts';
import { decodeIndexRow } from '../../../core/statemachine/rows/index-row.ts';
import { keySuffix, namespaces } from '../../../core/statemachine/rows/keys.ts';
import { recordKinds } from '../../../core/statemachine/rows/record-row.ts';
import { inRange } from '../../../core/statemachine/rows/routing-range.ts';
import { objectSource } from '../../../engine/cold/object-store/object-source.ts';
import { readBackup } from '../../../engine/recovery/restore/read-backup.ts';
import { readListing } from '../../../engine/recovery/restore/read-inventory.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { adminToken, servicesOver, startApi } from '../../../servers/testing/api-fixture.ts';
import { fakeDependencies, FakeShards } from '../../../services/testing/fake-shards.ts';
import { runCli } from '../../testing/fake-io.ts';

let directory: string;
let input: string;
let target: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'shortlink-into-'));
  input = join(directory, 'input');
  target = join(directory, 'objects');
  mkdirSync(join(directory, 'temporary'));
  vi.stubEnv('TMPDIR', join(directory, 'temporary'));
  vi.useFakeTimers({ toFake: ['Date'], now: new FakeShards().nowMs });
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  const leftovers = readdirSync(join(directory, 'temporary'));
  rmSync(directory, { recursive: true });
  assert(leftovers.length === 0, `temporary files were left behind: ${leftovers.join()}`);
});

const into = async (...args: string[]) => runCli(['import', input, '--into', pathToFileURL(target).href, ...args]);

async function load(text: string, ...args: string[]) {
  writeFileSync(input, text);
  return into(...args);
}

function storedFiles(): readonly string[] {
  const entries = existsSync(target) ? readdirSync(target, { recursive: true, withFileTypes: true }) : [];
  return entries.filter((entry) => entry.isFile()).map(({ name }) => name);
}

/** Reads the target as a rebuild does. */
async function readTarget() {
  const objects = await FileObjectStore.open(target);
  const from = { objects, codec };
  const idle = { sleep: async () => {}, yieldThread: async () => {}, onProgress: () => {} };
  const context = { from, to: from, clock: systemClock, random: new SystemRandom(), ...idle };
  const stored = await readBackup(
    context,
    defined((await readListing(from, 'source')).clusters[0], 'the cluster').clusterId,
  );
  expect([stored.problems, isClusterMap(stored.map)]).toEqual([[], true]);
  const shards = [];
  for (const { info, manifest } of stored.shards) {
    const chunks = defined(manifest, 'manifest').chunks.map((chunk) => ({ ...chunk, holders: [] }));
    const rows: ChunkRow[] = [];
    for (const { object } of runsOf(chunks).flatMap((run) => run.chunks)) {
      const source = objectSource(objects, object.name, object.sizeBytes);
      const tail = await openTail(source, { codec, chunkBytes: object.sizeBytes, tailBytes: object.tailBytes });
      for await (const page of new ChunkReader({ tail, source, codec }).rows()) rows.push(...page);
    }
    shards.push({ info, rows });
  }
  return { map: stored.map, shards, rows: shards.flatMap(({ rows }) => rows) };
}

const rowText = ({ key, value }: ChunkRow): string => `${toHex(key)} ${toHex(value)}`;

async function startCluster() {
  const shards = new FakeShards();
  const api = await startApi(servicesOver(fakeDependencies(shards)));
  onTestFinished(async () => api.server.close());
  const cli = async (...args: string[]) => runCli(args, { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken });
  const rows = (): readonly ChunkRow[] =>
    shards
      .rowsOf(1)
      .filter(({ key: [namespace = 0] }) => namespace >= namespaces.link)
      .map(({ key, value }) => ({ key: Uint8Array.of(key[0] ?? 0, ...keySuffix(key)), value }));
  return { cli, rows, shards };
}

const url = 'https://example.com/';
const passwordHash = `scrypt$14$8$1$${'ab'.repeat(16)}$${'cd'.repeat(32)}`;
const jsonLines = (links: readonly object[]): string => links.map((link) => JSON.stringify(link)).join('\n');
const plainCsv = (count: number, code = (i: number) => `c${i}`): string =>
  ['code,url', ...Array.from({ length: count }, (_, i) => `${code(i)},${url}${i}`)].join('\n');

const variedLinks = [
  { code: 'tea', url: `${url}tea`, creatorId: 'ann', title: 'Tea', tags: ['Drinks', 'hot'], notes: 'n', clicks: 7 },
  { code: 'dated', url, createdAt: '2020-01-02T00:00:00Z', expiresAt: '2040-01-01T00:00:00Z', maxVisits: 5 },
  { code: 'early', url, validFrom: '2039-01-01T00:00:00Z', forwardQuery: true, title: 'long '.repeat(300) },
  { code: 'late', url, expiresAt: '2021-01-01T00:00:00Z' },
  { code: 'kept', url, expiresAt: '2021-01-01T00:00:00Z', expiredUrl: `${url}over`, creatorId: 'bob' },
  { code: 'reissued', url, deletedAt: '2021-01-01T00:00:00Z' },
  { code: 'withdrawn', url, deletedAt: '2021-01-01T00:00:00Z' },
  { code: 'reissued', url },
  { code: 'removed', removalReason: 'deleted', removedAt: '2022-01-01T00:00:00Z' },
  {
    code: 'ruled',
    url,
    rules: [
      { countries: ['DE'], url: `${url}de` },
      { devices: ['ios'], url: `${url}ios` },
    ],
  },
  { code: 'misruled', url, rules: [{ planet: 'mars', url }] },
  { code: 'locked', url, hasPassword: true, passwordHash },
  { code: 'lost', url, hasPassword: true },
  { code: 'banned', url, blocked: true },
  { code: 'cafe\u0301', url: 'https://bücher.example/ä' },
  { code: 'tea', domain: 'brand.example', url: `${url}brand` },
  { code: 'stray', domain: 'other.example', url },
  { url: `${url}generated`, creatorId: 'ann' },
  { url: `${url}generated`, domain: 'brand.example' },
  // An administrator may create links that divert the paths of another owner's link.
  { code: 'jira', url, forwardPath: true, creatorId: 'ann' },
  { code: 'jira/ABC-1', url, creatorId: 'bob' },
  { code: 'jira.', url, creatorId: 'bob' },
  { code: 'alias', url: 'https://brand.example/tea' },
  { code: 'own', url: 'https://go.example.com/tea' },
  { code: 'loop', url: 'https://go.example.com/loop' },
  { code: 'to-locked', url: 'https://go.example.com/locked' },
  { code: 'script', url: 'javascript:alert(1)' },
  { code: 'a b', url },
];
const repeatedLinks = [
  { code: 'tea', url: `${url}tea` },
  { code: 'tea', url: `${url}coffee` },
  { code: 'tea', url: `${url}tea`, maxVisits: 1 },
  { code: 'café', url },
  { code: 'kept', url },
  { url: `${url}generated`, creatorId: 'ann' },
];
const fixtureOptions = [
  '--add-domain=Brand.example',
  '--set=links.ownHosts=go.example.com',
  '--set=links.codeLength=8',
];

test('each load gives a one-time link another code', async () => {
  const preview = async () => (await load(`url,max_visits\n${url},1\n`, '--dry-run')).out;
  expect(await preview()).not.toBe(await preview());
});

test('a load records external IDs, and rejects one that an earlier batch has used', async () => {
  const rows = Array.from({ length: 1001 }, (_, i) => ({ code: `c${i}`, url, externalId: `order-${i % 1000}` }));
  const { out } = await load(jsonLines([...rows, { url, externalId: 'order-1' }]), '--output', 'json');
  expect(JSON.parse(out)).toMatchObject({ created: 1000, invalid: 1, exists: 1 });
  const records = (await readTarget()).rows.filter(({ key }) => key[0] === namespaces.record);
  expect(records.filter(({ key }) => key[1] === recordKinds.externalId)).toHaveLength(1000);
});

describe('compared with an import into a cluster', () => {
  test.for(['skip', 'rename'])('stores the same rows and reports the same results, with %s', async (policy) => {
    // In a cluster, the records of an alias would take revisions.
    const flags = ['--output', 'json', '--on-conflict', policy, '--keep-aliases=false'];
    const preview = await load(jsonLines([{ url: `${url}displaced` }]), ...flags, ...fixtureOptions, '--dry-run');
    const [{ code: derived } = {}] = (JSON.parse(preview.out) as { rows: RowReport[] }).rows;
    const filler = Array.from({ length: 1000 }, (_, i) => ({ code: `f${i}`, url, creatorId: `owner-${i % 3}` }));
    // Each repeated link is once in the same batch as its original, and once in a later one.
    const first = [...variedLinks, ...repeatedLinks, { code: derived, url }];
    const last = [
      ...repeatedLinks,
      { code: 'removed', url },
      { code: 'dated', url: `${url}2` },
      { url: `${url}displaced` },
    ];
    const loaded = await load(jsonLines([...first, ...filler, ...last]), ...flags, ...fixtureOptions);
    const cluster = await startCluster();
    await cluster.cli('domain', 'add', 'brand.example');
    const imported = await cluster.cli('import', input, ...flags, '--exact-owners');

    const report = JSON.parse(imported.out) as { rows: RowReport[] };
    expect(report).toMatchObject({ created: 1022, skipped: 1, invalid: 7 });
    expect(report).toMatchObject(policy === 'rename' ? { exists: 6, renamed: 4 } : { exists: 4, renamed: 0 });
    expect(report.rows.find(({ message }) => message.includes('displaced'))?.code).not.toBe(derived);
    const { map, rows } = await readTarget();
    expect(JSON.parse(loaded.out)).toEqual({
      ...report,
      clusterId: map.clusterId,
      shards: 1,
      chunkBytes: expect.any(Number),
    });
    expect([loaded.exitCode, loaded.err]).toEqual([imported.exitCode, imported.err]);
    expect(rows.map(rowText)).toEqual(cluster.rows().map(rowText));
    const { link, linkByCreator, linkByExpiry, expiredLinks } = namespaces;
    expect(new Set(rows.map(({ key }) => key[0]))).toEqual(new Set([link, linkByCreator, linkByExpiry, expiredLinks]));
  });

  test('drops the history of an export, and says so', async () => {
    const { cli } = await startCluster();
    for (const code of ['changed', 'deleted']) await cli('link', 'create', url, '--code', code);
    await cli('link', 'update', 'changed', '--title', 'New');
    await cli('link', 'delete', 'deleted');
    await cli('export', '--format', 'ndjson', '--out', input);
    expect((await into()).out).toContain('note: the history of links (2) is not imported with --into');
    const { rows } = await readTarget();
    expect(rows.map(({ key }) => key[0])).toEqual([namespaces.link, namespaces.link, namespaces.linkByCreator]);
    expect(rows.slice(0, 2).map(({ value }) => decodeLinkRow('', value))).toMatchObject([
      { link: { title: 'New' } },
      { dead: { reason: 'deleted' } },
    ]);
  });
});

describe('the new cluster', () => {
  test('has the newest feature level, the policy of a new cluster and the named domains', async () => {
    const flags = ['--domain=b.example', '--add-domain=a.example,B.example', '--set=shards.replicas=5'];
    const { exitCode, out } = await load(plainCsv(1), ...flags, '--set=shards.initial=2');
    expect([exitCode, out]).toEqual([
      0,
      expect.stringMatching(/^1 created\nwrote 2 shards .* cluster rebuild --from file:/),
    ]);
    const { map, shards } = await readTarget();
    expect(map).toMatchObject({ level: newestLevel, domains: [{ name: 'a.example' }, { name: 'b.example' }] });
    const ofNewCluster = { countsClicks: true, keepsExpiredLinks: true, aliasRecordRebuilds: 1 };
    expect(map.policy).toEqual({ shardReplicas: 5, reuseDeadCodes: false, ...ofNewCluster });
    expect(shards.map(({ info, rows }) => [fromUtf8(info.start), rows.length])).toEqual([
      ['', 2],
      ['i0', 0],
    ]);
    expect(storedFiles()).not.toContain('import-in-progress');
  });

  test('can be created by the command that the operator runs, which reports no lost changes', async () => {
    await load(plainCsv(3));
    const node = ['--node.name=links-0', `--data.dir=${directory}/pod`, '--cluster.initialNodes=links-0=a.example:1'];
    const rebuilt = await runCli([
      'cluster',
      'rebuild-volume',
      `--objectStore.url=${pathToFileURL(target).href}`,
      ...node,
    ]);
    expect([rebuilt.exitCode, rebuilt.out]).toEqual([
      0,
      expect.stringMatching(/volume of links-0[^]*\n1 +2 +6 +0 +\S+$/),
    ]);
  });

  test('has every row once if a shard needs several chunks', async () => {
    const random = new SystemRandom();
    const rows = Array.from({ length: 600 }, (_, i) => `c${i},${url}${toHex(random.bytes(600))}`);
    await load(['code,url', ...rows].join('\n'), '--set=chunks.mergeTargetBytes=64KiB');
    const keys = (await readTarget()).rows.map(({ key }) => toHex(key));
    expect([keys.length, keys]).toEqual([1200, [...new Set(keys)].toSorted()]);
    expect(storedFiles().filter((name) => name.endsWith('.chunk')).length).toBeGreaterThan(3);
  });

  test('has shards of similar size, each with the index rows of its links, even if the codes share a prefix', async () => {
    const settings = ['--set=balancing.splitSizeBytes=64KiB', '--set=shards.streams=1'];
    await load(
      plainCsv(6000, (i) => `promo-${'äöü'[i % 3]}${i}`),
      ...settings,
    );
    const [streams, ...shards] = (await readTarget()).shards;
    expect([streams?.info.id, streams?.rows, shards.length]).toEqual([5, [], 4]);
    let total = 0;
    for (const { info, rows } of shards) {
      const inNamespace = (namespace: number) => rows.filter(({ key }) => key[0] === namespace);
      const codes = inNamespace(namespaces.link).map(({ key }) => fromUtf8(key.subarray(1)));
      const indexed = inNamespace(namespaces.linkByCreator).map(({ value }) => decodeIndexRow(value));
      expect(codes.filter((code) => !inRange(info, utf8(code)))).toEqual([]);
      expect(new Set(indexed)).toEqual(new Set(codes));
      expect(codes.length).toBeGreaterThan(1200);
      expect(() => fromUtf8(info.start)).not.toThrow();
      total += codes.length;
    }
    expect(total).toBe(6000);
  });
});

describe('the target', () => {
  test('must be empty, and is not changed otherwise', async () => {
    mkdirSync(target);
    writeFileSync(join(target, 'notes.txt'), 'mine');
    expect(await load(plainCsv(1))).toMatchObject({ exitCode: 4, err: expect.stringContaining('contains notes.txt') });
    expect([storedFiles(), readFileSync(join(target, 'notes.txt'), 'utf8')]).toEqual([['notes.txt'], 'mine']);
  });

  test('accepts only one of several concurrent imports, and none afterwards', async () => {
    writeFileSync(input, plainCsv(10));
    const results = await Promise.all([into(), into(), into()]);
    expect(results.map(({ exitCode }) => exitCode).toSorted((a, b) => a - b)).toEqual([0, 4, 4]);
    expect(await into()).toMatchObject({ exitCode: 4, err: expect.stringContaining('is not empty') });
    expect((await readTarget()).rows).toHaveLength(20);
  });

  test('is rejected if another import completes between the listing and the claim', async () => {
    await load(plainCsv(1));
    const before = storedFiles();
    vi.spyOn(FileObjectStore.prototype, 'list').mockResolvedValueOnce({ objects: [], nextCursor: undefined });
    expect((await into()).exitCode).toBe(4);
    expect(storedFiles()).toEqual(before);
  });

  test.for([
    [
      'a dry run',
      `${plainCsv(2)}\nc0,${url}`,
      ['--dry-run'],
      4,
      'dry run, nothing was changed: 2 would be created, 1 conflict',
    ],
    [
      'a conflict',
      `${plainCsv(2)}\nc0,${url}`,
      ['--on-conflict=fail'],
      4,
      'nothing was written: 2 created, 1 conflict',
    ],
    ['only invalid rows', `code,url\na b,${url}`, [], 2, 'nothing was written: 0 created, 1 invalid'],
    ['an empty file', '', [], 2, ''],
  ] as const)('stays empty after %s', async ([, text, flags, exitCode, summary]) => {
    const result = await load(text, ...flags);
    expect([result.exitCode, result.out.split('\n').at(-1), storedFiles()]).toEqual([exitCode, summary, []]);
  });

  test.for(['/chunks/', '/checkpoints/', '/manifests/cluster/'])('is emptied if storing %s fails', async (part) => {
    const real = await FileObjectStore.open(target);
    const put = real.put.bind(real);
    vi.spyOn(FileObjectStore.prototype, 'put').mockImplementation(async (name, body, options) => {
      const outcome = await put(name, body, options);
      if (name.includes(part)) throw new ObjectStoreError('denied', 'the quota is exceeded');
      return outcome;
    });
    expect(await load(plainCsv(5))).toMatchObject({ exitCode: 1, out: '', err: expect.stringContaining('quota') });
    expect(storedFiles()).toEqual([]);
  });

  test('may be unavailable for minutes while chunks are written', async () => {
    const real = await FileObjectStore.open(target);
    const put = real.put.bind(real);
    const monotonicMs = systemClock.monotonicMs.bind(systemClock);
    let outageMs = 0;
    vi.spyOn(systemClock, 'monotonicMs').mockImplementation(() => monotonicMs() + outageMs);
    vi.spyOn(FileObjectStore.prototype, 'put').mockImplementation(async (name, body, options) => {
      if (!name.includes('/chunks/') || outageMs >= 600_000) return put(name, body, options);
      outageMs += 200_000;
      throw new ObjectStoreError('timeout', 'no response');
    });
    expect((await load(plainCsv(5))).exitCode).toBe(0);
    expect([outageMs, (await readTarget()).rows.length]).toEqual([600_000, 10]);
  });

  test('is emptied if it returns a damaged chunk', async () => {
    vi.spyOn(FileObjectStore.prototype, 'getRange').mockImplementation(async (_, { length }) => new Uint8Array(length));
    expect(await load(plainCsv(5))).toMatchObject({ exitCode: 1, err: expect.stringContaining('did not return') });
    expect(storedFiles()).toEqual([]);
  });

  test('is emptied if there is no temporary directory', async () => {
    vi.stubEnv('TMPDIR', join(directory, 'missing'));
    expect(await load(plainCsv(5))).toMatchObject({ exitCode: 1, err: expect.stringContaining('set TMPDIR') });
    expect(storedFiles()).toEqual([]);
  });
});

test('a slow load prints its progress', async () => {
  let nowMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 5000));
  const { exitCode, err } = await load('code,url\nfirst,https://example.com/\n');
  expect([exitCode, err]).toEqual([0, expect.stringContaining('links written: 1 of 1')]);
});

test('a pipe with a stated format, encoding and date order is read without a temporary copy', async () => {
  execFileSync('mkfifo', [input]);
  const notes = 'n'.repeat(60_000);
  const text = ['code,url,other', ...Array.from({ length: 300 }, (_, i) => `c${i},${url},${notes}`)].join('\n');
  const loading = into('--format=csv', '--encoding=utf-8', '--date-order=dmy', '--domain=default', '--ignore=other');
  const whileWriting = async function* () {
    yield text;
    expect(readdirSync(tmpdir())).toEqual([expect.stringContaining('shortlink-load-')]);
  };
  await writeFile(input, whileWriting());
  expect((await loading).out).toContain('300 created');
});

test.for([
  ['--api=http://127.0.0.1:1', '--api needs a running cluster'],
  ['--token=secret', '--token needs a running cluster'],
  ['--team=sales', '--team needs a running cluster'],
  ['--ack=all', '--ack needs a running cluster'],
  ['--timeout=60s', '--timeout needs a running cluster'],
  ['--add-domain=a.example/path', 'is not a host name'],
  ['--set=links.codeLength=1', 'links.codeLength'],
  ['--set=objectStore.url=file:///other', '--into replaces'],
] as const)('rejects %s before opening the target', async ([flag, message]) => {
  expect(await load(plainCsv(1), flag)).toMatchObject({ exitCode: 2, err: expect.stringContaining(message) });
  expect(existsSync(target)).toBe(false);
});

test('--set requires --into', async () => {
  const result = await runCli(['import', input, '--set=shards.initial=2']);
  expect(result).toMatchObject({ exitCode: 2, err: expect.stringContaining('requires --into') });
});
