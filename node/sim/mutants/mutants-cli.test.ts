// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { runMutants } from './mutants-cli.ts';

const main = fileURLToPath(new URL('../main.ts', import.meta.url));

async function run(...args: string[]): Promise<{ readonly exitCode: number; readonly lines: readonly string[] }> {
  let text = '';
  const exitCode = await runMutants(args, { print: (chunk) => (text += chunk), nowMs: () => 0 });
  return { exitCode, lines: text.trimEnd().split('\n') };
}

describe('sim:mutants', { tags: ['slow'] }, () => {
  it('reports the violated invariant, the seed, the simulated time and the known bug that a mutant models', async () => {
    const { exitCode, lines } = await run('exports lack rows');
    expect(lines[0]).toMatch(/^caught exports lack rows: rows survive, seed \d+ after \d+\.\d simulated s \(shard \d+/);
    expect(lines[1]).toContain('Quickwit #1987');
    expect(lines.at(-1)).toBe('1 mutants, 1 caught');
    expect(exitCode).toBe(0);
  });

  it('catches a mutant whose source text is patched at load time', async () => {
    const { stdout } = await promisify(execFile)(process.execPath, [main, 'mutants', 'one vote too few']);
    expect(stdout).toMatch(/^caught one vote too few elects a leader: election safety, seed \d+/);
  });

  it('counts the seeds that catch a mutant', async () => {
    const { lines } = await run('store that ignores sync', '--seeds', '1..2');
    expect(lines[0]).toMatch(/^caught store that ignores sync: durable term with [12] of 2 seeds$/);
    expect(lines).toHaveLength(4);
  });

  it('fails if no mutant was selected', async () => {
    expect(await run('no such name')).toEqual({ exitCode: 1, lines: ['0 mutants, 0 caught'] });
  });

  it('prints usage for invalid arguments', async () => {
    const { exitCode, lines } = await run('--seeds', 'all');
    expect(exitCode).toBe(2);
    expect(lines[0]).toContain('npm run -s sim:mutants');
  });
});
