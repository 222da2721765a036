// SPDX-License-Identifier: Apache-2.0
// Runs real nodes on emulators of Google Cloud Storage and Azure Blob Storage, with the backups on the other service.
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { startEmulator } from '../harness/cloud-emulators.ts';
import type { Emulator } from '../harness/cloud-emulators.ts';
import { cli, withoutAuthentication } from '../harness/command-line.ts';
import type { CommandTarget } from '../harness/command-line.ts';
import { createLink, visitWithRetry } from '../harness/links-api.ts';
import { freeBasePort } from '../harness/ports.ts';
import { whyNoS3Servers } from '../harness/s3-server.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

const offline = { nodes: [] };
const url = 'https://example.com/';
const emulators = {} as Record<'gs' | 'azure', Emulator>;
let directory: string;

const asFlags = (settings: readonly string[]): string[] => settings.flatMap((one) => ['--set', one]);

function access(group: 'objectStore' | 'backup', { endpoint, credentialsFile }: Emulator): string[] {
  return [`${group}.endpoint=${endpoint}`, `${group}.credentialsFile=${credentialsFile}`];
}

async function succeed(target: CommandTarget, ...args: readonly string[]): Promise<string> {
  const { exitCode, out, err } = await cli(target, ...args);
  expect(exitCode, `${args.join(' ')}: ${err}`).toBe(0);
  return out;
}

async function checkBoth(...flags: readonly string[]): Promise<string> {
  vi.stubEnv('GOOGLE_CREDENTIALS', emulators.gs.secret);
  vi.stubEnv('AZURE_STORAGE_KEY', emulators.azure.secret);
  const checks = Object.values(emulators).map(async ({ url: bucket, endpoint }) =>
    succeed(offline, 'object-store', 'check', bucket, '--endpoint', endpoint, ...flags),
  );
  return (await Promise.all(checks)).join('\n');
}

async function rebuild(links: number, settings: readonly string[], ...source: readonly string[]): Promise<TestCluster> {
  const place = { data: mkdtempSync(join(directory, 'nodes-')), basePort: await freeBasePort(1), nodes: 1 };
  const flags = ['--data', place.data, '--nodes', '1', '--base-port', String(place.basePort)];
  const out = await succeed(
    offline,
    'cluster',
    'rebuild',
    ...source,
    ...flags,
    ...withoutAuthentication,
    ...asFlags(settings),
  );
  expect(out).toContain(`It has ${links} links`);
  const cluster = await TestCluster.open(place);
  // Another test run may have taken the ports during the rebuild.
  expect(await succeed(cluster, 'info', '--output', 'json')).toContain(/rebuilt as cluster (\S+)/.exec(out)?.[1]);
  return cluster;
}

/** Imports links, adds one on a node, makes a backup, and restores it to another prefix. */
async function importAndRestore(live: Emulator, backups: Emulator, count: number): Promise<void> {
  const urls = Array.from({ length: count }, () => url + randomBytes(600).toString('base64url'));
  const file = join(directory, 'links.csv');
  writeFileSync(file, ['code,url', ...urls.map((one, i) => `link-${i},${one}`)].join('\n'));
  const liveUrl = `${live.url}/live`;
  const backupUrl = `${backups.url}/backups`;
  const settings = [...access('objectStore', live), ...access('backup', backups), 'backup.intervalMs=0'];
  await succeed(offline, 'import', file, '--into', liveUrl, ...asFlags([...settings, 'shards.initial=1']));
  {
    await using cluster = await rebuild(count, [...settings, `backup.url=${backupUrl}`], '--from', liveUrl);
    await eventually('the link', async () => (await createLink(cluster.node(0), { url, code: 'later' })).ok);
    await succeed(cluster, 'shard', 'upload', '--all', '--wait');
    await succeed(cluster, 'backup', 'create', 'first', '--wait');
    await succeed(cluster, 'backup', 'verify', 'first', '--wait');
  }
  const target = `objectStore.url=${live.url}/restored`;
  await using restored = await rebuild(count + 1, [...settings, target], '--from', backupUrl, '--backup', 'latest');
  expect(await visitWithRetry(restored.node(0), 'later')).toEqual({ status: 302, location: url });
  for (let i = 0; i < count; i += count / 20)
    expect((await visitWithRetry(restored.node(0), `link-${i}`)).location).toBe(urls[i]);
}

describe.skipIf(whyNoS3Servers() !== undefined)('cloud object stores', { timeout: 600_000 }, () => {
  beforeAll(async () => {
    vi.stubEnv('METADATA_SERVER_DETECTION', 'none');
    directory = mkdtempSync(join(tmpdir(), 'shortlink-clouds-'));
    emulators.gs = await startEmulator('gs');
    emulators.azure = await startEmulator('azure');
  }, 900_000);
  afterAll(async () => {
    vi.unstubAllEnvs();
    for (const emulator of Object.values(emulators)) await emulator[Symbol.asyncDispose]();
    rmSync(directory, { recursive: true, force: true });
  });

  it('the short check passes with the credentials in the environment', { tags: ['smoke'] }, async () => {
    expect(await checkBoth('--short')).not.toMatch(/broken|unknown/i);
  });

  it('the full check confirms every guarantee', async () => {
    expect(await checkBoth()).not.toMatch(/broken|unknown/i);
  });

  // These links make a chunk of over 8 MiB, which is uploaded in parts.
  it.each([
    ['gs', 'azure'],
    ['azure', 'gs'],
  ] as const)('20,000 links in %s:// are restored from a backup in %s://', async (live, backups) => {
    await importAndRestore(emulators[live], emulators[backups], 20_000);
  });
});
