// SPDX-License-Identifier: Apache-2.0
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { seededRandom } from '@shortlink/common/seeded-random.ts';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { bestCut, hotKeysOf } from './key-sample.ts';
import { LoadMeter } from './load-meter.ts';

const windowMs = 8000;

/**
 * Returns the meter of a replica that has been the leader for `forMs`. The meter has recorded 10 writes and 1000 bytes
 * every 10 ms.
 */
function meterOf(keyOf: (i: number) => string, forMs = 20_000): LoadMeter {
  const meter = new LoadMeter(windowMs);
  meter.setLeading(true, 0);
  for (let nowMs = 0; nowMs < forMs; nowMs += 10)
    meter.record(
      Array.from({ length: 10 }, (_, i) => utf8(keyOf(nowMs + i))),
      1000,
      nowMs,
    );
  return meter;
}

function randomCodes(): () => string {
  const random = seededRandom(7);
  return () =>
    Math.floor(random() * 36 ** 6)
      .toString(36)
      .padStart(6, '0');
}

describe('LoadMeter', () => {
  it('averages rates over the window, and reports whether it has measured a full window', () => {
    const rates = { writesPerSecond: 1000, bytesPerSecond: 100_000 };
    expect(meterOf(randomCodes(), 2000).rates(2000)).toEqual({ ...rates, isComplete: false });
    const meter = meterOf(randomCodes());
    expect(meter.rates(20_000)).toEqual({ ...rates, isComplete: true });
    expect(meter.rates(24_000).writesPerSecond).toBe(500);
    expect(meter.rates(29_000).writesPerSecond).toBe(0);
  });

  it('resets when the replica becomes leader again, and ignores entries without routing keys', () => {
    const meter = meterOf(randomCodes());
    meter.setLeading(false, 20_000);
    meter.setLeading(true, 20_000);
    meter.record([], 1_000_000, 20_000);
    expect(meter.rates(21_000)).toEqual({ writesPerSecond: 0, bytesPerSecond: 0, isComplete: false });
  });

  it('reports a hot key with its share of writes, and reports no hot key if keys are random', () => {
    const code = randomCodes();
    expect(hotKeysOf(meterOf(code).sample(20_000))).toEqual([]);
    const hot = hotKeysOf(meterOf((i) => (i % 2 === 0 ? 'hot' : code())).sample(20_000));
    expect(hot.map(({ key }) => fromUtf8(key))).toEqual(['hot']);
    expect(Math.abs((hot[0]?.percent ?? 0) - 50)).toBeLessThan(8);
  });

  it('recognizes ascending keys', () => {
    expect(meterOf((i) => String(i).padStart(8, '0')).isAscending(20_000)).toBe(true);
    expect(meterOf(randomCodes()).isAscending(20_000)).toBe(false);
  });
});

describe('bestCut', () => {
  const sampleOf = (...keys: string[]) => keys.map((key) => ({ key: utf8(key), weight: 1 }));

  it('returns the shortest key that splits the sample at its median', () => {
    expect(bestCut(sampleOf('apple', 'melon', 'mango', 'plum'))).toEqual({ at: utf8('me'), smallerPercent: 50 });
  });

  it('returns no split point if all sampled keys are equal, and an uneven split if one key is hot', () => {
    expect(bestCut(sampleOf('hot', 'hot'))).toBeUndefined();
    expect(bestCut([{ key: utf8('hot'), weight: 9 }, ...sampleOf('z')])?.smallerPercent).toBe(10);
  });

  it('returns a split point that has sampled keys on both sides and does not divide the protected key range', () => {
    const key = fc.stringMatching(/^[a-c]{1,3}$/);
    fc.assert(
      fc.property(fc.array(key), key, key, (keys, a, b) => {
        const [first, last] = a < b ? [a, b] : [b, a];
        const cut = bestCut(sampleOf(...keys), { first: utf8(first), last: utf8(last) });
        const isPossible = keys.some((x) => keys.some((y) => x < y && (x < first || y > last)));
        expect(cut !== undefined).toBe(isPossible);
        if (cut === undefined) return;
        const at = fromUtf8(cut.at);
        expect([keys.some((k) => k < at), keys.some((k) => k >= at), at <= first || at > last]).not.toContain(false);
      }),
    );
  });
});
