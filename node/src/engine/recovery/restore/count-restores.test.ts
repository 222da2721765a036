// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { expect, it, vi } from 'vitest';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { clusterManifestName, supersededName } from '../../../core/backup/backup-names.ts';
import { documentVersion } from '../../../core/backup/manifests.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { appendCommand } from '../../../services/data/streams/streams.ts';
import { fakeDependencies, FakeShards } from '../../../services/testing/fake-shards.ts';
import { mintClusterId } from '../../cluster/cluster-ids.ts';
import { putDocument } from '../../cold/object-store/documents.ts';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import { engineAt, write } from '../../testing/engine-client.ts';
import { checkpointWith } from '../backup/testing/checkpoints.ts';
import { readBackup } from './read-backup.ts';
import type { RestoreOptions } from './restore-cluster.ts';
import { restoreContext, restoreInMemory } from './testing/restore-in-memory.ts';

async function lostCluster() {
  const old = await ChunkCluster.start({ nodes: 1 });
  await checkpointWith(old, 'hot');
  let seed = 0;
  /**
   * Restores the cluster. The returned `count` is the restore count, which is read from the object store before any new
   * node starts.
   */
  const rebuild = async (options: Partial<RestoreOptions> = {}, target = old.bucket) => {
    const context = restoreContext(old.bucket, old.cluster.nowMs, ++seed);
    const { to } = restoreContext(target, old.cluster.nowMs);
    const toUrl = target === old.bucket ? '' : 'file:///elsewhere';
    const { report, platters } = await restoreInMemory({ ...context, to, toUrl }, 1, options);
    const { map } = await readBackup({ ...context, from: to }, report.clusterId);
    return { ...report, platters, count: map.policy.rebuilt?.count };
  };
  const map = engineAt(old.cluster, 0).volume.map ?? expect.fail('no map');
  return { bucket: old.bucket, rebuild, map, context: restoreContext(old.bucket, old.cluster.nowMs, 99) };
}

it('the restore count increases with each restore, regardless of the source cluster', async () => {
  const { bucket, rebuild } = await lostCluster();
  const second = await rebuild();
  const fresh = await ChunkCluster.start({ nodes: 1, bucket, platters: second.platters });
  await fresh.until(
    'a checkpoint of the new cluster',
    () => fresh.objects(`${second.clusterId}/checkpoints/`).length > 0,
  );
  const third = await rebuild();
  const fourth = await rebuild({ cluster: second.from, again: true });
  const fifth = await rebuild({ cluster: second.clusterId, again: true });
  expect([second, third, fourth, fifth].map(({ count }) => count)).toEqual([1, 2, 3, 4]);
});

it('if a cluster was restored into another object store, the next restore still gets a higher restore count', async () => {
  const { rebuild } = await lostCluster();
  const elsewhere = await rebuild({}, new MemoryBucket());
  expect([elsewhere.count, (await rebuild({ again: true })).count]).toEqual([1, 2]);
});

it('an interrupted restore is counted once', async () => {
  const { rebuild } = await lostCluster();
  await expect(rebuild({ openVolumes: async () => Promise.reject(new Error('no disk')) })).rejects.toThrow('no disk');
  expect((await rebuild()).count).toBe(1);
});

it.each(['denied', 'invalid', 'unavailable'] as const)(
  'if reading another cluster\'s manifest fails with the error "%s", the restore continues',
  async (kind) => {
    const { context, map } = await lostCluster();
    const { objects } = context.from;
    const foreign = clusterManifestName(mintClusterId(context.random), 1);
    await objects.put(foreign, utf8('x'), { timeoutMs: 1000 });
    const get = objects.get.bind(objects);
    vi.spyOn(objects, 'get').mockImplementation(async (name, options) =>
      name === foreign ? Promise.reject(new ObjectStoreError(kind, 'not for you')) : get(name, options),
    );
    const { report } = await restoreInMemory(context, 1, { cluster: map.clusterId });
    expect(report.problems).toEqual([expect.stringContaining('not for you')]);
  },
);

