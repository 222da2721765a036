// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { describe, expect, it, vi } from 'vitest';
import { chunkName } from '../../../core/lifecycle/chunk-names.ts';
import type { LifecycleRecords } from '../../../core/lifecycle/view.ts';
import type { ScrubFinding, MaintenanceReport, MaintenanceRequest } from '../../../ports/chunk-maintenance.ts';
import { retire } from '../../recovery/backup/testing/checkpoints.ts';
import { create, engineAt, read, write } from '../../testing/engine-client.ts';
import { ChunkCluster } from '../testing/chunk-cluster.ts';
import type { ChunkClusterOptions, ChunkNode } from '../testing/chunk-cluster.ts';
import { MaintenanceJobs } from './maintenance-jobs.ts';
import { repairObject } from './repair-object.ts';
import { storeContents } from './store-contents.ts';

const links = 60;

function recordsOf(chunks: ChunkCluster): LifecycleRecords {
  const watched = chunks.nodes[0]?.driver.watch.latest.find(({ shard }) => shard === 1);
  return watched?.records ?? { generations: [], chunks: [], garbage: [] };
}

async function clusterWithChunks(options: Partial<ChunkClusterOptions> = {}): Promise<ChunkCluster> {
  const chunks = await ChunkCluster.start({ nodes: 3, ...options });
  for (let i = 0; i < links; i++) {
    await write(chunks.cluster, engineAt(chunks.cluster, i % 3), create(`c${i}`, `https://example.com/${i}`));
    if (i % 20 === 19) for (let round = 0; round < 10; round++) await chunks.round();
  }
  await chunks.until('chunks on every node', () => {
    const { chunks: set, generations } = recordsOf(chunks);
    return set.length > 0 && generations.length === 0 && set.every(({ holders }) => holders.length === 2);
  });
  return chunks;
}

const nodeOf = (chunks: ChunkCluster, place = 0): ChunkNode => chunks.nodes[place] ?? expect.fail('no such node');

/** Runs a job on one node until it finishes, while the drivers of all nodes keep running. */
async function run(chunks: ChunkCluster, request: MaintenanceRequest, place = 0): Promise<MaintenanceReport> {
  const { maintenance } = nodeOf(chunks, place);
  const started = await maintenance.start(request);
  expect(started?.state.kind).toBe('running');
  expect(await maintenance.start(request), 'a second job cannot start while the first is running').toBeUndefined();
  let state = started?.state;
  await chunks.until(
    'the end of the job',
    () => {
      void maintenance.job().then((job) => (state = job?.state));
      return state?.kind !== 'running';
    },
    2000,
  );
  return state?.kind === 'done' ? state.report : expect.fail(JSON.stringify(state));
}

async function scrub(chunks: ChunkCluster, repair: boolean, place = 0): Promise<readonly ScrubFinding[]> {
  const report = await run(chunks, { kind: 'scrub', repair }, place);
  return report.kind === 'scrub'
    ? report.shards.flatMap(({ findings }) => findings)
    : expect.fail('the report is not a scrub report');
}

async function readAll(chunks: ChunkCluster): Promise<void> {
  for (const engine of chunks.cluster.engines)
    for (let i = 0; i < links; i++) expect(await read(chunks.cluster, engine, `c${i}`)).toMatchObject({ kind: 'link' });
}

const firstChunk = (chunks: ChunkCluster): string =>
  recordsOf(chunks).chunks[0]?.object.name ?? expect.fail('no chunk');

function flip(chunks: ChunkCluster, name: string): void {
  const bytes = chunks.bucket.get(name)?.slice() ?? expect.fail(`no ${name}`);
  bytes[bytes.length >> 1] = (bytes[bytes.length >> 1] ?? 0) ^ 0x10;
  chunks.bucket.delete(name);
  chunks.bucket.put(name, bytes, chunks.cluster.nowMs);
}

