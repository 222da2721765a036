// SPDX-License-Identifier: Apache-2.0
// Compiles RocksDB with the system's compiler. An x64 machine needs this fallback if the prebuilt binding from npm does
// not load.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { freeBasePort } from '../harness/ports.ts';
import { root } from '../harness/program.ts';
import { run } from '../kubernetes/providers/kubectl/run.ts';
import { Installation } from '../package/installation.ts';
import { findQemu } from './emulation.ts';
import { bindingFlags, exchangeDatabases } from './exchange.ts';

const checkout = mkdtempSync(join(tmpdir(), 'shortlink-source-'));
const rocksdb = join(checkout, 'node_modules/rocksdb');
const binding = 'prebuilds/linux-x64/@nxtedition+rocksdb.node';
let firstStart: string;

beforeAll(async () => {
  await run('git', ['clone', '--quiet', root, checkout]);
  await run('make', ['-C', checkout, 'node_modules/.installed'], { limitMs: 1_800_000 });
  rmSync(join(rocksdb, binding));
  firstStart = await makeUp();
});
afterAll(() => rmSync(checkout, { recursive: true }));

/**
 * Runs `make up` until its output reports that the example link was followed. Then stops the command and returns the
 * output.
 */
async function makeUp(): Promise<string> {
  const args = ['-C', checkout, 'up', `BASE_PORT=${await freeBasePort(3)}`];
  const make = spawn('make', args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const closed = once(make, 'close');
  let output = '';
  for await (const line of createInterface({ input: make.stdout })) {
    output += `${line}\n`;
    if (line.startsWith('followed')) make.kill('SIGTERM');
  }
  await closed;
  return output;
}

test('`make up` compiles the binding and serves a link', () => {
  expect(firstStart).toContain('Installed the RocksDB binding for linux-x64');
  expect(firstStart).toContain('followed  302');
});

test('running `make up` again does not recompile the binding', async () => {
  const output = await makeUp();
  expect(output).not.toContain('RocksDB');
  expect(output).toContain('followed  302');
});

test('the compiled binding runs without AVX and can exchange databases with the prebuilt binding', async () => {
  const nehalem = [await findQemu('x86_64'), '-cpu', 'Nehalem', process.execPath] as const;
  await expect(exchangeDatabases([...nehalem, ...bindingFlags(rocksdb)])).resolves.toBeUndefined();
});

test('an install from Git uses the compiled binding, and skips the install script of rocksdb', async () => {
  const installation = new Installation('system');
  onTestFinished(async () => installation.remove());
  // Setting `npm_config_build_from_source` makes rocksdb's install script call node-gyp and fail, just as the script
  // does when there is no prebuilt binding.
  const env = ['BINDING_BUILD=always', 'npm_config_build_from_source=true'];
  const source = `git+${pathToFileURL(root).href}`;
  await installation.run('env', ...env, 'npm', 'install', '--no-audit', '--allow-git=root', source);
  const installed = join(installation.folder, 'node_modules/shortlink-platform/lib/rocksdb', binding);
  expect(readFileSync(installed).equals(readFileSync(join(rocksdb, binding)))).toBe(true);
  const basePort = await freeBasePort(1);
  await installation.startDev(basePort);
  await installation.run('npx', 'shortlink', 'link', 'create', 'https://example.com/', '--code=hi');
  const visit = await fetch(`http://127.0.0.1:${basePort}/hi`, { redirect: 'manual' });
  expect(visit.headers.get('location')).toBe('https://example.com/');
});
