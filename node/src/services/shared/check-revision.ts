// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Revision } from '@shortlink/common/ids.ts';

/** Checks the revision in a condition of a write; undefined means that there is no condition. @throws ServiceError invalid */
export function checkRevision(revision: Revision | undefined, field = 'ifRevision'): void {
  if (revision === undefined || (Number.isSafeInteger(revision) && revision >= 0)) return;
  throw new ServiceError('invalid', 'revision must be a non-negative integer', { field });
}
