// SPDX-License-Identifier: Apache-2.0

/**
 * Matches a Redis glob pattern: `*`, `?`, `[a-z]`, `[^a]` and backslash escapes. It backtracks only to the last `*`, so
 * it takes at most `pattern.length * text.length` steps.
 */
export function matchesGlob(pattern: string, text: string): boolean {
  // Redis does not let other patterns, such as `**`, match the empty string.
  if (text === '') return pattern === '' || pattern === '*';
  let at = 0;
  let afterStar = -1;
  let starEnd = 0;
  for (let i = 0; i < text.length;) {
    if (pattern[at] === '*') {
      afterStar = ++at;
      starEnd = i;
      if (at === pattern.length) return true;
      continue;
    }
    const next = matchOne(pattern, at, text.charAt(i));
    if (next === undefined && afterStar < 0) return false;
    at = next ?? afterStar;
    i = next === undefined ? ++starEnd : i + 1;
  }
  while (pattern[at] === '*') at++;
  return at >= pattern.length;
}

/** Returns the position after the element at `at` if it matches the character. */
function matchOne(pattern: string, at: number, char: string): number | undefined {
  const first = pattern[at];
  if (first === '?') return at + 1;
  if (first === '[') return matchClass(pattern, at + 1, char);
  const literal = first === '\\' && at + 1 < pattern.length ? at + 1 : at;
  return pattern[literal] === char ? literal + 1 : undefined;
}

/** As in Redis, a class without its closing bracket extends to the end of the pattern. */
function matchClass(pattern: string, start: number, char: string): number | undefined {
  const isNegated = pattern[start] === '^';
  let at = isNegated ? start + 1 : start;
  let isMember = false;
  for (; at < pattern.length && pattern[at] !== ']'; at++) {
    const isEscape = pattern[at] === '\\' && at + 1 < pattern.length;
    if (isEscape) at++;
    const from = pattern.charAt(at);
    if (!isEscape && pattern[at + 1] === '-' && at + 2 < pattern.length) at += 2;
    const to = pattern.charAt(at);
    isMember ||= (from <= char && char <= to) || (to <= char && char <= from);
  }
  return isMember === isNegated ? undefined : Math.min(at + 1, pattern.length);
}
