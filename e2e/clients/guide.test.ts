// SPDX-License-Identifier: Apache-2.0
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { goGenerator, openApiGeneratorVersion } from '../../tools/ci/client-tools.ts';
import { root } from '../harness/program.ts';
import { generatorArguments } from './testing/generated-clients.ts';

const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const guide = read('docs/other-languages.md');
const unindented = (code: string): string => code.replaceAll(/^[ \t]+/gm, '');

test.each([
  ['python', 'docs/guides/python/*.py'],
  ['go', 'docs/guides/go/*/*.go'],
])('the guide’s %s examples are excerpts of the tested programs', (language, files) => {
  const programs = unindented(globSync(files, { cwd: root }).map(read).join(''));
  const examples = guide.split(`\`\`\`${language}\n`).slice(1);
  expect(examples.length).toBeGreaterThan(0);
  for (const example of examples) expect(programs).toContain(unindented(example.slice(0, example.indexOf('```'))));
});

test('the guide shows the tested commands of the generators', () => {
  for (const text of [
    ...Object.values(generatorArguments),
    `${goGenerator.module}@${goGenerator.version}`,
    openApiGeneratorVersion,
  ])
    expect(guide).toContain(text);
});
