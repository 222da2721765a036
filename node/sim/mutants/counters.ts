// SPDX-License-Identifier: Apache-2.0
// Mutants that lose an addition or count it twice.
import type { Mutant } from '../run/mutant.ts';
import { busyShard } from './base/profiles.ts';

const profile = busyShard(['isolate', 'cut one way', 'break streams'], {
  clients: 1,
  thinkMs: 2000,
  hasCounters: true,
});

export const counterMutants: readonly Mutant[] = [
  {
    name: 'a retried batch of counts is applied again',
    likelySeed: 2,
    knownFrom: 'invariant N-I1: a shard ignores a batch whose number it has already applied',
    breaks: 'counts once',
    source: [
      {
        file: 'core/statemachine/commands/series/add-counts.ts',
        from: 'sequence <= decodeLastBatch(',
        to: 'sequence < decodeLastBatch(',
      },
    ],
    mutation: { profile },
  },
  {
    name: 'a read adds pending counts that are already applied',
    likelySeed: 2,
    knownFrom: 'invariant N-I3: a read adds an in-flight batch only if the stored rows do not already include it',
    breaks: 'counts once',
    source: [
      { file: 'services/data/series/series-reader.ts', from: "inclusionOf(item, page) === 'missing'", to: 'true' },
    ],
    mutation: { profile },
  },
  {
    name: 'a batch of counts is discarded after a failed flush',
    likelySeed: 2,
    knownFrom: 'invariant N-I2: a batch is retried until it is acknowledged',
    breaks: 'counts converge',
    source: [{ file: 'services/data/series/batch-buffer.ts', from: '      return false;', to: '      return true;' }],
    mutation: { profile },
  },
];
