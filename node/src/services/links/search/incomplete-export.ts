// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';

/** The error of an export that would lack links. It is permanent if the size limit of the index is the cause. */
export function incompleteExport(truncated: boolean | undefined, alternative: string): ServiceError {
  return truncated === true
    ? new ServiceError(
        'preconditionFailed',
        `the cluster has more links than search.maxLinks, so the export could lack some; raise that option, or ${alternative}`,
        { reason: 'indexTruncated' },
      )
    : new ServiceError(
        'unavailable',
        `the search index is incomplete, so the export could lack links; try again later, or ${alternative}`,
      );
}
