// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';

/** The error of a file that would lack links. */
export function incompleteExport(alternative: string): ServiceError {
  return new ServiceError(
    'unavailable',
    `the search index is incomplete, so the export could lack links; try again later, or ${alternative}`,
  );
}
