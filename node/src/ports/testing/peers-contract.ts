// SPDX-License-Identifier: Apache-2.0
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { newMessage } from '../../core/raft/model/message.ts';
import type { Message } from '../../core/raft/model/types.ts';
import type { PeerFrame, PeerHandler, Peers, SnapshotSource } from '../peers.ts';

export interface ContractNode {
  readonly peers: Peers;
  /** The address at which other nodes reach this node. */
  readonly address: string;
  /** Stops the node without closing its connections, as far as the transport allows. */
  crash(): Promise<void>;
}

export interface PeersFixture {
  /** Starts a listening node. If `address` is given, the node replaces the crashed node at that address. */
  addNode(options: {
    readonly nodeId: NodeId;
    readonly clusterId: string | undefined;
    readonly handler: PeerHandler;
    readonly address?: string | undefined;
  }): Promise<ContractNode>;
  /** Waits until the condition holds. Rejects if it never does. */
  until(condition: () => boolean): Promise<void>;
  /** Waits long enough for connections to be established and messages to arrive. */
  waitBriefly(): Promise<void>;
  /** Stops every node. */
  dispose(): Promise<void>;
}

/** A handler that records all events and echoes calls. */
export class RecordingHandler implements PeerHandler {
  readonly frames: { readonly from: NodeId; readonly frame: PeerFrame }[] = [];
  readonly disconnects: NodeId[] = [];
  /** The events recorded for incoming snapshots, in order. */
  readonly snapshotEvents: string[] = [];
  /** The handler rejects a snapshot whose header is `rejectHeader`, and a part whose text is `rejectPart`. */
  rejectHeader: string | undefined;
  rejectPart: string | undefined;

  onFrame(from: NodeId, frame: PeerFrame): void {
    this.frames.push({ from, frame });
  }

  onDisconnect(from: NodeId): void {
    this.disconnects.push(from);
  }

  onSnapshot(from: NodeId, header: Uint8Array) {
    if (fromUtf8(header) === this.rejectHeader) throw new Error('this snapshot is not wanted');
    this.snapshotEvents.push(`${from}: ${fromUtf8(header)}`);
    return {
      part: (bytes: Uint8Array) => {
        if (fromUtf8(bytes) === this.rejectPart) throw new Error('this part is not wanted');
        this.snapshotEvents.push(fromUtf8(bytes));
      },
      end: () => void this.snapshotEvents.push('end'),
      abort: () => void this.snapshotEvents.push('abort'),
    };
  }

  async onCall(request: Uint8Array): Promise<Uint8Array> {
    const text = fromUtf8(request);
    if (text === 'fail') throw new Error('the handler failed');
    if (text === 'be silent') return new Promise<Uint8Array>(() => {});
    return utf8(`response to ${text}`);
  }

  /** Returns the Raft messages in the order of their arrival. */
  messages(): Message[] {
    return this.frames.flatMap(({ frame }) => frame.raft.map(({ message }) => message));
  }
}

export function frameOf(part: Partial<PeerFrame>): PeerFrame {
  return { raft: [], requests: [], replies: [], clockMs: 0, mapEpoch: 0, ...part };
}

/** Returns a MsgApp with one entry, from replica 1 to replica 2. */
export function appendOf(index: number, data: Uint8Array = new Uint8Array(0)): Message {
  const message = newMessage('MsgApp', 2);
  message.from = 1;
  message.term = 1;
  message.index = index - 1;
  message.entries = [{ term: 1, index, type: 'normal', data }];
  return message;
}

/**
 * A snapshot source whose parts are strings. It records how it was closed, and throws when it reaches a part whose text
 * is `throw`.
 */
export class TextSource implements SnapshotSource {
  readonly header: Uint8Array;
  readonly outcomes: string[] = [];
  readonly #texts: string[];

  constructor(header: string, texts: readonly string[]) {
    this.header = utf8(header);
    this.#texts = [...texts];
  }