it('garbage collection and repair fail with a reason until the object store has passed its safety check', async () => {
  const chunks = await clusterWithChunks();
  nodeOf(chunks).mayWrite = false;
  for (const request of [
    { kind: 'gc', dryRun: false },
    { kind: 'scrub', repair: true },
  ] as const) {
    await nodeOf(chunks).maintenance.start(request);
    await chunks.round();
    const job = await nodeOf(chunks).maintenance.job();
    expect(job?.state).toMatchObject({
      kind: 'failed',
      message: expect.stringContaining('until its startup checks pass'),
    });
  }
  expect(await run(chunks, { kind: 'gc', dryRun: true })).toMatchObject({ kind: 'gc', dryRun: true });
});

it('a store without the objects of a cluster that has chunks counts as missing until a repair refills it', async () => {
  const chunks = await ChunkCluster.start({ nodes: 3 });
  expect(await chunks.atRest(storeContents(nodeOf(chunks).context)), 'a cluster without chunks').toBe('expected');
  const filled = await clusterWithChunks();
  const contents = async (): Promise<string> => filled.atRest(storeContents(nodeOf(filled).context));
  expect(await contents()).toBe('expected');
  for (const node of filled.nodes) node.mayWrite = false;
  await filled.round();
  for (const name of filled.objects('')) filled.bucket.delete(name);
  expect(await contents()).toBe('missing');
  const { context, driver } = nodeOf(filled);
  const jobs = new MaintenanceJobs(
    context,
    driver.collector,
    driver.unreadable,
    () => void (nodeOf(filled).mayWrite = true),
  );
  await jobs.start({ kind: 'scrub', repair: true });
  await filled.until('a rewritten chunk', () => filled.objects('.chunk').length > 0);
  expect(await contents()).toBe('expected');
});

it('a chunk set is published only once the store has its manifest and that of the cluster map', async () => {
  const chunks = await clusterWithChunks();
  const { maintenance, driver, context } = nodeOf(chunks);
  const { epoch } = context.shards.map() ?? expect.fail('no map');
  const version = driver.watch.latest[0]?.view.chunkSetVersion ?? expect.fail('no shard');
  const published = async (chunkSetVersion: number, mapEpoch: number): Promise<readonly number[]> =>
    chunks.atRest(maintenance.published([{ shard: 1, chunkSetVersion }], mapEpoch));
  for (let round = 0; round < 3; round++) await chunks.round();
  expect(await published(version + 1, epoch)).toEqual([]);
  expect(await published(version, epoch + 1)).toEqual([]);
  expect(await published(version, epoch)).toEqual([1]);
  const head = vi.spyOn(context.objects, 'head');
  expect(await published(version, epoch)).toEqual([1]);
  expect(head).not.toHaveBeenCalled();
});

