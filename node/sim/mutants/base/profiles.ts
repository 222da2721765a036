// SPDX-License-Identifier: Apache-2.0
// Simulation profiles that expose certain mutants quickly. Random settings would rarely expose those mutants.
import { chunkProfileOf } from '../../run/chunk-profile.ts';
import type { FaultName, Profile } from '../../run/profile.ts';
import { SimRandom } from '../../world/sim-random.ts';

type ChangeProfile = (profile: Profile) => Profile;

const hardlyVisited = { links: 1, editEveryUs: 2_000_000, visitEveryUs: 500_000 };

/** Selects one shard with three replicas, many writes and reads, no chunks, and only the given faults. */
export function busyShard(faults: readonly FaultName[], more: Partial<Profile> = {}): ChangeProfile {
  return (profile) => ({
    ...profile,
    founders: 3,
    spares: 0,
    initialShards: 1,
    delayUs: { least: 100, most: 5_000 },
    faults,
    faultEveryUs: 1_500_000,
    faultsFromStart: false,
    clients: 6,
    thinkMs: 40,
    popularity: hardlyVisited,
    chunks: undefined,
    chunkFaults: [],
    hasLeases: true,
    ...more,
  });
}

/** Selects three nodes, few requests and no faults. Rows are soon moved to chunks. */
export function quietChunks(more: Partial<Profile>): ChangeProfile {
  return (profile) => {
    const chunks = profile.chunks ?? chunkProfileOf(new SimRandom(1));
    const policy = { ...chunks.settings.policy, sealAfterMs: 15_000 };
    const settings = { ...chunks.settings, policy, checkpointEveryMs: 1_000, window: undefined };
    const quiet = busyShard([], {
      thinkMs: 600,
      isScrubbed: false,
      isRebuilt: false,
      isRolledBack: false,
      isSalvaged: false,
      isBackedUp: false,
    })(profile);
    return { ...quiet, chunks: { ...chunks, settings }, ...more };
  };
}

/**
 * Selects a workload in which visitors repeatedly request a few links while nodes are partitioned. The links are
 * updated frequently.
 */
export function popularLinks(more: Partial<Profile> = {}): ChangeProfile {
  return busyShard(['disconnect'], {
    clients: 1,
    thinkMs: 3_000,
    popularity: { links: 16, editEveryUs: 1_000_000, visitEveryUs: 10_000 },
    hasLargeCaches: true,
    ...more,
  });
}
