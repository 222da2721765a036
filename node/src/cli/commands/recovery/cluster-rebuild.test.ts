// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { FileObjectStore } from '../../../adapters/object-store/file-store.ts';
import { RocksKvEngine } from '../../../adapters/rocksdb/rocks-kv-engine.ts';
import { SystemRandom } from '../../../adapters/system/system-random.ts';
import { Volume } from '../../../engine/cluster/volume.ts';
import { ChunkCluster } from '../../../engine/cold/testing/chunk-cluster.ts';
import { readCachedMap, readIdentity, readReplicaRecords } from '../../../engine/storage/directory.ts';
import { create, engineAt, write } from '../../../engine/testing/engine-client.ts';
import { runCli } from '../../testing/fake-io.ts';

let directory: string;
let from: string;
let clusterId: string;
/** A copy of the objects, for tests that need a cluster that was never restored. */
let untouched: string;

/** Fills an object store with a cluster's data. Some of the links are in chunks, and the others are in a checkpoint. */
beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'shortlink-rebuild-'));
  const old = await ChunkCluster.start({ nodes: 3 });
  for (let i = 0; i < 40; i++) await write(old.cluster, engineAt(old.cluster, 0), create(`a${i}`, `https://x/${i}`));
  await old.until('a chunk and a checkpoint', () => old.objects('/manifests/00000001/').length > 1);
  clusterId = engineAt(old.cluster, 0).volume.clusterId ?? '';
  const objects = join(directory, 'objects');
  from = pathToFileURL(objects).href;
  const store = await FileObjectStore.open(objects);
  for (const name of old.objects(''))
    await store.put(name, old.bucket.get(name) ?? new Uint8Array(0), { timeoutMs: 10_000 });
  await store.close();
  untouched = mkdtempSync(join(tmpdir(), 'shortlink-untouched-'));
  cpSync(objects, untouched, { recursive: true });
});
afterAll(() => {
  for (const one of [directory, untouched]) rmSync(one, { recursive: true, force: true });
});

