// SPDX-License-Identifier: Apache-2.0
// Validates the values of link attributes.
import { fitsUtf8 } from './bytes.ts';
import { apiNameOf, isRedirectStatus, linkAttributes, maxLabels, redirectStatusRule } from './link-attributes.ts';
import type { AttributeValue, AttributeValues, LinkAttributeName } from './link-attributes.ts';
import { rulesProblem } from './redirect-rules.ts';

const forbidden = {
  line: { pattern: /[^\P{Cc}\t]/u, what: 'line breaks or control characters' },
  text: { pattern: /[^\P{Cc}\t\n]/u, what: 'control characters' },
  labels: { pattern: /[\p{Cc},]/u, what: 'commas or control characters' },
};

/** Returns why a normalized value is invalid, or undefined. */
export function attributeProblem(name: LinkAttributeName, value: AttributeValue): string | undefined {
  if (name === 'redirectStatus') return value === 0 || isRedirectStatus(value) ? undefined : redirectStatusRule;
  const spec = linkAttributes[name];
  if (spec.kind === 'flag') return undefined;
  if (spec.kind === 'rules') return rulesProblem(value as AttributeValues['rules']);
  if (spec.kind === 'number') {
    if (typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= spec.max) return undefined;
    return name === 'validFromMs'
      ? 'validFrom must be between the years 1970 and 9999'
      : `${apiNameOf(name)} must be between 1 and ${spec.max}`;
  }
  const { kind, maxBytes } = spec;
  const texts = typeof value === 'string' ? [value] : (value as AttributeValues['labels']);
  if (texts.length > maxLabels) return `a link can have at most ${maxLabels} ${name}, got ${texts.length}`;
  for (const text of texts) {
    if (!fitsUtf8(text, maxBytes))
      return `${name} must be at most ${maxBytes} bytes${kind === 'labels' ? ' each' : ''}`;
    if (!text.isWellFormed()) return `${name} must be valid Unicode`;
    if (forbidden[kind].pattern.test(text)) return `${name} must not contain ${forbidden[kind].what}`;
  }
  return undefined;
}
