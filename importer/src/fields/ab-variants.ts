// SPDX-License-Identifier: Apache-2.0
// Converts the A/B tests of other products to rules. Dub and spoo.me list variants, and Short.io has one further URL.
// All give shares of the visits that no other rule takes, and the link's own URL receives the rest.
import { percentsOfShares, restOf } from '@shortlink/client/ab-tests.gen.ts';
import type { RedirectRule } from '@shortlink/client/api.gen.ts';
import { isSet, jsonListOf } from '../model/cells.ts';
import { withoutField } from '../model/messages.ts';
import type { Message } from '../model/messages.ts';
import { isObject } from '../model/source.ts';
import type { Fields } from '../model/source.ts';

interface VariantReading {
  readonly urlOf: (text: string) => string | undefined;
  readonly timeOf: (text: string | undefined) => string | undefined;
  readonly warn: (message: string) => undefined;
  readonly reject: (message: Message) => undefined;
}

export function variantRules(fields: Fields, { urlOf, timeOf, warn, reject }: VariantReading): RedirectRule[] {
  const variants = itemsOf(fields).map(variantOf);
  if (variants.length === 0) return [];
  const endsAt = timeOf(fields.testEndsAt);
  // Dub keeps the variants of a completed test.
  if (endsAt !== undefined && Date.parse(endsAt) <= Date.now()) return [];
  // A spreadsheet can store 20% as 0.2, so such a number is ambiguous.
  const isValid = variants.every(({ url, share }) => isSet(url) && (share === 0 || share >= 1));
  if (!isValid || Math.round(restOf(variants.map(({ share }) => share))) < 0) {
    const field = isSet(fields.variants) ? 'variants' : 'splitUrl';
    reject({
      text: 'each variant of the A/B test needs a URL and a percentage such as 20, with a total of at most 100',
      remedies: [withoutField(field, 'to import the link without the test')],
    });
    return [];
  }
  if (endsAt !== undefined) warn(`the A/B test does not end automatically on ${endsAt.slice(0, 10)}`);
  if (!isSet(fields.variants) && fields.splitPercent === undefined)
    warn('the A/B test has no percentage, so it splits the visits evenly');
  const others = variants.filter(({ url, share }) => share > 0 && url !== fields.url);
  const percents = percentsOfShares(others.map(({ share }) => share));
  return others.flatMap((variant, i) => {
    const url = urlOf(variant.url);
    const percent = percents[i];
    return url === undefined || percent === undefined ? [] : [{ percent, url }];
  });
}

function itemsOf({ variants, splitUrl, splitPercent }: Fields): readonly unknown[] {
  if (isSet(variants)) return jsonListOf(variants) ?? [variants];
  return isSet(splitUrl) ? [{ url: splitUrl, percentage: splitPercent ?? 50 }] : [];
}

/** A missing URL is empty, and a malformed share is NaN. */
function variantOf(item: unknown): { readonly url: string; readonly share: number } {
  const { url, weight, percentage = weight } = isObject(item) ? item : {};
  const digits = /^\s*(\d+(?:[.,]\d+)?)\s*%?\s*$/.exec(
    typeof percentage === 'string' ? percentage.normalize('NFKC') : '',
  )?.[1];
  return {
    url: typeof url === 'string' ? url.trim() : '',
    share: typeof percentage === 'number' ? percentage : Number(digits?.replace(',', '.')),
  };
}