  next(): Uint8Array | undefined {
    const text = this.#texts.shift();
    if (text === 'throw') throw new Error('the store cannot be read');
    return text === undefined ? undefined : utf8(text);
  }

  close(outcome: 'finished' | 'failed'): void {
    this.outcomes.push(outcome);
  }
}

const cluster = 'cluster-1';

class World {
  readonly fixture: PeersFixture;
  readonly handlers = { a: new RecordingHandler(), b: new RecordingHandler() };

  constructor(fixture: PeersFixture) {
    this.fixture = fixture;
  }

  /** Starts two nodes of one cluster, and waits until they are connected. */
  async pair(): Promise<{ a: ContractNode; b: ContractNode }> {
    const a = await this.fixture.addNode({ nodeId: 'node-a', clusterId: cluster, handler: this.handlers.a });
    const b = await this.fixture.addNode({ nodeId: 'node-b', clusterId: cluster, handler: this.handlers.b });
    a.peers.setPeers(new Map([['node-b', b.address]]));
    b.peers.setPeers(new Map([['node-a', a.address]]));
    await this.fixture.until(() => a.peers.isConnected('node-b') && b.peers.isConnected('node-a'));
    return { a, b };
  }
}

/**
 * Registers the tests that every transport between nodes must pass. `fixture` creates an empty network for each test.
 */
export function describePeersContract(name: string, fixture: () => Promise<PeersFixture>): void {
  describe(`${name} implements the Peers contract`, () => {
    let world: World;
    beforeEach(async () => {
      world = new World(await fixture());
    });
    afterEach(async () => {
      await world.fixture.dispose();
    });
    describeFrames(() => world);
    describeConnections(() => world);
    describeSnapshots(() => world);
    describeCalls(() => world);
  });
}

function describeFrames(world: () => World): void {
  it('delivers frames intact and in order, in both directions', async () => {
    const { fixture, handlers } = world();
    const { a, b } = await world().pair();
    const count = 200;
    for (let index = 1; index <= count; index++) {
      a.peers.send(
        'node-b',
        frameOf({ raft: [{ shard: 1, message: appendOf(index, utf8(`entry ${index}`)) }], mapEpoch: index }),
      );
      b.peers.send('node-a', frameOf({ raft: [{ shard: 1, message: appendOf(index) }] }));
    }
    await fixture.until(() => handlers.a.messages().length === count && handlers.b.messages().length === count);
    const expected = Array.from({ length: count }, (_, i) => i + 1);
    expect(handlers.b.messages().map((message) => message.entries[0]?.index)).toEqual(expected);
    expect(handlers.a.messages().map((message) => message.entries[0]?.index)).toEqual(expected);
    expect(handlers.b.messages().map((message) => fromUtf8(message.entries[0]?.data ?? new Uint8Array(0)))).toEqual(
      expected.map((index) => `entry ${index}`),
    );
    expect(handlers.b.frames.every(({ from }) => from === 'node-a')).toBe(true);
  });

  it("carries requests, replies, the sender's clock and the cluster map epoch", async () => {
    const { fixture, handlers } = world();
    const { a } = await world().pair();
    const request = { id: 7, hops: 1, shard: 3, kind: 'write', timeoutMs: 250, payload: utf8('do it') } as const;
    const reply = { id: 8, status: 'refused', payload: utf8('no') } as const;
    a.peers.send(
      'node-b',
      frameOf({ requests: [request], replies: [reply], clockMs: 1_700_000_000_123, mapEpoch: 42 }),
    );
    await fixture.until(() => handlers.b.frames.length === 1);
    const frame = handlers.b.frames[0]?.frame;
    expect(frame).toEqual(frameOf({ requests: [request], replies: [reply], clockMs: 1_700_000_000_123, mapEpoch: 42 }));
  });

  it('drops frames to a node that is not connected, without throwing', async () => {
    const { a } = await world().pair();
    expect(() => a.peers.send('node-x', frameOf({ mapEpoch: 1 }))).not.toThrow();
    expect(a.peers.isConnected('node-x')).toBe(false);
  });

  it('returns a promise from flush() only if a frame was sent since the last flush', async () => {
    const { fixture, handlers } = world();
    const { a } = await world().pair();
    await a.peers.flush();
    expect(a.peers.flush()).toBeUndefined();
    a.peers.send('node-b', frameOf({ mapEpoch: 1 }));
    await a.peers.flush();
    expect(a.peers.flush()).toBeUndefined();
    await fixture.until(() => handlers.b.frames.length === 1);
  });
}

