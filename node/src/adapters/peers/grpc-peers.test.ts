// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { promises } from 'node:dns';
import type { LookupAddress } from 'node:dns';
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { minimumLevel } from '@shortlink/common/levels.ts';
import { limits } from '@shortlink/common/limits.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { appendOf, frameOf, RecordingHandler } from '../../ports/testing/peers-contract.ts';
import { protocolVersion } from './hello.ts';
import { GrpcFixture } from './testing/grpc-fixture.ts';
import type { NodeOptions } from './testing/grpc-fixture.ts';
import { RawStream } from './testing/raw-peer.ts';

let fixture: GrpcFixture;
let handlers: { a: RecordingHandler; b: RecordingHandler };
const streams: RawStream[] = [];
beforeEach(() => {
  fixture = new GrpcFixture();
  handlers = { a: new RecordingHandler(), b: new RecordingHandler() };
});
afterEach(async () => {
  for (const opened of streams.splice(0)) opened.close();
  await fixture.dispose();
});

async function pair(options: Partial<NodeOptions> = {}) {
  const a = await fixture.addNode({ nodeId: 'node-a', clusterId: 'c', handler: handlers.a, ...options });
  const b = await fixture.addNode({ nodeId: 'node-b', clusterId: 'c', handler: handlers.b, ...options });
  a.peers.setPeers(new Map([['node-b', b.address]]));
  await fixture.until(() => a.peers.isConnected('node-b') && b.peers.isConnected('node-a'));
  return { a, b };
}

function stream(address: string): RawStream {
  const opened = new RawStream(address);
  streams.push(opened);
  return opened;
}

const valid = {
  clusterId: 'c',
  fromNodeId: 'node-a',
  toNodeId: 'node-b',
  protocolVersion,
  supportedLevel: minimumLevel,
};

it.each([
  ['a different cluster ID', { ...valid, clusterId: 'other' }, 'belongs to cluster c, node node-a to cluster other'],
  ['no cluster ID', { ...valid, clusterId: '' }, 'belongs to cluster c'],
  ['an outdated protocol version', { ...valid, protocolVersion: 1 }, 'versions 2 to 2'],
  [
    'the wrong target node ID',
    { ...valid, toNodeId: 'node-x' },
    'expected node node-x at this address, but reached node node-b',
  ],
  ['the same node ID as the listener', { ...valid, fromNodeId: 'node-b' }, 'cannot connect to itself'],
  ['a higher node ID than the listener', { ...valid, fromNodeId: 'node-c' }, 'node node-b must dial node node-c'],
])('rejects a caller with %s, and explains why', async (_what, hello, words) => {
  const b = await fixture.addNode({ nodeId: 'node-b', clusterId: 'c', handler: handlers.b });
  const caller = stream(b.address).hello(hello);
  await fixture.until(() => caller.ended !== undefined);
  expect(caller.ended).toContain(words);
  expect(b.peers.isConnected(hello.fromNodeId)).toBe(false);
  expect(handlers.b.disconnects).toEqual([]);
});

it.each([
  { level: 13, supportedLevel: 12, words: 'the cluster is at feature level 13, but this node supports only level 12' },
  { level: 11, supportedLevel: 11, words: 'either upgrade all nodes to release 0.11 first, or stop all nodes' },
  { level: 1, supportedLevel: 0, words: 'a node that supports only feature level 1 cannot run beside this release' },
  { level: 11, supportedLevel: 12, words: undefined },
  { level: 13, supportedLevel: 13, words: undefined },
])('checks a caller that supports level $supportedLevel, at level $level', async ({ level, supportedLevel, words }) => {
  const b = await fixture.addNode({ nodeId: 'node-b', clusterId: 'c', handler: handlers.b, level });
  const caller = stream(b.address).hello({ ...valid, supportedLevel });
  await fixture.until(() => (words === undefined ? b.peers.isConnected('node-a') : caller.ended !== undefined));
  if (words !== undefined) expect(caller.ended).toContain(words);
});

