// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { describe, expect, it } from 'vitest';
import { confChangeV2 } from '../../core/raft/model/conf-change.ts';
import { ChunkCluster } from '../cold/testing/chunk-cluster.ts';
import type { ChunkClusterOptions } from '../cold/testing/chunk-cluster.ts';
import { create, engineAt, read, write } from '../testing/engine-client.ts';

const links = 20;

async function loaded(options: Partial<ChunkClusterOptions> = {}): Promise<ChunkCluster> {
  const config = { drainUploadMs: 60_000 };
  const chunks = await ChunkCluster.start({ nodes: 4, sealAfterBytes: 1_000_000, config, ...options });
  for (let i = 0; i < links; i++)
    await write(chunks.cluster, engineAt(chunks.cluster, i % 4), create(`c${i}`, `https://example.com/${i}`));
  return chunks;
}

const replicas = (chunks: ChunkCluster): readonly { readonly nodeId: string }[] =>
  engineAt(chunks.cluster, 0).volume.map?.shards[0]?.replicas ?? [];

const retired = (chunks: ChunkCluster): number =>
  chunks.nodes[0]?.driver.watch.latest.find(({ shard }) => shard === 1)?.records.chunks.length ?? 0;

/**
 * Removes a node that has a replica of the shard. The chosen node is neither the first node nor the meta group leader.
 */
function remove(chunks: ChunkCluster): string {
  const node = chunks.nodes.slice(1).find(({ engine }) => {
    const hasReplica = replicas(chunks).some(({ nodeId }) => nodeId === engine.nodeId);
    return hasReplica && engine.host.replicasByShard.get(0)?.isLeader !== true;
  });
  const { nodeId } = node?.engine ?? expect.fail('no node to remove');
  engineAt(chunks.cluster, 0).admin({ type: 'removeNode', nodeId }, (response) =>
    expect(response.type).toBe('accepted'),
  );
  return nodeId;
}

describe('removing a node', () => {
  it("uploads the hot rows of the node's shards before its replicas are moved", async () => {
    const chunks = await loaded();
    const before = replicas(chunks).map(({ nodeId }) => nodeId);
    const removal = remove(chunks);
    await chunks.until(
      'the end of the removal',
      () => {
        const now = replicas(chunks).map(({ nodeId }) => nodeId);
        if (retired(chunks) === 0) expect(now).toEqual(before);
        return !now.includes(removal);
      },
      1000,
    );
    expect(retired(chunks)).toBe(1);
    for (let i = 0; i < links; i++)
      expect(await read(chunks.cluster, engineAt(chunks.cluster, 0), `c${i}`)).toMatchObject({ kind: 'link' });
  });

  it("seals each of the node's shards only once, even if writes continue", async () => {
    const chunks = await loaded();
    const removal = remove(chunks);
    let written = 0;
    await chunks.until(
      'the end of the removal',
      () => {
        void write(chunks.cluster, engineAt(chunks.cluster, 0), create(`later${written++}`, 'https://example.com/'));
        return replicas(chunks).every(({ nodeId }) => nodeId !== removal);
      },
      1000,
    );
    for (let round = 0; round < 20; round++) await chunks.round();
    expect(retired(chunks)).toBe(1);
  });

  it('continues after a timeout if the object store is unavailable', async () => {
    const faults = { next: () => ({ delayMs: 0, fault: 'torn' as const }) };
    const chunks = await loaded({ faults, config: { drainUploadMs: 20_000 } });
    const before = replicas(chunks).map(({ nodeId }) => nodeId);
    const startMs = chunks.cluster.nowMs;
    const removal = remove(chunks);
    await chunks.until(
      'the end of the removal',
      () => {
        const now = replicas(chunks).map(({ nodeId }) => nodeId);
        if (chunks.cluster.nowMs - startMs < 20_000) expect(now).toEqual(before);
        return !now.includes(removal);
      },
      2000,
    );
    expect(retired(chunks)).toBe(0);
  });

  // Such a replica receives no entries, so its node would never fetch the chunk for which the removal is waiting.
  it('while it waits for an upload, a replica that has left its Raft group is still removed from the map', async () => {
    const faults = { next: () => ({ delayMs: 0, fault: 'torn' as const }) };
    const chunks = await loaded({ faults, config: { drainUploadMs: 10_000_000 } });
    const removal = remove(chunks);
    for (let round = 0; round < 20; round++) await chunks.round();
    const hosted = chunks.nodes.flatMap(({ engine }) => {
      const replica = engine.host.replicasByShard.get(1);
      return replica === undefined ? [] : [{ nodeId: engine.nodeId, replica }];
    });
    const leaving = hosted.find(({ nodeId, replica }) => nodeId !== removal && !replica.isLeader) ?? expect.fail();
    const change = confChangeV2([{ type: 'removeNode', nodeId: leaving.replica.key.replicaId }]);
    expect(hosted.find(({ replica }) => replica.isLeader)?.replica.raw.proposeConfChange(change)).toBe('ok');
    await chunks.until('the map to follow', () => replicas(chunks).length === 2, 200);
    expect(replicas(chunks).map(({ nodeId }) => nodeId)).not.toContain(leaving.nodeId);
  });

  it('does not wait for uploads if the node is unresponsive', async () => {
    const faults = { next: () => ({ delayMs: 0, fault: 'torn' as const }) };
    const ring = { suspectAfterMs: 1000, downAfterMs: 2000, outAfterMs: 600_000, brakePercent: 34 };
    const chunks = await loaded({ faults, config: { drainUploadMs: 10_000_000, ring } });
    const removal = remove(chunks);
    const place = chunks.nodes.findIndex(({ engine }) => engine.nodeId === removal);
    await chunks.cluster.stop(place);
    const node = chunks.nodes[place];
    if (node !== undefined) node.isUnavailable = true;
    await chunks.until(
      'the end of the removal',
      () => replicas(chunks).every(({ nodeId }) => nodeId !== removal),
      2000,
    );
  });
});
