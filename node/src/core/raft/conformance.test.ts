// SPDX-License-Identifier: Apache-2.0

import { existsSync, readFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { conformanceData } from '@shortlink/common/testing/conformance-data.ts';
import { describe, expect, it } from 'vitest';
import { describeDifference, findScripts, runScript, runScriptFile } from './testing/conformance/runner.ts';

const ownScripts = join(import.meta.dirname, 'testdata');
const etcdScripts = join(conformanceData, 'etcd-raft');

function expectPassed(path: string): void {
  const result = runScriptFile(path);
  expect(result.ok ? '' : describeDifference(result.difference)).toBe('');
}

describe('the Raft test scripts of this project', () => {
  it.each(findScripts(ownScripts).map((path) => [basename(path), path]))('replays %s', (_name, path) => {
    expectPassed(path);
  });
});

describe.skipIf(!existsSync(etcdScripts))(
  'the scripts of etcd-io/raft (skipped without `make conformance-data`)',
  () => {
    const scripts = existsSync(etcdScripts) ? findScripts(etcdScripts) : [];

    it('finds at least one script', () => {
      expect(scripts.length).toBeGreaterThan(0);
    });

    it.each(scripts.map((path) => [relative(etcdScripts, path), path]))('replays %s verbatim', (_name, path) => {
      expectPassed(path);
    });
  },
);

describe('the script runner', () => {
  it.each(findScripts(ownScripts).map((path) => [basename(path), path]))(
    'reports a failure for %s if one character is changed in the last line of the expected output',
    (_name, path) => {
      const changed = readFileSync(path, 'utf8').replace(/.\n*$/, '#\n');
      expect(runScript(changed).ok).toBe(false);
    },
  );

  it('reports the first block that differs, with its line number and its expected and actual output', () => {
    const script = '# a comment\n\nvote cfg=(1) votes=(y)\n----\nVoteWon\n\nvote cfg=(1) votes=(n)\n----\nVoteWon\n';
    const result = runScript(script);
    expect(result).toEqual({
      ok: false,
      difference: { line: 7, command: 'vote', expected: 'VoteWon\n', actual: 'VoteLost\n' },
    });
  });

  it('determines the kind of a script from its commands', () => {
    expect(runScript('simple\nv1\n----\nvoters=(1)\n1: StateProbe match=0 next=1\n').ok).toBe(true);
    expect(runScript('committed cfg=(1) idx=(7)\n----\n     idx\n>      7    (id=1)\n7\n').ok).toBe(true);
    expect(runScript('log-level none\n----\nok\n').ok).toBe(true);
  });

  it('accepts an output block that is enclosed in double separators', () => {
    const fenced = 'simple\nv1\n----\n----\nvoters=(1)\n1: StateProbe match=0 next=1\n----\n----\n\n';
    expect(runScript(fenced).ok).toBe(true);
  });

  it.each([
    ['no content', ''],
    ['an unknown first command', 'fly 1\n----\nok\n'],
    ['a command without a separator', 'log-level none\n'],
    ['an output block without a closing double separator', 'log-level none\n----\n----\nok\n'],
    ['unbalanced parentheses', 'vote cfg=(1 votes=(y)\n----\nVoteWon\n'],
  ])('reports a failure if a script has %s', (_what, script) => {
    expect(runScript(script).ok).toBe(false);
  });
});
