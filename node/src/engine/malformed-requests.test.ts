// SPDX-License-Identifier: Apache-2.0
import { concatBytes, fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { newestLevel } from '@shortlink/common/levels.ts';
import { expect, it } from 'vitest';
import { decodeJson, encodeJson } from '../core/cluster/map-codec.ts';
import { nodeInfo } from '../core/cluster/testing/maps.ts';
import { encodeReadOp } from '../core/statemachine/reads/read-codec.ts';
import type { ForwardKind, ForwardReply, PeerFrame } from '../ports/peers.ts';
import { create, engineAt, formedCluster, write } from './testing/engine-client.ts';
import { TestCluster } from './testing/test-cluster.ts';
import { encodeList } from './wire/shard-payload.ts';

// A peer may be corrupt or run a later release. Its requests must not crash this node, or enter the Raft log and crash
// other nodes.

const stale = Uint8Array.of(1);
const policy = { shardReplicas: 3, reuseDeadCodes: false };
const record = { clusterId: 'c', founders: [nodeInfo('n0')], initialShards: 5000, policy, level: newestLevel };
const links = { type: 'links', creatorId: 'ada', afterRevision: 0, limit: 1 } as const;

const requests: readonly (readonly [string, ForwardKind, number, Uint8Array])[] = [
  ['a map change that is not JSON', 'write', metaShardId, utf8('[')],
  ['a map change that is not a list', 'write', metaShardId, utf8('null')],
  ['a change of an unknown type', 'write', metaShardId, encodeJson([{ type: 'later' }])],
  ['a change with a missing field', 'write', metaShardId, encodeJson([{ type: 'putNode', node: { id: 'x' } }])],
  ['a cluster with too many shards', 'write', metaShardId, encodeJson([{ type: 'initialize', record }])],
  ['a control command that is not JSON', 'control', 1, utf8('{')],
  ['a control command that is not an object', 'control', 1, utf8('null')],
  ['a control command with a missing field', 'control', 1, encodeJson({ type: 'confChange' })],
  ['an undecodable write', 'write', 1, Uint8Array.of(1, 1, 9)],
  ['an undecodable read', 'read', 1, Uint8Array.of(1, 1, 1, 9)],
  ['a read without a mode', 'read', 1, new Uint8Array(0)],
  [
    'a link listing with an overlong creator ID',
    'read',
    1,
    concatBytes(stale, encodeList([{ ...links, creatorId: 'a'.repeat(300) }], encodeReadOp)),
  ],
  [
    'a link listing that starts after the largest possible revision',
    'read',
    1,
    concatBytes(stale, encodeList([{ ...links, afterRevision: Number.MAX_SAFE_INTEGER }], encodeReadOp)),
  ],
];

it('rejects malformed requests from other nodes and keeps serving', async () => {
  const cluster = await formedCluster(1);
  const engine = engineAt(cluster, 0);
  for (const [what, kind, shard, payload] of requests) {
    const responses: string[] = [];
    engine.router.route({ kind, shard, payload, timeoutMs: 5_000, hops: 0 }, (status, message) =>
      responses.push(status === 'refused' ? status : `${status}: ${fromUtf8(message)}`),
    );
    await cluster.until(what, () => responses.length > 0);
    expect(responses, what).toEqual(['refused']);
  }
  // While a change is waiting to be released, the node decodes each read request to check whether the result could
  // reveal the change. This check must also tolerate malformed input.
  const leases = engine.replicas.byShard.get(1)?.leases;
  Object.defineProperty(leases, 'isWaiting', { get: () => true });
  const responses: string[] = [];
  const payload = Uint8Array.of(0, 1, 1, 9);
  engine.router.route({ kind: 'read', shard: 1, payload, timeoutMs: 5_000, hops: 0 }, (status) =>
    responses.push(status),
  );
  await cluster.until('a response', () => responses.length > 0);
  expect(responses).toEqual(['refused']);
  await expect(write(cluster, engine, create('abc', 'https://a.b/'))).resolves.toMatchObject({ kind: 'link' });
  expect(cluster.fatal).toEqual([]);
});

it('ignores a malformed cluster map', async () => {
  const cluster = await formedCluster(1);
  const engine = engineAt(cluster, 0);
  const frame = { raft: [], requests: [], replies: [], heartbeat: undefined, silentNodes: undefined } as const;
  const from = (mapEpoch: number, replies: readonly ForwardReply[]): PeerFrame => ({
    ...frame,
    clockMs: cluster.nowMs,
    mapEpoch,
    replies,
  });
  for (const payload of [utf8('{'), encodeJson({ version: 2 }), encodeJson({ ...engine.volume.map, nodes: [null] })]) {
    engine.onFrame('x', from(1_000_000, []));
    // One of these replies matches the ID of the request for the newer map.
    const replies = Array.from({ length: 200 }, (_, id) => ({ id, status: 'ok' as const, payload }));
    expect(() => engine.onFrame('x', from(0, replies))).not.toThrow();
  }
  expect(engine.volume.map?.nodes).toHaveLength(1);
});

it('during cluster formation, rejects a promise request that specifies too many initial shards', async () => {
  // The second initial node never starts.
  const cluster = new TestCluster(1, {}, {});
  const engine = cluster.start(1, {
    initialNodes: [
      { name: 'n1', address: 'n1:1' },
      { name: 'n9', address: 'n9:1' },
    ],
  });
  const founders = [nodeInfo(engine.nodeId)];
  const response = await engine.onCall(encodeJson({ kind: 'promise', record: { ...record, founders } }));
  expect(decodeJson(response)).toMatchObject({ kind: 'refused' });
  expect(engine.volume.promise).toBeUndefined();
  await engine.onCall(encodeJson({ kind: 'promise', record: { ...record, founders, initialShards: 1 } }));
  expect(engine.volume.promise).toMatchObject({ initialShards: 1 });
});
