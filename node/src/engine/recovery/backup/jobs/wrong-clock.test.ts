// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { createHash } from 'node:crypto';
import { defined } from '@shortlink/common/assert.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { expect, it } from 'vitest';
import { decodeChecked, encodeChecked } from '../../../../core/backup/checked-json.ts';
import type { ObjectStore } from '../../../../ports/object-store.ts';
import { RoleReader } from '../../../cold/base/node-role.ts';
import { startBackupCluster } from '../testing/backup-cluster.ts';
import { keysOf, putKey, restoreInto } from '../testing/keys.ts';

const dayMs = 86_400_000;
const yearMs = 365 * dayMs;

it('a clock that was a year ahead neither prunes, stops nor outranks backups (M-I17)', async () => {
  const policy = { intervalMs: dayMs, verifyIntervalMs: 7 * dayMs };
  const { chunks, bucket, ended, names, status } = await startBackupCluster(policy);
  const first = await ended(2);
  chunks.cluster.aheadMsByNode.set(0, yearMs);
  const misdated = await ended(4);
  await putKey(chunks, 0, 'later');
  chunks.cluster.aheadMsByNode.clear();
  const last = await ended(6);
  expect(last).toMatchObject({ kind: 'verify', state: 'done' });
  expect(await names()).toEqual([last.backup, misdated.backup, first.backup]);
  expect((await status()).problem).toBeUndefined();
  for (const laterMs of [0, 2 * yearMs]) {
    const { restored } = await restoreInto(bucket, chunks.cluster.nowMs + laterMs, { backup: 'latest' });
    expect((await keysOf(restored))[0]).toBe('later');
  }
});

it('a backup with a future date expires together with the next one', async () => {
  const { chunks, bucket, run, names } = await startBackupCluster({ keepMs: dayMs / 24 });
  await run('create', 'misdated');
  const name = 'backups/misdated.json';
  const manifest = defined(bucket.get(name), name);
  bucket.delete(name);
  bucket.put(name, manifest, chunks.cluster.nowMs + yearMs);
  await run('create', 'second');
  expect(await names()).toEqual(['second', 'misdated']);
  chunks.cluster.nowMs += dayMs / 12;
  await run('create', 'third');
  expect(await names()).toEqual(['third']);
});

it('expired backups without a sequence outlast the first backup that has one', async () => {
  const { chunks, bucket, run, names } = await startBackupCluster({ keepMs: dayMs / 24 });
  await run('create', 'old');
  const name = 'backups/old.json';
  const sha256Of = (bytes: Uint8Array): Uint8Array => createHash('sha256').update(bytes).digest();
  const manifest = decodeChecked(defined(bucket.get(name), name), name, sha256Of) as object;
  bucket.delete(name);
  bucket.put(name, encodeChecked({ ...manifest, sequence: undefined }, sha256Of), chunks.cluster.nowMs);
  chunks.cluster.nowMs += dayMs / 12;
  await run('create', 'first');
  expect(await names()).toEqual(['first', 'old']);
  await run('create', 'second');
  expect(await names()).toEqual(['second', 'first']);
});

it('a leader whose clock the other nodes reject queues no backup', async () => {
  const { chunks, ended, status } = await startBackupCluster({ intervalMs: dayMs }, { nodes: 3 });
  await ended(1);
  const i = chunks.nodes.findIndex(({ engine }) => engine.host.replicasByShard.get(metaShardId)?.isLeader);
  chunks.cluster.aheadMsByNode.set(i, yearMs);
  const role = new RoleReader(defined(chunks.nodes[i], 'leader').context, 1).read();
  for (let round = 0; round < 40; round++) await chunks.round();
  expect(await role).toMatchObject({ isClockTrusted: false });
  expect((await status()).jobs).toHaveLength(1);
});

it('while retention is held, a backup extends active Object Locks, but renews no expired one', async () => {
  const extended: string[] = [];
  const onStore = (store: ObjectStore): void => {
    const head = store.head.bind(store);
    store.head = async (name, options) => {
      const found = await head(name, options);
      return found && { ...found, lock: { mode: 'COMPLIANCE', untilMs: found.modifiedMs + 30 * dayMs } };
    };
    store.extendLock = async (name) => void extended.push(name);
  };
  const { chunks, run, status } = await startBackupCluster({}, { onStore });
  await run('create', 'first');
  chunks.cluster.aheadMsByNode.set(0, 3 * dayMs);
  await run('create', 'monday');
  expect(await status()).toMatchObject({ problem: undefined, lockedUntilMs: expect.any(Number) });
  extended.length = 0;
  chunks.cluster.aheadMsByNode.set(0, yearMs);
  expect(await run('create', 'second')).toMatchObject({ state: 'done' });
  expect(extended).toEqual([]);
  expect((await status()).problem).toEqual({
    reason: 'BackupUnlocked',
    message: expect.stringContaining('clock jump'),
  });
});
