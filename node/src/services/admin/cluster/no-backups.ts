// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Backups } from '../../../ports/backups.ts';

async function reject(): Promise<never> {
  throw new ServiceError(
    'preconditionFailed',
    'this cluster has no backups, because backups require an object store: set objectStore.url and backup.url',
  );
}

/** The `Backups` implementation for a node without an object store. It rejects every call. */
export const noBackups: Backups = {
  status: reject,
  list: reject,
  listAbandoned: reject,
  submit: reject,
  keepHistory: reject,
};
