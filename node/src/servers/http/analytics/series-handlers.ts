// SPDX-License-Identifier: Apache-2.0
// Implements the operations on counters and time series.
import type { seriesOperations } from '@shortlink/api/resources/series.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import type { SeriesService } from '../../../services/data/series/series.ts';
import type { Handlers } from '../request/handler.ts';

export function seriesHandlers(service: SeriesService): Handlers<typeof seriesOperations> {
  return {
    addToSeries: async ({ series, body: { sums, time, wait } }, { options }) => ({
      state: await service.add(series, { sums: Object.entries(sums), atMs: time, wait }, options),
    }),
    getSeries: async ({ series, resolution, from, to }, { options }) => {
      const values = await service.read(series, { resolution, fromMs: from, toMs: to }, options);
      const buckets = values.buckets.map(({ startMs, sums }) => ({
        start: formatTimestamp(startMs),
        sums: Object.fromEntries(sums),
      }));
      return {
        name: series,
        totals: Object.fromEntries(values.totals),
        buckets: resolution && buckets,
        keepSeconds: (values.retentionMs ?? 0) / 1000,
        partial: values.partial !== undefined,
        partialReason: values.partial,
      };
    },
    configureSeries: async ({ series, body }, { options }) => {
      await service.setRetention(series, body.keepSeconds, options);
      return body;
    },
  };
}
