// SPDX-License-Identifier: Apache-2.0
// Mutants that lose a fold of clicks, or repeat it or an event.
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
        file: 'core/statemachine/commands/clicks/fold-clicks.ts',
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
    likelySeed: 4,
    source: [
      {
        file: 'services/clicks/read/read-series.ts',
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
        file: 'services/clicks/fold/fold-partitions.ts',
        from: '  const purged = heads.filter(',
        to: '  await stored.scanSegments(await stored.floor(), partitions, (one) => segments.push(one));\n  const purged = heads.filter(',
      },
    ],
    mutation: { profile },
  },
  {
    name: 'a batch of clicks that is sent again yields its events again',
    knownFrom: 'invariant CK-I6: events are written only together with the segments of their clicks',
    breaks: 'clicks reported',
    source: [
      {
        file: 'core/statemachine/commands/clicks/append-clicks.ts',
        from: '    if (ids.some(',
        to: '    if (command.events && command.sequence <= decodeLastBatch(records[0]?.get())) putClickEvents(context, command.events, []);\n    if (ids.some(',
      },
    ],
    mutation: { profile: (given) => ({ ...profile(given), hasEvents: true }) },
  },
];
