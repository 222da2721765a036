// SPDX-License-Identifier: Apache-2.0
// Implements the listing, splitting and merging of shards.
import type { shardOperations } from '@shortlink/api/resources/shards.ts';
import { fromHex } from '@shortlink/common/bytes.ts';
import type { ReshardingService } from '../../../services/admin/cluster/resharding.ts';
import type { Handlers } from '../request/handler.ts';

export function shardHandlers(shards: ReshardingService): Handlers<typeof shardOperations> {
  return {
    listShards: async (_input, { options }) => shards.list(options),
    splitShard: async ({ id, body: { atHex, force = false } }, { options }) => {
      const at = atHex === undefined ? undefined : fromHex(atHex.toLowerCase());
      return { id: await shards.split({ shard: id, at, force }, options) };
    },
    mergeShards: async ({ id, body }, { options }) => ({ id: await shards.merge([id, body.withShard], options) }),
    cancelResharding: async (_input, { options }) => shards.cancel(options),
  };
}
