// SPDX-License-Identifier: Apache-2.0
// Mutants that lose a fold of clicks, repeat it, or lose the event of a click.
import type { Mutant } from '../run/mutant.ts';
import { busyShard } from './base/profiles.ts';

const profile = busyShard(['isolate', 'cut one way', 'break streams'], {
  clients: 1,
  thinkMs: 2000,
  hasCounters: true,
});

export const clickMutants: readonly Mutant[] = [
  {
    name: 'a fold is applied although another has advanced the series',
    likelySeed: 7,
    knownFrom: 'invariant CK-I1: a fold takes effect only at the position that its proposer read',
    breaks: 'clicks once',
    source: [
      {
        file: 'core/links/clicks/commands/fold-clicks.ts',
        from: ' || (head.folded?.position ?? 0) !== from',
        to: '',
      },
    ],
    mutation: { profile },
  },
  {
    name: 'a read counts entries that were already folded',
    knownFrom: 'invariant CK-I2: an entry counts only if it is beyond the position in the head',
    breaks: 'clicks once',
    source: [
      {
        file: 'services/analytics/clicks/read/read-series.ts',
        from: '...unfolded(entries, head).filter',
        to: '...entries.filter',
      },
    ],
    mutation: { profile },
  },
  {
    name: 'a fold also deletes segments that arrived while it ran',
    knownFrom: 'invariant CK-I3: a segment is deleted only after all of its entries were folded',
    breaks: 'clicks kept',
    source: [
      {
        file: 'services/analytics/clicks/fold/fold-partitions.ts',
        from: '  const purged = heads.filter(',
        to: '  await stored.scanSegments(await stored.floor(), partitions, (one) => segments.push(one));\n  const purged = heads.filter(',
      },
    ],
    mutation: { profile },
  },
  {
    name: 'a series that has been folded gets no click events',
    knownFrom: 'invariant CK-I6: only an erased series has clicks without events',
    breaks: 'clicks reported',
    source: [
      {
        file: 'core/links/clicks/commands/click-reports.ts',
        from: 'isErasedHead(heads[i]?.get())',
        to: 'heads[i]?.get() !== undefined',
      },
    ],
    mutation: { profile: (given) => ({ ...profile(given), hasEvents: true }) },
  },
];
