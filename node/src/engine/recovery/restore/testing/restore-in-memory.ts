// SPDX-License-Identifier: Apache-2.0
import type { Timers } from '@shortlink/common/clock.ts';
import { FakeDisk, FakePlatter } from '../../../../../sim/disk/disk.ts';
import type { MemoryBucket } from '../../../../../sim/object-store/memory-bucket.ts';
import { SimObjectStore } from '../../../../../sim/object-store/sim-object-store.ts';
import { SimRandom } from '../../../../../sim/world/sim-random.ts';
import { zlibChunkCodec } from '../../../../adapters/system/zlib-chunk-codec.ts';
import { restoreCluster } from '../restore-cluster.ts';
import type { RestoreOptions, RestoreReport } from '../restore-cluster.ts';
import type { RestoreContext } from '../restore-context.ts';

/** Timers that never fire. */
const noTimers: Timers = { after: () => () => {} };

export interface RestoredInMemory {
  readonly report: RestoreReport;
  /** Disks on which a test cluster can start. */
  readonly platters: readonly FakePlatter[];
}

export function restoreContext(bucket: MemoryBucket, nowMs: number, seed = 1): RestoreContext {
  const clock = { nowMs: () => nowMs, monotonicMs: () => nowMs };
  const store = {
    objects: new SimObjectStore({ bucket, clock, timers: noTimers }),
    codec: zlibChunkCodec,
  };
  const random = new SimRandom(seed);
  return {
    from: store,
    to: store,
    clock,
    random,
    sleep: async () => {},
    yieldThread: async () => {},
    onProgress: () => {},
  };
}

/**
 * Restores a cluster onto `nodes` new disks. The new nodes get the same names and addresses as the nodes of a test
 * cluster.
 */
export async function restoreInMemory(
  context: RestoreContext,
  nodes: number,
  options: Partial<RestoreOptions> = {},
): Promise<RestoredInMemory> {
  const platters = Array.from({ length: nodes }, () => new FakePlatter());
  const disks: FakeDisk[] = [];
  const address = (i: number): string => `n${i}:1`;
  const report = await restoreCluster(context, {
    cluster: undefined,
    adopt: false,
    again: false,
    resumes: false,
    skipDamaged: false,
    policy: {},
    nodes: platters.map((_, i) => ({
      name: `n${i}`,
      zone: '',
      weight: 100,
      addresses: { peer: address(i), redirect: address(i), api: address(i), grpc: address(i) },
    })),
    openVolumes: async () => {
      disks.push(...platters.map((platter) => new FakeDisk(platter)));
      return disks;
    },
    ...options,
  });
  for (const disk of disks) await disk.close();
  return { report, platters };
}