it('a restore of a specified cluster does not need permission to list the whole bucket', async () => {
  const { context, map } = await lostCluster();
  const { objects } = context.from;
  const list = objects.list.bind(objects);
  vi.spyOn(objects, 'list').mockImplementation(async (query, options) =>
    query.prefix.includes('/') ? list(query, options) : Promise.reject(new ObjectStoreError('denied', 'not for you')),
  );
  const { report } = await restoreInMemory(context, 1, { cluster: map.clusterId });
  expect(report.problems).toEqual([expect.stringContaining('not for you')]);
});

it.each([undefined, 'many', 2 ** 40])(
  'a manifest with no policy or with an invalid restore count (%s) is counted as one restore',
  async (count) => {
    const { context, map, rebuild } = await lostCluster();
    const clusterId = mintClusterId(context.random);
    const policy = count && { ...map.policy, rebuilt: { origin: map.clusterId, count } };
    const odd = { ...map, clusterId, policy } as ClusterMap;
    const manifest = { kind: 'cluster', version: documentVersion, clusterId, map: odd } as const;
    await putDocument(context.from, clusterManifestName(clusterId, 1), manifest);
    expect((await rebuild()).count).toBe(2);
  },
);

it.each(['manifest', 'superseded-by'])(
  "if a cluster's %s object is corrupt, the restore count of that cluster is still not reused",
  async (damaged) => {
    const { context, map, rebuild } = await lostCluster();
    const again = { cluster: map.clusterId, again: true };
    await rebuild();
    const { clusterId } = await rebuild(again);
    const name = damaged === 'superseded-by' ? supersededName(clusterId) : clusterManifestName(clusterId, 1);
    await context.from.objects.delete(name, { timeoutMs: 1000 });
    await context.from.objects.put(name, new Uint8Array(100_000), { timeoutMs: 1000 });
    expect((await rebuild(again)).count).toBeGreaterThan(2);
  },
);

/** Appends a message and returns its number. The stream service builds the command from this cluster's map. */
async function append({ cluster }: ChunkCluster, request: number): Promise<number> {
  const engine = engineAt(cluster, 0);
  const shards = new FakeShards();
  shards.map = () => engine.volume.map;
  const create = { contentType: 'a/b', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };
  const command = appendCommand(fakeDependencies(shards), 'a', {
    messages: [{ headers: [], value: utf8('x') }],
    create,
  });
  const dedup = { ...command.dedup, key: new Uint8Array(16).fill(request) };
  const result = await write(cluster, engine, { ...command, dedup });
  return result.kind === 'stream' ? result.first : expect.fail(result.kind);
}

it.each(['first', 'second'])(
  "if a cluster is lost again and restored from the %s cluster's backup, no message number is reused (ST-I1)",
  async (backup) => {
    const first = await ChunkCluster.start({ nodes: 1 });
    const { bucket } = first;
    const numbers = [await append(first, 1)];
    await checkpointWith(first, 'hot');
    numbers.push(await append(first, 2));
    const once = await restoreInMemory(restoreContext(bucket, first.cluster.nowMs, 1), 1);
    const second = await ChunkCluster.start({ nodes: 1, bucket, platters: once.platters });
    await second.until(
      'a checkpoint of the new cluster',
      () => second.objects(`${once.report.clusterId}/checkpoints/`).length > 0,
    );
    numbers.push(await append(second, 3));
    const options = backup === 'first' ? { cluster: once.report.from, again: true } : {};
    const { platters } = await restoreInMemory(restoreContext(bucket, second.cluster.nowMs, 2), 1, options);
    numbers.push(await append(await ChunkCluster.start({ nodes: 1, bucket, platters }), 4));
    expect(numbers).toEqual([1, 2, 2 + 2 ** 40, 2 + 2 * 2 ** 40]);
  },
);
