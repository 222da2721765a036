// SPDX-License-Identifier: Apache-2.0
import type { SettingNames } from '../../core/backup/restore/restore-error.ts';

/** Kubernetes users set these fields of a ShortLinkCluster instead of flags. */
export const bootstrapFields: SettingNames = {
  cluster: 'fromObjectStore.clusterID',
  from: 'fromObjectStore.url',
  at: 'fromObjectStore.at',
  backup: 'fromObjectStore.backup',
  copy: 'fromObjectStore.copy',
  adopt: 'fromObjectStore.mode: Adopt',
  again: 'fromObjectStore.again',
  discard: 'fromObjectStore.discard',
  takeOver: 'fromObjectStore.takeOver',
  skipDamaged: 'fromObjectStore.skipDamaged',
  exact: 'fromObjectStore.exact',
};
