// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import type { ChildProcess } from 'node:child_process';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { Worker } from 'node:worker_threads';
import { utf8 } from '@shortlink/common/bytes.ts';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { KvEngine } from '../../ports/kv-engine.ts';
import { StoreCorruptError, StoreFailedError } from '../../ports/kv-engine.ts';
import { RocksKvEngine } from './rocks-kv-engine.ts';
import { defaultRocksBudget } from './rocks-options.ts';
import { copyStoreFiles, flipByte } from './testing/store-copy.ts';

let root: string;
let path: string;
const children: ChildProcess[] = [];
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'shortlink-failures-'));
  path = join(root, 'store');
});
afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
  rmSync(root, { recursive: true, force: true });
});

const writerScript = join(import.meta.dirname, 'testing', 'crash-writer.ts');

/** Runs the writer until its output matches `until`, and returns the output so far. */
async function runWriter(command: string, args: readonly string[], until: RegExp): Promise<string> {
  const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  children.push(child);
  let output = '';
  return new Promise((resolve, reject) => {
    child.stdout?.on('data', (data: Buffer) => {
      output += data.toString();
      if (until.test(output)) resolve(output);
    });
    child.once('exit', () => {
      reject(new Error(`the writer exited early with this output: ${output}`));
    });
  });
}

function putText(engine: KvEngine, key: string, value: string): void {
  const batch = engine.batch();
  batch.put('state', utf8(key), utf8(value));
  engine.write(batch, { sync: true });
}

/** Reopens the store for each key, so that all keys except the last are flushed to table files. */
async function writeInRuns(...keys: readonly string[]): Promise<void> {
  for (const key of keys) {
    const engine = await RocksKvEngine.open({ path });
    putText(engine, key, '1');
    await engine.close();
  }
}

function fileOf(pattern: RegExp, directory = path): string {
  const name = readdirSync(directory).find((candidate) => pattern.test(candidate));
  return join(directory, name ?? expect.fail(`no file matches ${pattern.source}`));
}

/** RocksDB deletes the previous manifest in the background, so the directory can have two. */
function currentManifest(directory = path): string {
  return join(directory, readFileSync(join(directory, 'CURRENT'), 'utf8').trim());
}

function cutManifest(bytes: number, directory = path): void {
  const manifest = currentManifest(directory);
  truncateSync(manifest, statSync(manifest).size - bytes);
}

async function expectRejection(reason: RegExp, directory = path): Promise<void> {
  const before = readdirSync(directory);
  const opening = RocksKvEngine.open({ path: directory }).then(async (engine) => engine.close());
  await expect(opening).rejects.toThrow(StoreCorruptError);
  await expect(opening).rejects.toThrow(reason);
  expect(readdirSync(directory)).toEqual(expect.arrayContaining(before));
}

async function expectKeys(...keys: readonly string[]): Promise<void> {
  const engine = await RocksKvEngine.open({ path });
  const found = keys.filter((key) => engine.get('state', utf8(key)) !== undefined);
  await engine.close();
  expect(found).toEqual(keys);
}

describe('a store whose disk is full', () => {
  it('fails the write and every later call', async () => {
    // Limit the file size (in 512-byte blocks), so that the WAL write fails as it would on a full disk.
    const shell = `ulimit -f 400; exec "${process.execPath}" "${writerScript}" "${path}" 100000 1000`;
    const output = await runWriter('/bin/sh', ['-c', shell], /rejects|reads/);
    expect(output).toContain('failed StoreFailedError');
    expect(output).toContain('rejects StoreFailedError');
    expect(Number(/written (\d+)\nfailed/.exec(output)?.[1])).toBeGreaterThan(100);
  });
});

