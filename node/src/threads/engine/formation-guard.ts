// SPDX-License-Identifier: Apache-2.0
import { zlibChunkCodec } from '../../adapters/system/zlib-chunk-codec.ts';
import { backupStoreSettings } from '../../config/backup-options.ts';
import type { Config } from '../../config/options.ts';
import { guardRetryPolicy, newBackupGuard, newFormationGuard } from '../../engine/recovery/backup/formation-guard.ts';
import type { FormationGuard, FormationRejection } from '../../ports/formation-guard.ts';
import { openRetryingStore } from '../shared/open-retrying-store.ts';

/**
 * Returns a guard that prevents forming a cluster if its object store or backup store holds another cluster's data.
 * The object store is checked first, because a restore from it loses fewer writes.
 * @param exit is called with the reason if `cluster.exitIfBlocked` is set.
 */
export function formationGuard(config: Config, exit?: (reason: string) => void): FormationGuard {
  const guards = guardsOf(config);
  return {
    rejectionReason: async () => {
      let reason: FormationRejection | undefined;
      for (const guard of guards) reason ??= await guard.rejectionReason();
      if (reason !== undefined && config.cluster.exitIfBlocked) exit?.(reason.message);
      return reason;
    },
  };
}

function guardsOf(config: Config): readonly FormationGuard[] {
  const { objectStore, backup } = config;
  const guards: FormationGuard[] = [];
  if (objectStore.url !== '')
    guards.push(newFormationGuard(objectStore.url, async () => openRetryingStore(objectStore, guardRetryPolicy)));
  if (backup.url !== '' && !backup.allowOtherClusters) {
    const settings = backupStoreSettings(config);
    guards.push(newBackupGuard(backup.url, async () => openRetryingStore(settings, guardRetryPolicy), zlibChunkCodec));
  }
  return guards;
}
