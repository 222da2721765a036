// SPDX-License-Identifier: Apache-2.0
import type { Measurement } from './measurement.ts';

const mib = 2 ** 20;

/** Values that must not grow with the number of links. `slack` is the growth that is tolerated as noise. */
export const bounded = [
  { name: 'hot keys', of: (measurement: Measurement) => measurement.hotKeys, unit: 'keys', slack: 0 },
  { name: 'RocksDB tables', of: (measurement: Measurement) => measurement.tableBytes, unit: 'bytes', slack: 32 * mib },
  { name: 'RocksDB logs', of: (measurement: Measurement) => measurement.logBytes, unit: 'bytes', slack: 64 * mib },
  { name: 'memory', of: (measurement: Measurement) => measurement.residentBytes, unit: 'bytes', slack: 256 * mib },
  { name: 'snapshot', of: (measurement: Measurement) => measurement.snapshotBytes, unit: 'bytes', slack: 4 * mib },
  { name: 'restart, ready', of: (measurement: Measurement) => measurement.readyMs, unit: 'ms', slack: 1500 },
  { name: 'restart, redirect', of: (measurement: Measurement) => measurement.firstRedirectMs, unit: 'ms', slack: 1500 },
] as const;

const factor = 1.5;

export interface Verdict {
  readonly name: string;
  readonly unit: string;
  readonly values: readonly number[];
  readonly isFlat: boolean;
}

/**
 * Checks whether each value stayed flat between the last two measurements, which are taken after 50% and 100% of the
 * links are created. A value that is proportional to the link count would double. A value counts as flat if its growth
 * is at most 50%, or at most its `slack`.
 *
 * `hotKeysSlack` is the slack for hot keys. It equals the number of keys in one generation, because the active
 * generation may be full or empty at any measurement.
 */
export function verdicts(measurements: readonly Measurement[], hotKeysSlack: number): Verdict[] {
  return bounded.map(({ name, of, unit, slack }) => {
    const values = measurements.map(of);
    const before = values.at(-2) ?? 0;
    const after = values.at(-1) ?? 0;
    const allowed = Math.max(before * factor, before + (name === 'hot keys' ? hotKeysSlack : slack));
    return { name, unit, values, isFlat: after <= allowed };
  });
}
