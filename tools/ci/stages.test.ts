// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { readSource } from '../tidy/tree.ts';
import { fullStages } from './stages.ts';

test('the nightly workflow runs each stage of the full tier exactly once', () => {
  const workflow = parse(readSource('.github/workflows/nightly.yaml')) as {
    jobs: { 'test-full': { strategy: { matrix: { stage: string[] } } } };
  };
  const names = fullStages().map(({ name }) => name);
  const prefixes = workflow.jobs['test-full'].strategy.matrix.stage;
  expect(prefixes.flatMap((prefix) => names.filter((name) => name.startsWith(prefix)))).toEqual(names);
});
