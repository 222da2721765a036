// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import type { AddressInfo, Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { runCli } from '../testing/fake-io.ts';
import { createNodes } from './node-directories.ts';
import type { DevNode } from './node-directories.ts';
import { startableNodes } from './startable-nodes.ts';

const output: string[] = [];
const unused = { out: () => undefined, outBytes: () => undefined, isOutputGone: () => false, rewrite: undefined };
const io = { ...unused, err: (line: string) => output.push(line), env: {} };
let data: string;
let other: Server;
let taken: string;
beforeEach(async () => {
  output.length = 0;
  data = mkdtempSync(join(tmpdir(), 'dev-'));
  other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  taken = `127.0.0.1:${(other.address() as AddressInfo).port}`;
});
afterEach(() => {
  other.close();
  rmSync(data, { recursive: true });
});

/** Creates nodes with the given redirect addresses. All other listeners use ephemeral ports. */
function nodesOn(...redirects: readonly string[]): DevNode[] {
  return redirects.flatMap((redirect, index) => {
    const free = ['api', 'grpc', 'peer', 'ops'].map((name) => [`${name}.address`, '127.0.0.1:0'] as const);
    const settings = new Map([...free, ['redirect.address', redirect] as const]);
    return createNodes([], { data, indexes: [index], basePort: undefined, settings }, io);
  });
}

test('if another program is using the port of any node, none of the nodes starts', async () => {
  const start = startableNodes(nodesOn('127.0.0.1:0', taken), io);
  await expect(start).rejects.toMatchObject({ exit: 'conflict' });
  await expect(start).rejects.toThrow(`the address ${taken} of node1 is in use`);
});

test.runIf(process.platform === 'linux')('the error names the process that holds the port', async () => {
  await expect(startableNodes(nodesOn(taken), io)).rejects.toThrow(`by process ${process.pid} (`);
});

test('a node that is already running is skipped', async () => {
  const [running, stopped] = nodesOn(taken, '127.0.0.1:0');
  writeFileSync(join(data, 'node0', 'pid'), `${process.pid}\n`);
  expect(
    await startableNodes(
      [running, stopped].flatMap((node) => node ?? []),
      io,
    ),
  ).toEqual([stopped]);
  expect(output).toEqual([expect.stringContaining(`is already running (process ${process.pid})`)]);
  await expect(
    startableNodes(
      [running].flatMap((node) => node ?? []),
      io,
    ),
  ).rejects.toThrow('use the running cluster');
});

test('if the dev command cannot start, it does not create a directory', async () => {
  const argv = ['dev', '--nodes', '1', '--data', join(data, 'new'), '--set', `redirect.address=${taken}`];
  const result = await runCli(argv);
  expect(result).toMatchObject({ exitCode: 4, out: '' });
  expect(readdirSync(data)).toEqual([]);
});
