// SPDX-License-Identifier: Apache-2.0
// Finds rules that no visitor can match.
import { ServiceError } from '@shortlink/common/errors.ts';
import { ruleConditions } from '@shortlink/common/links/redirect-rules.ts';
import type { RedirectRule } from '@shortlink/common/links/redirect-rules.ts';
import type { LinkPolicy } from '../fields/link-fields.ts';

/** Codes that Unicode's CLDR names, but that are not countries. No visitor from France matches EU. */
const otherRegions = new Set(['EU', 'EZ', 'QO', 'UN', 'XA', 'XB', 'ZZ']);
let regionNames: Intl.DisplayNames | undefined;

/** Rejects the rules that a request sets, except for the problems that the link already has. @throws ServiceError */
export function checkRules(rules: readonly RedirectRule[] = [], stored: readonly RedirectRule[] = []): void {
  const problem = ruleProblems(rules).find((one) => !ruleProblems(stored).includes(one));
  if (problem !== undefined) throw new ServiceError('invalid', problem, { field: 'rules' });
}

export function ruleWarnings(policy: LinkPolicy, rules: readonly RedirectRule[]): readonly string[] {
  const warnings = ruleProblems(rules);
  if (rules.some(({ countries }) => countries !== undefined) && policy.hasCountryDatabase?.() === false)
    warnings.unshift(
      'rules with countries never match until an administrator sets redirect.countryFile, or redirect.countryHeader and redirect.trustedProxies',
    );
  return warnings;
}

export function ruleProblems(rules: readonly RedirectRule[]): string[] {
  const problems: string[] = [];
  for (const [i, rule] of rules.entries()) {
    const unknown = rule.countries?.find((code) => !isCountry(code));
    if (unknown !== undefined)
      problems.push(`rule ${i + 1}: ${unknown} is not an ISO 3166-1 country code, such as GB or JP`);
    const earlier = rules.slice(0, i).findIndex((other) => covers(other, rule));
    if (earlier !== -1)
      problems.push(`rule ${i + 1} never matches, because rule ${earlier + 1} takes all of its visitors`);
  }
  return problems;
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
