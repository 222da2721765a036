// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { readSource, sourceFiles } from '../tidy/tree.ts';
import { missingFor, prerequisites } from './prerequisites.ts';
import { extendedStages, fullStages } from './stages.ts';

/** The tests download these themselves, or the setup action installs them with an action of their own. */
const provided = ['chromium', 'go', 'lua5.1', 'nginx', 'prometheus', 'promtool'];

test('every program that a test looks for is a prerequisite', () => {
  const lookup = /(?:findOnPath\(|const has\w+ = spawnSync\((?!'sh'))'([\w.-]+)'/g;
  const wanted = sourceFiles()
    .filter((path) => path.endsWith('.ts'))
    .flatMap((path) => Array.from(readSource(path).matchAll(lookup), ([, program]) => String(program)));
  expect(wanted).toEqual(expect.arrayContaining(['soffice', 'strace']));
  const known = new Set([...provided, ...prerequisites.flatMap(({ programs }) => programs)]);
  expect(wanted.filter((program) => !known.has(program))).toEqual([]);
});

test('a prerequisite names only a stage that exists', () => {
  const names = [...fullStages(), ...extendedStages()].map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(prerequisites.flatMap(({ stage }) => stage ?? [])));
});

test.each([
  ['', ['`openssl`, `strace`']],
  ['sim', ['`openssl`, `strace`']],
  ['processes', ['`openssl`, `strace`', '`micromamba`', 'LibreOffice Calc']],
  ['source-build', ['`openssl`, `strace`', 'The headers of zstd']],
])('the stage %j gets only what it needs and the machine lacks', (stage, names) => {
  const isOnPath = (program: string): boolean => !['strace', 'micromamba', 'soffice'].includes(program);
  expect(missingFor(stage, isOnPath).map(({ name }) => name)).toEqual(names);
});

test('the actions install from the list, and nothing besides', () => {
  const setup = readSource('.github/actions/setup/action.yaml');
  const stage = readSource('.github/actions/stage/action.yaml');
  expect(setup).toContain('node tools/ci/prerequisites.ts ${{ inputs.stage }}');
  expect(stage).toMatch(/actions\/setup\n +with:\n +stage: \$\{\{ inputs\.stage \}\}/);
  expect(setup + stage).not.toContain('apt-get');
});

test('docs/testing.md has the same list', () => {
  const rows = prerequisites.map(
    ({ name, neededFor, stage }) => `| ${name} | ${neededFor} | ${stage === undefined ? 'Any' : `\`${stage}\``} |\n`,
  );
  expect(readSource('docs/testing.md')).toContain(`|---|---|---|\n${rows.join('')}\n`);
});