it('connects to a peer whose DNS name does not resolve at first, as happens with a new pod', async () => {
  const b = await fixture.addNode({ nodeId: 'node-b', clusterId: 'c', handler: handlers.b });
  const a = await fixture.addNode({ nodeId: 'node-a', clusterId: 'c', handler: handlers.a });
  let isKnown = false;
  let requestCount = 0;
  const lookup = vi.spyOn(promises, 'lookup').mockImplementation(async () => {
    requestCount++;
    if (!isKnown) throw Object.assign(new Error('getaddrinfo ENOTFOUND'), { code: 'ENOTFOUND' });
    const all: unknown = [{ address: '127.0.0.1', family: 4 }];
    return all as LookupAddress;
  });
  try {
    const named = b.address.replace('127.0.0.1', 'links-1.links-nodes.web.svc');
    await expect(a.peers.call(named, utf8('who'), 2000)).rejects.toThrow('did not respond');
    a.peers.setPeers(new Map([['node-b', named]]));
    await fixture.until(() => requestCount > 2);
    isKnown = true;
    await fixture.until(() => a.peers.isConnected('node-b'));
    expect(fromUtf8(await a.peers.call(named, utf8('who'), 10_000))).toBe('response to who');
  } finally {
    lookup.mockRestore();
  }
});

it('accepts a caller with a newer protocol version', async () => {
  const b = await fixture.addNode({ nodeId: 'node-b', clusterId: 'c', handler: handlers.b });
  stream(b.address).hello({ ...valid, protocolVersion: protocolVersion + 7 });
  await fixture.until(() => b.peers.isConnected('node-a'));
});

it('rejects a caller that does not begin with a hello', async () => {
  const b = await fixture.addNode({ nodeId: 'node-b', clusterId: 'c', handler: handlers.b });
  for (const bytes of [new Uint8Array(0), new Uint8Array([255, 255]), new Uint8Array([56, 1])]) {
    const caller = stream(b.address).write(bytes);
    await fixture.until(() => caller.ended !== undefined);
    expect(caller.ended).toContain('did not begin with a hello');
  }
  expect(b.observer.rejected).toBe(3);
  expect(b.observer.lines).toEqual([
    'warn rejected a peer stream {"peer":"127.0.0.1","refusal":"the stream did not begin with a hello"}',
  ]);
});

it('rejects a caller that sends nothing', async () => {
  const time = new ManualClock();
  const b = await fixture.addNode({ nodeId: 'node-b', clusterId: 'c', handler: handlers.b, time });
  const caller = stream(b.address);
  await fixture.until(() => time.timers > 0);
  await time.advance(60_000);
  await fixture.until(() => caller.ended !== undefined);
  expect(caller.ended).toBe('timed out waiting for the peer’s hello');
  expect(b.observer).toMatchObject({
    rejected: 1,
    lines: [expect.stringContaining('timed out waiting for the peer’s hello')],
  });
});

it('logs a rejection once on each side, regardless of how often the peer retries', async () => {
  const a = await fixture.addNode({ nodeId: 'node-a', clusterId: 'c', handler: handlers.a });
  const b = await fixture.addNode({ nodeId: 'node-b', clusterId: 'other', handler: handlers.b });
  a.peers.setPeers(new Map([['node-b', b.address]]));
  await fixture.until(() => a.observer.lines.length > 0 && b.observer.lines.length > 0);
  await fixture.waitBriefly();
  expect(a.observer.lines).toHaveLength(1);
  expect(a.observer.lines[0]).toContain('node node-b belongs to cluster other');
  expect(b.observer.lines).toHaveLength(1);
});

it("replaces a peer's older stream with its newest one", async () => {
  const b = await fixture.addNode({ nodeId: 'node-b', clusterId: 'c', handler: handlers.b });
  const older = stream(b.address).hello(valid);
  await fixture.until(() => b.peers.isConnected('node-a'));
  const newer = stream(b.address).hello(valid);
  await fixture.until(() => older.ended !== undefined);
  expect(older.ended).toContain('newer stream');
  expect(handlers.b.disconnects).toEqual(['node-a']);
  b.peers.send('node-a', frameOf({ mapEpoch: 4 }));
  await fixture.until(() => newer.received.length === 2);
  expect(b.peers.isConnected('node-a')).toBe(true);
  newer.close();
  await fixture.until(() => handlers.b.disconnects.length === 2);
});

it('drops an invalid frame and keeps the stream open', async () => {
  const b = await fixture.addNode({ nodeId: 'node-b', clusterId: 'c', handler: handlers.b });
  const caller = stream(b.address).hello(valid);
  caller.write(new Uint8Array([255, 255, 255])).write(new Uint8Array([64, 9]));
  await fixture.until(() => handlers.b.frames.length === 1);
  expect(handlers.b.frames[0]?.frame.mapEpoch).toBe(9);
  expect(b.observer.dropped).toBe(1);
  expect(b.observer.lines.join()).toContain('dropped invalid data from a peer');
});

