// SPDX-License-Identifier: Apache-2.0
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, it } from 'vitest';
import { linkSeries } from '../../../shared/link-series.ts';
import { overviewSeries } from '../../click-storage/click-series.ts';
import { CombinationTally } from './combination-tally.ts';

it('counts each combination and destination of a link once, and sums them without destinations', () => {
  const routes = new Map<string, readonly string[]>();
  const tally = new CombinationTally({
    buffer: {
      add: ({ series, cells }) => {
        routes.set(series, cells.map(({ country, count }) => `${country} ${count}`).toSorted());
        return true;
      },
      flush: () => {},
    },
    timers: new ManualClock(),
    flushMs: 1000,
    maxFlushMs: 0,
    maxBytes: Infinity,
  });
  const link = { code: 'a', createRevision: 1, creatorId: 'ann' };
  const visits = [
    ['DE', 1],
    ['DE', 0xfe_dc_ba_98],
    ['DE', 1],
    ['FR', 1],
    ['DE', 1],
    ['FR', 2],
    ['FR', 1],
  ] as const;
  for (const [country, destinationId] of visits)
    tally.add({ ...link, destinationId }, { kind: 'person', hasReferrer: false, country }, 0);
  tally.drain();
  expect(Object.fromEntries(routes)).toEqual({
    [linkSeries(link)]: ['DE|00000001 3', 'DE|fedcba98 1', 'FR|00000001 2', 'FR|00000002 1'],
    [overviewSeries('ann')]: ['DE 4', 'FR 3'],
    [overviewSeries(undefined)]: ['DE 4', 'FR 3'],
  });
});