describe('cluster rebuild', () => {
  it('rejects invalid arguments before changing anything', async () => {
    const data = join(directory, 'refused');
    const adopt = ['--adopt', '--set', 'objectStore.url=file:///elsewhere'];
    const other = await runCli(['cluster', 'rebuild', '--from', from, '--data', data, ...adopt]);
    expect(other.exitCode).toBe(2);
    expect(other.err).toContain('objectStore.url must match --from');
    const setting = await runCli(['cluster', 'rebuild', '--from', from, '--data', data, '--set', 'nonsense=1']);
    expect(setting.exitCode).toBe(2);
    const unknown = await runCli(['cluster', 'rebuild', '--from', from, '--data', data, '--cluster', 'x']);
    expect(unknown).toMatchObject({ exitCode: 1 });
    expect(unknown.err).toContain(`no manifest for cluster x; it contains ${clusterId}`);
    const empty = pathToFileURL(join(data, 'nothing')).href;
    expect((await runCli(['cluster', 'rebuild', '--from', empty, '--data', data])).err).toContain(
      'no cluster manifest',
    );
    expect(existsSync(join(data, 'node0'))).toBe(false);
  });

  it('creates no nodes and no objects in a dry run', async () => {
    const data = join(directory, 'dry');
    const objects = () => readdirSync(join(directory, 'objects'), { recursive: true });
    const before = objects();
    const { exitCode, out } = await runCli(['cluster', 'rebuild', '--from', from, '--data', data, '--dry-run']);
    expect(exitCode).toBe(0);
    expect(out).toContain(`dry run: cluster ${clusterId} would be restored`);
    expect([existsSync(data), objects()]).toEqual([false, before]);
  });

  it("if a cluster's objects remain but its node directories are gone, `dev` fails and suggests a restore", async () => {
    const { exitCode, err } = await runCli(['dev', '--nodes', '1', '--data', directory]);
    expect(exitCode).toBe(4);
    expect(err).toContain(`formation is refused: the object store ${from} already contains cluster ${clusterId}`);
    expect(err).toContain('as with Docker Compose, stop the node and run shortlink cluster rebuild-volume');
    expect(err).toContain('On Kubernetes, add bootstrap.fromObjectStore');
    expect(existsSync(join(directory, 'node0'))).toBe(false);
  });

  it('prefers the last --set to the environment, and warns that the variable would override it later', async () => {
    const data = mkdtempSync(join(tmpdir(), 'drill-'));
    onTestFinished(() => rmSync(data, { recursive: true }));
    const drill = `objectStore.url=${pathToFileURL(join(data, 'copy')).href}`;
    const set = [drill, `objectStore.url=${from}`, drill].flatMap((pair) => ['--set', pair]);
    const copy = ['cluster', 'rebuild', '--from', from, '--data', data, '--nodes', '1', '--copy', ...set];
    const { exitCode, err } = await runCli(copy, { SHORTLINK_OBJECT_STORE_URL: from });
    expect(err).toContain('SHORTLINK_OBJECT_STORE_URL overrides --set objectStore.url');
    expect(exitCode).toBe(0);
    expect(existsSync(join(data, 'copy'))).toBe(true);
  });

  it('names the variables that would give several nodes one identity', async () => {
    const env = { SHORTLINK_NODE_NAME: 'one', SHORTLINK_DATA_DIR: '/data/node' };
    const { exitCode, err } = await runCli(['cluster', 'rebuild', '--from', from, '--data', directory], env);
    expect([exitCode, err]).toEqual([2, expect.stringContaining('unset SHORTLINK_NODE_NAME, SHORTLINK_DATA_DIR')]);
  });

  it('writes node directories that belong to one new cluster', async () => {
    const set = ['--nodes', '2', '--base-port', '26000', '--set', 'redirect.status=307'];
    const made = await runCli(['cluster', 'rebuild', '--from', from, '--data', directory, ...set, '--output', 'json']);
    expect(made).toMatchObject({ exitCode: 0, err: expect.stringContaining('no backups') });
    expect(made.err).not.toContain('no authentication');
    const report = JSON.parse(made.out) as { clusterId: string; shards: { chunkRows: number; asOfMs: number }[] };
    expect(report).toMatchObject({ from: clusterId, damaged: [], problems: [], nodes: [{ name: 'node0' }, {}] });
    expect(report).toMatchObject({ nodes: [{ folder: join(directory, 'node0') }, {}] });
    expect(report.shards[0]?.chunkRows).toBeGreaterThan(0);
    expect(
      readdirSync(directory)
        .filter((name) => name !== 'refused')
        .toSorted(),
    ).toEqual(['node0', 'node1', 'objects']);
    for (const name of ['node0', 'node1']) {
      const text = readFileSync(join(directory, name, 'config.yaml'), 'utf8');
      expect(text).toContain('status: 307');
      // The relative URL keeps working if all directories are moved together.
      expect(text).toContain('url: file:../objects');
      const store = await RocksKvEngine.open({ path: join(directory, name, 'store'), mustExist: true });
      const identity = readIdentity(store);
      expect(identity).toMatchObject({ name, clusterId: report.clusterId });
      expect(readFileSync(join(directory, name, 'node-id'), 'utf8').trim()).toBe(identity?.nodeId);
      expect(readCachedMap(store)).toMatchObject({ clusterId: report.clusterId, epoch: 1 });
      expect(readReplicaRecords(store).map(({ shard }) => shard)).toEqual([0, 1]);
      await store.close();
    }
    const again = await runCli(['cluster', 'rebuild', '--from', from, '--data', directory]);
    expect(again.exitCode).toBe(4);
    expect(again.err).toContain('already contains nodes');
  });

  it(
    'if a restore has started in one object store, rejects a restore into another store',
    { tags: ['slow'] },
    async () => {
      const base = join(directory, 'moved');
      cpSync(untouched, join(base, 'old'), { recursive: true });
      const urlOf = (name: string): string => pathToFileURL(join(base, name)).href;
      const into = async (name: string) => {
        const target = ['--data', join(base, `${name}-nodes`), '--set', `objectStore.url=${urlOf(name)}`];
        return runCli(['cluster', 'rebuild', '--from', urlOf('old'), '--nodes', '1', ...target]);
      };
      expect(await into('first')).toMatchObject({ exitCode: 0 });
      const second = await into('second');
      expect(second.exitCode).toBe(1);
      expect(second.err).toContain(`already started in ${urlOf('first')}`);
    },
  );

  it('warns if the saved configuration lacks authentication or backups', async () => {
    const run = async (name: string, set: readonly string[], env = {}) => {
      const data = join(directory, 'protected', name);
      const flags = [`objectStore.url=file://${data}-objects`, ...set].flatMap((one) => ['--set', one]);
      const source = ['--from', from, '--cluster', clusterId, '--copy'];
      return runCli(['cluster', 'rebuild', ...source, '--data', data, '--nodes', '1', ...flags], env);
    };
    const backups = `backup.url=file://${join(directory, 'backups')}`;
    expect(await run('saved', [backups, 'auth.tokensFile=/tokens'])).toMatchObject({ exitCode: 0, err: '' });
    const { err } = await run('unsaved', [backups, 'auth.adminTokenFile='], { SHORTLINK_AUTH_TOKENS_FILE: '/tokens' });
    expect(err).toMatch(/^shortlink: warning: the new cluster has no authentication.*$/);
  });

  it('refers to ShortLinkCluster fields instead of flags when run in a pod', async () => {
    const self = [
      '--node.name=links-0',
      `--data.dir=${directory}/pinned`,
      '--cluster.initialNodes=links-0=a.example:1',
    ];
    const argv = ['cluster', 'rebuild-volume', `--objectStore.url=${from}`, `--cluster=${clusterId}`, ...self];
    const { exitCode, err } = await runCli(argv, { KUBERNETES_SERVICE_HOST: 'kubernetes' });
    expect(exitCode).toBe(1);
    expect(err).toMatch(/already rebuilt .* fromObjectStore\.clusterID .*fromObjectStore\.again/);
    expect(err).not.toContain(' --');
  });

  it('rebuild-volume creates a volume only if the node is the sole initial node and has no volume yet', async () => {
    const dataDir = join(directory, 'pod', 'data');
    const self = ['--node.name=links-0', `--data.dir=${dataDir}`, '--peer.advertise=links-0.example:8083'];
    const target = pathToFileURL(join(directory, 'pod', 'objects')).href;
    const run = async (...more: string[]) =>
      runCli(['cluster', 'rebuild-volume', '--from', from, '--again', `--objectStore.url=${target}`, ...self, ...more]);
    const joiner = await run('--cluster.initialNodes=links-1=links-1.example:8083', '--cluster.join=a:1');
    expect(joiner).toMatchObject({ exitCode: 0 });
    expect(joiner.out).toContain('nothing to do: links-0 is not the only one');
    expect(existsSync(dataDir)).toBe(false);
    const founder = '--cluster.initialNodes=links-0=links-0.example:8083';
    expect((await run(founder)).out).toMatch(/was rebuilt as cluster .* on the volume of links-0/);
    expect(readdirSync(dataDir).toSorted()).toEqual(['node-id', 'store']);
    const store = await RocksKvEngine.open({ path: join(dataDir, 'store'), mustExist: true });
    expect(readIdentity(store)).toMatchObject({ name: 'links-0' });
    expect(readCachedMap(store)?.nodes.map(({ addresses }) => addresses.peer)).toEqual(['links-0.example:8083']);
    await store.close();
    expect((await run(founder)).out).toContain('nothing to do: there is a volume');
  });

  it('treats a volume as empty if its node never joined a cluster', { tags: ['slow'] }, async () => {
    const dataDir = join(directory, 'unused');
    const objects = pathToFileURL(join(directory, 'unused-objects')).href;
    const argv = ['cluster', 'rebuild-volume', '--from', from, '--again', `--objectStore.url=${objects}`];
    const self = ['--node.name=links-0', `--data.dir=${dataDir}`, '--peer.advertise=links-0.example:8083'];
    const run = async () => runCli([...argv, ...self, '--cluster.initialNodes=links-0=links-0.example:8083']);
    const random = new SystemRandom();
    const store = await RocksKvEngine.open({ path: join(dataDir, 'store') });
    const { nodeId } = new Volume(store, 'links-0', random);
    await store.close();
    writeFileSync(join(dataDir, 'node-id'), `${nodeId}\n`);
    expect((await run()).out).toMatch(/was rebuilt as cluster .* on the volume of links-0/);
    expect(readFileSync(join(dataDir, 'node-id'), 'utf8').trim()).not.toBe(nodeId);

    // If an initial node has promised to join a cluster, the node's volume is kept, because the other nodes may already
    // have started that cluster.
    const promised = join(directory, 'promised');
    const other = await RocksKvEngine.open({ path: join(promised, 'store') });
    const policy = { shardReplicas: 1, reuseDeadCodes: false };
    new Volume(other, 'links-0', random).promiseTo({ clusterId: 'c', founders: [], initialShards: 1, policy });
    await other.close();
    self[1] = `--data.dir=${promised}`;
    expect((await run()).out).toContain('nothing to do: there is a volume');
  });

  it('does not overwrite a volume that a node created while the restore was running', async () => {
    const dataDir = join(directory, 'late');
    const objects = pathToFileURL(join(directory, 'late-objects')).href;
    const self = ['--node.name=links-0', `--data.dir=${dataDir}`, '--peer.advertise=links-0.example:8083'];
    const founder = '--cluster.initialNodes=links-0=links-0.example:8083';
    const begun = join(directory, 'begun');
    const store = await RocksKvEngine.open({ path: begun });
    const policy = { shardReplicas: 1, reuseDeadCodes: false };
    const volume = new Volume(store, 'links-0', new SystemRandom());
    volume.promiseTo({ clusterId: 'c', founders: [], initialShards: 1, policy });
    await store.close();
    const argv = ['cluster', 'rebuild-volume', '--from', from, '--again', `--objectStore.url=${objects}`];
    const running = runCli([...argv, ...self, founder]);
    await vi.waitUntil(() => existsSync(join(dataDir, '.rebuild')), { interval: 1, timeout: 10_000 });
    renameSync(begun, join(dataDir, 'store'));
    const { exitCode, err } = await running;
    expect(exitCode).toBe(4);
    expect(err).toContain(`there is a volume in ${dataDir}`);
    expect(readdirSync(dataDir)).toEqual(['store']);
    const kept = await RocksKvEngine.open({ path: join(dataDir, 'store'), mustExist: true });
    expect(readIdentity(kept)?.nodeId).toBe(volume.nodeId);
    const whileOpen = await runCli([...argv, ...self, founder]);
    expect(whileOpen).toMatchObject({ exitCode: 4, err: expect.stringContaining('locked by another process') });
    await kept.close();
  });

  it('after an interruption, rebuild-volume repeats the restore unless the staged volume is complete', async () => {
    const dataDir = join(directory, 'killed');
    const self = ['--node.name=links-0', `--data.dir=${dataDir}`, '--peer.advertise=links-0.example:8083'];
    const founder = '--cluster.initialNodes=links-0=links-0.example:8083';
    const url = `--objectStore.url=${pathToFileURL(untouched).href}`;
    const run = async () => runCli(['cluster', 'rebuild-volume', url, ...self, founder]);
    const first = await run();
    expect(first.out).toContain(`cluster ${clusterId} was rebuilt as cluster`);
    rmSync(dataDir, { recursive: true });
    const second = await run();
    expect(second).toMatchObject({ exitCode: 0, err: expect.stringMatching(/no authentication.*\n.*no backups/) });
    expect(second.out).toContain(`cluster ${clusterId} was rebuilt as cluster`);
    expect(second.out).toMatch(/all sessions end\. Warning: .* review API keys.* purged/);
    expect(second.out).not.toBe(first.out);

    const nodeId = readFileSync(join(dataDir, 'node-id'), 'utf8');
    mkdirSync(join(dataDir, '.rebuild'));
    for (const part of ['store', 'node-id']) renameSync(join(dataDir, part), join(dataDir, '.rebuild', part));
    expect((await run()).out).toMatch(/^the volume of links-0 in cluster .* was complete/);
    expect(readdirSync(dataDir).toSorted()).toEqual(['node-id', 'store']);
    expect(readFileSync(join(dataDir, 'node-id'), 'utf8')).toBe(nodeId);
  });

  it("requires --again after an earlier restore, and prints each shard's restore point", async () => {
    const data = join(directory, 'again');
    const first = ['cluster', 'rebuild', '--from', from, '--cluster', clusterId, '--data', data, '--nodes', '1'];
    const rejected = await runCli(first);
    expect(rejected.exitCode).toBe(1);
    expect(rejected.err).toMatch(/was already rebuilt as cluster/);
    const { exitCode, out } = await runCli([...first, '--again']);
    expect(exitCode).toBe(0);
    expect(out).toMatch(/^cluster .* was rebuilt as cluster .* of 1 node in /);
    expect(out).toMatch(/^1 +\d+ +\d+ +\d+ +\d{4}-\d\d-\d\dT/m);
    expect(out).toContain('Changes after these times are lost');
    expect(out).toContain(`shortlink dev --data ${data}`);
    expect(readFileSync(join(data, 'node0', 'config.yaml'), 'utf8')).toContain(`url: ${from}`);
  });
});
