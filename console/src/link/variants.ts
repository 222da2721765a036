// SPDX-License-Identifier: Apache-2.0
// Names and tags the variants of an A/B test. Variant 0 is the link's own destination. A test is tagged if the
// `utm_content` of that destination ends with `variant-a`, and each other variant then has its own letter there.
import type { Api } from '@shortlink/client';
import { firstVariantOf, restOf, sharesOfRules, splitWarning } from '@shortlink/client/ab-tests.gen.ts';
import { parameterOf, withParameter } from '@shortlink/client/url-parameters.ts';
import { withFieldLabels } from '../text/field-labels.ts';

interface Variant {
  readonly name: string;
  readonly url: string;
  readonly share: number;
}

const letterOf = (index: number): string => String.fromCodePoint(0x41 + index);

export function variantName(index: number): string {
  return `Variant ${letterOf(index)}`;
}

/** Returns none if the link has no test. */
export function variantsOf({ url, rules = [] }: Pick<Api.Link, 'url' | 'rules'>): readonly Variant[] {
  const others = rules.slice(firstVariantOf(rules));
  if (others.length === 0) return [];
  const shares = sharesOfRules(others);
  return [{ url }, ...others].map((one, i) => ({
    name: variantName(i),
    url: one.url,
    share: shares[i - 1] ?? restOf(shares),
  }));
}

export function isTagged(url: string): boolean {
  return /(?:^|-)variant-a$/.test(parameterOf(url, 'utm_content'));
}

/** Replaces the tag in a URL or campaign, or removes it if `index` is undefined. The rest of `utm_content` stays. */
export function withVariantTag(url: string, index: number | undefined): string {
  const before = parameterOf(url, 'utm_content');
  const tag = index === undefined ? '' : `variant-${letterOf(index).toLowerCase()}`;
  const after = [before.replace(/(?:^|-)variant-[a-z]$/, ''), tag].filter(Boolean).join('-');
  return after === before ? url : withParameter(url, 'utm_content', after);
}

/** Omits the warning about percents, because the console shows and accepts effective shares. */
export function warningsOf({ warnings = [], rules }: Api.Link): readonly string[] {
  return warnings
    .filter((warning) => warning !== splitWarning(rules?.slice(firstVariantOf(rules))))
    .map((text) => withFieldLabels(text));
}