describe('a scrub', () => {
  it('reads every object, and reports nothing for a healthy store', async () => {
    const chunks = await clusterWithChunks();
    const report = await run(chunks, { kind: 'scrub', repair: false });
    const { chunks: set } = recordsOf(chunks);
    const bytes = set.reduce((sum, { object }) => sum + object.sizeBytes, 0);
    expect(report).toEqual({
      kind: 'scrub',
      repair: false,
      shards: [{ shard: 1, checkedObjects: set.length, checkedBytes: bytes, findings: [], pending: 0, foreign: 0 }],
    });
    const job = await nodeOf(chunks).maintenance.job();
    expect(job?.progress).toEqual({ shards: 1, shardsDone: 1, bytes, bytesDone: bytes });
  });

  it('reports missing, corrupt and unexpected objects', { tags: ['slow'] }, async () => {
    const chunks = await clusterWithChunks({ collector: { orphanMinAgeMs: 1 } });
    const [first, second] = recordsOf(chunks).chunks.map(({ object }) => object.name);
    chunks.bucket.delete(first ?? '');
    flip(chunks, second ?? expect.fail('expected at least two chunks'));
    for (const node of chunks.nodes) node.isUnavailable = true;
    const clusterId = chunks.cluster.engines[0]?.volume.map?.clusterId ?? '';
    const extra = chunkName(clusterId, 1, { generation: 1, index: 999_999, term: 1 }, '0'.repeat(16));
    chunks.bucket.put(extra, Uint8Array.of(1), 0);
    const findings = await scrub(chunks, false);
    expect(findings.find(({ name }) => name === first)).toMatchObject({ problem: 'missing', repair: undefined });
    expect(findings.find(({ name }) => name === extra)).toMatchObject({ problem: 'extra', repair: undefined });
    expect(findings.find(({ name }) => name === second)).toMatchObject({ problem: 'corrupt', repair: undefined });
    await readAll(chunks);
  });

  it.each(['missing', 'corrupt'] as const)(
    'recreates a %s object from the copies on nodes',
    { tags: ['slow'] },
    async (problem) => {
      for (const place of [0, 1, 2]) {
        const chunks = await clusterWithChunks();
        const name = firstChunk(chunks);
        if (problem === 'missing') chunks.bucket.delete(name);
        else flip(chunks, name);
        const findings = await scrub(chunks, true, place);
        expect(findings).toMatchObject([{ name, problem, repair: 'repaired' }]);
        expect(await scrub(chunks, false, place)).toEqual([]);
        for (const node of chunks.nodes) for (const file of node.files.files.keys()) await node.files.remove(file);
        await readAll(chunks);
      }
    },
  );

  it.each(['retire', 'replace'] as const)(
    'repairs a corrupt object that the %s command adds to the chunk set during the scrub',
    async (step) => {
      const merges = { maxCandidates: 2, targetBytes: 1e6 };
      const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: step === 'retire' ? 1 : 1e9, merges });
      let isReady = false;
      chunks.isHeld = ({ type }) => {
        isReady ||= type === step;
        return type === step;
      };
      for (const code of step === 'retire' ? ['a'] : ['a', 'b']) {
        await write(chunks.cluster, engineAt(chunks.cluster, 0), create(code, 'https://example.com/'));
        if (step === 'replace') await retire(chunks);
      }
      await chunks.until('the command to be proposed', () => isReady);
      const { generations, merge } = recordsOf(chunks);
      const { name } = merge?.result?.outputs[0]?.object ?? generations[0]?.object ?? expect.fail('no object');
      const { objects } = nodeOf(chunks).context;
      const getRange = objects.getRange.bind(objects);
      const isChunk = Promise.withResolvers<void>();
      vi.spyOn(objects, 'getRange').mockImplementation(async (objectName, ...rest) => {
        if (objectName === name) {
          chunks.isHeld = () => false;
          await isChunk.promise;
        }
        return getRange(objectName, ...rest);
      });
      await nodeOf(chunks).maintenance.start({ kind: 'scrub', repair: true });
      await chunks.until('a chunk', () => recordsOf(chunks).chunks.some(({ object }) => object.name === name));
      flip(chunks, name);
      isChunk.resolve();
      await chunks.until('the corrupt object to be replaced', () =>
        recordsOf(chunks).garbage.some((one) => one.name === name),
      );
      for (let round = 0; round < 20; round++) await chunks.round();
      expect(await scrub(chunks, false)).toEqual([]);
    },
  );

  it('reports a missing object as lost if no node has an intact copy', async () => {
    const chunks = await clusterWithChunks();
    const name = firstChunk(chunks);
    for (const node of chunks.nodes) node.isUnavailable = true;
    for (const node of chunks.nodes) await node.files.remove(name);
    chunks.bucket.delete(name);
    expect(await scrub(chunks, true)).toMatchObject([{ name, problem: 'missing', repair: 'lost' }]);
    expect(recordsOf(chunks).chunks.map(({ object }) => object.name)).toContain(name);
  });

  it('reports an object as unreadable rather than corrupt if the read fails, and attempts no repair', async () => {
    let isUnavailable = false;
    const faults = {
      next: (operation: string) => ({
        delayMs: 0,
        fault: isUnavailable && operation === 'getRange' ? ('torn' as const) : undefined,
      }),
    };
    const chunks = await clusterWithChunks({ faults });
    isUnavailable = true;
    const findings = await scrub(chunks, true);
    expect(new Set(findings.map(({ problem, repair }) => `${problem} ${String(repair)}`))).toEqual(
      new Set(['unreadable undefined']),
    );
    expect(nodeOf(chunks).events).not.toContain('corrupt');
  });
});

