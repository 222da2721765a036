// SPDX-License-Identifier: Apache-2.0
// The text form of a redirect rule, which `--rule` accepts and the link commands print.
import type { RedirectRule } from '@shortlink/client/api.gen.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { RuleCondition } from '@shortlink/common/links/redirect-rules.ts';

const conditionNames = new Map<string, RuleCondition>([
  ['device', 'devices'],
  ['language', 'languages'],
  ['country', 'countries'],
]);

/** @throws CliError */
export function parseRule(text: string): RedirectRule {
  const lists: Partial<Record<RuleCondition, readonly string[]>> = {};
  let percent: number | undefined;
  let rest = text.trim();
  for (let match; (match = /^([a-z]+)\s*=\s*([\w.-]+(?:\s*,\s*[\w.-]+)*(?:\s*%)?)(?:\s+|$)/i.exec(rest)) !== null;) {
    const [whole, word = '', values = ''] = match;
    rest = rest.slice(whole.length);
    if (word.toLowerCase() === 'percent') {
      if (percent !== undefined || !/^\d+\s*%?$/.test(values))
        throw new CliError('usage', `--rule must have one percent, a whole number from 1 to 100, got "${text}"`);
      percent = Number.parseInt(values, 10);
      continue;
    }
    const name = conditionNames.get(word.toLowerCase());
    if (name === undefined)
      throw new CliError(
        'usage',
        `--rule has the unknown condition "${word}"; use device, language, country or percent`,
      );
    lists[name] = [...(lists[name] ?? []), ...values.split(',').map((value) => value.trim())];
  }
  if (rest === '' || rest === text.trim())
    throw new CliError('usage', `--rule must be conditions and then a URL, such as 'device=ios URL', got "${text}"`);
  return { ...lists, ...(percent !== undefined && { percent }), url: rest };
}

/** Returns a rule as `--rule` accepts it. */
export function ruleText(rule: RedirectRule): string {
  const conditions = [...conditionNames].flatMap(([word, name]) =>
    rule[name] ? `${word}=${rule[name].join(',')}` : [],
  );
  return [...conditions, ...(rule.percent === undefined ? [] : [`percent=${rule.percent}`]), rule.url].join(' ');
}
