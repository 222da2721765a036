// SPDX-License-Identifier: Apache-2.0
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { FileObjectStore } from './file-store.ts';

const writer = fileURLToPath(new URL('testing/object-writer.ts', import.meta.url));
const node = [process.execPath, '--disable-warning=ExperimentalWarning', writer];
const call = { timeoutMs: 60_000 };
const hasStrace = spawnSync('strace', ['-V']).status === 0;

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'file-crash-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

/**
 * Starts a writer, and kills it once it has reported the number of objects given by `created`. Returns all the names
 * that the writer reported.
 */
async function killAfter(created: number, run: string): Promise<string[]> {
  const [program = '', ...args] = node;
  const child = spawn(program, [...args, directory, run, '100000', '20000'], { stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = once(child, 'exit');
  const names: string[] = [];
  for await (const line of createInterface({ input: child.stdout })) {
    names.push(line.replace('created ', ''));
    if (names.length === created) child.kill('SIGKILL');
  }
  await ended;
  return names;
}

describe('a writer that is killed', () => {
  it('leaves every reported object intact, and no partial objects', { tags: ['slow'] }, async () => {
    const reported: string[] = [];
    for (const [i, created] of [1, 8, 23].entries()) {
      reported.push(...(await killAfter(created, `run-${i}`)));
      const store = await FileObjectStore.open(directory);
      const page = await store.list({ prefix: '', limit: 1000 }, call);
      const names = page.objects.map((object) => object.name);
      expect(reported.filter((name) => !names.includes(name))).toEqual([]);
      for (const name of names) {
        const body = await store.get(name, { ...call, maxBytes: 100_000 });
        expect(fromUtf8(body ?? new Uint8Array(0))).toBe(name.repeat(Math.ceil(20_000 / name.length)));
      }
    }
    expect(reported.length).toBeGreaterThanOrEqual(32);
  });
});

/** Returns the relevant system calls in order, such as `fsync data`, `link a` and `reported a`. */
function traced(run: string, count: number): string[] {
  const trace = join(directory, 'trace');
  const options = ['-f', '-qq', '-y', '-s', '200', '-o', trace, '-e', 'trace=fsync,link,linkat,write'];
  const result = spawnSync('strace', [...options, ...node, join(directory, 'store'), run, String(count), '100']);
  expect(result.status).toBe(0);
  const paths = new RegExp(`${join(directory, 'store')}/?`, 'g');
  return readFileSync(trace, 'utf8')
    .split('\n')
    .flatMap((line) => {
      const text = line.replaceAll(paths, '');
      const synced = /fsync\(\d+<([^>]*)>/.exec(text)?.[1];
      if (synced !== undefined) return [`fsync ${synced.startsWith('.uploads/') ? 'data' : synced || '.'}`];
      const linked = /link(?:at)?\(.*"([^"]*)".*\) = 0/.exec(text)?.[1];
      if (linked !== undefined) return [`link ${linked}`];
      const reported = /write\(1<.*"created ([^"\\]*)/.exec(text)?.[1];
      return reported === undefined ? [] : [`reported ${reported}`];
    });
}

it.runIf(hasStrace)("reports success only after an object's data and its directory entries have been fsynced", () => {
  const calls = traced('run', 2);
  const ofOne = (name: string): string[] => {
    const end = calls.indexOf(`reported ${name}`);
    return calls.slice(calls.lastIndexOf('fsync data', end), end + 1);
  };
  for (const i of [0, 1]) {
    const name = `run/${i}/object-${i}`;
    expect(ofOne(name)).toEqual([
      'fsync data',
      `link ${name}`,
      `fsync run/${i}`,
      'fsync run',
      'fsync .',
      `reported ${name}`,
    ]);
  }
});
