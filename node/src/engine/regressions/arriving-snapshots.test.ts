// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { describe, expect, it } from 'vitest';
import { encodeJson } from '../../core/cluster/map-codec.ts';
import type { SnapshotMetadata } from '../../core/raft/model/types.ts';
import { shardPrefixRanges, shardStateKey } from '../../core/statemachine/rows/keys.ts';
import type { SnapshotSink } from '../../ports/peers.ts';
import { encodeEndPart, encodeRowsPart } from '../snapshots/snapshot-codec.ts';
import type { SnapshotHeader } from '../snapshots/snapshot-codec.ts';
import { SnapshotReader } from '../snapshots/snapshot-reader.ts';
import { readStaging } from '../storage/directory.ts';
import { GroupLog } from '../storage/group-log.ts';
import { CrashCluster } from './testing/crash-cluster.ts';

/** Opens the log in the same way as a restart, but does not open the state machine. */
function reopenedLog(cluster: CrashCluster, i: number): GroupLog {
  const { key, machine } = cluster.replica(i);
  const kv = cluster.disks[i];
  if (kv === undefined) throw new Error(`no disk ${i}`);
  return new GroupLog(kv, key, {
    appliedIndex: machine.appliedIndex,
    confState: () => machine.confState,
    snapshot: () => 'snapshotTemporarilyUnavailable',
  });
}

/**
 * Sends a snapshot to an old leader whose log has a long divergent tail. The snapshot ends in the middle of that tail.
 */
async function snapshotIntoTail(): Promise<{ readonly cluster: CrashCluster; readonly old: number }> {
  const cluster = await new CrashCluster({ nodes: 3, config: { compactEntries: 10 } }).form();
  await cluster.created(cluster.leader(), 'first');
  const old = cluster.leader();
  cluster.network.cut(cluster.engine(old).nodeId);
  cluster.replica(old).raw.propose(Array.from({ length: 400 }, () => new Uint8Array(0)));
  cluster.engine(old).replicas.activate(cluster.replica(old));
  await cluster.run(1);
  const tail = cluster.replica(old).log.lastIndex();
  const isNew = (i: number): boolean => i !== old && cluster.replica(i).isLeader;
  await cluster.until('another leader', () => [0, 1, 2].some(isNew));
  const leader = [0, 1, 2].findIndex(isNew);
  for (let i = 0; i < 60; i++) await cluster.created(leader, `l${i}`);
  expect(cluster.replica(leader).log.firstIndex()).toBeGreaterThan(20);
  cluster.network.heal(cluster.engine(old).nodeId);
  await cluster.until('the snapshot', () => cluster.holds(old, 'l59'));
  expect(cluster.replica(old).log.lastIndex()).toBeLessThan(tail);
  return { cluster, old };
}

describe('installing a snapshot that ends inside a divergent log (openraft eed681d5, tikv#8301)', () => {
  it('deletes the entries after the snapshot from disk, so that a restart cannot revive them', async () => {
    const { cluster, old } = await snapshotIntoTail();
    expect(reopenedLog(cluster, old).lastIndex()).toBe(cluster.replica(old).log.lastIndex());
  });
});

/**
 * Starts sending a snapshot to a single-node cluster. The snapshot has real rows from the node's own shard, but the
 * sender is fake.
 */
async function arriving(
  shard = 1,
  claimed: Partial<SnapshotMetadata> = {},
): Promise<{
  readonly cluster: CrashCluster;
  readonly header: SnapshotHeader;
  readonly sink: SnapshotSink;
  readonly parts: readonly Uint8Array[];
}> {
  const cluster = await new CrashCluster().form();
  for (let i = 0; i < 20; i++) await cluster.created(0, `l${i}`);
  const { key, machine } = defined(cluster.engine(0).host.replicasByShard.get(shard), 'the replica');
  const reader = new SnapshotReader(cluster.engine(0).deps.kv, { shard, slot: machine.slot });
  const parts: Uint8Array[] = [];
  for (let part = reader.next(); part !== undefined; part = reader.next()) parts.push(part);
  const header: SnapshotHeader = {
    clusterId: cluster.engine(0).volume.clusterId ?? '',
    shard,
    from: 99,
    to: key.replicaId,
    term: 100,
    metadata: { index: machine.appliedIndex, term: machine.appliedTerm, confState: machine.confState, ...claimed },
  };
  return { cluster, header, sink: cluster.engine(0).onSnapshot('sender', encodeJson(header)), parts };
}

function stagedRows(cluster: CrashCluster): number {
  const kv = cluster.disks[0];
  if (kv === undefined) return 0;
  const slots = readStaging(kv);
  const own = cluster.engine(0).host.replicasByShard.get(1)?.machine.slot ?? 1;
  // Slots are small numbers. When nothing is staged, only the replica's own slot may contain rows.
  const others = Array.from({ length: 20 }, (_, slot) => slot).filter((slot) => slot !== own);
  const ranges = others.flatMap((slot) => shardPrefixRanges(1, slot));
  const rows = ranges.reduce((sum, range) => sum + kv.scan('state', range, { limit: 1_000 }).length, 0);
  return rows + slots.length;
}

