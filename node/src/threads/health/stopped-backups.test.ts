// SPDX-License-Identifier: Apache-2.0
import { setImmediate } from 'node:timers/promises';
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, it } from 'vitest';
import { emptyBackupState } from '../../core/backup/backup-state.ts';
import type { BackupSummary } from '../../core/backup/backup-state.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { stoppedBackupsProbe } from './stopped-backups.ts';

it('reports a backup of this cluster, also after a failed read, or of the cluster that it replaces, but not of one that it copies', async () => {
  const world = { nowMs: 0, madeBy: 'source', isReadable: false, isCopy: true };
  const probe = stoppedBackupsProbe({
    record: {
      read: async () => {
        if (!world.isReadable) throw new ServiceError('unavailable', 'no quorum');
        const last = { name: 'monday', clusterId: world.madeBy } as BackupSummary;
        return { ...emptyBackupState(world.madeBy, 0), last };
      },
    },
    shards: { map: () => ({ clusterId: 'own', policy: { rebuilt: { isCopy: world.isCopy } } }) as ClusterMap },
    clock: { nowMs: () => world.nowMs, monotonicMs: () => world.nowMs },
    onError: () => expect.unreachable(),
  });
  const problemsAfter = async (change: Partial<typeof world>) => {
    Object.assign(world, change, { nowMs: world.nowMs + 60_000 });
    probe();
    await setImmediate();
    return probe();
  };
  expect(await problemsAfter({})).toEqual([]);
  expect(await problemsAfter({ isReadable: true })).toEqual([]);
  expect(await problemsAfter({ isCopy: false })).toEqual([
    { reason: 'BackupsStopped', message: expect.stringContaining('no backup follows monday') },
  ]);
});
