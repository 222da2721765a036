// SPDX-License-Identifier: Apache-2.0
import { hourMs, minuteMs } from '@shortlink/common/durations.ts';

const unitsMs: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: minuteMs, h: hourMs };

/** Parses a duration such as `30s` or `1h30m` into milliseconds; undefined when it is invalid. */
export function durationMs(text: string): number | undefined {
  if (!/^(?:[0-9]+(?:ms|s|m|h))+$/.test(text)) return undefined;
  let total = 0;
  for (const [, count = '', unit = ''] of text.matchAll(/([0-9]+)(ms|s|m|h)/g)) {
    total += Number(count) * (unitsMs[unit] ?? 0);
  }
  return total;
}
