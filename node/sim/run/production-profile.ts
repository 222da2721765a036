// SPDX-License-Identifier: Apache-2.0
// The profile for long simulations, which run with production timing.
import { options } from '../../src/config/options.ts';
import type { SimRandom } from '../world/sim-random.ts';
import type { ChunkProfile } from './chunk-profile.ts';
import type { Profile } from './profile.ts';
import { profileOf } from './profile.ts';

/** The largest cluster, spare nodes included. */
const maxNodes = 7;

/**
 * Chooses settings for hours of simulated time. Ticks and timeouts match production, and clients perform about 100
 * operations per minute. Faults are far enough apart that leases expire and failure detection completes between them.
 */
export function productionProfileOf(random: SimRandom): Profile {
  const drawn = profileOf(random.split('as for dense runs'));
  const founders = random.pick([1, 2, 3, 3, 3, 3, 4, 5, 7]);
  const ring = {
    suspectAfterMs: options['ring.suspectAfterMs'].default,
    downAfterMs: options['ring.downAfterMs'].default,
    // Some runs use a shorter timeout, because the ten-minute default exceeds the length of a run.
    outAfterMs: random.pick([20_000, options['ring.outAfterMs'].default]),
    brakePercent: options['ring.brakePercent'].default,
  };
  return {
    ...drawn,
    founders,
    spares: Math.min(2, maxNodes - founders),
    initialShards: random.between(1, 3),
    faultEveryUs: random.pick([10_000_000, 20_000_000]),
    clients: random.between(2, 4),
    thinkMs: 3_000,
    popularity: { links: 2, editEveryUs: 5_000_000, visitEveryUs: 1_000_000 },
    ring,
    hasSplits: random.split('splits').chance(0.4),
    hasLeases: true,
    hasProductionTicks: true,
    callTimeoutMs: options['request.timeoutMs'].default,
    chunks: drawn.chunks && withRareChunks(drawn.chunks, random),
  };
}

/**
 * Keeps rows in the hot tier for longer than the dense workload profile does. Chunks still complete their whole
 * lifecycle within a run.
 */
function withRareChunks(chunks: ChunkProfile, random: SimRandom): ChunkProfile {
  const policy = { ...chunks.settings.policy, sealAfterBytes: 8_000, sealAfterMs: random.pick([25_000, 50_000]) };
  const checkpointEveryMs = random.pick([20_000, options['chunks.checkpointEveryMs'].default]);
  return { ...chunks, settings: { ...chunks.settings, policy, checkpointEveryMs } };
}
