// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { describe, expect, it } from 'vitest';
import { FakeDisk, FakePlatter } from '../../../sim/disk/disk.ts';
import { StoreFailedError } from '../../ports/kv-engine.ts';
import { entryKey, hardStateKey } from '../storage/engine-keys.ts';
import type { ReplicaKey } from '../storage/engine-keys.ts';
import { CrashCluster } from './testing/crash-cluster.ts';

describe('a failed write or fsync (cockroach#37102)', () => {
  it('stops the engine, and no pending or later write is acknowledged', async () => {
    const cluster = await new CrashCluster().form();
    await cluster.created(0, 'before');
    cluster.disks[0]?.failNextWrite();
    const pending = [cluster.create(0, 'a'), cluster.create(0, 'b')];
    for (let round = 0; round < 20; round++) await cluster.settle();
    expect(cluster.fatal).toHaveLength(1);
    expect(cluster.fatal[0]).toBeInstanceOf(StoreFailedError);
    const late = cluster.create(0, 'late');
    for (let round = 0; round < 20; round++) await cluster.settle();
    for (const { status } of [...pending, late]) expect(status).not.toBe('ok');
    expect(cluster.fatal).toHaveLength(1);
  });

  it('loses no acknowledged write, and the node accepts writes again after a restart', async () => {
    for (const keep of [0, Number.MAX_SAFE_INTEGER]) {
      const cluster = await new CrashCluster().form();
      await cluster.created(0, 'before');
      cluster.disks[0]?.failNextWrite();
      cluster.create(0, 'unknown');
      await cluster.run(2);
      cluster.crash(0, keep);
      cluster.start(0);
      await cluster.until('the restart', () => cluster.engine(0).health().ready);
      expect(await cluster.reads(0, 'before')).toBe(true);
      await cluster.created(0, 'after');
    }
  });
});

describe('a corrupt log record (nats#7549, etcd#14098)', () => {
  it.each([
    { name: 'the last entry', key: (replica: ReplicaKey, last: number) => entryKey(replica, last) },
    { name: 'the hard state', key: (replica: ReplicaKey) => hardStateKey(replica) },
  ])('prevents startup and is not mistaken for the end of the log (corrupt record: $name)', async ({ key }) => {
    const cluster = await new CrashCluster().form();
    await cluster.created(0, 'a');
    const { key: replica, log } = cluster.replica(0);
    const row = key(replica, log.lastIndex());
    cluster.crash(0, Number.MAX_SAFE_INTEGER);
    const disk = new FakeDisk(cluster.platters[0] ?? new FakePlatter());
    const bytes = disk.get('raft', row) ?? new Uint8Array(0);
    bytes[bytes.length - 1] = (bytes.at(-1) ?? 0) ^ 0x80;
    const batch = disk.batch();
    batch.put('raft', row, bytes);
    disk.write(batch, { sync: true });
    await disk.close();
    expect(() => cluster.start(0)).toThrow(DecodeError);
  });

  it('prevents startup if the store detects the corruption', async () => {
    const cluster = await new CrashCluster().form();
    cluster.crash(0, 0);
    cluster.platters[0]?.corrupt('a bad block between good ones');
    expect(() => cluster.start(0)).toThrow(/bad block/);
  });
});
