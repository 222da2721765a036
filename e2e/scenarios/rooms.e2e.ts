// SPDX-License-Identifier: Apache-2.0
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../client/src/index.ts';
import type { RoomEvent } from '../../client/src/index.ts';
import { cli } from '../harness/command-line.ts';
import { metric } from '../harness/metric.ts';
import { root, shortlink } from '../harness/program.ts';
import { roomsReady } from '../harness/rooms-ready.ts';
import { TestCluster } from '../harness/test-cluster.ts';

const patience = { timeout: 60_000 };
let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start({ nodes: 3, shards: 1 });
  await roomsReady(cluster.nodes);
});
afterAll(async () => cluster[Symbol.asyncDispose]());

const apisOf = (...indexes: number[]): string[] => indexes.map((i) => cluster.node(i).api);
const roomVia = (name: string, ...indexes: number[]) => connect({ nodes: apisOf(...indexes) }).room<number>(name);

function start(program: string, args: readonly string[], env: Readonly<Record<string, string>>) {
  const child = spawn(program, args, { env: { ...process.env, ...env } });
  onTestFinished(() => void child.kill());
  const lines: string[] = [];
  for (const input of [child.stdout, child.stderr]) createInterface({ input }).on('line', (line) => lines.push(line));
  return { child, lines };
}

function follow(events: (signal: AbortSignal) => AsyncIterable<RoomEvent<number>>): (number | string)[] {
  const stop = new AbortController();
  const seen: (number | string)[] = [];
  const following = (async () => {
    for await (const event of events(stop.signal)) {
      if (event.type === 'message') seen.push(event.value);
      else seen.push('isComplete' in event && !event.isComplete ? `${event.type} incomplete` : event.type);
    }
  })();
  onTestFinished(async () => {
    stop.abort();
    await following;
  });
  return seen;
}

it('the chat example delivers messages between two nodes, but not to a node that has no subscribers', async () => {
  const chat = (node: number, member: string) =>
    start(join(root, 'tools/bin/node24'), [join(root, 'docs/guides/chat.js'), 'lobby', member], {
      SHORTLINK_NODES: cluster.node(node).api,
    });
  const ann = chat(0, 'ann');
  await expect.poll(() => ann.lines, patience).toEqual(['present: ann']);
  const bob = chat(1, 'bob');
  await expect.poll(() => bob.lines, patience).toEqual(['present: ann, bob']);
  bob.child.stdin.end('hello\n');
  await expect.poll(() => ann.lines, patience).toEqual(['present: ann', 'bob joined', 'bob: hello', 'bob left']);
  const arrived = async (node: number, event: string) =>
    metric(cluster.node(node), `shortlink_node_room_messages_total{event="${event}"`);
  await expect.poll(async () => arrived(0, 'received'), patience).toBe(3);
  expect([await arrived(2, 'received'), await arrived(2, 'unwanted')]).toEqual([0, 0]);
});

it('the CLI can publish to a room, follow the room and list its members', { tags: ['smoke'] }, async () => {
  const env = { SHORTLINK_API: cluster.node(0).api };
  const { lines } = start(
    shortlink,
    ['room', 'follow', 'café', '--member', 'zoë', '--grpc', cluster.node(2).grpc],
    env,
  );
  await expect.poll(() => lines, patience).toEqual(['shortlink: subscribed']);
  expect(await cli(cluster, 'room', 'members', 'café')).toEqual({ exitCode: 0, out: 'zoë\n(1 subscriber)', err: '' });
  expect((await cli(cluster, 'room', 'publish', 'café', 'one', 'two')).out).toBe('published to 1 subscriber');
  await expect.poll(() => lines.slice(1), patience).toEqual(['one', 'two']);
  const rejected = await cli(cluster, 'room', 'follow', 'x'.repeat(513));
  expect(rejected).toMatchObject({ exitCode: 2, err: expect.stringContaining('1 to 512 bytes') as string });
});

it('rooms work without a quorum, and subscribers are notified when nodes crash or restart', async () => {
  const staying = follow((signal) => connect({ nodes: apisOf(2) }).subscribe({ patterns: ['r.*'], signal }));
  const moving = follow((signal) => roomVia('r.1', 0, 2).events({ signal }));
  await expect.poll(() => [staying, moving], patience).toEqual([['subscribed'], ['subscribed']]);
  const publisher = roomVia('r.1', 1, 2);
  const numbers = Array.from({ length: 100 }, (_, i) => i);
  for (const number of numbers) expect(await publisher.publish(number)).toBe(2);
  await expect.poll(() => [staying.slice(1), moving.slice(1)], patience).toEqual([numbers, numbers]);

  await Promise.all([cluster.node(0).kill(), cluster.node(1).kill()]);
  const room = roomVia('r.1', 1, 2);
  await expect.poll(async () => room.members(), patience).toEqual({ members: [], subscribers: 1, isComplete: false });
  await expect.poll(() => moving.at(-1), patience).toBe('interrupted incomplete');
  await room.publish(100);
  expect((await cli(cluster, 'room', 'publish', 'r.1', '101')).out).toBe('published to 2 subscribers');
  const expected = ['interrupted incomplete', 100, 101];
  await expect.poll(() => [staying.slice(-3), moving.slice(-3)], patience).toEqual([expected, expected]);
  const reported = async (name: string) => metric(cluster.node(2), `shortlink_node_room_${name}`);
  await expect.poll(async () => reported('subscriptions'), patience).toBe(2);
  await expect.poll(async () => reported('interruptions_total{reason="nodes"'), patience).toBeGreaterThan(0);

  for (const i of [0, 1]) cluster.node(i).start();
  await expect.poll(() => [staying.at(-1), moving.at(-1)], patience).toEqual(['interrupted', 'interrupted']);
  await cluster.ready();
  await roomVia('r.1', 0).publish(102);
  await expect.poll(() => [staying.at(-1), moving.at(-1)], patience).toEqual([102, 102]);
});

it('a room subscriber fails over to another node when its node shuts down gracefully under load', async () => {
  const seen = follow((signal) => roomVia('busy', 0, 1).events({ signal }));
  const watcher = follow((signal) => roomVia('busy', 2).events({ member: 'ann', signal }));
  await expect.poll(() => [seen[0], watcher[0]], patience).toEqual(['subscribed', 'subscribed']);
  const leaving = cluster.node(0);
  leaving.signal('SIGTERM');
  const room = roomVia('busy', 2);
  let published = 0;
  while (leaving.isRunning()) await room.publish(published++);
  expect(await leaving.exitCode()).toBe(0);
  await expect.poll(async () => room.publish(published), patience).toBe(2);
  await expect.poll(() => seen.at(-1), patience).toBe(published);
  expect(seen.map(String).some((event) => event.startsWith('interrupted'))).toBe(true);
});
