// SPDX-License-Identifier: Apache-2.0
// Matches stream names against patterns: `*` matches one dot-separated segment, and a trailing `>` matches the rest.

import { isPartsName } from '../../../core/statemachine/rows/message-parts.ts';

/** Splits a name into segments. A `{tag}` is one segment, because link codes can contain dots. */
export function segmentsOf(name: string): string[] {
  return name.match(/(?:\{[^}]*\}|[^.{])+|(?<=\.|^)(?=\.|$)/g) ?? [''];
}

export function isPattern(text: string): boolean {
  return segmentsOf(text).some((segment) => segment === '*' || segment === '>');
}

export function patternProblem(text: string): string | undefined {
  if (!segmentsOf(text).slice(0, -1).includes('>')) return undefined;
  return `stream pattern "${text}" is invalid: ">" is allowed only at the end; use "*" to match one segment`;
}

/** Warns about names such as `news/*` and `news*`, which are valid but were probably meant as patterns. */
export function patternWarning(text: string): string | undefined {
  const literal = segmentsOf(text).find((one) => /.\*$|(?:^|\/)\*\/|\/>$/.test(one.replaceAll(/\{[^}]*\}/g, '{}')));
  if (literal === undefined) return undefined;
  return `"${literal}" is matched literally: a wildcard must be a whole dot-separated segment, as in "news.*" or "news.>"`;
}

/**
 * Returns whether a stream name matches a pattern. Hidden streams, which store the parts of large messages, match no
 * pattern.
 */
export function matchesPattern(pattern: string, name: string): boolean {
  if (isPartsName(name)) return false;
  const wanted = segmentsOf(pattern);
  const segments = segmentsOf(name);
  for (const [i, segment] of wanted.entries()) {
    if (segment === '>' && i === wanted.length - 1) return segments.length > i;
    if (segments[i] === undefined || (segment !== '*' && segment !== segments[i])) return false;
  }
  return segments.length === wanted.length;
}

/** Returns whether every name that matches `other` also matches `pattern`. `other` is either a name or a pattern. */
export function coversPattern(pattern: string, other: string): boolean {
  // `other` can be treated as a plain name, because only a wildcard in `pattern` matches a `*` in `other`. A trailing
  // `>` in `other` needs an extra check, because a `*` in `pattern` matches that `>` but covers only one segment.
  const isOpen = (text: string): boolean => segmentsOf(text).at(-1) === '>';
  return matchesPattern(pattern, other) && (isOpen(pattern) || !isOpen(other));
}

/** Returns the literal prefix shared by all names that match a pattern. */
export function prefixOfPattern(pattern: string): string {
  const segments = segmentsOf(pattern);
  const first = segments.findIndex((segment) => segment === '*' || segment === '>');
  return first < 0
    ? pattern
    : segments
        .slice(0, first)
        .map((segment) => `${segment}.`)
        .join('');
}
