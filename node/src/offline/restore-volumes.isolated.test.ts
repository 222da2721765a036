// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, it, vi } from 'vitest';
import { MemoryBucket } from '../../sim/object-store/memory-bucket.ts';
import { loadConfig } from '../config/load.ts';
import { ChunkCluster } from '../engine/cold/testing/chunk-cluster.ts';
import { checkpointWith } from '../engine/recovery/backup/testing/checkpoints.ts';
import { restoreContext } from '../engine/recovery/restore/testing/restore-in-memory.ts';
import { ObjectStoreError } from '../ports/object-store.ts';
import { checkPages } from '../services/admin/object-store-check/list-checks.ts';
import { openRetryingStore } from '../threads/shared/open-retrying-store.ts';
import { restoreClusterAt } from './restore-volumes.ts';

vi.mock('../services/admin/object-store-check/list-checks.ts', { spy: true });
vi.mock('../threads/shared/open-retrying-store.ts');
vi.mock('../adapters/system/data-dir.ts', () => ({
  dataDirPaths: () => ({ chunks: 'unused' }),
  prepareDataDir: () => {
    throw new Error('the rebuild reached the volume step');
  },
}));

it.each([
  { failing: 'list', message: 'injected failure', marks: 0 },
  { failing: 'put', message: 'injected failure', marks: 0 },
  { failing: undefined, message: 'reached the volume step', marks: 1 },
  { failing: 'pages', message: 'UNSAFE', marks: 0 },
] as const)(
  'a restore marks the old cluster as superseded only if the new store is usable (failing call: $failing)',
  async (test) => {
    const old = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9 });
    await checkpointWith(old, 'a');
    const from = restoreContext(old.bucket, old.cluster.nowMs).from.objects;
    const to = restoreContext(new MemoryBucket(), old.cluster.nowMs).to.objects;
    if (test.failing === 'pages') vi.mocked(checkPages).mockResolvedValueOnce({ isPassed: false, detail: 'a gap' });
    else if (test.failing !== undefined)
      vi.spyOn(to, test.failing).mockRejectedValue(new ObjectStoreError('unavailable', 'injected failure'));
    vi.mocked(openRetryingStore).mockImplementation(async ({ url }) => (url === 's3://old' ? from : to));
    const self = ['--node.name=a', '--data.dir=/data', '--cluster.initialNodes=a=127.0.0.1:8083'];
    const loaded = loadConfig({ argv: [...self, '--objectStore.url=s3://new'], env: {}, file: undefined });
    if (!('config' in loaded)) throw new Error(JSON.stringify(loaded));
    const { config } = loaded;
    const rebuilt = restoreClusterAt({
      from: { ...config.objectStore, url: 's3://old' },
      nodes: [{ config, dataDir: 'unused' }],
      cluster: undefined,
      adopt: false,
      again: false,
      resumes: false,
      skipDamaged: false,
      policy: {},
      onProgress: () => {},
      onWarning: () => {},
    });
    await expect(rebuilt).rejects.toThrow(test.message);
    expect(old.objects('superseded-by')).toHaveLength(test.marks);
  },
);
