// SPDX-License-Identifier: Apache-2.0
// Converts between redirect rules and the rows of their editor. A draft holds the rows as JSON, or '' for none.
import type { Api } from '@shortlink/client';
import { firstVariantOf, percentsOfShares, restOf, sharesOfRules } from '@shortlink/client/ab-tests.gen.ts';
import { InputError } from '../text/error-text.ts';
import { variantName } from './variants.ts';

export interface RuleRow extends Readonly<Record<keyof Api.RedirectRule, string>> {
  /**
   * Set for the variants of an A/B test, which are the last rows. Shares are rounded, so a variant keeps its stored
   * `percent` until a share is edited.
   */
  readonly share?: string | undefined;
}

export const blankRow: RuleRow = { devices: '', languages: '', countries: '', percent: '', url: '' };
export const maxRules = 20;

export function partsOf(text: string): Readonly<Record<'rules' | 'variants', readonly RuleRow[]>> {
  const rows = rowsOf(text);
  return {
    rules: rows.filter(({ share }) => share === undefined),
    variants: rows.filter(({ share }) => share !== undefined),
  };
}

export function rowsOf(text: string): readonly RuleRow[] {
  return text === '' ? [] : (JSON.parse(text) as RuleRow[]);
}

export function rowsText(rows: readonly RuleRow[]): string {
  return rows.length === 0 ? '' : JSON.stringify(rows);
}

export function rulesText(rules: readonly Api.RedirectRule[]): string {
  const first = firstVariantOf(rules);
  const shares = sharesOfRules(rules.slice(first));
  return rowsText(
    rules.map(({ devices = [], languages = [], countries = [], percent, url }, i) => ({
      devices: devices.join(', '),
      languages: languages.join(', '),
      countries: countries.join(', '),
      percent: percent?.toString() ?? '',
      url,
      share: shares[i - first]?.toString(),
    })),
  );
}

/** Omits blank rows. @throws InputError */
export function parseRules(text: string): Api.RedirectRule[] {
  const split = (list: string): string[] => list.split(/[\s,;]+/).filter((value) => value !== '');
  const { rules, variants } = partsOf(text);
  return [...rules, ...withPercents(variants)]
    .filter((row) => Object.values(row).join('').trim() !== '')
    .map(({ devices, languages, countries, percent, url }) => ({
      devices: split(devices),
      languages: split(languages),
      countries: split(countries),
      ...(percent.trim() !== '' && { percent: Number(percent.replace('%', '')) }),
      url,
    }));
}

export function describeRules(text: string): string {
  return rowsOf(text)
    .map(
      ({ url, percent, share = percent, ...conditions }) =>
        `${[...Object.values(conditions), share && `${share}%`].filter(Boolean).join(' and ')} → ${url}`,
    )
    .join('\n');
}

function withPercents(variants: readonly RuleRow[]): readonly RuleRow[] {
  const blank = variants.findIndex(({ url }) => url.trim() === '');
  if (blank !== -1) throw new InputError('rules', `enter the URL of ${variantName(blank + 1)}, or remove it`);
  if (variants.every(({ percent }) => percent !== '')) return variants;
  const shares = variants.map(({ share }) => Number(share));
  const wrong = shares.findIndex((share) => !(Number.isInteger(share) && share >= 1));
  if (wrong !== -1)
    throw new InputError('rules', `the share of ${variantName(wrong + 1)} must be a whole number from 1 to 100`);
  if (restOf(shares) < 0)
    throw new InputError('rules', `the shares total ${100 - restOf(shares)}%; lower them to 100% or less`);
  const percents = percentsOfShares(shares);
  return variants.map((row, i) => ({ ...row, percent: String(percents[i]) }));
}

/** Gives the variants and the link's own destination the same share, as far as whole numbers allow. */
export function splitEvenly(variants: readonly RuleRow[]): readonly RuleRow[] {
  const count = variants.length + 1;
  return variants.map((row, i) => ({ ...row, percent: '', share: String(Math.ceil((99 - i) / count)) }));
}
