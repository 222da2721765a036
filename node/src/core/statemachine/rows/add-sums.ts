// SPDX-License-Identifier: Apache-2.0
// Adds amounts to the named sums of one row, within the limits on distinct names.
import { limits } from '@shortlink/common/limits.ts';
import type { SumCap, Sums } from './series-row.ts';

const overflowName = 'other';

/** Adds an amount to a named sum. The result is clamped to the safe integer range, so that it stays exact. */
export function addAmount(sums: Map<string, number>, name: string, amount: number): void {
  const sum = (sums.get(name) ?? 0) + amount;
  sums.set(name, Math.max(-Number.MAX_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, sum)));
}

export function addSums(sums: Map<string, number>, amounts: Sums, caps: readonly SumCap[]): void {
  const usedByCap = new Map<SumCap, number>();
  const admit = (name: string): string => {
    const cap = caps.find(({ prefix }) => name.startsWith(prefix));
    if (cap !== undefined && name !== cap.prefix + overflowName) {
      const used = usedByCap.get(cap) ?? namesUnder(sums, cap);
      usedByCap.set(cap, used + 1);
      if (used >= cap.max) return cap.prefix + overflowName;
    }
    return sums.size < limits.rowMaxSums ? name : overflowName;
  };
  for (const [name, amount] of amounts) addAmount(sums, sums.has(name) ? name : admit(name), amount);
}

function namesUnder(sums: Sums, { prefix }: SumCap): number {
  let count = sums.has(prefix + overflowName) ? -1 : 0;
  for (const name of sums.keys()) if (name.startsWith(prefix)) count++;
  return count;
}
