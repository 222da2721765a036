// SPDX-License-Identifier: Apache-2.0
// Finds and instruments guards. A guard is an `if` without `else` whose body ends in `return`, `throw`, `continue` or
// `break`, or a statement that only calls a function named `require…`, `check…` or `authorize…`. It triggers when its
// condition holds or its call throws. Instrumented code then asks a global function whether the guard is enabled.
import { hash } from 'node:crypto';
import { parseSync, Visitor } from 'rolldown/utils';
import type { ESTree } from 'rolldown/utils';

export interface Guard {
  /** Derived from the file and the statement, so that it is stable when lines move. */
  readonly id: string;
  readonly file: string;
  readonly line: number;
  readonly kind: 'condition' | 'call';
  /** The offsets and text of the condition or call. */
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

function exits(statement: ESTree.Statement | undefined): boolean {
  if (statement?.type === 'BlockStatement') return exits(statement.body.at(-1));
  return statement !== undefined && /^(Return|Throw|Continue|Break)Statement$/.test(statement.type);
}

export function findGuards(file: string, source: string): Guard[] {
  const guards: Guard[] = [];
  const occurrences = new Map<string, number>();
  const textOf = ({ start, end }: ESTree.Span): string => source.slice(start, end).replaceAll(/\s+/g, ' ');
  function add(kind: Guard['kind'], statement: ESTree.Span, part: ESTree.Span): void {
    const key = textOf(statement);
    const occurrence = occurrences.get(key) ?? 0;
    occurrences.set(key, occurrence + 1);
    const id = hash('sha256', `${file} ${key} ${occurrence}`).slice(0, 8);
    const line = source.slice(0, statement.start).split('\n').length;
    guards.push({ id, file, line, kind, start: part.start, end: part.end, text: textOf(part) });
  }
  new Visitor({
    IfStatement(node) {
      if (node.alternate === null && exits(node.consequent)) add('condition', node, node.test);
    },
    ExpressionStatement(node) {
      if (/^(await )?([\w#]+\.)*#?(require|check|authorize)([A-Z]\w*)?\(/.test(textOf(node))) add('call', node, node);
    },
  }).visit(parseSync(file, source).program);
  return guards;
}

/** Routes every guard through `isGuardEnabled(id)`. Line numbers and the side effects of conditions are preserved. */
export function instrument(file: string, source: string): string {
  const insertions = findGuards(file, source).flatMap(({ id, kind, start, end }) => {
    const isEnabled = `isGuardEnabled('${id}')`;
    return [
      { at: start, text: kind === 'call' ? 'try { ' : '(' },
      { at: end, text: kind === 'call' ? ` } catch (error) { if (${isEnabled}) throw error; }` : `) && ${isEnabled}` },
    ];
  });
  return insertions
    .toSorted((a, b) => b.at - a.at)
    .reduce((result, { at, text }) => result.slice(0, at) + text + result.slice(at), source);
}

/** Draws a uniform sample. Ranking by hash keeps most of a sample when guards are added or removed. */
export function sample(guards: readonly Guard[], seed: string, count: number): Guard[] {
  return guards
    .map((guard) => ({ guard, rank: hash('sha256', `${seed} ${guard.id}`) }))
    .toSorted((a, b) => (a.rank < b.rank ? -1 : 1))
    .slice(0, count)
    .map(({ guard }) => guard);
}
