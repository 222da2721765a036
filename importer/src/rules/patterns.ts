// SPDX-License-Identifier: Apache-2.0
// Interprets the regular expressions of web servers: finds those that stand for one path, and tests paths against others.
import type { Budget } from '../model/bounds.ts';

/** Returns undefined if it cannot tell. */
export type Matcher = (text: string) => boolean | undefined;

export interface Literal {
  readonly text: string;
  /** Whether longer texts match too. */
  readonly isPrefix: boolean;
}

/** Bounds the work of one test. */
const stepsMax = 200_000;
/** Each character can become a regular expression of its own, which also takes memory. */
const stepsPerCharacter = 50;
const literalRun = /^(?:\\[^\dA-Za-z]|[^\\^$|?*+()[\]{}])*/;
const unescaped = (text: string): string => text.replaceAll(/\\(.)/gs, '$1');

/** Accepts an optional slash at either end. A period stands for itself, which is what its author means. */
export function literalOf(pattern: string): Literal | undefined {
  const start = /^(?:\(\?i\))?\^(\\?\/\?)?/.exec(pattern);
  if (start === null) return undefined;
  const body = pattern.slice(start[0].length).replace(/(?:\\?\/\?|\(\\?\/\)\?|\(\\?\/\?\))(?=\$?$)/, '');
  const [run = ''] = literalRun.exec(body) ?? [];
  const rest = body.slice(run.length);
  if (rest !== '' && rest !== '$') return undefined;
  return { text: (start[1] === undefined ? '' : '/') + unescaped(run), isPrefix: rest === '' };
}

/** Returns the positions at which a part of a pattern can end, given those at which it can start. */
type Part = (starts: readonly number[], run: { readonly text: string; steps: number }) => readonly number[];

const tokens =
  /\(\?(?:<?[=!]|P?<\w+>|:)|\[\^?(?:\\.|[^\]\\])*\]?|\\(?:x[\dA-Fa-f]{2}|.)|(?:[*+?]|\{\d+(?:,\d*)?\})[?+]?|[\w/-]+(?![*+?{])|./gs;
/** What JavaScript reads differently from PCRE, and back references. */
const unsupported = /^\[\^?\]|^\[.*\[:|^(?:[^\\]|\\.)*?\\(?![dDwWsSbBtnr]|x[\dA-Fa-f]{2})[\dA-Za-z]/s;
const anchors: Readonly<Record<string, string>> = { '\\A': '^', '\\z': '$', '\\Z': '$' };

/**
 * `RegExp` can backtrack for hours, so the matcher instead advances all possible positions at once. A pattern that it
 * cannot evaluate is judged by its first characters.
 * @throws ImportError once the budget is spent, as does the matcher
 */
export function matcherOf(pattern: string, budget: Budget, ignoresCase = false): Matcher {
  budget.spend(pattern.length * stepsPerCharacter);
  const source = pattern.replace(/^\(\?i\)/, '');
  const whole = attempt(() => {
    const rest = (source.match(tokens) ?? []).toReversed();
    const part = alternativesOf(rest, ignoresCase || source !== pattern ? 'iy' : 'y');
    return rest.length === 0 ? part : undefined;
  });
  const isAnchored = source.startsWith('^') && !source.includes('|');
  // The last character may be optional.
  const [prefix = ''] = unescaped((isAnchored && literalRun.exec(source.slice(1))?.[0]) || '')
    .slice(0, -1)
    .toLowerCase()
    .split('.');
  return (text) => {
    budget.spend(1 + (text.length >> 6));
    if (!text.toLowerCase().startsWith(prefix)) return false;
    const run = { text, steps: 0 };
    const isMatch = whole && attempt(() => whole(isAnchored ? [0] : positionsIn(text), run).length > 0);
    budget.spend(Math.min(run.steps, stepsMax));
    return isMatch;
  };
}

/** Unknown syntax, deep nesting and too many steps all throw. */
function attempt<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}

const positionsIn = (text: string): readonly number[] => Array.from({ length: text.length + 1 }, (_, i) => i);

/** Consumes the tokens, which are in reverse order, up to the end of the group. */
function alternativesOf(rest: string[], flags: string): Part {
  const branches: Part[][] = [[]];
  while (rest.length > 0 && rest.at(-1) !== ')') {
    const token = rest.pop() ?? '';
    if (token === '|') branches.push([]);
    else
      branches.at(-1)?.push(repeated(token.startsWith('(') ? groupOf(token, rest, flags) : atomOf(token, flags), rest));
  }
  return (starts, run) => {
    if ((run.steps += starts.length * branches.length) > stepsMax) throw new RangeError('too many steps');
    const endsOf = (parts: readonly Part[]): readonly number[] =>
      parts.reduce((at, part) => (at.length === 0 ? at : part(at, run)), starts);
    return branches.length === 1 ? endsOf(branches[0] ?? []) : [...new Set(branches.flatMap(endsOf))];
  };
}

function atomOf(token: string, flags: string): Part {
  if (anchors[token] === undefined && unsupported.test(token)) throw new SyntaxError(token);
  const regex = new RegExp(anchors[token] ?? token, flags);
  return (starts, run) => {
    if ((run.steps += starts.length) > stepsMax) throw new RangeError('too many steps');
    const ends: number[] = [];
    for (const start of starts) {
      regex.lastIndex = start;
      if (regex.test(run.text)) ends.push(regex.lastIndex);
    }
    return ends;
  };
}

function groupOf(opening: string, rest: string[], flags: string): Part {
  const inner = alternativesOf(rest, flags);
  if (rest.pop() !== ')') throw new SyntaxError(opening);
  if (!/[=!]$/.test(opening)) return inner;
  return (starts, run) => {
    const ends = opening.includes('<') ? new Set(inner(positionsIn(run.text), run)) : undefined;
    return starts.filter((at) => (ends?.has(at) ?? inner([at], run).length > 0) === opening.endsWith('='));
  };
}

/** A possessive quantifier is left in `rest`, where it is not a valid atom. */
function repeated(part: Part, rest: string[]): Part {
  const [, sign, least, most = least] = /^(?:([*+?])|\{(\d+)(?:,(\d*))?\})\??$/.exec(rest.at(-1) ?? '') ?? [];
  if (sign === undefined && least === undefined) return part;
  rest.pop();
  const min = Number(least ?? sign === '+');
  const max = sign === '?' ? 1 : Number(most || Infinity);
  return (starts, run) => {
    const ends = new Set<number>();
    for (let count = 0, at = starts; at.length > 0; count++) {
      if (count >= min) at = at.filter((end) => !ends.has(end) && ends.add(end));
      at = count < max ? part(at, run) : [];
    }
    return [...ends];
  };
}

export function escapeRegex(text: string): string {
  return text.replaceAll(/[\\^$.|?*+()[\]{}]/g, '\\$&');
}
