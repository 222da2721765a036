// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { RocksKvEngine } from '../../../adapters/rocksdb/rocks-kv-engine.ts';
import { livenessIntervalName, livenessProbeName, shardManifestName } from '../../../core/backup/backup-names.ts';
import { namesIn } from '../../../engine/recovery/backup/testing/keys.ts';
import { runFor } from '../../../engine/recovery/history/testing/two-histories.ts';
import { backedUpCluster } from '../../../engine/recovery/restore/testing/backed-up-cluster.ts';
import { runCli } from '../../testing/fake-io.ts';

// The tests share one volume, and run in order.
const directory = mkdtempSync(join(tmpdir(), 'shortlink-replace-'));
const data = join(directory, 'data');
const backupUrl = `file://${directory}/backups`;
let clusterId: string;

beforeAll(async () => {
  const source = await backedUpCluster();
  clusterId = source.clusterId;
  await runFor(source.chunks);
  for (const [folder, bucket] of Object.entries({ backups: source.backups, 'source-objects': source.chunks.bucket })) {
    for (const name of namesIn(bucket)) {
      const path = join(directory, folder, name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, defined(bucket.get(name), name));
    }
  }
});
afterAll(() => rmSync(directory, { recursive: true }));

function argvOf(flags: readonly string[]): string[] {
  const node = ['--node.name=one', `--data.dir=${data}`, '--cluster.initialNodes=one=127.0.0.1:8083'];
  const stores = [`--objectStore.url=file://${directory}/objects`, `--backup.url=${backupUrl}`];
  return ['cluster', 'rebuild-volume', ...node, ...stores, ...flags];
}

async function restore(...flags: readonly string[]): ReturnType<typeof runCli> {
  return runCli(argvOf(flags));
}

function nodeId(place: string = data): string {
  return readFileSync(join(place, 'node-id'), 'utf8');
}

it('an empty cluster does not form beside the backups', async () => {
  const flags = ['--data', join(directory, 'dev'), '--set', `backup.url=${backupUrl}`];
  const { exitCode, err } = await runCli(['dev', '--nodes', '1', ...flags]);
  expect(exitCode).toBe(4);
  expect(err).toContain(`formation is refused: the backup store ${backupUrl} contains backups of cluster ${clusterId}`);
});

it('uses the latest backup if the object store is empty, reports the cluster, the time and the number of links, and warns once', async () => {
  const { exitCode, out, err } = await restore();
  expect(exitCode).toBe(0);
  expect(out).toContain(`backup first of cluster ${clusterId} was rebuilt`);
  expect(out).toMatch(/It has 12 links, as of \d{4}-[\d:.T-]+Z\./);
  expect(`${out}${err}`.match(/review API keys/g)).toHaveLength(1);
});

it('leaves the volume unchanged without --replace, in a dry run, if the source is unusable, or while the node runs', async () => {
  const before = nodeId();
  expect(await restore('--backup=first')).toMatchObject({ exitCode: 4, err: expect.stringContaining('add --replace') });
  expect(await restore('--at=2030-01-31T14:05Z', '--dry-run')).toMatchObject({ exitCode: 4 });
  expect(await restore('--backup=first', '--node.name=two')).toMatchObject({ exitCode: 2 });
  expect(await restore()).toMatchObject({ exitCode: 0, out: expect.stringContaining('nothing to do') });
  const inPod = await runCli(argvOf(['--backup=first']), { KUBERNETES_SERVICE_HOST: 'kubernetes' });
  expect(inPod).toMatchObject({ exitCode: 0, out: expect.stringContaining('nothing to do') });
  const dryRun = await restore('--backup=first', '--replace', '--dry-run');
  expect(dryRun).toMatchObject({ exitCode: 0, out: expect.stringContaining('Nothing was changed.') });
  const unknown = await restore('--backup=nosuch', '--replace');
  expect(unknown).toMatchObject({ exitCode: 1, err: expect.stringContaining('there is no backup nosuch') });
  expect(await restore('--adopt', '--replace')).toMatchObject({ exitCode: 2 });
  const store = await RocksKvEngine.open({ path: join(data, 'store'), mustExist: true });
  const whileOpen = await restore('--backup=first', '--replace');
  await store.close();
  expect(whileOpen).toMatchObject({ exitCode: 4, err: expect.stringContaining('locked by another process') });
  expect(nodeId()).toBe(before);
  expect(readdirSync(data).filter((name) => name.startsWith('replaced-'))).toEqual([]);
});

