// SPDX-License-Identifier: Apache-2.0
// Builds breakdowns, which list clicks by name in descending order.

export interface Share {
  readonly name: string;
  readonly clicks: number;
}

/** Adds up the items for which `nameOf` returns the same name. */
export function sharesOf(items: readonly Share[], nameOf: (name: string) => string = String): readonly Share[] {
  const sums = new Map<string, number>();
  for (const { name, clicks } of items) addClicks(sums, nameOf(name), clicks);
  return rankedSums(sums);
}

export function addClicks(sums: Map<string, number>, name: string, clicks: number): void {
  if (clicks > 0) sums.set(name, (sums.get(name) ?? 0) + clicks);
}

export function rankedSums(sums: ReadonlyMap<string, number>): readonly Share[] {
  return ranked([...sums].map(([name, clicks]) => ({ name, clicks })));
}

/** Adds an entry called `name`, so that the list adds up to `total`. */
export function withRemainder(shares: readonly Share[], name: string, total: number): readonly Share[] {
  const named = shares.filter((share) => share.name !== name);
  const clicks = total - sumOf(named);
  return ranked(clicks > 0 ? [...named, { name, clicks }] : named);
}

export function ranked(shares: readonly Share[]): readonly Share[] {
  return shares.toSorted(byClicks);
}

export function byClicks(a: Share, b: Share): number {
  return b.clicks - a.clicks || (a.name < b.name ? -1 : 1);
}

export function sumOf(items: readonly { readonly clicks: number }[]): number {
  return items.reduce((sum, { clicks }) => sum + clicks, 0);
}
