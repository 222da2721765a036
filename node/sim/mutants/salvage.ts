// SPDX-License-Identifier: Apache-2.0
// Mutants of the code that salvages data from a surviving node.
import type { Mutant, Mutation } from '../run/mutant.ts';
import { quietChunks } from './base/profiles.ts';

const salvaged: Mutation = { profile: quietChunks({ isRebuilt: true, isSalvaged: true }) };

export const salvageMutants: readonly Mutant[] = [
  {
    name: 'a salvage applies the log only up to the commit index',
    knownFrom: 'invariant SV-I1: a survivor applies its whole log',
    breaks: 'durability',
    source: [
      {
        file: 'engine/host/departure.ts',
        from: 'const last = log.lastIndex();',
        to: 'const last = log.hardState?.commit ?? 0;',
      },
    ],
    mutation: salvaged,
  },
  {
    name: 'a rebuild compares salvaged logs by index alone',
    likelySeed: 2,
    knownFrom: 'invariant SV-I2: a rebuild takes the copy with the highest term, and uses the index to break ties',
    breaks: 'durability',
    source: [
      {
        file: 'engine/recovery/restore/read-salvage.ts',
        from: "import { compareLogs } from '@shortlink/common/salvage/messages.ts';",
        to: 'const compareLogs = (a, b) => a.index - b.index;',
      },
    ],
    mutation: salvaged,
  },
];
