// SPDX-License-Identifier: Apache-2.0
import { createHash } from 'node:crypto';
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { noFaults } from '../../../../sim/object-store/object-faults.ts';
import type { ObjectFaults, ObjectOperation } from '../../../../sim/object-store/object-faults.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import { encodeMessages } from '../../../core/statemachine/rows/stream-batch.ts';
import { dedup } from '../../../core/statemachine/testing/commands.ts';
import { engineAt, readOne, write } from '../../testing/engine-client.ts';
import { ChunkCluster } from '../testing/chunk-cluster.ts';

const streams = 120;

/** Bytes that cannot be compressed, so that the chunk has several blocks. */
function valueOf(name: string): Uint8Array {
  return createHash('shake256', { outputLength: 300 }).update(name).digest();
}

function append(name: string): Command {
  return {
    type: 'appendStream',
    dedup: dedup(),
    name,
    lineage: 0,
    create: { contentType: 'text/plain', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false },
    onlyCreates: false,
    messages: encodeMessages([{ headers: [], value: valueOf(name) }]),
    closes: false,
    contentType: undefined,
    expected: undefined,
    order: undefined,
    fence: undefined,
    producer: undefined,
  };
}

/** Records the object store operations on chunks. */
class ChunkRequests implements ObjectFaults {
  readonly seen: ObjectOperation[] = [];

  next(operation: ObjectOperation, name: string) {
    if (name.includes('/chunks/')) this.seen.push(operation);
    return noFaults.next(operation, name);
  }
}

it("opening an idle stream takes one object store request, or two if the chunk's tail is not in memory", async () => {
  const faults = new ChunkRequests();
  const chunks = await ChunkCluster.start({ nodes: 3, sealAfterBytes: 30_000, faults });
  const [engine, node] = [engineAt(chunks.cluster, 0), defined(chunks.nodes[0], 'node')];
  for (let i = 0; i < streams; i++) await write(chunks.cluster, engine, append(`idle${i}`));
  await chunks.until('a chunk', () => node.driver.watch.latest[0]?.view.records?.chunks.length === 1);
  await chunks.until('all sealed generations retire', () => node.driver.watch.latest[0]?.view.generations.length === 1);
  // Removes the nodes' copies, so that the rows can be read only from the object store.
  for (const { files } of chunks.nodes) for (const name of files.files.keys()) await files.remove(name);
  let needs: string[] = [];
  chunks.cluster.coldTiersByNode.set(0, {
    query: async (query, timeoutMs) => {
      needs.push(...query.needs.map(({ kind }) => kind));
      return node.cold.query(query, timeoutMs);
    },
  });
  const open = async (name: string) => {
    needs = [];
    faults.seen.length = 0;
    const result = await readOne(chunks.cluster, engine, { type: 'stream', name, from: 1, maxBytes: 1000 });
    expect(result).toMatchObject({ kind: 'streamRead', head: { next: 2 } });
    return { needs, requests: [...faults.seen] };
  };
  // The first read also fetches the chunk's tail (the index and filter), which then stays in memory. One block contains
  // both the stream head and the message.
  expect(await open('idle0')).toEqual({ needs: ['row', 'page'], requests: ['getRange', 'getRange'] });
  const others: Awaited<ReturnType<typeof open>>[] = [];
  for (let i = 1; i < streams / 2; i++) others.push(await open(`idle${i}`));
  for (const one of others) expect(one.needs).toEqual(['row', 'page']);
  expect(Math.max(...others.map(({ requests }) => requests.length))).toBe(1);
});