function describeConnections(world: () => World): void {
  it('reports that a peer has disconnected, and reconnects after the peer restarts', async () => {
    const { fixture, handlers } = world();
    const { a, b } = await world().pair();
    await b.crash();
    await fixture.until(() => handlers.a.disconnects.length === 1);
    expect(handlers.a.disconnects).toEqual(['node-b']);
    expect(a.peers.isConnected('node-b')).toBe(false);
    const back = new RecordingHandler();
    const again = await fixture.addNode({ nodeId: 'node-b', clusterId: cluster, handler: back, address: b.address });
    again.peers.setPeers(new Map([['node-a', a.address]]));
    await fixture.until(() => a.peers.isConnected('node-b') && again.peers.isConnected('node-a'));
    a.peers.send('node-b', frameOf({ mapEpoch: 5 }));
    await fixture.until(() => back.frames.length === 1);
  });

  it('reconnects to a peer that has moved to another address', async () => {
    const { fixture } = world();
    const { a, b } = await world().pair();
    await b.crash();
    const moved = await fixture.addNode({ nodeId: 'node-b', clusterId: cluster, handler: world().handlers.b });
    moved.peers.setPeers(new Map([['node-a', a.address]]));
    a.peers.setPeers(new Map([['node-b', moved.address]]));
    await fixture.until(() => a.peers.isConnected('node-b') && moved.peers.isConnected('node-a'));
  });

  it('accepts a connection from a member that is not in its peer list', async () => {
    const { fixture, handlers } = world();
    const a = await fixture.addNode({ nodeId: 'node-a', clusterId: cluster, handler: handlers.a });
    const b = await fixture.addNode({ nodeId: 'node-b', clusterId: cluster, handler: handlers.b });
    a.peers.setPeers(new Map([['node-b', b.address]]));
    await fixture.until(() => b.peers.isConnected('node-a'));
    b.peers.send('node-a', frameOf({ mapEpoch: 9 }));
    await fixture.until(() => handlers.a.frames.length === 1);
  });

  it('does not connect nodes unless they belong to the same cluster', async () => {
    const { fixture, handlers } = world();
    const a = await fixture.addNode({ nodeId: 'node-a', clusterId: cluster, handler: handlers.a });
    const b = await fixture.addNode({ nodeId: 'node-b', clusterId: 'cluster-2', handler: handlers.b });
    const c = await fixture.addNode({ nodeId: 'node-c', clusterId: undefined, handler: new RecordingHandler() });
    const addresses = new Map([a, b, c].map((node, i) => [`node-${'abc'[i]}`, node.address]));
    for (const node of [a, b, c]) node.peers.setPeers(addresses);
    await fixture.waitBriefly();
    for (const node of [a, b, c]) {
      for (const id of addresses.keys()) expect(node.peers.isConnected(id)).toBe(false);
    }
  });

  it('after close(), fails snapshot transfers and calls, and reports no disconnects', async () => {
    const { fixture, handlers } = world();
    const { a, b } = await world().pair();
    await a.peers.close();
    await fixture.until(() => handlers.b.disconnects.length === 1);
    const source = new TextSource('too late', []);
    a.peers.send('node-b', frameOf({ mapEpoch: 1 }));
    a.peers.sendSnapshot('node-b', source);
    await fixture.until(() => source.outcomes.length === 1);
    expect(source.outcomes).toEqual(['failed']);
    await expect(a.peers.call(b.address, utf8('anything'), 1000)).rejects.toMatchObject({ kind: 'unavailable' });
    expect(handlers.a.disconnects).toEqual([]);
    await a.peers.close();
  });
}

