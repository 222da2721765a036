// SPDX-License-Identifier: Apache-2.0
import { bucketServiceOf } from '@shortlink/common/admin/object-store-url.ts';
import type { Nested, Values } from '@shortlink/common/config/options.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import type { NodeOptionTable } from './node-option-spec.ts';
import { objectStoreOptions } from './object-store-options.ts';

/** Options for the retention window and for backups to a second object store. */
export const backupOptions = {
  'backup.windowMs': {
    field: 'spec.backup.window',
    kind: 'durationMs',
    derived: '7 days, or less if streams.eraseWithinMs requires it',
    min: 0,
    max: 365 * dayMs,
    help:
      'Retention window for point-in-time restore. Replaced chunks and checkpoints stay in the object store this ' +
      'much longer. 0 disables it. Use the same value on all nodes.',
  },
  'backup.url': {
    ...objectStoreOptions['objectStore.url'],
    field: 'spec.backup.url',
    help: 'Second object store, which receives backups. Must be the same on all nodes. If unset, no backups are made, which is a health problem once the cluster has made one. An empty value ends backups on purpose. It inherits no objectStore.* options if the two URLs have different schemes.',
  },
  'backup.endpoint': {
    ...objectStoreOptions['objectStore.endpoint'],
    field: 'spec.backup.endpoint',
    help: 'URL of the server with the backup bucket. Defaults to objectStore.endpoint.',
  },
  'backup.region': {
    ...objectStoreOptions['objectStore.region'],
    field: 'spec.backup.region',
    help: 'Region of the backup bucket. Defaults to objectStore.region.',
  },
  'backup.pathStyle': {
    ...objectStoreOptions['objectStore.pathStyle'],
    field: 'spec.backup.pathStyle',
    help: 'Use path-style URLs for the backup bucket. auto follows objectStore.pathStyle.',
  },
  'backup.credentialsFile': {
    ...objectStoreOptions['objectStore.credentialsFile'],
    field: undefined,
    help: 'Credentials for the backup bucket, in the same format as objectStore.credentialsFile. Defaults to that option.',
  },
  'backup.allowOtherClusters': {
    field: 'spec.backup.allowOtherClusters',
    kind: 'bool',
    default: false,
    help:
      'Form a new, empty cluster even if backup.url contains another cluster’s backups or cannot be read. Restarts ' +
      'and restores never need it.',
  },
  'backup.intervalMs': {
    field: 'spec.backup.interval',
    kind: 'durationMs',
    default: dayMs,
    min: 0,
    max: 365 * dayMs,
    help: 'Interval between scheduled backups. With 0, backups are made only on request.',
  },
  'backup.keepMs': {
    field: 'spec.backup.keep',
    kind: 'durationMs',
    default: 30 * dayMs,
    min: 1000,
    max: 10 * 365 * dayMs,
    help: 'How long a backup is kept. The newest one is always kept. Deleted data remains in backups for this long.',
  },
  'backup.verifyIntervalMs': {
    field: 'spec.backup.verifyInterval',
    kind: 'durationMs',
    default: 7 * dayMs,
    min: 0,
    max: 365 * dayMs,
    help: 'Interval between scheduled verifications of the newest backup. With 0, backups are verified only on request.',
  },
  'backup.verifyRows': {
    field: 'spec.backup.verifyRows',
    kind: 'bool',
    default: false,
    help: 'Decode every row of every chunk in scheduled verifications, which takes much longer than comparing checksums. Use the same value on all nodes.',
  },
} as const satisfies NodeOptionTable;

type StoreOptions = Nested<Values<typeof objectStoreOptions>>['objectStore'];

/**
 * Returns the settings with which `store`'s options reach `url`. The endpoint and credentials of one storage service
 * are never used for another.
 */
function settingsFor(url: string, store: StoreOptions): StoreOptions {
  const service = bucketServiceOf(store.url);
  return service === undefined || service === bucketServiceOf(url)
    ? { ...store, url }
    : { url, endpoint: '', region: '', pathStyle: 'auto', credentialsFile: '' };
}

/** Returns the settings for the backups in `url`. Unset options default to their `objectStore.*` counterparts. */
export function backupStoreSettings(
  config: Readonly<Record<'backup' | 'objectStore', StoreOptions>>,
  url = config.backup.url,
): StoreOptions & { readonly isBackupStore: true } {
  const backup = settingsFor(url, config.backup);
  const objectStore = settingsFor(url, config.objectStore);
  return {
    isBackupStore: true,
    url,
    endpoint: backup.endpoint || objectStore.endpoint,
    region: backup.region || objectStore.region,
    pathStyle: backup.pathStyle === 'auto' ? objectStore.pathStyle : backup.pathStyle,
    credentialsFile: backup.credentialsFile || objectStore.credentialsFile,
  };
}
