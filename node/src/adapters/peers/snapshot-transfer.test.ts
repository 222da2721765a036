// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { crc32 } from 'node:zlib';
import { create } from '@bufbuild/protobuf';
import { Server, ServerCredentials } from '@grpc/grpc-js';
import { utf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { addService } from '@shortlink/proto/grpc-service.ts';
import { FormationResponseSchema, Peer } from '@shortlink/proto/peer.ts';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { SnapshotSource } from '../../ports/peers.ts';
import { RecordingHandler, TextSource } from '../../ports/testing/peers-contract.ts';
import { GrpcFixture } from './testing/grpc-fixture.ts';
import { sendRawParts } from './testing/raw-peer.ts';

let fixture: GrpcFixture;
let handler: RecordingHandler;
const servers: Server[] = [];
beforeEach(() => {
  fixture = new GrpcFixture();
  handler = new RecordingHandler();
});
afterEach(async () => {
  for (const server of servers.splice(0)) server.forceShutdown();
  await fixture.dispose();
});

/**
 * Creates a receiver and a sender. The sender uses a manual clock, and its snapshot rate is limited to
 * `bytesPerSecond`.
 */
async function senderAndReceiver(bytesPerSecond: number) {
  const time = new ManualClock();
  const a = await fixture.addNode({
    nodeId: 'node-a',
    clusterId: 'c',
    handler: new RecordingHandler(),
    snapshotBytesPerSecond: bytesPerSecond,
    time,
  });
  const b = await fixture.addNode({ nodeId: 'node-b', clusterId: 'c', handler });
  a.peers.setPeers(new Map([['node-b', b.address]]));
  return { a, b, time };
}

/** Yields parts forever, and counts how many were requested. */
class EndlessSource implements SnapshotSource {
  readonly header = utf8('endless');
  readonly outcomes: string[] = [];
  pulled = 0;
  readonly #part: Uint8Array;

  constructor(partBytes: number) {
    this.#part = new Uint8Array(partBytes);
  }

  next(): Uint8Array {
    this.pulled++;
    return this.#part;
  }

  close(outcome: 'finished' | 'failed'): void {
    this.outcomes.push(outcome);
  }
}

it('limits the combined rate of all snapshots', async () => {
  const { a, time } = await senderAndReceiver(1000);
  const sources = [
    new TextSource('one', ['1'.repeat(500), '2'.repeat(500)]),
    new TextSource('two', ['3'.repeat(500), '4'.repeat(500)]),
  ];
  const parts = () => handler.snapshotEvents.filter((event) => event.length === 500).length;
  for (const source of sources) a.peers.sendSnapshot('node-b', source);
  await fixture.until(() => parts() === 1);
  for (const expected of [2, 3, 4]) {
    await fixture.waitBriefly();
    expect(parts()).toBe(expected - 1);
    await time.advance(500);
    await fixture.until(() => parts() === expected);
  }
  await fixture.until(() => sources.every((source) => source.outcomes.length > 0));
  expect(sources.map((source) => source.outcomes)).toEqual([['finished'], ['finished']]);
});

it("even at a very low rate limit, the sender's pauses are shorter than the receiver's timeout", async () => {
  const { a, time } = await senderAndReceiver(1);
  const source = new TextSource('slow', ['1'.repeat(500), '2'.repeat(500)]);
  a.peers.sendSnapshot('node-b', source);
  await fixture.until(() => handler.snapshotEvents.length === 2);
  await fixture.waitBriefly();
  await time.advance(60_000);
  await fixture.until(() => source.outcomes.length > 0);
  expect(source.outcomes).toEqual(['finished']);
});

it('sends two snapshots at a time, queues up to sixteen more, and fails any further snapshots', async () => {
  const { a, time } = await senderAndReceiver(1000);
  const sources = Array.from({ length: 20 }, () => new EndlessSource(1000));
  for (const source of sources.slice(0, 2)) a.peers.sendSnapshot('node-b', source);
  await fixture.until(() => sources.slice(0, 2).every((source) => source.pulled > 0));
  for (const source of sources.slice(2)) a.peers.sendSnapshot('node-b', source);
  await fixture.until(() => sources.slice(18).every((source) => source.outcomes.length > 0));
  expect(sources.map((source) => source.outcomes.join())).toEqual([...Array<string>(18).fill(''), 'failed', 'failed']);
  await time.advance(5000);
  await fixture.waitBriefly();
  expect(sources.slice(2).map((source) => source.pulled)).toEqual(Array(18).fill(0));
  await a.peers.close();
  await fixture.until(() => sources.every((source) => source.outcomes.length > 0));
  expect(sources.every((source) => source.outcomes.join() === 'failed')).toBe(true);
  await fixture.until(() => handler.snapshotEvents.filter((event) => event === 'abort').length === 2);
  expect(handler.snapshotEvents).not.toContain('end');
});

it('the sender respects backpressure, and times out if the receiver never reads', async () => {
  const server = new Server();
  addService(server, Peer, {
    exchange: () => {},
    // This handler never reads from the stream.
    sendSnapshot: () => {},
    formation: (_call, done) => done(null, create(FormationResponseSchema)),
  });
  servers.push(server);
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) =>
      error ? reject(error) : resolve(bound),
    );
  });
  const { a, time } = await senderAndReceiver(1e15);
  a.peers.setPeers(new Map([['node-b', `127.0.0.1:${port}`]]));
  const source = new EndlessSource(limits.snapshotChunkMaxBytes);
  a.peers.sendSnapshot('node-b', source);
  await fixture.until(() => source.pulled > 0);
  await fixture.waitBriefly();
  const pulled = source.pulled;
  expect(pulled).toBeLessThan(10);
  await fixture.waitBriefly();
  expect(source.pulled).toBe(pulled);
  expect(source.outcomes).toEqual([]);
  await time.advance(30_000);
  await fixture.until(() => source.outcomes.length > 0);
  expect(source.outcomes).toEqual(['failed']);
});

