// SPDX-License-Identifier: Apache-2.0
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { cli } from '../harness/command-line.ts';
import type { CommandResult } from '../harness/command-line.ts';
import { freeBasePort } from '../harness/ports.ts';
import { shortlink } from '../harness/program.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { isAlive, TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start({ nodes: 3, shards: 4 });
});
afterAll(async () => cluster[Symbol.asyncDispose]());

it('the CLI manages links and keys, and returns a distinct exit code for each kind of failure', async () => {
  const run = async (...args: string[]): Promise<CommandResult> => cli(cluster, ...args);

  expect(await run('link', 'create', 'https://example.com/a', '--code', 'one', '--creator-id', 'me')).toMatchObject({
    exitCode: 0,
  });
  expect(JSON.parse((await run('link', 'get', 'one', '--output', 'json')).out)).toMatchObject({
    code: 'one',
    url: 'https://example.com/a',
    creatorId: 'me',
  });
  expect(await run('link', 'create', 'https://example.com/b', '--code', 'one')).toMatchObject({ exitCode: 4, out: '' });
  expect(await run('link', 'create', 'nonsense')).toMatchObject({ exitCode: 2, out: '' });
  expect(await run('link', 'get', 'two')).toMatchObject({ exitCode: 3, out: '' });
  expect(await run('link', 'update', 'one', '--url', 'https://example.com/c')).toMatchObject({ exitCode: 0 });
  expect((await run('link', 'list', '--creator-id', 'me')).out).toMatch(/^one +https:\/\/example\.com\/c/m);
  expect(await run('link', 'delete', 'one')).toMatchObject({ exitCode: 0 });
  expect(await run('link', 'get', 'one')).toMatchObject({ exitCode: 3 });

  for (const key of ['b', 'a', 'c']) expect(await run('set', key, `value of ${key}`)).toMatchObject({ exitCode: 0 });
  expect(await run('get', 'a')).toMatchObject({ exitCode: 0, out: 'value of a' });
  expect(await run('set', 'a', 'x', '--if-revision', '999999')).toMatchObject({ exitCode: 4 });
  const rows: unknown = JSON.parse((await run('scan', 'a', 'c', '--output', 'json')).out);
  expect(rows).toMatchObject([{ key: 'a' }, { key: 'b' }]);
  expect(await run('delete', 'a')).toMatchObject({ exitCode: 0 });
  expect(await run('get', 'a')).toMatchObject({ exitCode: 3 });
});

it('when a node is down, the CLI fails over and `ping` reports which node is unresponsive', async () => {
  await cluster.node(0).kill();
  await eventually('shortlink dev to report that the node exited', () =>
    cluster.output.includes('node0 ended (SIGKILL)'),
  );
  expect(await cli(cluster, 'link', 'create', 'https://example.com')).toMatchObject({ exitCode: 0 });
  const ping = await cli(cluster, 'ping');
  expect(ping).toMatchObject({ exitCode: 5 });
  expect(ping.err).toContain('no response from node0');
  cluster.node(0).start();
  await cluster.ready();
  expect(await cli(cluster, 'ping')).toMatchObject({ exitCode: 0 });
});

it.each(['SIGTERM', 'SIGINT', 'SIGKILL'] as const)(
  'after `shortlink dev` receives %s, all of its nodes exit',
  async (signal) => {
    const data = mkdtempSync(join(tmpdir(), 'shortlink-e2e-'));
    const basePort = await freeBasePort(2);
    const nodes = [0, 1].map((index) => new TestNode(data, index, basePort));
    const args = ['dev', '--nodes', '2', '--data', data, '--base-port', String(basePort)];
    const dev = spawn(shortlink, args, { stdio: ['ignore', 'pipe', 'ignore'] });
    const ended = once(dev, 'exit');
    for await (const line of createInterface({ input: dev.stdout })) if (line === 'ready') break;
    const pids = nodes.map((node) => node.pid());
    expect(pids.every(isAlive)).toBe(true);
    dev.kill(signal);
    expect(await ended).toEqual(signal === 'SIGKILL' ? [null, signal] : [0, null]);
    await eventually('all nodes to exit', () => !pids.some(isAlive));
    rmSync(data, { recursive: true });
  },
);
