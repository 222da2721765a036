// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { MessageChannel, receiveMessageOnPort } from 'node:worker_threads';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { DiskChunkFiles } from '../../adapters/chunk-files/disk-chunk-files.ts';
import { FileObjectStore } from '../../adapters/object-store/file-store.ts';
import { RocksKvEngine } from '../../adapters/rocksdb/rocks-kv-engine.ts';
import { dataDirPaths, prepareDataDir } from '../../adapters/system/data-dir.ts';
import { loadConfig } from '../../config/load.ts';
import type { Config } from '../../config/options.ts';
import { defaultChunkParameters } from '../../core/chunk/format/chunk-parameters.ts';
import type { ChunkRow } from '../../core/chunk/format/chunk-row.ts';
import { buildChunk, codec } from '../../core/chunk/testing/chunks.ts';
import { plausibleLinks, rowsOfLinks } from '../../core/chunk/testing/state-rows.ts';
import { encodeChunkRecord } from '../../core/lifecycle/records-codec.ts';
import type { ColdNeed } from '../../core/statemachine/reads/base/cold-overlay.ts';
import { namespaces, objectKey, shardStateKey } from '../../core/statemachine/rows/keys.ts';
import { encodeShardState, initialShardState } from '../../core/statemachine/state/shard-state.ts';
import type { Call } from '../../engine/client/calls.ts';
import { objectOf } from '../../engine/cold/object-store/chunk-object.ts';
import { putReplicaRecord } from '../../engine/storage/directory.ts';
import type { MetricsReport } from '../../telemetry/local-metrics.ts';
import { ColdWorker } from './cold-worker.ts';

const scope = { shard: 1, slot: 1 };
const name = 'clusters/c/chunks/1/chunk';
const rows = rowsOfLinks(plausibleLinks(20_000));
const { bytes, summary } = buildChunk(rows);

let directory: string;
let objects: FileObjectStore;
let kv: RocksKvEngine;
let cold: ColdWorker;
let copies: MessageChannel;
const fatal: string[] = [];

function settings(): Config {
  const argv = ['--node.name', 'a', '--data.dir', directory, '--cluster.initialNodes', 'a=127.0.0.1:8083'];
  const url = pathToFileURL(join(directory, 'objects')).href;
  const loaded = loadConfig({
    argv: [...argv, '--objectStore.url', url, '--log.level', 'error'],
    env: {},
    file: undefined,
  });
  if ('problems' in loaded) throw new Error(JSON.stringify(loaded.problems));
  return loaded.config;
}

function writeChunkSet(): void {
  const generations = { firstGeneration: 1, lastGeneration: 1, level: 0, addedVersion: 1 };
  const record = { object: objectOf(name, summary), ...generations, holders: [] };
  const batch = kv.batch();
  batch.put('state', shardStateKey(scope), encodeShardState({ ...initialShardState(), chunkSetVersion: 1 }));
  batch.put('state', objectKey(namespaces.chunk, scope, name), encodeChunkRecord(record));
  kv.write(batch, { sync: true });
}

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'shortlink-cold-'));
  objects = await FileObjectStore.open(join(directory, 'objects'));
  await objects.put(name, bytes, { timeoutMs: 10_000, crc32: codec.crc32(bytes) });
  kv = await RocksKvEngine.open({ path: prepareDataDir(directory).store });
  writeChunkSet();
  copies = new MessageChannel();
});
afterEach(async () => {
  await cold.stop();
  await kv.close();
  await objects.close();
  rmSync(directory, { recursive: true, force: true });
  const [failure] = fatal.splice(0);
  if (failure !== undefined) throw new Error(failure);
});

function addReplica(): void {
  const batch = kv.batch();
  putReplicaRecord({ ...scope, replicaId: 1, highestReplicaId: 1 }, batch);
  kv.write(batch, { sync: true });
}

function openCold(onMetrics: (report: MetricsReport) => void = () => {}): void {
  const data = { config: settings(), handle: kv.handle, nodeId: 'n', copies: copies.port1 };
  const events = { onMetrics, onFatal: (message: string) => void fatal.push(message) };
  cold = new ColdWorker(data, () => new MessageChannel().port1, events);
}

function query({ key }: ChunkRow, kind: 'row' | 'free' = 'row'): Call {
  const needs: ColdNeed[] = [{ kind, namespace: namespaces.link, suffix: key.subarray(1) }];
  return { id: 1, method: 'query', args: [{ ...scope, version: 1, needs }, 60_000] };
}

function rowAt(place: number): ChunkRow {
  const row = rows.filter(({ key }) => key[0] === namespaces.link).at(place);
  if (row === undefined) throw new Error('no such row');
  return row;
}

function found({ value }: ChunkRow): object {
  return [{ id: 1, value: { kind: 'found', found: [{ kind: 'row', value }] } }];
}