const header = { clusterId: 'c', fromNodeId: 'node-a', toNodeId: 'node-b', header: utf8('h') };
const first = { header, sequence: 0 };
const part = (sequence: number, text: string) => ({ sequence, data: utf8(text), crc32: crc32(utf8(text)) });

it.each([
  ['no header', [part(0, 'x')], 'no header', []],
  ['an oversized header', [{ header: { ...header, clusterId: 'd'.repeat(100_000) } }], 'exceeds 65536 bytes', []],
  ['a header from another cluster', [{ header: { ...header, clusterId: 'd' } }], 'cluster d', []],
  ['a header addressed to another node', [{ header: { ...header, toNodeId: 'node-x' } }], 'for node node-x', []],
  ['a missing part', [first, part(1, 'x'), part(3, 'z')], 'part 3, expected 2', ['node-a: h', 'x', 'abort']],
  ['a duplicate part', [first, part(1, 'x'), part(1, 'x')], 'part 1, expected 2', ['node-a: h', 'x', 'abort']],
  ['a damaged part', [first, { ...part(1, 'x'), crc32: 5 }], 'corrupt', ['node-a: h', 'abort']],
  [
    'an oversized part',
    [first, part(1, 'x'.repeat(limits.snapshotChunkMaxBytes + 1))],
    'bytes',
    ['node-a: h', 'abort'],
  ],
  ['no end marker', [first, part(1, 'x')], 'before the last', ['node-a: h', 'x', 'abort']],
])('rejects a snapshot with %s', async (_what, parts, words, events) => {
  const b = await fixture.addNode({ nodeId: 'node-b', clusterId: 'c', handler });
  expect(await sendRawParts(b.address, parts)).toContain(words);
  expect(handler.snapshotEvents).toEqual(events);
});

it('a rejection quotes only the start of a long ID', async () => {
  const b = await fixture.addNode({ nodeId: 'node-b', clusterId: 'c', handler });
  const parts = [{ header: { ...header, clusterId: '😀'.repeat(15_000) } }];
  expect(await sendRawParts(b.address, parts)).toMatch(/belongs to cluster 😀{1,256}.?$/u);
});

it('a node rejects snapshots until it belongs to a cluster', async () => {
  const b = await fixture.addNode({ nodeId: 'node-b', clusterId: undefined, handler });
  expect(await sendRawParts(b.address, [{ header: { ...header, clusterId: '' } }])).toContain('not this cluster');
  expect(handler.snapshotEvents).toEqual([]);
});
