// SPDX-License-Identifier: Apache-2.0
// Converts between redirect rules and the rows of their editor. A draft holds the rows as JSON, or '' for none.
import type { Api } from '@shortlink/client';

export type RuleRow = Readonly<Record<keyof Api.RedirectRule, string>>;

export function rowsOf(text: string): readonly RuleRow[] {
  return text === '' ? [] : (JSON.parse(text) as RuleRow[]);
}

export function rowsText(rows: readonly RuleRow[]): string {
  return rows.length === 0 ? '' : JSON.stringify(rows);
}

export function rulesText(rules: readonly Api.RedirectRule[]): string {
  return rowsText(
    rules.map(({ devices = [], languages = [], countries = [], percent, url }) => ({
      devices: devices.join(', '),
      languages: languages.join(', '),
      countries: countries.join(', '),
      percent: percent?.toString() ?? '',
      url,
    })),
  );
}

/** Omits blank rows. */
export function parseRules(text: string): Api.RedirectRule[] {
  const split = (list: string): string[] => list.split(/[\s,;]+/).filter((value) => value !== '');
  return rowsOf(text)
    .filter((row) => Object.values(row).some((value) => value.trim() !== ''))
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
      ({ url, percent, ...conditions }) =>
        `${[...Object.values(conditions), percent && `${percent}%`].filter(Boolean).join(' and ')} → ${url}`,
    )
    .join('\n');
}

/** Returns the percentage of visitors for each rule that has only a share, and last for the link's own destination. */
export function sharesOf(rows: readonly RuleRow[]): readonly { readonly name: string; readonly percent: number }[] {
  let rest = 100;
  const shares = rows.flatMap(({ devices, languages, countries, percent: text }, i) => {
    const share = Number(text);
    if (`${devices}${languages}${countries}`.trim() !== '' || !(share > 0 && share <= 100)) return [];
    const percent = (rest * share) / 100;
    rest -= percent;
    return [{ name: `Rule ${i + 1}`, percent }];
  });
  return [...shares, { name: 'Destination', percent: rest }];
}