it('starts dialing its peers only after the node has joined a cluster', async () => {
  const identity: { clusterId: string | undefined } = { clusterId: undefined };
  const a = await fixture.addNode({ nodeId: 'node-a', clusterId: () => identity.clusterId, handler: handlers.a });
  const b = await fixture.addNode({ nodeId: 'node-b', clusterId: 'c', handler: handlers.b });
  a.peers.setPeers(new Map([['node-b', b.address]]));
  await fixture.waitBriefly();
  expect(a.peers.isConnected('node-b')).toBe(false);
  identity.clusterId = 'c';
  await fixture.until(() => a.peers.isConnected('node-b'));
});

it('disconnects from a node that is no longer a peer', async () => {
  const { a, b } = await pair();
  a.peers.setPeers(new Map());
  await fixture.until(() => handlers.b.disconnects.length === 1);
  await fixture.waitBriefly();
  expect(a.peers.isConnected('node-b')).toBe(false);
  expect(b.peers.isConnected('node-a')).toBe(false);
});

it('splits a frame that exceeds the message size limit, and delivers its messages in order', async () => {
  const { a } = await pair();
  const raft = Array.from({ length: 7 }, (_, i) => ({
    shard: i,
    message: appendOf(i + 1, new Uint8Array(limits.proposalMaxBytes)),
  }));
  a.peers.send('node-b', frameOf({ raft, mapEpoch: 3 }));
  await fixture.until(() => handlers.b.messages().length === raft.length);
  expect(handlers.b.frames.length).toBeGreaterThan(3);
  expect(handlers.b.frames.flatMap(({ frame }) => frame.raft.map(({ shard }) => shard))).toEqual([0, 1, 2, 3, 4, 5, 6]);
  expect(a.observer.dropped).toBe(0);
});

it('drops a message that exceeds the maximum frame size, and still sends the other messages', async () => {
  const { a } = await pair();
  const huge = { shard: 1, message: appendOf(1, new Uint8Array(limits.peerFrameMaxBytes)) };
  a.peers.send('node-b', frameOf({ raft: [huge, { shard: 2, message: appendOf(2) }] }));
  await fixture.until(() => handlers.b.messages().length === 1);
  expect(handlers.b.frames[0]?.frame.raft[0]?.shard).toBe(2);
  expect(a.observer.dropped).toBe(1);
  expect(a.observer.lines.join()).toContain('exceed the maximum frame size');
});

it("if a slow peer's queue is full, drops Raft messages but keeps queueing replies up to twice the queue limit", async () => {
  const { a } = await pair({ queueMaxBytes: 250_000 });
  const count = 20;
  // Send everything synchronously, so that the queue cannot drain in between.
  for (let i = 1; i <= count; i++) {
    const message = appendOf(i, new Uint8Array(100_000));
    const reply = { id: i, status: 'ok', payload: new Uint8Array(30_000) } as const;
    a.peers.send('node-b', frameOf({ raft: [{ shard: 1, message }], replies: [reply], mapEpoch: i }));
  }
  await fixture.until(() => handlers.b.frames.length > 0);
  await fixture.waitBriefly();
  const replies = handlers.b.frames.flatMap(({ frame }) => frame.replies.map(({ id }) => id));
  // Each frame is 130 kB, so two fit. After that, only the 30 kB replies are queued, up to 500 kB.
  expect(handlers.b.messages().map((message) => message.entries[0]?.index)).toEqual([1, 2]);
  expect(replies).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
  expect(a.observer.dropped).toBe(count - 2);
  a.peers.send('node-b', frameOf({ raft: [{ shard: 1, message: appendOf(21) }] }));
  await fixture.until(() => handlers.b.messages().length === 3);
});

it('drops channel packets before the queue is full, so that Raft messages still fit', async () => {
  const { a } = await pair({ queueMaxBytes: 250_000 });
  const packet = { service: 1, payload: new Uint8Array(50_000) };
  for (let i = 0; i < 20; i++) a.peers.send('node-b', frameOf({ packet }));
  a.peers.send('node-b', frameOf({ raft: [{ shard: 1, message: appendOf(1) }] }));
  await fixture.until(() => handlers.b.messages().length === 1);
  expect(handlers.b.frames.filter(({ frame }) => frame.packet !== undefined)).toHaveLength(4);
});