describe('an incoming snapshot (tikv#18570, tikv#11746)', () => {
  it('leaves no staged rows if the target replica is destroyed during the transfer', async () => {
    const { cluster, sink, parts } = await arriving();
    for (const part of parts) sink.part(part);
    expect(stagedRows(cluster)).toBeGreaterThan(0);
    const replica = cluster.replica(0);
    cluster.engine(0).host.replicasByShard.delete(1);
    sink.end();
    cluster.engine(0).host.replicasByShard.set(1, replica);
    expect(stagedRows(cluster)).toBe(0);
    await cluster.run(5);
    expect(cluster.holds(0, 'l19')).toBe(true);
    expect(cluster.fatal).toEqual([]);
  });

  it('is rejected if the target replica is not on this node', async () => {
    const { cluster, header } = await arriving();
    const other = encodeJson({ ...header, to: 98 });
    expect(() => cluster.engine(0).onSnapshot('sender', other)).toThrow(/is not on this node/);
    const foreign = encodeJson({ ...header, clusterId: 'another' });
    expect(() => cluster.engine(0).onSnapshot('sender', foreign)).toThrow(/cluster another rejected/);
  });

  it('is rejected while another snapshot is being received (etcd#18055)', async () => {
    const { cluster, header, sink } = await arriving();
    expect(() => cluster.engine(0).onSnapshot('sender', encodeJson(header))).toThrow(/already/);
    sink.abort();
    expect(() => cluster.engine(0).onSnapshot('sender', encodeJson(header))).not.toThrow();
  });

  it('is rejected if its header is malformed, and does not block later snapshots', async () => {
    const { cluster, header, sink } = await arriving();
    sink.abort();
    for (const metadata of [undefined, { ...header.metadata, confState: null }])
      expect(() => cluster.engine(0).onSnapshot('sender', encodeJson({ ...header, metadata }))).toThrow(DecodeError);
    expect(() => cluster.engine(0).onSnapshot('sender', encodeJson(header))).not.toThrow();
  });

  it('is deleted on restart if a power failure interrupted the transfer', async () => {
    for (let keep = 0; keep < 4; keep++) {
      const { cluster, sink, parts } = await arriving();
      for (const part of parts.slice(0, 1)) sink.part(part);
      cluster.crash(0, keep);
      cluster.start(0);
      expect(stagedRows(cluster)).toBe(0);
      await cluster.until('the restart', () => cluster.engine(0).health().ready);
      expect(await cluster.reads(0, 'l19')).toBe(true);
    }
  });
});

describe('a corrupt snapshot (nats#7556, nats#4410)', () => {
  it('is rejected at the corrupt part, and the existing data is kept', async () => {
    const { cluster, sink, parts } = await arriving();
    const damaged = parts[0]?.slice() ?? new Uint8Array(0);
    damaged[damaged.length >> 1] = (damaged[damaged.length >> 1] ?? 0) ^ 1;
    expect(() => sink.part(damaged)).toThrow(DecodeError);
    sink.abort();
    await cluster.run(3);
    expect(await cluster.reads(0, 'l0')).toBe(true);
    expect(stagedRows(cluster)).toBe(0);
  });

  it('is not treated as complete if a part is missing', async () => {
    const { cluster, sink, parts } = await arriving();
    expect(() => sink.part(parts.at(-1) ?? new Uint8Array(0))).toThrow(/arrived with 0/);
    sink.end();
    await cluster.run(3);
    expect(await cluster.reads(0, 'l0')).toBe(true);
    expect(stagedRows(cluster)).toBe(0);
    expect(cluster.fatal).toEqual([]);
  });
});

/** Expects that the node rejects the last part and keeps its previous state, even after a restart. */
async function expectRejected(cluster: CrashCluster, sink: SnapshotSink, parts: readonly Uint8Array[]): Promise<void> {
  for (const part of parts.slice(0, -1)) sink.part(part);
  expect(() => sink.part(defined(parts.at(-1), 'the end part'))).toThrow(/differs from its header|state/);
  sink.end();
  await cluster.run(3);
  expect(stagedRows(cluster)).toBe(0);
  expect(cluster.fatal).toEqual([]);
  cluster.crash(0, 0);
  cluster.start(0);
  await cluster.until('the restart', () => cluster.engine(0).health().ready);
  expect(await cluster.reads(0, 'l19')).toBe(true);
}

describe.each([1, metaShardId])('a snapshot of group %d', (shard) => {
  const confState = { voters: [98], learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };

  it('is accepted when its state matches its header', async () => {
    const { sink, parts } = await arriving(shard);
    expect(() => parts.forEach((part) => sink.part(part))).not.toThrow();
  });

  it('is rejected if it has no rows', async () => {
    const { cluster, sink } = await arriving(shard, { index: 1_000, term: 100 });
    await expectRejected(cluster, sink, [encodeEndPart(0)]);
  });

  it('is rejected when its state cannot be decoded', async () => {
    const { cluster, sink } = await arriving(shard, { index: 1_000, term: 100 });
    const row = { key: shardStateKey({ shard, slot: 1 }), value: encodeJson({}) };
    await expectRejected(cluster, sink, [encodeRowsPart([row]), encodeEndPart(1)]);
  });

  it.each([{ index: 1_000 }, { term: 100 }, { confState }])(
    'is rejected if its header contains %j, which does not match its state',
    async (claimed) => {
      const { cluster, sink, parts } = await arriving(shard, claimed);
      await expectRejected(cluster, sink, parts);
    },
  );
});

it('a snapshot of the meta group is rejected if its cluster map is malformed', async () => {
  const { cluster, header, sink } = await arriving(metaShardId, { index: 1_000, term: 100 });
  const { index: appliedIndex, term: appliedTerm, confState } = header.metadata;
  const value = encodeJson({ version: 2, appliedIndex, appliedTerm, confState, state: { map: {} } });
  const row = { key: shardStateKey({ shard: metaShardId, slot: 1 }), value };
  await expectRejected(cluster, sink, [encodeRowsPart([row]), encodeEndPart(1)]);
});
