// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import type { SimRandom } from '../world/sim-random.ts';
import { chunkProfileOf } from './chunk-profile.ts';
import { productionProfileOf } from './production-profile.ts';
import type { Profile } from './profile.ts';
import { simulate } from './simulation.ts';

const faultyUs = 20_000_000;

describe('a simulation', { timeout: 600_000 }, () => {
  it('the same seed always produces the same run', async () => {
    const first = await simulate({ seed: 11, faultyUs, profileOf: productionProfileOf });
    const again = await simulate({ seed: 11, faultyUs, profileOf: productionProfileOf });
    const other = await simulate({ seed: 12, faultyUs, profileOf: productionProfileOf });
    expect(again.traceHash).toBe(first.traceHash);
    expect(again.events).toBe(first.events);
    expect(other.traceHash).not.toBe(first.traceHash);
  });

  it(
    'a run with faults completes operations, commits entries and violates no invariant',
    { tags: ['slow'] },
    async () => {
      const { violations, completed, faults, committedEntries } = await simulate({ seed: 5, faultyUs });
      expect(violations).toEqual([]);
      expect(completed).toBeGreaterThan(50);
      expect(committedEntries).toBeGreaterThan(50);
      expect(faults.size).toBeGreaterThan(0);
    },
  );

  it('rows pass through the whole chunk lifecycle', { tags: ['slow'] }, async () => {
    const { violations, retired, chunkEvents } = await simulate({ seed: 3, faultyUs: 60_000_000 });
    expect(violations).toEqual([]);
    expect(retired).toBeGreaterThan(5);
    for (const event of [
      'digested',
      'exported',
      'readBack',
      'fetched',
      'merged',
      'mergeVerified',
      'collected',
    ] as const)
      expect(chunkEvents.get(event) ?? 0).toBeGreaterThan(0);
  });

  it(
    'a scrub repairs a damaged object, and the cluster is restored after the loss of all machines',
    { tags: ['slow'] },
    async () => {
      const profileOf = (random: SimRandom): Profile => ({
        ...productionProfileOf(random),
        isScrubbed: true,
        isRebuilt: true,
        isBackedUp: false,
      });
      const { violations, marks } = await simulate({ seed: 2, faultyUs: 60_000_000, profileOf });
      expect(violations).toEqual([]);
      expect(marks.get('a damaged object is repaired')).toBe(1);
      expect(marks.get('the formation guard blocks a new cluster')).toBeGreaterThan(0);
    },
  );

  it('a cluster with a retention window can be restored from a backup', { tags: ['slow'] }, async () => {
    const profileOf = (random: SimRandom): Profile => {
      const chunks = chunkProfileOf(random.split('with a window'));
      const window = { lengthMs: 5_000, graceMs: 20_000, sweepEveryMs: 5_000 };
      const ending = { isRebuilt: true, isBackedUp: true };
      return {
        ...productionProfileOf(random),
        ...ending,
        chunks: { ...chunks, settings: { ...chunks.settings, window } },
      };
    };
    const { violations, chunkEvents } = await simulate({ seed: 2, faultyUs: 30_000_000, profileOf });
    expect(violations).toEqual([]);
    expect(chunkEvents.get('garbageDeleted')).toBeGreaterThan(0);
  });

  it('the history can be exported as JSON Lines for external checkers', { tags: ['slow'] }, async () => {
    const { history } = await simulate({ seed: 3, faultyUs: 5_000_000 });
    const [header, ...lines] = history.toJsonl('kv').trimEnd().split('\n');
    expect(JSON.parse(header ?? '')).toEqual({ history: 'kv', version: 1 });
    expect(lines.length).toBeGreaterThan(10);
    expect(lines.filter((line) => line.includes('"invoke"')).length).toBeLessThan(lines.length);
  });
});
