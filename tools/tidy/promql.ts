// SPDX-License-Identifier: Apache-2.0

/** A metric in an expression, with the matchers that select its series. */
export interface Selector {
  readonly metric: string;
  readonly matchers: readonly Matcher[];
}

export interface Matcher {
  readonly label: string;
  readonly operator: string;
  readonly value: string;
}

const keywords = new Set(['and', 'or', 'unless', 'bool', 'offset', 'on', 'ignoring', 'by', 'without', 'inf', 'nan']);
const grouping = /\b(?:by|without|on|ignoring|group_left|group_right)\s*\([^)]*\)/g;
const selector = /\b([a-zA-Z_:][a-zA-Z0-9_:]*)\b(?!\s*\()(?:\s*\{([^}]*)\})?/g;
const matcher = /([a-zA-Z_]\w*)\s*(=~|!~|!=|=)\s*"((?:[^"\\]|\\.)*)"/g;

/**
 * Returns the metrics that a PromQL expression reads. This parser supports only the syntax that the project's queries
 * use.
 */
export function selectorsOf(expression: string): Selector[] {
  // Strip ranges, subqueries and string arguments, which could be mistaken for metric names.
  const text = expression
    .replaceAll(/\[[^\]]*\]/g, '')
    .replaceAll(/,\s*"[^"]*"/g, '')
    .replaceAll(grouping, ' ');
  return [...text.matchAll(selector)].flatMap(([, metric = '', matchers = '']) =>
    keywords.has(metric) ? [] : [{ metric, matchers: matchersOf(matchers) }],
  );
}

/** Returns the labels by which an expression groups or joins. */
export function groupedLabels(expression: string): string[] {
  const lists = [...expression.matchAll(/\b(?:by|without|on|ignoring|group_left|group_right)\s*\(([^)]*)\)/g)];
  return lists.flatMap(([, list = '']) => list.split(',').map((label) => label.trim())).filter((label) => label !== '');
}

function matchersOf(text: string): Matcher[] {
  return [...text.matchAll(matcher)].map(([, label = '', operator = '', value = '']) => ({ label, operator, value }));
}
