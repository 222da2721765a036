// SPDX-License-Identifier: Apache-2.0
// Runs `shortlink object-store check`, which needs no running node.
import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseObjectStoreUrl } from '@shortlink/common/admin/object-store-url.ts';
import { FileObjectStore } from '../adapters/object-store/file-store.ts';
import type { ObjectStoreSettings } from '../adapters/object-store/open-object-store.ts';
import { SystemRandom } from '../adapters/system/system-random.ts';
import { checkObjectStore } from '../services/admin/object-store-check/check-object-store.ts';
import type { CheckOptions, StoreReport } from '../services/admin/object-store-check/check-object-store.ts';
import { openRetryingStore } from '../threads/shared/open-retrying-store.ts';

/**
 * Opens the configured object store, checks it and closes it.
 * @throws ObjectStoreError if the store cannot be used at all
 */
export async function checkObjectStoreAt(settings: ObjectStoreSettings, options: CheckOptions): Promise<StoreReport> {
  const location = parseObjectStoreUrl(settings.url);
  if ('problem' in location || location.kind !== 'file' || (await FileObjectStore.isAt(location.folder)))
    return check(settings, options);
  // The directory may be the empty mount point of a running cluster's store, so the check must not turn it into a store.
  const scratch = join(location.folder, `.check-${randomUUID()}`);
  try {
    return await check({ ...settings, url: pathToFileURL(scratch).href }, options);
  } finally {
    await rm(scratch, { recursive: true, force: true }).catch(() => undefined);
  }
}

async function check(settings: ObjectStoreSettings, options: CheckOptions): Promise<StoreReport> {
  const store = await openRetryingStore(settings);
  try {
    return await checkObjectStore(store, new SystemRandom(), options);
  } finally {
    await store.close();
  }
}