async function makeCopy(files: DiskChunkFiles, content: Uint8Array): Promise<void> {
  const file = await files.create(name);
  await file.append(content);
  await file.finish();
}

it('the cold thread responds even while chunk building blocks another thread', { tags: ['slow'] }, async () => {
  await makeCopy(await DiskChunkFiles.open(dataDirPaths(directory).chunks), bytes);
  // Because a chunk copy exists, the cold thread starts immediately. It could not start later, while the test's thread
  // is blocked.
  openCold();
  const port = cold.connect();
  const wanted = rowAt(777);
  port.postMessage([query(wanted)]);
  // This thread's event loop stays blocked until the response arrives.
  let received: ReturnType<typeof receiveMessageOnPort>;
  for (let chunks = 0; received === undefined && chunks < 100; chunks++) {
    buildChunk(rows, defaultChunkParameters);
    received = receiveMessageOnPort(port);
  }
  expect(received?.message).toMatchObject(found(wanted));
  port.close();
});

it(
  'reports a corrupt chunk copy, and reads from the object store until the copy is replaced',
  { tags: ['slow'] },
  async () => {
    const files = await DiskChunkFiles.open(dataDirPaths(directory).chunks);
    openCold();
    const port = cold.connect();
    const blocksEnd = bytes.length - summary.tailBytes;
    await makeCopy(
      files,
      bytes.map((byte, i) => (i < blocksEnd ? byte ^ 0xff : byte)),
    );
    const corrupt = once(copies.port2, 'message');
    port.postMessage([query(rowAt(-1))]);
    expect((await once(port, 'message'))[0]).toMatchObject(found(rowAt(-1)));
    expect((await corrupt)[0]).toEqual([{ name }]);

    await makeCopy(files, bytes);
    await objects.delete(name, { timeoutMs: 10_000 });
    copies.port2.postMessage([{ type: 'copied', name }]);
    port.postMessage([query(rowAt(0))]);
    expect((await once(port, 'message'))[0]).toMatchObject(found(rowAt(0)));
    await files.close();
    port.close();
  },
);

it('preloads the large filters and indexes of its replicas', { tags: ['slow'] }, async () => {
  addReplica();
  const files = await DiskChunkFiles.open(dataDirPaths(directory).chunks);
  // Only the object store has the tail, and only during startup.
  await makeCopy(files, bytes.subarray(0, -summary.tailBytes));
  openCold();
  await cold.preloaded();
  await objects.delete(name, { timeoutMs: 10_000 });
  const port = cold.connect();
  port.postMessage([query(rowAt(0))]);
  expect((await once(port, 'message'))[0]).toMatchObject(found(rowAt(0)));
  await files.close();
  port.close();
});

it('preloads the filters of its replicas even if it has no copy of their chunks', { tags: ['slow'] }, async () => {
  addReplica();
  openCold();
  await cold.preloaded();
  await objects.delete(name, { timeoutMs: 10_000 });
  const port = cold.connect();
  port.postMessage([query(rowAt(0), 'free')]);
  expect((await once(port, 'message'))[0]).toMatchObject([{ value: { found: [{ kind: 'free', isFree: false }] } }]);
  port.close();
});

it('reports the memory of the cached filters and indexes', { tags: ['slow'] }, async () => {
  addReplica();
  let tailBytes = 0;
  openCold((report) => {
    tailBytes = report.find((metric) => metric.name === 'shortlink_node_chunk_tail_bytes')?.series[0]?.value ?? 0;
  });
  await cold.preloaded();
  await expect.poll(() => tailBytes, { timeout: 60_000 }).toBeGreaterThan(summary.tailBytes / 2);
  expect(tailBytes).toBeLessThan(4 * summary.tailBytes);
});

it('starts on the first query and responds to all pending queries', { tags: ['slow'] }, async () => {
  openCold();
  const ports = [cold.connect(), cold.connect()];
  const replies: unknown[] = [];
  for (const port of ports) {
    port.on('message', (batch: unknown[]) => void replies.push(...batch));
    for (let i = 0; i < 3; i++) port.postMessage([query(rowAt(5))]);
  }
  await expect.poll(() => replies.length, { timeout: 60_000 }).toBe(6);
  for (const reply of replies) expect([reply]).toMatchObject(found(rowAt(5)));
  for (const port of ports) port.close();
});

it('starts while the object store is unavailable', { tags: ['slow'] }, async () => {
  rmSync(join(directory, 'objects'), { recursive: true });
  writeFileSync(join(directory, 'objects'), 'not a directory');
  openCold();
  const port = cold.connect();
  port.postMessage([query(rowAt(5))]);
  expect((await once(port, 'message'))[0]).toMatchObject([{ value: { kind: 'unavailable' } }]);
  port.close();
});