function describeSnapshots(world: () => World): void {
  async function send(source: TextSource, to = 'node-b'): Promise<void> {
    const { a } = await world().pair();
    a.peers.sendSnapshot(to, source);
    expect(source.outcomes).toEqual([]);
    await world().fixture.until(() => source.outcomes.length > 0);
    await world().fixture.waitBriefly();
  }

  it('delivers a snapshot part by part and closes the source once', async () => {
    const source = new TextSource('header', ['one', 'two', 'three']);
    await send(source);
    expect(world().handlers.b.snapshotEvents).toEqual(['node-a: header', 'one', 'two', 'three', 'end']);
    expect(source.outcomes).toEqual(['finished']);
  });

  it('delivers a snapshot without parts', async () => {
    const source = new TextSource('header', []);
    await send(source);
    expect(world().handlers.b.snapshotEvents).toEqual(['node-a: header', 'end']);
    expect(source.outcomes).toEqual(['finished']);
  });

  it('fails a snapshot transfer if the receiver rejects the header', async () => {
    world().handlers.b.rejectHeader = 'header';
    const source = new TextSource('header', ['one']);
    await send(source);
    expect(world().handlers.b.snapshotEvents).toEqual([]);
    expect(source.outcomes).toEqual(['failed']);
  });

  it('if the receiver rejects a part, fails the snapshot transfer and aborts the sink exactly once', async () => {
    world().handlers.b.rejectPart = 'two';
    const source = new TextSource('header', ['one', 'two', 'three']);
    await send(source);
    expect(world().handlers.b.snapshotEvents).toEqual(['node-a: header', 'one', 'abort']);
    expect(source.outcomes).toEqual(['failed']);
  });

  it('if the source throws, fails the transfer without completing the snapshot on the receiver', async () => {
    const source = new TextSource('header', ['one', 'throw', 'three']);
    await send(source);
    expect(source.outcomes).toEqual(['failed']);
    // If the receiver saw any of the snapshot, its last event must be `abort`.
    const events = world().handlers.b.snapshotEvents;
    const arrived = events.slice(0, -1);
    expect(arrived).toEqual(['node-a: header', 'one'].slice(0, arrived.length));
    expect(events.at(-1) ?? 'abort').toBe('abort');
  });

  it('fails a snapshot transfer to a node whose address is unknown', async () => {
    const source = new TextSource('header', ['one']);
    await send(source, 'node-x');
    expect(source.outcomes).toEqual(['failed']);
  });
}

function describeCalls(world: () => World): void {
  it('responds to calls from unknown nodes before a cluster exists', async () => {
    const { fixture, handlers } = world();
    const a = await fixture.addNode({ nodeId: 'node-a', clusterId: undefined, handler: handlers.a });
    const b = await fixture.addNode({ nodeId: 'node-b', clusterId: undefined, handler: handlers.b });
    const texts = await Promise.all(
      ['one', 'two'].map(async (text) => fromUtf8(await a.peers.call(b.address, utf8(text), 10_000))),
    );
    expect(texts).toEqual(['response to one', 'response to two']);
  });

  it('rejects a call if the handler throws, the call times out, or the peer is down', async () => {
    const { fixture } = world();
    const { a, b } = await world().pair();
    await expect(a.peers.call(b.address, utf8('fail'), 10_000)).rejects.toMatchObject({ kind: 'unavailable' });
    await expect(a.peers.call(b.address, utf8('be silent'), 50)).rejects.toMatchObject({ kind: 'unavailable' });
    await b.crash();
    await expect(a.peers.call(b.address, utf8('anything'), 10_000)).rejects.toMatchObject({ kind: 'unavailable' });
    const again = await fixture.addNode({
      nodeId: 'node-b',
      clusterId: cluster,
      handler: new RecordingHandler(),
      address: b.address,
    });
    expect(fromUtf8(await a.peers.call(again.address, utf8('three'), 10_000))).toBe('response to three');
  });
}
