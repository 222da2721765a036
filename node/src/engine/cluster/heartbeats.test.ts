// SPDX-License-Identifier: Apache-2.0
import { beforeEach, describe, expect, it } from 'vitest';
import { FakeDisk, FakePlatter } from '../../../sim/disk/disk.ts';
import { applyMetaCommand } from '../../core/cluster/apply-meta.ts';
import { emptyMetaState } from '../../core/cluster/meta-state.ts';
import type { NodeHeartbeat, PeerFrame, Shortage } from '../../ports/peers.ts';
import { silentObserver } from '../contract/engine-observer.ts';
import { DiskProbe } from '../host/disk-probe.ts';
import { Outbox } from '../host/outbox.ts';
import { Heartbeats } from './heartbeats.ts';

const tickMs = 50;
/** The default suspect timeout, equal to twenty ticks. Some tests override it. */
const suspectAfterMs = 1000;

/** A test bench that sends the heartbeats of one node. The test controls the node's disk and clock. */
class Bench {
  nowMs = 0;
  /** The duration of a durable write, or undefined if writes hang. */
  diskMs: number | undefined = 0;
  diskFreeBytes: number | undefined;
  shortage: Shortage | undefined;
  stalls = 0;
  own = 0;
  readonly sent = new Map<string, NodeHeartbeat[]>();
  readonly connected = new Set(['b', 'c', 'd']);
  readonly disk: DiskProbe;
  readonly heartbeats: Heartbeats;
  #outbox: Outbox;

  constructor(metaNodes: readonly string[] = ['a', 'b', 'c'], suspectMs = suspectAfterMs) {
    const clock = { nowMs: () => this.nowMs, monotonicMs: () => this.nowMs };
    this.disk = new DiskProbe(clock);
    const peers = {
      isConnected: (node: string) => this.connected.has(node),
      send: (to: string, frame: PeerFrame) => {
        if (frame.heartbeat === undefined) return;
        this.sent.set(to, [...(this.sent.get(to) ?? []), frame.heartbeat]);
      },
    };
    this.#outbox = new Outbox(peers, clock, () => {});
    const node = (id: string) => {
      const addresses = { peer: id, redirect: id, api: id, grpc: id };
      return { id, name: id, zone: '', weight: 100, addresses };
    };
    const founders = ['a', 'b', 'c', 'd'].map(node);
    const policy = { shardReplicas: 3, reuseDeadCodes: false };
    const record = { clusterId: 'x', founders, initialShards: 1, policy };
    const { map } = applyMetaCommand(emptyMetaState, { type: 'initialize', record }).state;
    const meta = metaNodes.map((nodeId, i) => ({ id: i + 1, nodeId, role: 'voter' as const }));
    this.heartbeats = new Heartbeats({
      problems: { all: [] },
      nodeId: 'a',
      disk: this.disk,
      outbox: this.#outbox,
      replicas: { wake: () => {} },
      peers,
      clock,
      observer: silentObserver,
      suspectAfterMs: suspectMs,
      tickMs,
      supportedLevel: 7,
      diskFreeBytes: () => this.diskFreeBytes,
      map: () => (map === undefined ? undefined : { ...map, meta }),
      onOwn: () => this.own++,
      onStall: () => this.stalls++,
      diskSpace: Object.defineProperty({ own: undefined }, 'own', { get: () => this.shortage }),
    });
  }

  /** Runs ticks. Each tick is followed by a turn, which writes the disk probe if one is due. */
  run(ms: number): void {
    for (let passed = 0; passed < ms; passed += tickMs) {
      this.nowMs += tickMs;
      this.heartbeats.tick();
      this.#outbox.send({ clockMs: this.nowMs, mapEpoch: 1 });
      if (this.disk.isProbeDue && this.diskMs !== undefined) this.write(this.diskMs);
    }
  }

  write(tookMs: number): void {
    const disk = new FakeDisk(new FakePlatter());
    this.disk.measure(() => {
      const batch = disk.batch();
      this.disk.addProbe(batch);
      disk.write(batch, { sync: true });
      this.nowMs += tookMs;
    });
  }

  count(node: string): number {
    return this.sent.get(node)?.length ?? 0;
  }
}

let bench: Bench;
beforeEach(() => {
  bench = new Bench();
});

