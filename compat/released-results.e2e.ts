// SPDX-License-Identifier: Apache-2.0
// Runs the commands, requests and imports whose results each release recorded, and compares them with the current ones.
import { readFileSync } from 'node:fs';
import { defined } from '@shortlink/common/assert.ts';
import { beforeAll, describe, expect, test } from 'vitest';
import { runCli } from '../node/src/cli/testing/fake-io.ts';
import { cases, resultsFile, resultsOf } from './testing/cases.ts';
import type { Results } from './testing/cases.ts';
import { changedResults } from './testing/changed-results.ts';
import { releasedVersions } from './tools/releases.ts';

const records = releasedVersions.map((version) => ({
  version,
  results: JSON.parse(readFileSync(resultsFile(version), 'utf8')) as Readonly<Record<string, object>>,
}));
let current: Results;

beforeAll(async () => {
  current = await resultsOf(runCli);
});

describe.each(records)('release $version', ({ version, results }) => {
  const changed = new Set(
    changedResults.filter(({ releases }) => releases.includes(version)).flatMap((change) => change.cases),
  );

  test.each(Object.entries(results))('%s keeps its result, unless a change is declared', (name, result) => {
    if (changed.has(name)) expect(current[name], 'the declared change did not occur').not.toMatchObject(result);
    else expect(current[name]).toMatchObject(result);
  });
});

test('every case is compared with the result of a release, or with a declared one', () => {
  const isCompared = (name: string): boolean => {
    const changes = changedResults.filter((change) => change.cases.includes(name));
    const unchanged = records.filter(({ version }) => !changes.some(({ releases }) => releases.includes(version)));
    return unchanged.some(({ results }) => name in results) || changes.some(({ result }) => result !== undefined);
  };
  expect(cases.map(({ name }) => name).filter((name) => !isCompared(name))).toEqual([]);
});

describe.each(changedResults)('the change of $cases', (change) => {
  test('has its declared result', () => {
    for (const name of change.cases) expect(current[name]).toMatchObject(change.result ?? {});
  });

  test('names only releases that recorded it', () => {
    const recorded = records.filter(({ results }) => change.cases.some((name) => name in results));
    expect(recorded.map(({ version }) => version)).toEqual(expect.arrayContaining([...change.releases]));
  });
});

const conflicts = changedResults.flatMap((change) =>
  'conflict' in change ? change.cases.map((name) => ({ name, releases: change.releases, ...change.conflict })) : [],
);

test.each(conflicts)('$name has the result of $kept, which conflicts with $releases', ({ name, kept, releases }) => {
  const resultOf = (release: string): object =>
    defined(records.find(({ version }) => version === release)?.results[name], `the result of ${release}`);
  expect(current[name]).toMatchObject(resultOf(kept));
  for (const release of releases) expect(resultOf(kept)).not.toMatchObject(resultOf(release));
});
