// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { RocksKvEngine } from '../../../adapters/rocksdb/rocks-kv-engine.ts';
import { putReplicaRecord, readReplicaRecords } from '../../../engine/storage/directory.ts';
import { runCli } from '../../testing/fake-io.ts';

let directory: string;
const trust = async (shard: string) => runCli(['shard', 'trust', shard, '--data-dir', directory]);
const record = (shard: number) => ({ shard, replicaId: 7, highestReplicaId: 7, slot: shard });

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'shortlink-trust-'));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

it('clears the diverged flag of one shard, but only while the node is stopped', async () => {
  const path = join(directory, 'store');
  const running = await RocksKvEngine.open({ path });
  const batch = running.batch();
  for (const shard of [1, 2]) putReplicaRecord({ ...record(shard), diverged: true }, batch);
  running.write(batch, { sync: true });
  expect(await trust('1')).toMatchObject({ exitCode: 4, err: expect.stringContaining('locked by another process') });
  await running.close();

  expect(await trust('1')).toMatchObject({ exitCode: 0, out: expect.stringContaining('serves again') });
  expect(await trust('1')).toMatchObject({ exitCode: 0, out: expect.stringContaining('nothing to do') });
  expect(await trust('3')).toMatchObject({ exitCode: 3, err: expect.stringContaining('no replica of shard 3') });
  const store = await RocksKvEngine.open({ path, mustExist: true });
  const records = readReplicaRecords(store);
  await store.close();
  expect(records).toEqual([record(1), { ...record(2), diverged: true }]);
});

it('rejects a directory that has no volume, and rejects a non-numeric shard ID', async () => {
  expect(await trust('1')).toMatchObject({ exitCode: 3, err: expect.stringContaining('no volume found') });
  expect(await trust('one')).toMatchObject({ exitCode: 2 });
  expect(readdirSync(directory)).toEqual([]);
});
