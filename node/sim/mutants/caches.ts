// SPDX-License-Identifier: Apache-2.0
// Each of these mutants violates one cache invariant (docs/spec/caches.md).
import type { Mutation, Mutant } from '../run/mutant.ts';
import type { FaultName } from '../run/profile.ts';

const host = 'services/data/caches/cache-host.ts';

function withFaults(...faults: readonly FaultName[]): Mutation {
  const light = { clients: 1, thinkMs: 5000, chunks: undefined, chunkFaults: [], faultsFromStart: false };
  return { profile: (profile) => ({ ...profile, ...light, faults, hasCacheUsers: true }) };
}

export const cacheMutants: readonly Mutant[] = [
  {
    name: 'a cache handover restarts TTLs',
    knownFrom: 'invariant CA-I1: an entry keeps its remaining TTL when the cache moves to a new owner',
    breaks: 'cached values',
    source: [
      {
        file: 'services/data/caches/handover.ts',
        from: 'Math.min(expiresAtMs - startMs, Number.MAX_SAFE_INTEGER)',
        // The TTL that the simulated clients set.
        to: '3000',
      },
    ],
    mutation: withFaults('graceful restart'),
  },
  {
    name: 'a cache is served without a lease',
    knownFrom: 'invariant CA-I1: a partitioned owner does not learn that it was replaced',
    breaks: 'cached values',
    source: [{ file: host, from: 'if (ageMs >= leaseMs) return undefined;', to: '' }],
    mutation: withFaults('isolate', 'split'),
  },
  {
    name: 'a cache command is repeated after an unknown outcome',
    likelySeed: 19,
    knownFrom: 'invariant CA-I2: an increment would count twice',
    breaks: 'cached increments',
    alsoAccepts: ['cached values'],
    source: [
      { file: 'services/data/caches/cache-node.ts', from: "if (response.type === 'unknown')", to: 'if (false)' },
    ],
    mutation: withFaults('break streams', 'lossy link'),
  },
];
