// SPDX-License-Identifier: Apache-2.0
// Operations that list, split and merge shards.
import { reshardingEventKinds } from '@shortlink/common/admin/shard-listing.ts';
import { limits } from '@shortlink/common/limits.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import { natural, positive } from '../schemas.ts';

const shardId = natural.meta({ minimum: 1 });
const reshardingId = positive.describe('Identifies the split or merge. It is also the ID of the first new shard.');
const keyText = 'Quoted if it is text, and otherwise in hexadecimal.';

const usage = z
  .object({
    hotBytes: natural,
    chunkBytes: natural,
    writesPerSecond: natural.describe('The average over balancing.windowMs, or since the leader was elected.'),
    bytesPerSecond: natural,
    hotKeys: z
      .array(z.object({ key: z.string().describe(keyText), percent: natural }).meta({ id: 'HotKey' }))
      .describe('Up to three routing keys that each receive at least 5 % of the writes, estimated from a sample.'),
    medianKey: z.string().optional().describe(`The key that divides recent writes evenly. ${keyText}`),
  })
  .meta({ id: 'ShardUsage' });

const shardSummary = z
  .object({
    id: positive,
    range: z.string().describe('The key range, for display. The cluster status has the exact bounds.'),
    leader: z
      .string()
      .optional()
      .describe('The name of the leader’s node. Absent, like usage, if no leader responded.'),
    usage: usage.optional(),
  })
  .meta({ id: 'ShardSummary' });

const resharding = z
  .object({
    id: reshardingId,
    description: z.string(),
    isAutomatic: z.boolean(),
    phase: z.string().optional().describe('copying, catchingUp or switching. Absent if the shards did not respond.'),
    percent: natural.optional().describe('An estimate of the progress.'),
    remainingSeconds: natural
      .optional()
      .describe('Extrapolated from the rate so far. Absent at the start, near the end and while stalled.'),
    waitingFor: z.string().optional().describe('The nodes or the object store that a stalled operation needs.'),
  })
  .meta({ id: 'Resharding' });

const event = z
  .object({ id: positive, reshardingId, kind: z.enum(reshardingEventKinds), message: z.string() })
  .meta({ id: 'ReshardingEvent' });

const listing = z
  .object({
    shards: z.array(shardSummary).describe('Sorted by key range.'),
    resharding: resharding.optional().describe('The running split or merge.'),
    events: z.array(event).describe('Recent splits and merges, oldest first.'),
  })
  .meta({ id: 'ShardListing' });

const begin = {
  method: 'POST',
  tag: 'admin',
  isEssential: true,
  parameters: { id: shardId.describe('The shard ID.') },
  response: {
    status: 202,
    description: 'The operation is running. List the shards to follow it.',
    schema: z.object({ id: reshardingId }).meta({ id: 'ReshardingStarted' }),
  },
  errors: ['preconditionFailed'],
  access: 'admin',
  isIdempotent: true,
} as const;

export const shardOperations = {
  listShards: operation({
    method: 'GET',
    path: '/api/v1/admin/shards',
    tag: 'admin',
    isEssential: true,
    summary: 'List shards with their size and load',
    response: { status: 200, description: 'The shards, and the running split or merge.', schema: listing },
    access: 'admin',
  }),
  splitShard: operation({
    ...begin,
    path: '/api/v1/admin/shards/{id}:split',
    summary: 'Split a shard',
    description: 'Watches of the shard’s keys reset when the split completes.',
    body: z
      .strictObject({
        atHex: z
          .string()
          .max(2 * limits.kvKeyMaxBytes)
          .regex(/^([0-9a-fA-F]{2})+$/, 'must be a sequence of hexadecimal bytes')
          .optional()
          .describe(
            'The first routing key of the upper shard. By default, the key that divides the data evenly, or the middle of the range if there are too few keys to sample.',
          ),
        force: z.boolean().optional().describe('Split even between keys that batches may use together.'),
      })
      .meta({ id: 'Split' }),
  }),
  mergeShards: operation({
    ...begin,
    path: '/api/v1/admin/shards/{id}:merge',
    summary: 'Merge two adjacent shards',
    description: 'Watches of the shards’ keys reset when the merge completes.',
    body: z.strictObject({ withShard: shardId }).meta({ id: 'Merge' }),
  }),
  cancelResharding: operation({
    method: 'POST',
    path: '/api/v1/admin/shards:cancel',
    tag: 'admin',
    isEssential: true,
    summary: 'Cancel the running split or merge',
    response: { status: 202, description: 'The operation is abandoned, and the existing shards continue to serve.' },
    errors: ['preconditionFailed'],
    access: 'admin',
  }),
};
