// SPDX-License-Identifier: Apache-2.0
import { basename, matchesGlob } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import config from '../../vitest.config.ts';
import { readSource, sourceFiles } from '../tidy/tree.ts';
import { extendedStages, fullStages, integrationStages, lintStages, quickStages, verifyStages } from './stages.ts';

const commands = [...quickStages(), ...integrationStages(), ...fullStages(), ...extendedStages()].map(
  ({ command }) => command,
);

test('every Vitest project belongs to a stage', () => {
  const projects = ((config.test?.projects ?? []) as readonly { test: { name: string } }[]).map(
    (project) => project.test.name,
  );
  const patterns = commands.flat().flatMap((argument) => /^--project=(.+)/.exec(argument)?.[1] ?? []);
  expect(projects).toContain('unit');
  expect(projects.filter((name) => !patterns.some((pattern) => matchesGlob(name, pattern)))).toEqual([]);
});

test('CI runs every static check and every unit test', () => {
  const namesOf = (stages: readonly { name: string }[]) => stages.map(({ name }) => name);
  const inCi = namesOf([...lintStages(), ...quickStages(), ...integrationStages()]);
  expect(readSource('.ci/run').match(/(?<=^ *make )[\w-]+/gm)).toEqual(['binding', 'test', 'lint', 'test-integration']);
  expect(inCi).toEqual(expect.arrayContaining(namesOf(verifyStages())));
});

test('another tier runs every unit test file that the quick tier omits', () => {
  const commandOf = (stage: string) => [...verifyStages(), ...fullStages()].find(({ name }) => name === stage)?.command;
  const quick = new Set(commandOf('unit'));
  const omitted = sourceFiles().filter((path) => path.endsWith('.test.ts') && !quick.has(path));
  expect(omitted).toContain('operator/src/reconcile/reconciler.test.ts');
  expect(['unit-integration', 'slow-unit'].flatMap(commandOf)).toEqual(expect.arrayContaining(omitted));
});

test('every platform test belongs to a stage', () => {
  const names = sourceFiles().flatMap((path) => (path.endsWith('.platform.ts') ? [basename(path)] : []));
  expect(names).toContain('arm64.platform.ts');
  expect(commands.flat()).toEqual(expect.arrayContaining(names));
});

test('the fault injector belongs to a stage', () => {
  const { scripts } = JSON.parse(readSource('package.json')) as { scripts: { faults: string } };
  expect(commands.flat()).toContain(scripts.faults.split(' ').at(-1));
});

test('the nightly workflow runs each stage of the full tier exactly once', () => {
  const workflow = parse(readSource('.github/workflows/nightly.yaml')) as {
    jobs: { 'test-full': { strategy: { matrix: { stage: string[] } } } };
  };
  const names = fullStages().map(({ name }) => name);
  const prefixes = workflow.jobs['test-full'].strategy.matrix.stage;
  expect(prefixes.flatMap((prefix) => names.filter((name) => name.startsWith(prefix)))).toEqual(names);
});
