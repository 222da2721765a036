// SPDX-License-Identifier: Apache-2.0
// Presses Tab in real shells.
import { globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findOnPath, unpackPackage } from '../harness/debian-package.ts';
import { runProgram } from '../harness/run-program.ts';
import { openTerminal } from '../harness/terminal.ts';

const completions = {
  'lin\tcre\t': 'link create',
  'help api-\trev\t': 'help api-key revoke',
  'link get https://a.example/b --outp\tj\t': 'link get https://a.example/b --output json',
  'link search --sort=cl\t': 'link search --sort=clicks',
  'link list --all --creat\t': 'link list --all --creator-id',
  'sca\t--pref\t': 'scan --prefix',
  'node --links.publ\t': 'node --links.publicUrl',
  'completion z\t': 'completion zsh',
  'import expo\t': 'import exported.csv',
  'link qr a --out expo\t': 'link qr a --out exported.csv',
  '--vers\t': '--version',
};

test.for([
  ['bash', 'eval "$(cat _shortlink)"', '--norc'],
  ['zsh', 'autoload compinit; compinit -u -D; eval "$(cat _shortlink)"', '-d'],
  ['zsh', 'fpath+=$PWD; autoload compinit; compinit -u -D', '-d'],
  ['fish', 'source _shortlink', '--no-config'],
] as const)('%s completes commands, flags, values and files after `%s`', async ([shell, install, flag], { skip }) => {
  if (process.platform !== 'linux') skip('the pseudo-terminal requires util-linux');
  const unpacked = findOnPath(shell) === undefined ? await unpackPackage(shell) : undefined;
  if (unpacked !== undefined && 'why' in unpacked) return skip(unpacked.why);
  const within = (pattern: string): string[] =>
    unpacked === undefined ? [] : globSync(join(unpacked.folder, pattern));
  const home = mkdtempSync(join(tmpdir(), 'shortlink-completion-'));
  onTestFinished(() => rmSync(home, { recursive: true, maxRetries: 3 }));
  writeFileSync(join(home, '_shortlink'), (await runProgram(['completion', shell])).out);
  writeFileSync(join(home, 'exported.csv'), '');
  // This stand-in prints the completed arguments.
  writeFileSync(join(home, 'shortlink'), '#!/bin/sh\necho "<<$*>>"\n', { mode: 0o755 });
  // An unpacked zsh looks for its modules and functions where they would be installed.
  const zshPaths = `module_path+=(${within('usr/lib/*/zsh/*').join(' ')}) fpath+=(${within('usr/share/zsh/functions/**/').join(' ')})`;
  writeFileSync(join(home, '.zshenv'), zshPaths);
  const terminal = openTerminal(`${shell} ${flag}`, home, {
    HOME: home,
    TERM: 'dumb',
    LANG: 'C.UTF-8',
    PATH: [home, ...within('{usr/,}bin'), process.env['PATH']].join(':'),
    LD_LIBRARY_PATH: within('usr/lib/*').join(':'),
  });
  await terminal.type(`${install}; shortlink\n`, /<<>>/);
  for (const [keys, line] of Object.entries(completions))
    expect(await terminal.type(`shortlink ${keys}\n`, /<<.*>>/)).toContain(`<<${line}>>`);
});
