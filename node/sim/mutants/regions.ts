// SPDX-License-Identifier: Apache-2.0
// Readers are the non-voting replicas in other regions. Each of these mutants breaks one rule for readers
// (docs/spec/regions.md).
import type { Mutant } from '../run/mutant.ts';
import type { Profile } from '../run/profile.ts';
import { popularLinks } from './base/profiles.ts';

const grantor = 'core/lease/lease-grantor.ts';

/** The third node of the second region has no replica, so its reads rely on the read leases of other nodes. */
const withReaders: Partial<Profile> = { spares: 3, regions: { roundTripUs: 250_000, hasTwoHomes: false } };
const oftenEdited: Partial<Profile> = {
  thinkMs: 20_000,
  popularity: { links: 2, editEveryUs: 700_000, visitEveryUs: 10_000 },
};

export const regionMutants: readonly Mutant[] = [
  {
    name: 'a release skips readers',
    knownFrom: 'invariant RG-I2: a change waits for every reader with a lease',
    breaks: 'linearizability',
    source: [
      {
        file: grantor,
        from: 'else index = Math.min(index, this.#group.ackedIndex(replica) ?? 0);',
        to: `else this.#group.quorumValue((voter) => {
          if (voter === replica) index = Math.min(index, this.#group.ackedIndex(replica) ?? 0);
          return 0;
        });`,
      },
    ],
    mutation: { profile: popularLinks({ ...withReaders, faults: [] }) },
  },
  {
    name: 'a reader confirms a lease round for the quorum',
    knownFrom: 'invariant RG-I1: readers never count toward a quorum',
    breaks: 'linearizability',
    likelySeed: 3,
    source: [
      {
        file: grantor,
        from: 'Math.min(since, nowMs) + leaseLengthMs',
        to: 'Math.min(Math.max(since, ...this.#confirmedMs.values()), nowMs) + leaseLengthMs',
      },
    ],
    mutation: { profile: popularLinks({ ...withReaders, ...oftenEdited, faults: ['leader keeps only readers'] }) },
  },
  {
    name: 'a read for another node does not check for changes',
    knownFrom: 'invariant RG-I3: a read under the lease of another node performs the same checks as a local read',
    breaks: 'linearizability',
    source: [{ file: 'engine/host/leased-read.ts', from: ' && !leases.isChanging(operation.code)', to: '' }],
    // A read that returns the new destination causes a violation only if an isolated replica still serves the old
    // destination under its lease.
    mutation: { profile: popularLinks({ ...withReaders, ...oftenEdited, faults: ['disconnect'] }) },
  },
];
