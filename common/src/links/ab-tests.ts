// SPDX-License-Identifier: Apache-2.0
// Converts between the shares of an A/B test and the `percent` of its rules. A share is a percentage of all visits in
// the test, whereas a rule's percent applies to the visits that the earlier rules leave. The link's own URL is variant
// A, and receives the rest.

interface Rule {
  readonly devices?: readonly string[] | undefined;
  readonly languages?: readonly string[] | undefined;
  readonly countries?: readonly string[] | undefined;
  readonly percent?: number | undefined;
}

function hasOnlyPercent({ devices = [], languages = [], countries = [], percent }: Rule): boolean {
  return percent !== undefined && devices.length + languages.length + countries.length === 0;
}

/** Returns the index of variant B. The variants are the last rules, as far as they have only a percent. */
export function firstVariantOf(rules: readonly Rule[]): number {
  return rules.findLastIndex((rule) => !hasOnlyPercent(rule)) + 1;
}

/** Returns the share of the link's own URL. */
export function restOf(shares: readonly number[]): number {
  return shares.reduce((rest, share) => rest - share, 100);
}

/** Returns whole numbers that total at most 100. */
export function sharesOfRules(variants: readonly Rule[]): number[] {
  const shares: number[] = [];
  let rest = 100;
  for (const { percent = 100 } of variants) {
    const share = (rest * percent) / 100;
    shares.push(percent === 100 ? restOf(shares) : Math.min(Math.round(share), restOf(shares)));
    rest -= share;
  }
  return shares;
}

/** Returns the whole percents that come closest to positive shares, which must total at most 100. */
export function percentsOfShares(shares: readonly number[]): number[] {
  let rest = 100;
  return shares.map((share, i) => {
    const takesAll = i === shares.length - 1 && restOf(shares) < 0.5;
    const percent = takesAll ? 100 : Math.max(1, Math.min(99, Math.round((100 * share) / rest)));
    rest -= (rest * percent) / 100;
    return percent;
  });
}

/** Explains percents that look like shares: they total 100, or would split the visits evenly. */
export function splitWarning(rules: readonly Rule[] = []): string | undefined {
  const variants = rules.filter(hasOnlyPercent);
  const percents = variants.map(({ percent = 100 }) => percent);
  const rest = restOf(percents);
  const isEven = (parts: number): boolean => percents.every((percent) => Math.abs(percent - 100 / parts) < 1);
  const { length } = percents;
  if (length < 2 || rest < 0 || !(rest === 0 || isEven(length) || isEven(length + 1))) return undefined;
  const shares = sharesOfRules(variants);
  return (
    `each percent applies to the visits that earlier rules leave, so the rules receive ${shares.join('%, ')}% ` +
    `and the link's URL ${restOf(shares)}%; if you meant ${percents.join('%, ')}% of all visits, ` +
    `set the percents to ${percentsOfShares(percents).join(', ')}`
  );
}