describe('heartbeats', () => {
  it('are sent only to the nodes of the meta group, about five times per suspect timeout', () => {
    bench.run(10 * suspectAfterMs);
    expect(bench.count('b')).toBeGreaterThanOrEqual(38);
    expect(bench.count('b')).toBeLessThanOrEqual(50);
    expect(bench.count('c')).toBe(bench.count('b'));
    expect(bench.own).toBe(bench.count('b'));
    expect(bench.count('d')).toBe(0);
    expect(bench.heartbeats.problem).toBeUndefined();
  });

  it('are sent by an idle node even if the suspect timeout is only a few ticks', () => {
    for (const suspectMs of [tickMs, 2 * tickMs, 5 * tickMs]) {
      bench = new Bench(['a', 'b', 'c'], suspectMs);
      bench.run(100 * tickMs);
      expect(bench.count('b'), `${suspectMs} ms`).toBeGreaterThan(60);
      expect(bench.stalls).toBe(0);
    }
  });

  it('are sent to all nodes if every node of the meta group is unreachable', () => {
    bench = new Bench(['x', 'y', 'z']);
    bench.run(suspectAfterMs);
    expect([...bench.sent.keys()].toSorted()).toEqual(['b', 'c', 'd']);
  });

  it('include the storage status, and take the free space from the disk if the status omits it', () => {
    const facts = {
      chunksHeld: 7,
      chunkBytes: 1234,
      diskFreeBytes: 5,
      chunkProblem: 'the disk is full',
      objectStoreProblem: 'the store is unavailable',
    };
    bench.heartbeats.setStorageStatus(facts);
    bench.run(suspectAfterMs);
    expect(bench.sent.get('b')?.[0]).toEqual({ ...facts, problems: [], supportedLevel: 7 });
    bench.diskFreeBytes = 99;
    bench.run(suspectAfterMs);
    expect(bench.sent.get('b')?.at(-1)?.diskFreeBytes).toBe(5);
    bench.heartbeats.setStorageStatus({ ...facts, diskFreeBytes: undefined });
    bench.run(suspectAfterMs);
    expect(bench.sent.get('b')?.at(-1)?.diskFreeBytes).toBe(99);
  });

  it('notify nodes that share a shard with the sender when a disk space shortage starts or ends', () => {
    bench = new Bench(['a', 'b']);
    bench.run(suspectAfterMs);
    expect(bench.count('c')).toBe(0);
    bench.shortage = 'streams';
    bench.run(suspectAfterMs);
    expect(bench.sent.get('c')?.at(-1)).toMatchObject({ shortage: 'streams' });
    bench.shortage = undefined;
    bench.run(suspectAfterMs);
    expect(bench.sent.get('c')?.at(-1)?.shortage).toBeUndefined();
    const before = bench.count('c');
    bench.run(suspectAfterMs);
    expect(bench.count('c')).toBe(before);
  });

  it('are withheld while the disk hangs, and resume afterwards', () => {
    bench.run(suspectAfterMs);
    bench.diskMs = undefined;
    bench.run(suspectAfterMs);
    const before = bench.count('b');
    bench.run(5 * suspectAfterMs);
    expect(bench.count('b')).toBe(before);
    expect(bench.heartbeats.problem).toBe('waiting for the disk');
    bench.diskMs = 0;
    bench.run(suspectAfterMs);
    expect(bench.count('b')).toBeGreaterThan(before);
    expect(bench.heartbeats.problem).toBeUndefined();
  });

  it('are withheld while writes are too slow, even if they keep completing', () => {
    bench.run(suspectAfterMs);
    const before = bench.count('b');
    for (let i = 0; i < 20; i++) {
      bench.write(suspectAfterMs / 2 + 1);
      bench.run(tickMs);
    }
    expect(bench.count('b')).toBe(before);
    bench.write(1);
    bench.run(suspectAfterMs);
    expect(bench.count('b')).toBeGreaterThan(before);
  });

  it('need no disk probe while other writes succeed', () => {
    for (let i = 0; i < 100; i++) {
      bench.write(1);
      bench.run(tickMs);
      expect(bench.disk.isProbeDue).toBe(false);
    }
    expect(bench.count('b')).toBeGreaterThan(10);
  });

  it('are withheld briefly after a thread stall, and the stall is reported once', () => {
    bench.run(suspectAfterMs);
    bench.nowMs += 20 * suspectAfterMs;
    bench.write(0);
    const before = bench.count('b');
    bench.run(tickMs);
    expect(bench.count('b')).toBe(before);
    expect(bench.stalls).toBe(1);
    bench.run(suspectAfterMs);
    expect(bench.count('b')).toBeGreaterThan(before);
    expect(bench.stalls).toBe(1);
  });
});
