// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { invariants } from '../checkers/invariants.ts';
import { mutants } from './all.ts';
import { changedText } from './base/changed-source.ts';

const readLeases = readFileSync(new URL('../../../docs/spec/read-leases.md', import.meta.url), 'utf8');

describe('the set of mutants', () => {
  it('covers every invariant that a checker can report', () => {
    const broken = new Set<string>(mutants.map(({ breaks }) => breaks));
    expect(Object.keys(invariants).filter((invariant) => !broken.has(invariant))).toEqual([]);
  });

  it('covers every read lease invariant', () => {
    const rules = [...readLeases.matchAll(/\*\*Invariant (L-I\d+)\*\*/g)].map(([, id = '']) => id);
    expect(rules.length).toBeGreaterThan(6);
    const isBroken = (id: string): boolean => mutants.some(({ knownFrom }) => knownFrom.includes(`invariant ${id}:`));
    expect(rules.filter((id) => !isBroken(id))).toEqual([]);
  });

  it('contains no duplicate names', () => {
    expect(new Set(mutants.map(({ name }) => name)).size).toBe(mutants.length);
  });

  it('contains only patches that match the current source code', () => {
    for (const { source = [] } of mutants) {
      let text: string | undefined;
      let file = '';
      for (const change of source) {
        text = changedText(change, change.file === file ? text : undefined);
        ({ file } = change);
      }
    }
  });
});
