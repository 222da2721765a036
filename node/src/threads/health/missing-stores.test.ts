// SPDX-License-Identifier: Apache-2.0
import { setImmediate } from 'node:timers/promises';
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, it } from 'vitest';
import { emptyBackupState } from '../../core/backup/backup-state.ts';
import type { BackupSummary } from '../../core/backup/backup-state.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { missingObjectStoreProbe, stoppedBackupsProbe } from './missing-stores.ts';
import type { Probe } from './problem-reporter.ts';

function newCluster() {
  const world = { nowMs: 0, madeBy: 'source', isReadable: false, isCopy: true, sequence: 0 };
  const whenReadable = <T>(value: T): T => {
    if (!world.isReadable) throw new ServiceError('unavailable', 'no quorum');
    return value;
  };
  return {
    ports: {
      shards: {
        map: () => ({ clusterId: 'own', policy: { rebuilt: { isCopy: world.isCopy } } }) as ClusterMap,
        admin: async () =>
          whenReadable({ type: 'historyToken', token: { sequence: world.sequence, nonce: '' } } as const),
      },
      clock: { nowMs: () => world.nowMs, monotonicMs: () => world.nowMs },
      onError: () => expect.unreachable(),
    },
    record: {
      read: async () => {
        const last = { name: 'monday', clusterId: world.madeBy } as BackupSummary;
        return whenReadable({ ...emptyBackupState(world.madeBy, 0), last });
      },
    },
    problemsAfter: async (probe: Probe, change: Partial<typeof world>) => {
      Object.assign(world, change, { nowMs: world.nowMs + 60_000 });
      probe();
      await setImmediate();
      return probe();
    },
  };
}

it('reports a backup of this cluster, also after a failed read, or of the cluster that it replaces, but not of one that it copies', async () => {
  const { ports, record, problemsAfter } = newCluster();
  const probe = stoppedBackupsProbe(ports, record);
  expect(await problemsAfter(probe, {})).toEqual([]);
  expect(await problemsAfter(probe, { isReadable: true })).toEqual([]);
  expect(await problemsAfter(probe, { isCopy: false })).toEqual([
    { reason: 'BackupsStopped', message: expect.stringContaining('no backup follows monday') },
  ]);
});

it('reports a missing object store once any node has stored a checkpoint, and also while there is no quorum', async () => {
  const { ports, problemsAfter } = newCluster();
  const probe = missingObjectStoreProbe(ports);
  const missing = [{ reason: 'ObjectStoreFailing', message: expect.stringContaining('objectStore.url is not set') }];
  expect(await problemsAfter(probe, { isReadable: true })).toEqual([]);
  expect(await problemsAfter(probe, { sequence: 1 })).toEqual(missing);
  expect(await problemsAfter(probe, { isReadable: false })).toEqual(missing);
});
