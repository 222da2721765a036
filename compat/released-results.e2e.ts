// SPDX-License-Identifier: Apache-2.0
// Runs the commands, requests and imports whose results the last release recorded, and compares them with the current ones.
import { readFileSync } from 'node:fs';
import { beforeAll, expect, test } from 'vitest';
import { runCli } from '../node/src/cli/testing/fake-io.ts';
import { deliberateDifferences } from './deliberate-differences.ts';
import { cases, resultsFile, resultsOf } from './testing/cases.ts';
import type { Results } from './testing/cases.ts';

const recorded = JSON.parse(readFileSync(resultsFile, 'utf8')) as Readonly<Record<string, object>>;
const declared = new Map(deliberateDifferences.flatMap(({ results = {} }) => Object.entries(results)));
let current: Results;

beforeAll(async () => {
  current = await resultsOf(runCli);
});

test.each(Object.entries(recorded))('%s has the result of the last release, or the declared one', (name, result) => {
  expect(current[name]).toMatchObject(declared.get(name) ?? result);
  if (declared.has(name)) expect(current[name], 'the declared difference does not occur').not.toMatchObject(result);
});

test('every case and every declared difference has a recorded result', () => {
  const names = [...cases.map(({ name }) => name), ...declared.keys()];
  expect(names.filter((name) => !Object.hasOwn(recorded, name))).toEqual([]);
});
