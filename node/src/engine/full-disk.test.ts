// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { beforeEach, expect, test } from 'vitest';
import { dedup } from '../core/statemachine/testing/commands.ts';
import { appendStream, changeStream } from '../core/statemachine/testing/stream-commands.ts';
import { create, engineAt, formedCluster, read, write } from './testing/engine-client.ts';
import type { TestCluster } from './testing/test-cluster.ts';

let cluster: TestCluster;
const proposed = async (command: Parameters<typeof write>[2], node = 0) =>
  write(cluster, engineAt(cluster, node), command);

beforeEach(async () => {
  cluster = await formedCluster(3);
  await proposed(appendStream('log', ['1', '2', '3']));
  await proposed(create('old', 'https://example.com/'));
});

/** Runs the cluster until the next heartbeats have arrived. */
async function awaitHeartbeats(): Promise<void> {
  await cluster.run(60);
}

test.each([0, 1, 2])(
  'while the disk of node %i is nearly full, appends are rejected but links are created',
  async (short) => {
    cluster.shortagesByNode.set(short, 'streams');
    await awaitHeartbeats();
    for (const node of [0, 1, 2]) {
      const rejection = /^overloaded: shard 1 is rejecting stream appends: .*streams\.minFreeBytes.*retry after 10 s/;
      await expect(proposed(appendStream('log', ['4']), node)).rejects.toThrow(rejection);
      await expect(proposed(appendStream('new', []), node)).rejects.toThrow(rejection);
      expect(await proposed(create(`new-${node}`, 'https://example.com/'), node)).toMatchObject({ kind: 'link' });
    }
    const keep = { retention: { messages: 5, seconds: undefined, bytes: undefined } };
    expect(await proposed(changeStream('log', 'keep', keep))).toMatchObject({ verdict: 'done' });
    expect(await proposed(changeStream('log', 'trim', { number: 2 }))).toMatchObject({ verdict: 'done', first: 2 });
    expect(await proposed(changeStream('log', 'delete'))).toMatchObject({ verdict: 'done' });

    cluster.shortagesByNode.clear();
    await awaitHeartbeats();
    expect(await proposed(appendStream('log', ['4']))).toMatchObject({ verdict: 'done', first: 4 });
  },
);

test('creating a link fails only if a majority of disks are full; deletes and reads still succeed', async () => {
  cluster.shortagesByNode.set(1, 'rows');
  await awaitHeartbeats();
  await expect(proposed(appendStream('log', ['4']))).rejects.toThrow(/^overloaded: /);
  expect(await proposed(create('new', 'https://example.com/'))).toMatchObject({ kind: 'link' });

  cluster.shortagesByNode.set(2, 'rows');
  await awaitHeartbeats();
  await expect(proposed(create('newer', 'https://example.com/'))).rejects.toThrow(/^overloaded: .*data\.minFreeBytes/);
  const deletion = { type: 'deleteLink', dedup: dedup(), code: 'new', ifRevision: undefined } as const;
  expect(await proposed(deletion)).toMatchObject({ kind: 'deleted' });
  expect(await read(cluster, engineAt(cluster, 0), 'old')).toMatchObject({ kind: 'link' });
});

test("a node's disk shortage no longer blocks appends once that node has stopped", async () => {
  cluster.shortagesByNode.set(2, 'streams');
  await awaitHeartbeats();
  await expect(proposed(appendStream('log', ['4']))).rejects.toThrow(/^overloaded: /);
  await cluster.stop(2);
  await cluster.run(200);
  expect(await proposed(appendStream('log', ['4']))).toMatchObject({ verdict: 'done' });
});

test('if one node stops with a full disk and a second disk fills up, new links are rejected', async () => {
  cluster.shortagesByNode.set(2, 'rows');
  await awaitHeartbeats();
  await cluster.stop(2);
  await cluster.run(400);
  expect(await proposed(create('new', 'https://example.com/'))).toMatchObject({ kind: 'link' });
  cluster.shortagesByNode.set(1, 'rows');
  await awaitHeartbeats();
  for (const node of [0, 1])
    await expect(proposed(create('newer', 'https://example.com/'), node)).rejects.toThrow(/data\.minFreeBytes/);

  // The node returns with more disk space and no longer reports a shortage.
  cluster.shortagesByNode.delete(2);
  cluster.start(2);
  await cluster.run(200);
  expect(await proposed(create('newer', 'https://example.com/'))).toMatchObject({ kind: 'link' });
});

test('if one node is stopped and another has a full disk, new links are rejected', async () => {
  await cluster.stop(2);
  await cluster.run(400);
  expect(await proposed(create('new', 'https://example.com/'))).toMatchObject({ kind: 'link' });
  cluster.shortagesByNode.set(1, 'rows');
  await awaitHeartbeats();
  await expect(proposed(create('newer', 'https://example.com/'))).rejects.toThrow(/data\.minFreeBytes/);
});
