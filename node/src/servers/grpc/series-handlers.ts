// SPDX-License-Identifier: Apache-2.0
// Implements the gRPC service for counters and time series (series.v1).
import { create } from '@bufbuild/protobuf';
import { resolutions } from '@shortlink/common/data/series.ts';
import type { Resolution } from '@shortlink/common/data/series.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import {
  AddResponseSchema,
  GetSeriesResponseSchema,
  PartialReason,
  SeriesService as SeriesContract,
  SetRetentionResponseSchema,
} from '@shortlink/proto/series.ts';
import type { Sums } from '../../core/statemachine/rows/series-row.ts';
import type { SeriesService } from '../../services/data/series/series.ts';
import type { GrpcContext } from './call-context.ts';
import type { RawHandlers } from './raw-service.ts';
import { unary } from './unary.ts';
import { millisecondsOf, textOf, timestampOf } from './values.ts';

const partialReasons = {
  none: PartialReason.UNSPECIFIED,
  nodeUnreachable: PartialReason.NODE_UNREACHABLE,
  stale: PartialReason.STALE,
  pendingOnly: PartialReason.PENDING_ONLY,
} as const;

export function seriesHandlers(context: GrpcContext, service: SeriesService): RawHandlers<typeof SeriesContract> {
  const { method } = SeriesContract;
  return {
    add: unary(context, method.add, async ({ series, sums, time, wait, idempotencyKey }, deadlineMs, actor) => {
      const amounts = sums.map(({ name, amount }) => [name, Number(amount)] as const);
      const addition = { sums: amounts, atMs: millisecondsOf(time, 'time'), wait };
      const state = await service.add(series, addition, { deadlineMs, actor, idempotencyKey: textOf(idempotencyKey) });
      return create(AddResponseSchema, { committed: state === 'committed' });
    }),
    getSeries: unary(context, method.getSeries, async ({ series, resolution, from, to }, deadlineMs) => {
      const range = { fromMs: millisecondsOf(from, 'from'), toMs: millisecondsOf(to, 'to') };
      const values = await service.read(series, { ...range, resolution: resolutionOf(resolution) }, { deadlineMs });
      return create(GetSeriesResponseSchema, {
        totals: sumMessages(values.totals),
        buckets: values.buckets.map(({ startMs, sums }) => ({ start: timestampOf(startMs), sums: sumMessages(sums) })),
        keepSeconds: BigInt((values.retentionMs ?? 0) / 1000),
        partial: values.partial !== undefined,
        partialReason: partialReasons[values.partial ?? 'none'],
      });
    }),
    setRetention: unary(context, method.setRetention, async ({ series, keepSeconds }, deadlineMs, actor) => {
      await service.setRetention(series, Number(keepSeconds), { deadlineMs, actor });
      return create(SetRetentionResponseSchema, {});
    }),
  };
}

/** @throws ServiceError invalid */
function resolutionOf(value: number): Resolution | undefined {
  const resolution = resolutions[value - 1];
  if (resolution === undefined && value !== 0)
    throw new ServiceError('invalid', `unknown resolution ${value}`, { field: 'resolution' });
  return resolution;
}

function sumMessages(sums: Sums): { name: string; amount: bigint }[] {
  return [...sums].map(([name, amount]) => ({ name, amount: BigInt(amount) }));
}
