// SPDX-License-Identifier: Apache-2.0
// The tests that find the differences also check that each declared one occurs.
import { expect, test } from 'vitest';
import { readSource } from '../tools/tidy/tree.ts';
import { deliberateDifferences } from './deliberate-differences.ts';
import { lastRelease } from './testing/last-release.ts';

/** Returns the table rows that contain `step` in the sections after the last release. */
function rowsWith(step: string, changelog: string): string[] {
  const unreleased = changelog.slice(0, changelog.indexOf(`\n## ${lastRelease} `) + 1);
  return unreleased.split('\n').filter((line) => line.startsWith('| ') && line.includes(step));
}

test('only a table row of this release counts as an upgrade step', () => {
  const changelog = `## Unreleased\n\n- A flag\n\n| A flag | Add it |\n\n## ${lastRelease} - 2027-01-05\n\n| A flag | Old |\n`;
  expect(rowsWith('A flag', changelog)).toEqual(['| A flag | Add it |']);
});

test('each entry names exactly one upgrade step in the changelog', () => {
  const changelog = readSource('CHANGELOG.md');
  const steps = deliberateDifferences.map(({ step }) => step);
  expect(steps.filter((step) => rowsWith(step, changelog).length !== 1)).toEqual([]);
});

test('each entry declares a difference', () => {
  const empty = deliberateDifferences.filter(({ interfaces = [], results = {}, requests = {}, histories = [] }) =>
    [interfaces, results, requests, histories].every((declared) => Object.keys(declared).length === 0),
  );
  expect(empty).toEqual([]);
});
