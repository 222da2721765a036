// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { startFakeApi } from './testing/fake-api.ts';

const main = fileURLToPath(new URL('./main.ts', import.meta.url));
const timeout = 60_000;

/**
 * Runs the program in a child process. `stdout` is the output file descriptor. By default, output goes to a pipe that
 * is closed immediately.
 */
async function run(argv: readonly string[], stdout?: number, more: NodeJS.ProcessEnv = {}) {
  const env = { ...process.env, ...more };
  const program = spawn(process.execPath, [main, ...argv], { env, stdio: ['ignore', stdout ?? 'pipe', 'pipe'] });
  program.stdout?.destroy();
  const ended = once(program, 'exit');
  const err = program.stderr === null ? '' : await text(program.stderr);
  return { code: (await ended)[0], err };
}

test('a closed output pipe is not an error', { timeout }, async () => {
  expect(await run(['--help'])).toEqual({ code: 0, err: '' });
});

test.runIf(existsSync('/dev/full'))('the program fails if it cannot write its output', { timeout }, async () => {
  const full = openSync('/dev/full', 'w');
  expect(await run(['--help'], full)).toMatchObject({
    code: 1,
    err: expect.stringMatching(/^cannot write output: .*ENOSPC.*\n$/),
  });
  closeSync(full);
});

test('http_proxy is not used for loopback addresses', { timeout }, async () => {
  const api = await startFakeApi([{ status: 200, body: {} }]);
  const proxy = await startFakeApi([{ status: 502 }]);
  const env = { NODE_USE_ENV_PROXY: '1', http_proxy: proxy.url, no_proxy: 'example.com' };
  expect(await run(['link', 'get', 'a', '--api', api.url], undefined, env)).toEqual({ code: 0, err: '' });
  api.close();
  proxy.close();
});

test.runIf(process.platform === 'linux')(
  'an argument that is not UTF-8 is rejected instead of altered',
  { timeout },
  async () => {
    const latin1 = '$(printf "M\\374ller")';
    const shell = (value: string) => `exec ${process.execPath} ${main} set name ${value} --grpc 127.0.0.1:x`;
    const runShell = async (line: string) => {
      const child = spawn('sh', ['-c', line], { stdio: ['ignore', 'ignore', 'pipe'] });
      return text(child.stderr);
    };
    expect(await runShell(shell(latin1))).toBe('shortlink: argument 3 is not valid UTF-8; convert it to UTF-8\n');
    // Node.js replaces invalid bytes with U+FFFD. The program must still accept an argument that contains a real
    // U+FFFD.
    expect(await runShell(shell('\uFFFD'))).toContain('"127.0.0.1:x" is not');
  },
);

test('an unusable data directory is reported in one line', { tags: ['slow'] }, async () => {
  const directory = `${main}/data`;
  const ports = ['redirect', 'api', 'grpc', 'peer', 'ops'].map((name, i) => `--${name}.address=127.0.0.1:${9000 + i}`);
  const result = await run(
    ['node', '--node.name=a', '--data.dir', directory, '--cluster.initialNodes=a=127.0.0.1:9003', ...ports],
    1,
  );
  expect(result.code).toBe(1);
  expect(result.err).toMatch(
    /^shortlink: cannot use data directory .*ENOTDIR.*check the path and its ownership.* UID \d+\n$/,
  );
});
