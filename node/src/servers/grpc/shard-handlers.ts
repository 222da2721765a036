// SPDX-License-Identifier: Apache-2.0
// Implements the gRPC calls that list, split and merge shards.
import { create } from '@bufbuild/protobuf';
import type { ShardSummary } from '@shortlink/common/admin/shard-listing.ts';
import {
  AdminService as AdminContract,
  CancelReshardingResponseSchema,
  ListShardsResponseSchema,
  MergeShardsResponseSchema,
  SplitShardResponseSchema,
} from '@shortlink/proto/admin.ts';
import type { ReshardingService } from '../../services/admin/cluster/resharding.ts';
import type { GrpcContext } from './call-context.ts';
import type { RawHandlers } from './raw-service.ts';
import { unary } from './unary.ts';

type ShardMethod = 'listShards' | 'splitShard' | 'mergeShards' | 'cancelResharding';

export function shardHandlers(
  context: GrpcContext,
  service: ReshardingService,
): Pick<RawHandlers<typeof AdminContract>, ShardMethod> {
  const { method } = AdminContract;
  return {
    listShards: unary(context, method.listShards, async (_request, deadlineMs) => {
      const { shards, resharding, events } = await service.list({ deadlineMs });
      return create(ListShardsResponseSchema, {
        shards: shards.map(summaryMessage),
        resharding,
        events: events.map((event) => ({ ...event, id: BigInt(event.id) })),
      });
    }),
    splitShard: unary(context, method.splitShard, async ({ shardId: shard, at, force }, deadlineMs, actor) =>
      create(SplitShardResponseSchema, {
        reshardingId: await service.split({ shard, at, force }, { deadlineMs, actor }),
      }),
    ),
    mergeShards: unary(context, method.mergeShards, async ({ shardId, withShardId }, deadlineMs, actor) =>
      create(MergeShardsResponseSchema, {
        reshardingId: await service.merge([shardId, withShardId], { deadlineMs, actor }),
      }),
    ),
    cancelResharding: unary(context, method.cancelResharding, async (_request, deadlineMs, actor) => {
      await service.cancel({ deadlineMs, actor });
      return create(CancelReshardingResponseSchema);
    }),
  };
}

function summaryMessage({ usage, ...shard }: ShardSummary) {
  return {
    ...shard,
    usage: usage && {
      hotBytes: BigInt(usage.hotBytes),
      chunkBytes: BigInt(usage.chunkBytes),
      writesPerSecond: BigInt(usage.writesPerSecond),
      bytesPerSecond: BigInt(usage.bytesPerSecond),
      hotKeys: [...usage.hotKeys],
      medianKey: usage.medianKey,
    },
  };
}
