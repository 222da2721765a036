// SPDX-License-Identifier: Apache-2.0
// The product has one behaviour. Only code that applies or decodes stored data may depend on a level below the minimum.
import { expect, test } from 'vitest';
import { isGenerated, isTest, readSource, sourceFiles } from './tree.ts';

const levelsFile = 'common/src/levels.ts';
const storedLevelsFile = 'node/src/core/stored-levels.ts';

const constantsOf = (path: string): string[] => readSource(path).match(/(?<=^export const )\w+Level\b/gm) ?? [];
const oldLevels = ['firstLevel', ...constantsOf(storedLevelsFile)];
const productFiles = sourceFiles().filter(
  (path) => /^(?!bench|e2e|tools)\w+\/src\/.*\.tsx?$/.test(path) && !isGenerated(path) && !isTest(path),
);

/** Returns the product's lines of code that match, apart from imports and the definitions of levels. */
function linesWith(pattern: RegExp): string[] {
  return productFiles
    .filter((path) => path !== levelsFile && path !== storedLevelsFile)
    .flatMap((path) =>
      readSource(path)
        .replaceAll(/^import [^;]*;|\/\*[^]*?\*\/|^\s*\/\/.*/gm, '')
        .split('\n')
        .filter((line) => pattern.test(line))
        .map((line) => `${path}: ${line.trim()}`),
    );
}

const uses = linesWith(new RegExp(String.raw`\b(?:${oldLevels.join('|')})\b`));

test('every level below the minimum, except the first, is defined with the stored levels', () => {
  expect(constantsOf(levelsFile)).toEqual(['firstLevel', 'minimumLevel', 'newestLevel']);
});

test('at most 25 constants for old levels are used, on at most 50 lines', () => {
  expect(oldLevels.filter((name) => !uses.some((line) => line.includes(name)))).toEqual([]);
  expect(oldLevels.length).toBeLessThanOrEqual(25);
  expect(uses.length, uses.join('\n')).toBeLessThanOrEqual(50);
});

test('the servers, the threads, the CLI, the clients and the operator use no old level', () => {
  const allowed = /^node\/src\/(?:core|engine|services|adapters\/peers)\//;
  expect(uses.filter((line) => !allowed.test(line))).toEqual([]);
});

test('no feature level is compared with a number', () => {
  expect(linesWith(/(?:levelOf\(.*\)|(?:state|machine|map|status)\??\.level) (?:[<>]=?|[!=]==) \d/)).toEqual([]);
});