it('with --replace, moves the previous data aside, even if it is corrupt', async () => {
  const before = nodeId();
  writeFileSync(join(data, 'store', 'CURRENT'), 'damaged');
  const { exitCode, out } = await restore('--backup=first', '--replace');
  expect(exitCode).toBe(0);
  const previous = defined(/The previous data is in (\S+)\. /.exec(out)?.[1], 'directory of the previous data');
  expect(readdirSync(previous).toSorted()).toEqual(['node-id', 'store']);
  expect(nodeId(previous)).toBe(before);
  expect(nodeId()).not.toBe(before);
});

it.each([
  { caller: 'operator', first: { RESTORE_RESOURCE_UID: 'a' }, last: { RESTORE_RESOURCE_UID: 'b' } },
  { caller: 'edit', first: { RESTORE_RESOURCE_UID: 'a' }, last: { RESTORE_RESOURCE_UID: 'a' }, added: ['--take-over'] },
  { caller: 'script', first: {}, last: {} },
])(
  'a running source rejects only the same ShortLinkCluster and flags permanently: $caller (M-I14)',
  async ({ caller, first, last, added = [] }) => {
    const objects = join(directory, `${caller}-objects`);
    const node = ['--node.name=one', `--data.dir=${directory}/${caller}`, '--cluster.initialNodes=one=127.0.0.1:8083'];
    const stores = [`--objectStore.url=file://${objects}`, `--backup.url=${backupUrl}`, '--backup=first'];
    const argv = ['cluster', 'rebuild-volume', ...node, ...stores];
    const interval = join(objects, livenessIntervalName(clusterId, 1000));
    mkdirSync(dirname(interval), { recursive: true });
    writeFileSync(interval, '');
    const source = setInterval(() => rmSync(join(objects, livenessProbeName(clusterId)), { force: true }), 200);
    const rejected = await runCli(argv, first).finally(() => clearInterval(source));
    expect(rejected).toMatchObject({ exitCode: 1, err: expect.stringContaining('is still running') });
    // Without an announced interval, the source counts as stopped at once.
    rmSync(interval);
    const retried = await runCli(argv, first);
    expect(retried.exitCode).toBe(caller === 'script' ? 0 : 1);
    expect(retried.err.includes('until you re-create')).toBe(caller !== 'script');
    expect(await runCli([...argv, ...added], last)).toMatchObject({ exitCode: caller === 'script' ? 4 : 0 });
  },
);

it('a cluster that made backups is restored without backup.url only on request', async () => {
  const unset = argvOf([`--from=file://${directory}/source-objects`, '--replace', '--dry-run']).filter(
    (word) => !word.startsWith('--backup.url'),
  );
  expect(await runCli(unset)).toMatchObject({
    exitCode: 1,
    err: expect.stringContaining('an empty value for --backup.url'),
  });
  expect(await runCli([...unset, '--backup.url='])).toMatchObject({ exitCode: 0 });
  const pod = { KUBERNETES_SERVICE_HOST: 'kubernetes' };
  expect(await runCli(unset, pod)).toMatchObject({ exitCode: 1, err: expect.stringContaining('spec.backup.url') });
  expect(await runCli(unset, { ...pod, SHORTLINK_BACKUP_URL: '' })).toMatchObject({ exitCode: 0 });
});

it('in a pod, a leftover --again does not replace the cluster that it has created', async () => {
  const objects = join(directory, 'again-objects');
  const stores = [`--objectStore.url=file://${objects}`, `--backup.url=${backupUrl}`, '--backup=first', '--again'];
  const inPod = async (volume: string, ...flags: readonly string[]) => {
    const node = ['--node.name=one', `--data.dir=${directory}/${volume}`, '--cluster.initialNodes=one=127.0.0.1:8083'];
    return runCli(['cluster', 'rebuild-volume', ...node, ...stores, ...flags], {
      KUBERNETES_SERVICE_HOST: 'kubernetes',
    });
  };
  const { out } = await inPod('again-1');
  const newer = defined(
    out.match(/[0-9a-f]{8}-[0-9a-f-]{27}/g)?.find((id) => id !== clusterId),
    'the new cluster',
  );
  const manifest = join(objects, shardManifestName(newer, 1, 1));
  mkdirSync(dirname(manifest), { recursive: true });
  writeFileSync(manifest, '');
  expect(await inPod('again-2')).toMatchObject({
    exitCode: 1,
    err: expect.stringContaining(`fromObjectStore.discard ${newer}`),
  });
  // The empty manifest is damage in a newer state.
  expect(await inPod('again-2', `--discard=ab,${newer}`)).toMatchObject({
    exitCode: 1,
    err: expect.stringContaining('fromObjectStore.exact'),
  });
  expect(await inPod('again-2', `--discard=${newer}`, '--exact')).toMatchObject({ exitCode: 0 });
});
