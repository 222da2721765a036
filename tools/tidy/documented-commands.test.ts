// SPDX-License-Identifier: Apache-2.0
// Checks that the commands, flags and CRD fields mentioned in the docs exist.
import { expect, test } from 'vitest';
import { isGeneratedPage } from '../gen/base/markdown.ts';
import { keyCrdPath, readCrd, readSchema } from '../gen/crd-source.ts';
import { hasField } from './crd-fields.ts';
import { readSource, root, sourceFiles } from './tree.ts';

const pages = sourceFiles()
  .filter((path) => path.endsWith('.md'))
  .filter((path) => !(path.startsWith('docs/reference/') && isGeneratedPage(readSource(path))));

/** Maps each command on a reference page to its flags. For example, `ring status` maps to `--output` and `-o`. */
function flagsByCommand(page: string): ReadonlyMap<string, ReadonlySet<string>> {
  const sections = readSource(page).split(/^## /m).slice(1);
  return new Map(
    sections.map((section) => {
      const rows = [...section.matchAll(/(?<=^\| |^\[Common flags\].* )`(-[^`]+)`/gm)].flatMap(
        ([, flags = '']) => flags.match(/-{1,2}[a-z-]+/gi) ?? [],
      );
      return [section.split('\n')[0] ?? '', new Set(rows)];
    }),
  );
}

/** Returns the arguments of each invocation in a page. `program` is a pattern for everything that precedes them. */
function commandsOf(page: string, program: string): string[] {
  const text = readSource(page).replaceAll(/\\\n\s*/g, '');
  return [...text.matchAll(new RegExp(`${program} (?!is )([^\`\\n#|;&]+)`, 'gm'))].map(([, rest = '']) => rest.trim());
}

test.each([
  // The name also occurs in prose and as an argument, so it counts only where a command can start.
  ['shortlink', '(?<=^ *|`|\\$ |\\$\\(|[|&] |=\\S+ |bin/)shortlink', 'docs/reference/cli.md'],
  ['kubectl shortlink', '(?<=^|[`\\s(])kubectl shortlink', 'docs/reference/kubectl-plugin.md'],
])('every "%s" command and flag mentioned in the docs exists', (_, program, reference) => {
  const known = flagsByCommand(reference);
  const problems = pages.flatMap((page) =>
    commandsOf(page, program).flatMap((command) => {
      const words = command.split(/\s+/);
      const path = [2, 1].map((count) => words.slice(0, count).join(' ')).find((one) => known.has(one));
      const isGroup = [...known.keys()].some((one) => one.startsWith(`${command} `));
      if (path === undefined) return isGroup || !/^[a-z]/i.test(command) ? [] : [`${page}: ${command}`];
      const flags = words.filter((word) => /^-{1,2}[a-z]/i.test(word)).map((word) => word.replace(/=.*/, ''));
      return flags
        .filter((flag) => known.get(path)?.has(flag) !== true)
        .map((flag) => `${page}: ${flag} of ${command}`);
    }),
  );
  expect(problems).toEqual([]);
});

test('every ShortLinkCluster and ShortLinkAPIKey field mentioned in the docs exists', () => {
  const crds = [readCrd(root), readSchema(root, keyCrdPath)];
  const problems = pages.flatMap((page) => {
    const fields = [...readSource(page).matchAll(/`((?:spec|status)(?:\.[A-Za-z]+)+)/g)].map(([, field = '']) => field);
    return fields
      .filter((field) => !crds.some((crd) => hasField(crd, field.split('.'))))
      .map((field) => `${page}: ${field}`);
  });
  expect(problems).toEqual([]);
});
