// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { clusterManifestPrefix } from '../../../core/backup/backup-names.ts';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import { ClusterManifests } from './cluster-manifests.ts';

const dayMs = 86_400_000;

it.each([
  { windowDays: 0, kept: 30 },
  // A restore to the start of the window also needs the last map before it.
  { windowDays: 39.5, kept: 41 },
])('keeps $kept daily maps with a window of $windowDays days', async ({ windowDays, kept }) => {
  const chunks = await ChunkCluster.start({ nodes: 1 });
  const { context } = defined(chunks.nodes[0], 'node');
  const window = { lengthMs: windowDays * dayMs, graceMs: 0, sweepEveryMs: Infinity };
  const manifests = new ClusterManifests({ ...context, window });
  const map = defined(context.shards.map(), 'map');
  const names = (): string[] => chunks.objects(clusterManifestPrefix(map.clusterId));
  for (let epoch = 160; epoch < 207; epoch++) await chunks.atRest(manifests.publish({ ...map, epoch }));
  const earlier = names().toReversed();
  for (const [i, name] of earlier.entries()) {
    const bytes = defined(chunks.bucket.get(name), name);
    chunks.bucket.delete(name);
    if (i < 47) chunks.bucket.put(name, bytes, chunks.cluster.nowMs - (i + 1) * dayMs);
  }
  await chunks.atRest(manifests.publish({ ...map, epoch: 207 }));
  expect(names().toReversed().slice(1)).toEqual(earlier.slice(0, kept - 1));
});
