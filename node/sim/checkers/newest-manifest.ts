// SPDX-License-Identifier: Apache-2.0
import type { ClusterId } from '@shortlink/common/ids.ts';
import { clusterManifestPrefix, shardManifestPrefix } from '../../src/core/backup/backup-names.ts';
import { decodeDocument } from '../../src/core/backup/manifests.ts';
import type { ShardManifest } from '../../src/core/backup/manifests.ts';
import type { ClusterMap } from '../../src/core/cluster/cluster-map.ts';
import { clusterOfName } from '../../src/core/lifecycle/chunk-names.ts';
import type { MemoryBucket } from '../object-store/memory-bucket.ts';
import { simCodec } from '../process/sim-codec.ts';

const listMax = 100_000;
const shardPattern = /\/chunks\/(\d+)\//;

/**
 * Returns the newest readable manifest of the shard to which a chunk belongs, or undefined if there is none.
 * @param clusterId the cluster that uses the chunk. Pass it if the chunk was adopted from another cluster.
 */
export function newestManifest(
  bucket: MemoryBucket,
  chunk: string,
  clusterId: ClusterId | undefined = clusterOfName(chunk),
): ShardManifest | undefined {
  const shard = shardPattern.exec(chunk)?.[1];
  if (clusterId === undefined || shard === undefined) return undefined;
  const prefix = shardManifestPrefix(clusterId, Number(shard));
  const name = bucket.list({ prefix, limit: listMax }).objects.at(-1)?.name;
  const bytes = name === undefined ? undefined : bucket.get(name);
  if (name === undefined || bytes === undefined) return undefined;
  return decodeDocument(bytes, { kind: 'shard', clusterId, name }, (input) => simCodec.sha256Of(input));
}

/** Returns the newest published map of the cluster to which an object belongs. */
export function newestPublishedMap(bucket: MemoryBucket, object: string): ClusterMap | undefined {
  const clusterId = clusterOfName(object);
  if (clusterId === undefined) return undefined;
  const name = bucket.list({ prefix: clusterManifestPrefix(clusterId), limit: listMax }).objects.at(-1)?.name;
  const bytes = name === undefined ? undefined : bucket.get(name);
  if (name === undefined || bytes === undefined) return undefined;
  return decodeDocument(bytes, { kind: 'cluster', clusterId, name }, (input) => simCodec.sha256Of(input)).map;
}
