// SPDX-License-Identifier: Apache-2.0
import { dayMs, hourMs } from '@shortlink/common/durations.ts';

export interface ListedManifest {
  readonly name: string;
  readonly sequence: number;
  /** The modification time, according to the object store's clock. */
  readonly modifiedMs: number;
}

const keepNewest = 16;
const periodMs = dayMs;
/** Manifests younger than this are always kept, so that reads in progress can finish. */
const minAgeMs = hourMs;

/** Returns the manifests to delete. The newest ones are kept, and the last one of each of `keptDays` days. */
export function thinManifests(
  manifests: readonly ListedManifest[],
  nowMs: number,
  keptDays = Infinity,
): readonly string[] {
  const newestFirst = manifests.toSorted((a, b) => b.sequence - a.sequence);
  const periods = new Set<number>();
  return newestFirst.flatMap(({ name, modifiedMs }, rank) => {
    const period = Math.floor(modifiedMs / periodMs);
    const isLastOfPeriod = !periods.has(period) && periods.size < keptDays;
    periods.add(period);
    return rank < keepNewest || isLastOfPeriod || Math.abs(nowMs - modifiedMs) < minAgeMs ? [] : [name];
  });
}
