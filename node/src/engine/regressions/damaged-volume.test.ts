// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { FakeDisk, FakePlatter } from '../../../sim/disk/disk.ts';
import { shardStateKey } from '../../core/statemachine/rows/keys.ts';
import { entryRange } from '../storage/engine-keys.ts';
import { CrashCluster } from './testing/crash-cluster.ts';

/**
 * Stops a node that has applied some entries. Then calls `change` with two arguments: the node's disk and an early
 * version of the node's state row.
 */
async function tampered(
  change: (disk: FakeDisk, earlyState: Uint8Array, cluster: CrashCluster) => void,
): Promise<CrashCluster> {
  const cluster = await new CrashCluster({ config: { compactEntries: 10 } }).form();
  const stateKey = shardStateKey({ shard: 1, slot: cluster.replica(0).machine.slot });
  const early = cluster.disks[0]?.get('state', stateKey) ?? new Uint8Array(0);
  for (let i = 0; i < 50; i++) await cluster.created(0, `l${i}`);
  cluster.crash(0, Number.MAX_SAFE_INTEGER);
  const disk = new FakeDisk(cluster.platters[0] ?? new FakePlatter());
  change(disk, early, cluster);
  await disk.close();
  return cluster;
}

it('a node does not start if its applied index is before the start of its log (dragonboat#369)', async () => {
  const cluster = await tampered((disk, early, { engines }) => {
    const slot = engines[0]?.host.replicasByShard.get(1)?.machine.slot ?? 0;
    const batch = disk.batch();
    batch.put('state', shardStateKey({ shard: 1, slot }), early);
    disk.write(batch, { sync: true });
  });
  expect(() => cluster.start(0)).toThrow(/applied \d+, but the log starts at \d+/);
});

it('a node does not start if its applied index is past the end of its log', async () => {
  const cluster = await tampered((disk, _early, { engines }) => {
    const key = engines[0]?.host.replicasByShard.get(1)?.key ?? { shard: 1, replicaId: 0 };
    disk.deleteRange('raft', entryRange(key, 48, Number.MAX_SAFE_INTEGER));
  });
  expect(() => cluster.start(0)).toThrow(/applied \d+, but the log ends at \d+/);
});

it('a node starts if its disk was not tampered with', async () => {
  const cluster = await tampered(() => {});
  expect(() => cluster.start(0)).not.toThrow();
});
