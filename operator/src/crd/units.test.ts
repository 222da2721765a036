// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { durationMs } from './duration.ts';
import { quantityBytes, quantityText, wholeBytes } from './quantity.ts';

test.each([
  ['0', 0],
  ['4095', 4095],
  ['4Ki', 4096],
  ['64Mi', 67_108_864],
  ['1.5Gi', 1_610_612_736],
  ['64Ti', 70_368_744_177_664],
  ['1k', 1000],
  ['10G', 10_000_000_000],
  ['0.3', 1],
  ['1.7Gi', 1_825_361_101],
  // The API server writes 1.7Gi this way.
  ['1825361100800m', 1_825_361_101],
  ['1.1G', 1_100_000_000],
  ['500m', 1],
  ['2Pi', 2_251_799_813_685_248],
  ['1e3', 1000],
  ['1.5E2', 150],
  ['1E', 1_000_000_000_000_000_000],
  ['1.Gi', 1_073_741_824],
])('the quantity %s is %d bytes', (text, bytes) => {
  expect(quantityBytes(text)).toBe(bytes);
});

test.each(['1Gi', '1536Mi', '10G', '60Ti', '1001', '0'])(
  'parsing and formatting the quantity %s returns the same text',
  (text) => {
    expect(quantityText(quantityBytes(text) ?? -1)).toBe(text);
  },
);

test.each(['', 'Gi', '1 Gi', '1GiB', '-1Gi', '1e', '.5Gi', '1mi', '0x10'])('%j is not a byte quantity', (text) => {
  expect(quantityBytes(text)).toBeUndefined();
});

test.each([
  ['10Gi', '10Gi'],
  ['1000', '1000'],
  ['1.5Gi', '1610612736'],
  ['1.7Gi', '1825361101'],
])('a volume size of %s is requested as %s', (text, requested) => {
  expect(wholeBytes(text)).toBe(requested);
});

test.each([
  ['0s', 0],
  ['500ms', 500],
  ['30s', 30_000],
  ['5m', 300_000],
  ['1h30m', 5_400_000],
  ['1m1ms', 60_001],
])('the duration %s is %d milliseconds', (text, ms) => {
  expect(durationMs(text)).toBe(ms);
});

test.each(['', '30', 's', '1d', '1.5h', '-1s', '1s ', '1S'])('%j is not a duration', (text) => {
  expect(durationMs(text)).toBeUndefined();
});