describe('a process whose store is being read by other threads', () => {
  const deaths = ['throws', 'exits', 'runs out of heap'];
  it.each(deaths)(
    'writes its last log line and exits with code 1 if the thread that owns the store %s',
    { tags: ['slow'] },
    async (death) => {
      const owner = join(import.meta.dirname, 'testing', 'dying-owner-worker.ts');
      const child = spawn(process.execPath, [owner, path, death], { stdio: ['ignore', 'pipe', 'inherit'] });
      children.push(child);
      const [output, end] = await Promise.all([text(child.stdout), once(child, 'exit')]);
      expect({ output, end }).toEqual({ output: expect.stringMatching(/last log line\n$/), end: [1, null] });
    },
  );
});

describe('a store in use', () => {
  it('makes a second process fail with a lock error, without modifying any files', async () => {
    await runWriter(process.execPath, [writerScript, path, '5'], /reads/);
    await expect(RocksKvEngine.open({ path })).rejects.toThrow(/locked by another process/);
    expect(readdirSync(path)).not.toContain('torn-tails.json');
    children.splice(0).forEach((child) => child.kill('SIGKILL'));
  });

  it('cannot be opened a second time in the same process', async () => {
    const engine = await RocksKvEngine.open({ path });
    await expect(RocksKvEngine.open({ path })).rejects.toThrow(StoreFailedError);
    putText(engine, 'a', '1');
    await engine.close();
  });
});

describe('a store with missing or truncated files', () => {
  it('is not reinitialized when CURRENT is missing', async () => {
    const engine = await RocksKvEngine.open({ path });
    putText(engine, 'a', '1');
    await engine.close();
    rmSync(join(path, 'CURRENT'));
    await expect(RocksKvEngine.open({ path })).rejects.toThrow(/but no CURRENT/);
    await expect(RocksKvEngine.open({ path })).rejects.toThrow(StoreCorruptError);
  });

  it('is rejected if its directory is empty and `mustExist` is set', async () => {
    await expect(RocksKvEngine.open({ path, mustExist: true })).rejects.toThrow(StoreCorruptError);
    const engine = await RocksKvEngine.open({ path });
    await engine.close();
    const again = await RocksKvEngine.open({ path, mustExist: true });
    await again.close();
  });

  it.each([[['a']], [['a', 'b']]])(
    'is rejected if its write-ahead log is missing after the keys %j were written',
    async (keys) => {
      await writeInRuns(...keys);
      rmSync(fileOf(/\.log$/));
      await expectRejection(/but no write-ahead log/);
    },
  );

  it('opens without a write-ahead log if a crash interrupted the creation of the store', async () => {
    await writeInRuns('a');
    renameSync(currentManifest(), join(path, 'MANIFEST-000001'));
    writeFileSync(join(path, 'CURRENT'), 'MANIFEST-000001\n');
    rmSync(fileOf(/\.log$/));
    await writeInRuns('b');
    await expectKeys('b');
  });

  it.each([1, 60, 150])(
    'is rejected if its manifest is truncated by %i bytes, and its table files are kept',
    async (bytes) => {
      await writeInRuns('a', 'b');
      cutManifest(bytes);
      await expectRejection(/MANIFEST-\d+ is truncated/);
    },
  );

  it('is rejected after a crash if its manifest lacks the startup records', async () => {
    await writeInRuns('a');
    const engine = await RocksKvEngine.open({ path });
    const crashed = join(root, 'crashed');
    copyStoreFiles(path, crashed);
    await engine.close();
    cutManifest(60, crashed);
    await expectRejection(/is truncated/, crashed);
  });

  it('is rejected after a clean shutdown if its manifest lacks the record of a flush', async () => {
    const engine = await RocksKvEngine.open({ path, budget: { ...defaultRocksBudget, stateMemtableBytes: 2 ** 20 } });
    const manifest = currentManifest();
    const sizeAtStart = statSync(manifest).size;
    for (let i = 0; i < 4; i++) putText(engine, `k${i}`, 'x'.repeat(2 ** 19));
    await expect.poll(() => statSync(manifest).size, { timeout: 20_000 }).toBeGreaterThan(sizeAtStart);
    await engine.close();
    truncateSync(manifest, sizeAtStart);
    await expectRejection(/is truncated/);
  });

  it('opens when a crash interrupted a write to its manifest', async () => {
    await writeInRuns('a', 'b');
    writeFileSync(currentManifest(), Uint8Array.of(1, 2, 3), { flag: 'a' });
    await expectKeys('a', 'b');
  });

  it.each([
    ['is missing, as in release 0.1', undefined],
    ['is empty', ''],
    ['describes an earlier manifest', 'MANIFEST-000005 99999\n'],
  ])('opens when its manifest-size file %s', async (_, note) => {
    await writeInRuns('a', 'b');
    rmSync(join(path, 'manifest-size'), { force: true });
    if (note !== undefined) writeFileSync(join(path, 'manifest-size'), note);
    await expectKeys('a', 'b');
  });
});

