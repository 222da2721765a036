// SPDX-License-Identifier: Apache-2.0
import { beforeEach, expect, test } from 'vitest';
import { chunkFormat as format } from '../core/lifecycle/testing/chunk-format.ts';
import { waitingGenerationsMax } from '../core/lifecycle/when-to-seal.ts';
import { chunkObject, exportSteps } from '../core/statemachine/testing/lifecycle.ts';
import { MemoryChunks } from '../core/statemachine/testing/memory-chunks.ts';
import { appendStream, changeStream } from '../core/statemachine/testing/stream-commands.ts';
import { ShardMachine } from './machines/shard-machine.ts';
import { create, engineAt, formedCluster, read, write } from './testing/engine-client.ts';
import type { TestCluster } from './testing/test-cluster.ts';

// Back-pressure: while the object store is unavailable, sealed generations accumulate until writes are rejected.

const maxHotBytes = 7000;
const url = (bytes: number): string => `https://example.com/${'x'.repeat(bytes)}`;
let cluster: TestCluster;

beforeEach(async () => {
  cluster = await formedCluster(3, { maxHotBytes, collectTicks: 5 });
});

const written = async (code: string, bytes = 100, node = 0) =>
  write(cluster, engineAt(cluster, node), create(code, url(bytes)));
const proposed = async (command: Parameters<typeof write>[2]) => write(cluster, engineAt(cluster, 0), command);

/** Seals `count` generations, each with one link. */
async function seal(count: number): Promise<void> {
  for (let generation = 1; generation <= count; generation++) {
    await written(`sealed-${generation}`);
    expect(await proposed({ type: 'seal', generation, format })).toEqual({ kind: 'lifecycle', verdict: 'done' });
  }
}

function machine(): ShardMachine {
  const replica = engineAt(cluster, 0).host.replicasByShard.get(1);
  return replica?.machine instanceof ShardMachine ? replica.machine : expect.fail('no replica of shard 1');
}

test('at the hot data limit, every node rejects writes with a descriptive error but still serves reads', async () => {
  await seal(waitingGenerationsMax);
  await written('last', maxHotBytes);
  for (const node of [0, 1, 2]) {
    const rejected = written(`refused-${node}`, 1, node);
    await expect(rejected).rejects.toThrow(
      /^overloaded: shard 1 is rejecting writes: 16 generations .*chunks\.maxHotBytes \(7000\).* object store/,
    );
  }
  for (const engine of cluster.engines) {
    expect(await read(cluster, engine, 'sealed-1')).toMatchObject({ kind: 'link' });
    expect(await read(cluster, engine, 'last')).toMatchObject({ kind: 'link' });
    expect(await read(cluster, engine, 'refused-0')).toEqual({ kind: 'notFound' });
  }
});

test('rejects stream appends at a lower limit than link writes, and never rejects commands that free space', async () => {
  await proposed(appendStream('log', ['1', '2']));
  await seal(waitingGenerationsMax);
  let rejection: unknown;
  for (let i = 0; rejection === undefined; i++) {
    // If link writes are rejected earlier than stream appends, this write throws.
    await written(`link-${i}`);
    await proposed(appendStream('log', ['3'])).catch((error: unknown) => (rejection = error));
  }
  const message = expect.stringMatching(
    /overloaded: shard 1 is rejecting stream appends: .*chunks\.maxHotBytes \(7000\)/,
  );
  expect(rejection).toMatchObject({ message });
  expect(await written('last', maxHotBytes)).toMatchObject({ kind: 'link' });
  await expect(written('refused')).rejects.toThrow(/^overloaded: /);
  expect(await proposed(changeStream('log', 'trim', { number: 2 }))).toMatchObject({ verdict: 'done' });
  expect(await proposed(changeStream('log', 'delete'))).toMatchObject({ verdict: 'done' });
});

test('at the hot data limit, a generation can still be retired, which unblocks writes', async () => {
  await seal(waitingGenerationsMax);
  await written('last', maxHotBytes);
  const oneMore = { type: 'seal', generation: waitingGenerationsMax + 1, format } as const;
  expect(await proposed(oneMore)).toEqual({ kind: 'lifecycle', verdict: 'tooMany' });
  const object = chunkObject('chunk-1');
  for (const step of exportSteps(1, object, machine().confState.voters)) await proposed(step);
  const retire = { type: 'retire', generation: 1, object: object.name, chunkSetVersion: 0 } as const;
  expect(await proposed(retire)).toEqual({ kind: 'lifecycle', verdict: 'done' });
  const chunks = new MemoryChunks();
  cluster.coldTier = {
    query: async ({ needs }) => ({ kind: 'found', found: needs.map((need) => chunks.response([], need)) }),
  };
  expect(await written('next')).toMatchObject({ kind: 'link' });
  expect(await proposed(oneMore)).toEqual({ kind: 'lifecycle', verdict: 'done' });
  await expect(written('refused')).rejects.toThrow(/^overloaded: /);
});

test('accepts writes above the hot byte limit while fewer than sixteen sealed generations are waiting', async () => {
  await seal(waitingGenerationsMax - 1);
  expect(await written('large', maxHotBytes)).toMatchObject({ kind: 'link' });
  expect(await written('larger', maxHotBytes)).toMatchObject({ kind: 'link' });
});

test('accepts writes below the hot byte limit even if sixteen sealed generations are waiting', async () => {
  await seal(waitingGenerationsMax);
  expect(await written('small')).toMatchObject({ kind: 'link' });
});

test('never rejects the leader’s own commands, so expired links are still collected', async () => {
  await written('first');
  const expiring = { ...create('expiring', url(10)), expiresAtMs: cluster.nowMs + 20_000 };
  await proposed(expiring);
  await proposed({ type: 'seal', generation: 1, format });
  for (let generation = 2; generation <= waitingGenerationsMax; generation++) {
    await written(`sealed-${generation}`);
    await proposed({ type: 'seal', generation, format });
  }
  await written('last', maxHotBytes);
  await expect(written('refused')).rejects.toThrow(/^overloaded: /);
  const before = machine().status().revision;
  for (let i = 0; i < 2; i++) {
    cluster.nowMs += 9000;
    await cluster.run(5);
  }
  await cluster.until('the collection', () => machine().status().revision > before);
  expect(await read(cluster, engineAt(cluster, 0), 'expiring')).toEqual({ kind: 'gone', reason: 'expired' });
});
