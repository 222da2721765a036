// SPDX-License-Identifier: Apache-2.0
// Finds rules with countries that no visitor can match.
import { ruleConditions } from '@shortlink/common/redirect-rules.ts';
import type { RedirectRule } from '@shortlink/common/redirect-rules.ts';
import type { LinkPolicy } from '../fields/link-fields.ts';

/** Codes that Unicode's CLDR names, but that are not countries. No visitor from France matches EU. */
const otherRegions = new Set(['EU', 'EZ', 'QO', 'UN', 'XA', 'XB', 'ZZ']);
let regionNames: Intl.DisplayNames | undefined;

export function countryWarnings(policy: LinkPolicy, rules: readonly RedirectRule[]): readonly string[] {
  const warnings: string[] = [];
  if (rules.some(({ countries }) => countries !== undefined) && policy.hasCountryDatabase?.() === false)
    warnings.push(
      'rules with countries never match until an administrator sets redirect.countryFile, or redirect.countryHeader and redirect.trustedProxies',
    );
  for (const [i, rule] of rules.entries()) {
    if (rule.countries === undefined) continue;
    const unknown = rule.countries.find((code) => !isCountry(code));
    if (unknown !== undefined)
      warnings.push(`rule ${i + 1}: ${unknown} is not an ISO 3166-1 country code, such as GB or JP`);
    const earlier = rules.slice(0, i).findIndex((other) => covers(other, rule));
    if (earlier !== -1)
      warnings.push(`rule ${i + 1} never matches, because rule ${earlier + 1} takes all of its visitors`);
  }
  return warnings;
}

function isCountry(code: string): boolean {
  regionNames ??= new Intl.DisplayNames('en', { type: 'region', fallback: 'none' });
  // CLDR also names withdrawn codes, such as CS, but replaces them in a locale.
  const isCurrent = new Intl.Locale('und', { region: code }).region === code;
  return isCurrent && !otherRegions.has(code) && regionNames.of(code) !== undefined;
}

function covers(earlier: RedirectRule, later: RedirectRule): boolean {
  if ((earlier.percent ?? 100) < 100) return false;
  return ruleConditions.every((name) => {
    const accepted = earlier[name];
    return accepted === undefined || later[name]?.every((value) => accepted.includes(value)) === true;
  });
}
