// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import { engineAt, readOne, write } from '../../testing/engine-client.ts';
import { checkpointed, retire, watched } from '../backup/testing/checkpoints.ts';
import { restoreContext, restoreInMemory } from './testing/restore-in-memory.ts';

it('if a merge has removed all chunks, a restore does not revive a deleted key from an old checkpoint part', async () => {
  const merges = { maxCandidates: 2, targetBytes: 1e6 };
  const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9, checkpointEveryMs: 60_000, merges });
  const { cluster, bucket } = chunks;
  const key = utf8('key');
  const request = (id: number) => ({
    dedup: { key: new Uint8Array(16).fill(id), fingerprint: new Uint8Array(8) },
    key,
    ifRevision: undefined,
  });
  await write(cluster, engineAt(cluster, 0), { type: 'kvPut', ...request(1), value: utf8('deleted') });
  await checkpointed(chunks);
  await retire(chunks);
  await write(cluster, engineAt(cluster, 0), { type: 'kvDelete', ...request(2) });
  await retire(chunks);
  await chunks.until('a merge without outputs', () => watched(chunks).records.chunks.length === 0);
  cluster.nowMs += 60_000;
  await checkpointed(chunks);
  const { platters } = await restoreInMemory(restoreContext(bucket, cluster.nowMs), 1);
  const { cluster: fresh } = await ChunkCluster.start({ nodes: 1, bucket, platters });
  expect(await readOne(fresh, engineAt(fresh, 0), { type: 'kvGet', key })).toMatchObject({ row: undefined });
});