describe('a store whose flush has failed', () => {
  it('does not record its manifest size when it closes', async () => {
    const engine = await RocksKvEngine.open({ path, budget: { ...defaultRocksBudget, stateMemtableBytes: 2 ** 20 } });
    rmSync(join(path, 'manifest-size'));
    // Create directories with the names of the next table files, so that the flush cannot create its file.
    for (let number = 1; number < 100; number++) mkdirSync(join(path, `${number}.sst`.padStart(10, '0')));
    // RocksDB flushes two full memtables together, so only the last write starts a flush.
    for (const key of ['a', 'b', 'c']) putText(engine, key, 'x'.repeat(2 ** 21));
    await expect.poll(() => engine.property('rocksdb.background-errors')).toBeGreaterThan(0);
    await engine.close();
    expect(readdirSync(path)).not.toContain('manifest-size');
  });
});

describe('a damaged table file', () => {
  it('makes a read of that file throw StoreCorruptError, and makes later calls throw StoreFailedError', async () => {
    const engine = await RocksKvEngine.open({ path });
    const batch = engine.batch();
    for (let i = 0; i < 2000; i++) batch.put('state', utf8(`k${i}`), new Uint8Array(100).fill(i));
    engine.write(batch, { sync: true });
    await engine.close();
    // Reopening the store replays the log and flushes the memtables to table files.
    await (await RocksKvEngine.open({ path })).close();
    const tables = readdirSync(path).filter((name) => name.endsWith('.sst'));
    expect(tables).toHaveLength(1);
    const table = join(path, tables[0] ?? '');
    flipByte(table, Math.floor(statSync(table).size / 3));

    const damaged = await RocksKvEngine.open({ path });
    const all = { gte: utf8('k'), lt: utf8('l') };
    expect(() => damaged.scan('state', all, { limit: 5000 })).toThrow(StoreCorruptError);
    expect(() => damaged.get('meta', utf8('x'))).toThrow(StoreFailedError);
    expect(() => putText(damaged, 'a', '1')).toThrow(StoreFailedError);
    await damaged.close();

    const again = await RocksKvEngine.open({ path });
    const keys = Array.from({ length: 2000 }, (_, i) => utf8(`k${i}`));
    expect(() => again.getMany('state', keys)).toThrow(StoreCorruptError);
    await again.close();
  });
});

describe('a reader on another thread', () => {
  it('sees writes immediately, and gets an error instead of a crash if it reads from a closed store', async () => {
    const engine = await RocksKvEngine.open({ path });
    putText(engine, 'a', '1');
    const worker = new Worker(join(import.meta.dirname, 'testing', 'reader-worker.ts'), { workerData: engine.handle });
    const response = (): Promise<unknown> => new Promise((resolve) => worker.once('message', resolve));
    const request = (key: string): Promise<unknown> => {
      const next = response();
      worker.postMessage(key, []);
      return next;
    };
    expect(await response()).toBe('ready');
    expect(await request('a')).toBe('1');
    expect(await request('b')).toBe('nothing');
    putText(engine, 'b', '2');
    expect(await request('b')).toBe('2');
    await engine.close();
    expect(await request('b')).toBe('StoreFailedError: the store is closed');
    const exited = new Promise((resolve) => worker.once('exit', resolve));
    worker.postMessage('end', []);
    expect(await exited).toBe(0);
  });
});
