// SPDX-License-Identifier: Apache-2.0
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import type { Shortlink } from '../../client/src/index.ts';
import { root, shortlink } from '../harness/program.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

const timeout = 300_000;
const name = { topic: 'orders', group: 'billing' };
let cluster: TestCluster;
let client: Shortlink;
let env: NodeJS.ProcessEnv;
let orders = 0;

beforeAll(async () => {
  cluster = await TestCluster.start({ nodes: 3, shards: 2 });
  const nodes = cluster.nodes.map(({ api }) => api);
  client = connect({ nodes, timeoutMs: 60_000 });
  env = { ...process.env, SHORTLINK_NODES: nodes.join(','), SHORTLINK_API: nodes.join(',') };
  await client.topic('orders').create(4);
}, timeout);
afterAll(async () => cluster[Symbol.asyncDispose](), timeout);

const cli = async (...args: string[]) => (await promisify(execFile)(shortlink, args, { env })).stdout;

function start(program: string, ...args: string[]) {
  const child = spawn(program, args, { env, stdio: ['ignore', 'pipe', 'inherit'] });
  const lines: string[] = [];
  createInterface({ input: child.stdout }).on('line', (line) => lines.push(line));
  return { child, lines, [Symbol.dispose]: () => void child.kill('SIGKILL') };
}
const worker = () => start(join(root, 'tools/bin/node24'), join(root, 'docs/guides/billing-worker.js'));

async function produce(count: number) {
  for (const end = orders + count; orders < end; orders++)
    await client.topic('orders').append([orders], { key: `customer ${orders % 10}` });
}

async function settled(members: number) {
  const isSettled = async () => {
    const group = await client.api.getGroup(name).catch(() => undefined);
    const holders = new Set(group?.partitions.map(({ member }) => member));
    return group?.lag === 0 && group.members.length === members && holders.size === members && !holders.has(undefined);
  };
  await eventually(`the group to have ${members} members and no lag`, isSettled, 90_000);
}

it(
  'a consumer group receives every message, even if members are killed or paused and a node crashes',
  { timeout },
  async () => {
    using killed = worker();
    using paused = worker();
    using survivor = worker();
    await settled(3);
    await produce(30);
    killed.child.kill('SIGKILL');
    paused.child.kill('SIGSTOP');
    await produce(30);
    await settled(1);

    const beforeResume = paused.lines.length;
    paused.child.kill('SIGCONT');
    await settled(2);
    expect(paused.lines.length, 'a member must discard the pages that it fetched before it was replaced').toBe(
      beforeResume,
    );

    await cluster.node(0).kill();
    await produce(30);
    await settled(2);
    await cluster.node(0).startUntilReady();

    const billed = [killed, paused, survivor].flatMap(({ lines }) => lines.map((line) => Number(line.split(' ')[2])));
    expect(new Set(billed).size).toBe(orders);
    for (const { child } of [paused, survivor]) {
      child.kill('SIGTERM');
      expect(await once(child, 'exit')).toEqual([0, null]);
    }
    expect((await client.api.getGroup(name)).members).toEqual([]);
  },
);

it(
  'the documented CLI commands manage a consumer group, and a metric reports the group’s lag',
  { timeout },
  async () => {
    await cli('topic', 'create', 'events', '--partitions', '2');
    await cli('group', 'reset', 'events', 'audit', 'latest');
    await cli('topic', 'append', 'events', '{"id": 12345678901234567890}', '--key', 'ann');
    expect(await cli('group', 'show', 'events', 'audit')).toContain('total lag: 1');
    const metrics = async () =>
      (await Promise.all(cluster.nodes.map(async ({ ops }) => (await fetch(`${ops}/metrics`)).text()))).join('');
    await expect
      .poll(metrics, { timeout: 60_000, interval: 1000 })
      .toMatch(/group_lag_messages\{[^}]*"audit"[^}]*\} 1$/m);

    using consumer = start(shortlink, 'group', 'consume', 'events', 'audit');
    await eventually('the message', () => consumer.lines.length === 1);
    expect(consumer.lines[0]).toContain('12345678901234567890');
    await cli('group', 'reset', 'events', 'audit', 'earliest');
    await eventually('the message to be redelivered', () => consumer.lines.length === 2);
    consumer.child.kill('SIGINT');
    expect(await once(consumer.child, 'exit')).toEqual([0, null]);
    expect(await cli('group', 'show', 'events', 'audit')).toContain('members: 0, total lag: 0');
    await expect(cli('group', 'consume', 'typo', 'audit')).rejects.toThrow('topic "typo" does not exist');
  },
);

it('once a write with `ack: all` is acknowledged, stale reads on every node see that write', { timeout }, async () => {
  const readers = cluster.nodes.map(({ api }) => connect({ nodes: [api] }).api);
  for (let i = 0; i < 50; i++) {
    const { revision } = await client.keys.set('mode', String(i), { ack: 'all' });
    const found = await Promise.all(readers.map(async (api) => api.getKey({ key: 'mode', consistency: 'stale' })));
    expect(found.map((key) => key.revision)).toEqual([revision, revision, revision]);
  }
  await cli('stream', 'append', 'log', 'one', '--create', '--ack', 'all');
  expect(await cli('stream', 'append', 'log', 'two', '--ack', 'none')).toBe('accepted\n');

  await cluster.node(2).kill();
  await client.keys.set('mode', 'two', { ack: 2 });
  await expect(cli('set', 'mode', 'all', '--ack', 'all')).rejects.toThrow(/committed, but only 2 of the 3/);
  await expect(cli('link', 'create', 'https://example.com', '--ack', 'all')).rejects.toThrow(cluster.node(2).name);
  expect((await client.keys.get('mode'))?.value).toBe('all');
  expect(await cli('stream', 'read', 'log')).toContain('two');
});
