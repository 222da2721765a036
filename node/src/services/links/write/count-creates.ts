// SPDX-License-Identifier: Apache-2.0
// Counts creates for their service level objective. The API servers count single creates and failed batches, because
// those can fail before they reach a service, as when a key cannot be checked without a quorum. The links of a batch or a
// stream are counted here, because they can fail inside a successful response.
import { errorKinds } from '@shortlink/common/errors.ts';
import type { MetricsSink } from '../../../telemetry/sink.ts';
import type { CreateMany } from './create-many.ts';

export function countingRows(createMany: CreateMany, metrics: MetricsSink | undefined): CreateMany {
  if (metrics === undefined) return createMany;
  return async (requests, options, settle) =>
    createMany(requests, options, (index, row) => {
      const outcome = row.ok ? 'ok' : errorKinds[row.error.kind].http < 500 ? 'clientError' : 'serverError';
      metrics.add('shortlink_node_link_creates_total', 1, { outcome });
      settle(index, row);
    });
}