describe('a repair does not report a chunk as lost', () => {
  it('if a merge has replaced it since the scrub read its record', async () => {
    const merges = { maxCandidates: 2, targetBytes: 1e6 };
    const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9, merges });
    const upload = async (code: string): Promise<void> => {
      await write(chunks.cluster, engineAt(chunks.cluster, 0), create(code, 'https://example.com/'));
      await retire(chunks);
    };
    await upload('a');
    const record = recordsOf(chunks).chunks[0] ?? expect.fail('no chunk');
    await upload('b');
    const { context, files } = nodeOf(chunks);
    await chunks.until('the copy to be dropped', () => !files.files.has(record.object.name));
    expect(await chunks.atRest(repairObject(context, 1, { kind: 'chunk', ...record, record }))).toBe('repaired');
  });

  it('if its copies have moved to other nodes since the scrub read its record', async () => {
    const chunks = await clusterWithChunks();
    const current = recordsOf(chunks).chunks[0] ?? expect.fail('no chunk');
    const { context } =
      chunks.nodes.find((node) => !node.files.files.has(current.object.name)) ?? expect.fail('no node');
    const record = { ...current, holders: [context.self] };
    let outcome: string | undefined;
    void repairObject(context, 1, { kind: 'chunk', ...record, record }).then((result) => (outcome = result));
    await chunks.until('the end of the repair', () => outcome !== undefined, 2000);
    expect(outcome).toBe('repaired');
  });
});

describe('a manual garbage collection', () => {
  it('deletes only garbage that is old enough, deletes nothing in a dry run, and can run on any node', async () => {
    const collector = { minAgeMs: 500_000, orphanMinAgeMs: 1_000_000 };
    const chunks = await clusterWithChunks({ merges: { maxCandidates: 2, targetBytes: 1200 }, collector });
    await chunks.until('garbage', () => recordsOf(chunks).garbage.length > 0 && recordsOf(chunks).merge === undefined);
    const { garbage } = recordsOf(chunks);
    const young = await run(chunks, { kind: 'gc', dryRun: false }, 1);
    const objects = garbage.map(({ name, sizeBytes }) => ({ name, sizeBytes, standing: 'garbage', wait: 'age' }));
    expect(young).toMatchObject({ kind: 'gc', shards: [{ shard: 1, objects }] });
    for (const node of chunks.nodes) node.isUnavailable = true;
    chunks.cluster.nowMs += 600_000;
    await chunks.round();
    await write(chunks.cluster, engineAt(chunks.cluster, 0), create('later', 'https://later/'));
    const dry = await run(chunks, { kind: 'gc', dryRun: true }, 2);
    const due = objects.map((object) => ({ ...object, wait: undefined }));
    expect(dry).toMatchObject({ kind: 'gc', dryRun: true, shards: [{ objects: due }] });
    for (const { name } of garbage) expect(chunks.bucket.get(name)).toBeDefined();
    expect(await run(chunks, { kind: 'gc', dryRun: false }, 2)).toMatchObject({ shards: [{ objects: due }] });
    for (const { name } of garbage) expect(chunks.bucket.get(name)).toBeUndefined();
    expect(await run(chunks, { kind: 'gc', dryRun: true }, 1)).toMatchObject({ shards: [{ objects: [] }] });
  });
});
