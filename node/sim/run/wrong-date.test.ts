// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { correctionMark } from '../checkers/coverage.ts';
import { profileOf } from './profile.ts';
import type { Profile } from './profile.ts';
import { simulate } from './simulation.ts';

/** Omits the clients that check expiry and ages against the true time. */
const settings: Partial<Profile> = {
  faults: ['wrong date', 'correct the time', 'correct the time', 'crash in a turn', 'transfer leadership'],
  faultEveryUs: 800_000,
  faultsFromStart: false,
  hasLeases: true,
  hasEvents: true,
  hasCounters: true,
  hasExpiringLinks: false,
  hasStreams: false,
  hasStaleReaders: false,
};

it.for([1, 2, 3, 4])(
  'no write, event or click is lost or repeated when all clocks jump by a year and are corrected (seed %i)',
  { tags: ['slow'], timeout: 600_000 },
  async (seed) => {
    const { violations, marks } = await simulate({
      seed,
      faultyUs: 25_000_000,
      profileOf: (random) => ({ ...profileOf(random), ...settings, isRebuilt: seed % 2 === 0 }),
    });
    expect(violations).toEqual([]);
    expect(marks.get(correctionMark)).toBeGreaterThan(0);
  },
);
