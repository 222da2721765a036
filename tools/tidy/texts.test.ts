// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { isGenerated, readSource, sourceFiles } from './tree.ts';

const maxLines = 600;

const ours = sourceFiles().filter((path) => !isGenerated(path) && !/\.(?:png|gz|zst)$/.test(path));
const code = ours.filter((path) => /\.tsx?$/.test(path));

/** Returns `path:line text` for each line that matches. */
function linesMatching(paths: readonly string[], pattern: RegExp): string[] {
  return paths.flatMap((path) =>
    readSource(path)
      .split('\n')
      .flatMap((line, i) => (pattern.test(line) ? [`${path}:${i + 1} ${line.trim().slice(0, 120)}`] : [])),
  );
}

describe('project files', () => {
  test('every code file starts with the SPDX license line, after an optional shebang', () => {
    const scripts = ours.filter(
      (path) => path.endsWith('.proto') || /^(?:node\/bin|operator\/bin|tools\/bin|\.ci)\//.test(path),
    );
    const without = [...code, ...scripts, 'Makefile'].filter((path) => {
      const lines = readSource(path).split('\n');
      const first = lines[0]?.startsWith('#!') === true ? lines[1] : lines[0];
      return !/^(?:\/\/|#) SPDX-License-Identifier: Apache-2\.0$/.test(first ?? '');
    });
    expect(without).toEqual([]);
  });

  test(`every code file has at most ${maxLines} lines`, () => {
    const long = code.filter((path) => readSource(path).trimEnd().split('\n').length > maxLines);
    expect(long).toEqual([]);
  });

  test('no file contains a marker of unfinished work', () => {
    // The character classes prevent the pattern from matching its own source line.
    const unfinishedMarker = /\b(?:TOD[O]|FIXM[E]|XX[X]|HAC[K])\b/;
    expect(linesMatching(ours, unfinishedMarker)).toEqual([]);
  });

  test('no message or page runs the CLI with npx, because the npm package of that name is unrelated', () => {
    // The pattern also matches a command that continues on the next line or in the next string literal.
    const command = /\bnp[x][\s'"`+]+(?:-\S+ )*shortlink(?!-)/;
    const shown = ours.filter((path) => !path.startsWith('e2e/package/'));
    expect(shown.filter((path) => command.test(readSource(path)))).toEqual([]);
  });

  test('no file cites a design or requirements document from outside the repository', () => {
    // Sections of the Raft thesis and of RFCs may be cited.
    const absent = /\b(?:design|research|requirement)s? [§]|\bissue \d+, [A-Z]\d/i;
    expect(linesMatching(ours, absent)).toEqual([]);
  });

  test('node/src and common/src never call `slice()` without arguments, because it does not copy a Buffer', () => {
    const product = code.filter(
      (path) => /^(?:common|node)\/src\//.test(path) && !/\.test\.ts$|\/testing\//.test(path),
    );
    expect(linesMatching(product, /\.slice\(\)/)).toEqual([]);
  });

  test('no file suppresses a type check or a lint rule', () => {
    const escape = /@t[s]-(?:ignore|nocheck|expect-error)|lin[t]-disable|\bas unknow[n] as\b/;
    expect(linesMatching(code, escape)).toEqual([]);
  });

  test('no file contains a machine-specific path or the host name of a package registry', () => {
    const path = /(?:^|[^a-z])\/(?:wor[k]|far[m]|roo[t]|hom[e]\/[a-z]+)\//;
    const host = /(?:^|[^a-z.])(?:registry|proxy|deb|index|files)\.[a-z]+\.(?:org|io|net)/;
    expect([...linesMatching(sourceFiles(), path), ...linesMatching(ours, host)]).toEqual([]);
  });
});

describe('the lock file', () => {
  test('resolves packages only from the default registry', () => {
    const lock: unknown = JSON.parse(readSource('package-lock.json'));
    const hosts = new Set(resolvedHosts(lock));
    hosts.delete(['registry', 'npmjs', 'org'].join('.'));
    expect([...hosts]).toEqual([]);
  });
});

function resolvedHosts(lock: unknown): string[] {
  if (typeof lock !== 'object' || lock === null) return [];
  return Object.entries(lock).flatMap(([key, value]: [string, unknown]) => {
    if (key === 'resolved' && typeof value === 'string') return value.startsWith('http') ? [new URL(value).host] : [];
    return resolvedHosts(value);
  });
}
