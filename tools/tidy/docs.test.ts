// SPDX-License-Identifier: Apache-2.0
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { newestLevel } from '@shortlink/common/levels.ts';
import { describe, expect, test } from 'vitest';
import { anchorsOf } from '../site/anchors.ts';
import { readSource, root, sourceFiles } from './tree.ts';

const pages = sourceFiles().filter((path) => path.endsWith('.md'));

function withoutCode(text: string): string {
  return text.replaceAll(/^```[\s\S]*?^```/gm, '').replaceAll(/`[^`\n]*`/g, '');
}

function deadLinks(page: string): string[] {
  const links = [...withoutCode(readSource(page)).matchAll(/\]\(([^)\s]+)\)/g)].map((match) => match[1] ?? '');
  return links
    .filter((link) => !/^[a-z]+:/.test(link))
    .filter((link) => {
      const [file = '', anchor] = link.split('#');
      const target = file === '' ? page : join(dirname(page), file);
      if (!existsSync(join(root, target))) return true;
      return anchor !== undefined && target.endsWith('.md') && !anchorsOf(readSource(target)).has(anchor);
    })
    .map((link) => `${page}: ${link}`);
}

test('links between pages point to existing files and anchors', () => {
  expect(pages.flatMap(deadLinks)).toEqual([]);
});

/**
 * Patterns that indicate text about the project's history. The docs describe only the present state; history belongs in
 * Git, and test results belong in CI.
 */
const historyPatterns = [
  /\b20\d\d-[01]\d-[0-3]\d\b/,
  /\b(?:January|February|March|April|May|June|July|August|September|October|November|December) (?:\d{1,2}, )?20\d\d\b/,
  /\b(?:formerly|nowadays|until now|turned out|(?<!\b(?:are|be|is) )used to (?:be|have))\b/i,
  /\b(?:in|than|of) (?:runs before|(?:an )?earlier (?:runs?|measurements?|versions? of this page))\b/i,
  /\bwe (?:changed|fixed|found|measured|noticed|renamed|saw|tried)\b/i,
  // A before-and-after comparison of numbers.
  /\d ?(?:→|->) ?\d/,
];

function isHistorical(line: string): boolean {
  return historyPatterns.some((words) => words.test(line));
}

test.each([
  'On 2026-11-28 all scenarios passed.',
  'A create costs 97 µs instead of 104 in runs before.',
  'CPU for a create: 128 → 87 µs.',
  'The port used to be 8080.',
])('detects historical narrative: %s', (line) => expect(isHistorical(line)).toBe(true));

test('pages other than the changelog contain no dates or historical narrative', () => {
  const entries = pages
    .filter((page) => page !== 'CHANGELOG.md')
    .flatMap((page) => {
      const text = withoutCode(readSource(page));
      // An ADR's status line gives the month of the decision.
      const lines = text.split('\n').filter((line) => !(page.startsWith('docs/adr/') && line.startsWith('Status: ')));
      return lines.filter(isHistorical).map((line) => `${page}: ${line.trim()}`);
    });
  expect(entries).toEqual([]);
});

interface Invariant {
  readonly id: string;
  readonly page: string;
  /** The code spans in the invariant's text. */
  readonly names: readonly string[];
}

const invariants = pages.flatMap(invariantsOf);

/** Each invariant is a list item that begins with `**Invariant X-I1**`. */
function invariantsOf(page: string): Invariant[] {
  const items = readSource(page).split(/\n(?=- |#|\n)/);
  return items.flatMap((item) => {
    const id = /^\s*- \*\*Invariant ([A-Z]+-I\d+)\*\* /.exec(item)?.[1];
    if (id === undefined) return [];
    return [{ id, page, names: [...item.matchAll(/`([^`]+)`/g)].map((match) => match[1] ?? '') }];
  });
}

describe('invariants', () => {
  test('every invariant in the docs uses the expected format', () => {
    const mentions = pages.flatMap((page) => withoutCode(readSource(page)).match(/\*\*Invariant\b/g) ?? []);
    expect(invariants.length).toBeGreaterThan(0);
    expect(invariants).toHaveLength(mentions.length);
  });

  test('every invariant has a unique ID', () => {
    const ids = invariants.map(({ id }) => id);
    expect(ids.filter((id, i) => ids.indexOf(id) !== i)).toEqual([]);
  });

  test('every invariant names the check that enforces it, and refers only to existing files', () => {
    const scripts = readSource('package.json');
    const isMissing = (name: string): boolean => /^[\w.-]+\/\S*\.\w+$/.test(name) && !existsSync(join(root, name));
    expect(invariants.filter(({ names }) => !names.some((name) => isCheck(name, scripts)))).toEqual([]);
    expect(invariants.flatMap(({ id, names }) => names.filter(isMissing).map((name) => `${id}: ${name}`))).toEqual([]);
  });

  test('every invariant ID cited in code or tests is documented', () => {
    const known = new Set(invariants.map(({ id }) => id));
    const cited = sourceFiles()
      .filter((path) => path.endsWith('.ts') && path !== 'tools/tidy/docs.test.ts')
      .flatMap((path) => (readSource(path).match(/\b[A-Z]+-I\d+\b/g) ?? []).map((id) => ({ id, path })));
    expect(cited.filter(({ id }) => !known.has(id))).toEqual([]);
  });
});

test('examples raise the feature level to the newest one', () => {
  const manual = pages.filter((path) => path.startsWith('docs/'));
  const levels = manual.flatMap((path) => readSource(path).match(/(?<=level --raise[ =])\d+/g) ?? []);
  expect([...new Set(levels)]).toEqual([String(newestLevel)]);
});

/** Returns whether the name is a test or simulator file, a compiler or linter configuration, or an npm script. */
function isCheck(name: string, scripts: string): boolean {
  const script = /^npm run (?:-s )?([\w:-]+)/.exec(name)?.[1];
  if (script !== undefined) return scripts.includes(`"${script}":`);
  return /\.(?:test|e2e)\.ts$|tsconfig\.json$|\.oxlintrc\.json$|\/sim\//.test(name) && existsSync(join(root, name));
}
