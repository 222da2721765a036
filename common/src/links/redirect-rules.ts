// SPDX-License-Identifier: Apache-2.0
// Rules that send some visitors of a link to another destination.
import { utf8 } from '../bytes.ts';

/** A visitor can match several devices: an iPhone is both `mobile` and `ios`. */
export const ruleDevices = ['mobile', 'tablet', 'desktop', 'ios', 'android', 'windows', 'macos', 'linux'] as const;

/**
 * A visitor matches the rule if all of its conditions match. A condition matches if it is unset, or if it lists at
 * least one of the visitor's values (see `VisitorTraits`).
 */
export interface RedirectRule {
  readonly devices?: readonly string[] | undefined;
  readonly languages?: readonly string[] | undefined;
  readonly countries?: readonly string[] | undefined;
  /** The share of the matching visits that the rule takes. The others continue to the next rule. */
  readonly percent?: number | undefined;
  readonly url: string;
}

export const maxRules = 20;
export const rulesMaxBytes = 8192;
export const ruleConditions = ['devices', 'languages', 'countries'] as const;
export type RuleCondition = (typeof ruleConditions)[number];

/**
 * A visitor's devices, languages and countries. If a trait is unknown, its list is empty, and no rule with a condition
 * on that trait matches.
 */
export type VisitorTraits = Readonly<Record<RuleCondition, readonly string[]>>;

interface ConditionSpec {
  readonly normalize: (text: string) => string;
  readonly pattern: RegExp;
  readonly expected: string;
}

const conditionSpecs: Readonly<Record<RuleCondition, ConditionSpec>> = {
  devices: {
    normalize: (text) => text.toLowerCase(),
    pattern: new RegExp(`^(?:${ruleDevices.join('|')})$`),
    expected: `one of: ${ruleDevices.join(', ')}`,
  },
  languages: {
    normalize: (text) => text.toLowerCase().replaceAll('_', '-'),
    pattern: /^[a-z]{2,3}(?:-[a-z\d]{2,8}){0,3}$/,
    expected: 'a language tag such as de or pt-BR',
  },
  countries: {
    // Geolocation databases know the United Kingdom only as GB.
    normalize: (text) => text.toUpperCase().replace(/^UK$/, 'GB'),
    pattern: /^[A-Z]{2}$/,
    expected: 'a two-letter country code such as DE',
  },
};

/** Returns the stored form of a rule, without empty lists, blank values or duplicates. */
export function normalizeRule(rule: RedirectRule): RedirectRule {
  const lists = ruleConditions.flatMap((name) => {
    const values = new Set(rule[name]?.map((text) => conditionSpecs[name].normalize(text.trim())));
    values.delete('');
    return values.size === 0 ? [] : [[name, [...values]] as const];
  });
  const { percent, url } = rule;
  return { ...Object.fromEntries(lists), ...(percent !== undefined && { percent }), url };
}

export function hasPercent(rules: readonly RedirectRule[] | undefined): boolean {
  return rules?.some(({ percent }) => percent !== undefined) === true;
}

/** Returns an upper bound for the size of the rules in a row or a protobuf message. */
export function rulesBytes(rules: readonly RedirectRule[]): number {
  const ruleFramingBytes = 8;
  let bytes = 0;
  for (const rule of rules) {
    bytes += ruleFramingBytes + utf8(rule.url).length + (rule.percent === undefined ? 0 : 2);
    for (const name of ruleConditions) for (const value of rule[name] ?? []) bytes += value.length + 2;
  }
  return bytes;
}

/** Returns why normalized rules are invalid, or undefined. The URL policy is checked elsewhere. */
export function rulesProblem(rules: readonly RedirectRule[]): string | undefined {
  if (rules.length > maxRules) return `a link can have at most ${maxRules} rules, got ${rules.length}`;
  if (rulesBytes(rules) > rulesMaxBytes) return `the rules must total at most ${rulesMaxBytes} bytes`;
  for (const [i, rule] of rules.entries()) {
    const { percent } = rule;
    if (percent === undefined && ruleConditions.every((name) => rule[name] === undefined))
      return `rule ${i + 1} must name at least one device, language or country, or have a percent`;
    if (percent !== undefined && !(Number.isInteger(percent) && percent >= 1 && percent <= 100))
      return `rule ${i + 1}: percent must be a whole number from 1 to 100, got ${percent}`;
    for (const name of ruleConditions) {
      const { pattern, expected } = conditionSpecs[name];
      const wrong = rule[name]?.find((value) => !pattern.test(value));
      if (wrong !== undefined) return `rule ${i + 1}: ${JSON.stringify(wrong.slice(0, 40))} is not ${expected}`;
    }
  }
  return undefined;
}
