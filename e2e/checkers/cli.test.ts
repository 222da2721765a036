// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { runHistoryChecker } from './cli.ts';

const GOOD =
  '{:process 0 :type :invoke :f :put :key "k" :value "v"}\n{:process 0 :type :ok :f :put :key "k" :value "v"}\n';
const BAD = `${GOOD}{:process 0 :type :invoke :f :get :key "k"}\n{:process 0 :type :ok :f :get :key "k" :value "w"}\n`;
const UNPAIRED = '{:process 0 :type :ok :f :put :key "k" :value "v"}\n';

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'histories-'));
});

afterEach(() => {
  rmSync(directory, { recursive: true });
});

function write(name: string, text: string): string {
  const path = join(directory, name);
  writeFileSync(path, text);
  return path;
}

function run(...args: readonly string[]): { readonly code: number; readonly out: string[]; readonly err: string } {
  const out: string[] = [];
  const err: string[] = [];
  const code = runHistoryChecker(args, { out: (line) => out.push(line), err: (line) => err.push(line) });
  return { code, out, err: err.join('\n') };
}

describe('the history checker CLI', () => {
  it('prints a verdict for each history in a directory, and exits with 0 even if a history is not linearizable', () => {
    mkdirSync(join(directory, 'deep'));
    const bad = write('deep/a.txt', BAD);
    const good = write('good', GOOD);
    write('expected.txt', 'good linearizable');
    write('LICENSE.md', 'MIT');
    const { code, out, err } = run(directory);
    expect(out).toEqual([`${bad} not linearizable`, `${good} linearizable`]);
    expect(code).toBe(0);
    expect(err).toContain('expected.txt: skipped');
  });

  it('accepts a file and explains a violation with --explain', () => {
    const bad = write('bad.txt', BAD);
    const { code, out, err } = run('--explain', bad);
    expect({ code, out }).toEqual({ code: 0, out: [`${bad} not linearizable`] });
    expect(err).toContain('cannot be placed: process 0 [events 3–4]');
  });

  it.each([
    ['arbitrary text', 'hello'],
    ['a response without a call', UNPAIRED],
    ['nothing', ''],
  ])('if a file contains %s instead of a history, exits with 1 but still checks the other files', (_, text) => {
    write('a.txt', text);
    const good = write('b.txt', GOOD);
    const { code, out, err } = run(directory);
    expect({ code, out }).toEqual({ code: 1, out: [`${good} linearizable`] });
    expect(err).toContain('a.txt: ');
  });

  it('if a search limit is reached, reports the history as undecided and exits with 1', () => {
    const bad = write('bad.txt', BAD);
    const { code, out, err } = run('--max-steps', '1', bad);
    expect({ code, out }).toEqual({ code: 1, out: [`${bad} undecided (limit)`] });
    expect(err).toContain('limit of steps');
  });

  it.each([[[]], [['--what']], [['--max-steps', '0', 'x']], [['--max-memory-mib', 'lots', 'x']], [['no-such-path']]])(
    'rejects the arguments %j as a usage error',
    (args) => {
      expect(run(...args)).toMatchObject({ code: 2, out: [] });
    },
  );

  it('rejects a directory without histories, so that an empty run cannot pass', () => {
    write('expected.txt', '');
    expect(run(directory)).toMatchObject({ code: 2, out: [] });
  });
});
