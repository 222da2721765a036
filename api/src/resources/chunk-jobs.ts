// SPDX-License-Identifier: Apache-2.0
// Operations that garbage-collect and scrub the object store.
import { z } from 'zod';
import { operation } from '../operation.ts';
import { describedEnum, natural, timestamp } from '../schemas.ts';

const skipped = {
  pending: natural.describe('Unrecorded objects that are kept because they are new or may still be recorded.'),
  foreign: natural.describe('Objects whose names the cluster does not use. They are never touched.'),
};

const collectedObject = z
  .object({
    name: z.string(),
    sizeBytes: natural,
    standing: describedEnum({
      garbage: 'a chunk that is no longer used',
      orphan: 'an object that was never recorded as a chunk and no longer can be',
    }),
    waitsFor: z
      .enum(['age', 'manifest'])
      .nullable()
      .describe(
        'Null: it was, or would be, deleted. age: it was in use recently. manifest: the latest manifest, or one in the retention window, still lists it.',
      ),
  })
  .meta({ id: 'CollectedObject' });

const scrubFinding = z
  .object({
    name: z.string(),
    problem: describedEnum({
      missing: 'a recorded chunk is not in the object store',
      corrupt: 'its content differs from what was recorded',
      extra: 'it is in the object store but no longer used',
      unreadable: 'reading it failed',
    }),
    detail: z.string(),
    repair: describedEnum({
      repaired: 'it was, or is being, uploaded again',
      lost: 'no node or backup has an intact copy',
      failed: 'the repair failed and can be retried',
    }).nullable(),
  })
  .meta({ id: 'ScrubFinding' });

const shardCollection = z
  .object({ shard: natural, objects: z.array(collectedObject), ...skipped, abortedUploads: natural })
  .meta({ id: 'ShardCollection' });

const shardScrub = z
  .object({
    shard: natural,
    checkedObjects: natural,
    checkedBytes: natural,
    findings: z.array(scrubFinding),
    ...skipped,
  })
  .meta({ id: 'ShardScrub' });

const job = z
  .object({
    id: natural.describe('Unique until the node restarts.'),
    kind: z.enum(['gc', 'scrub']),
    option: z.boolean().describe('The value of dryRun for a gc job, or of repair for a scrub job.'),
    state: z.enum(['running', 'done', 'failed']),
    startedAt: timestamp,
    endedAt: timestamp.nullable(),
    message: z.string().nullable().describe('Why the job failed.'),
    progress: z.object({ shards: natural, shardsDone: natural, bytes: natural, bytesDone: natural }),
    collections: z.array(shardCollection).describe('The results of a completed gc job.'),
    scrubs: z.array(shardScrub).describe('The results of a completed scrub job.'),
  })
  .meta({ id: 'UpkeepJob' });

const start = {
  method: 'POST',
  tag: 'admin',
  isEssential: true,
  description: 'Starts a job for all shards on the node that receives the request. A node runs one job at a time.',
  response: { status: 202, description: 'The job has started. Poll it on the same node.', schema: job },
  errors: ['conflict', 'preconditionFailed'],
  access: 'admin',
  isIdempotent: true,
} as const;

export const chunkJobOperations = {
  collectChunks: operation({
    ...start,
    path: '/api/v1/admin/chunks:gc',
    summary: 'Delete unused objects',
    body: z
      .strictObject({ dryRun: z.boolean().optional().describe('Only lists what would be deleted.') })
      .meta({ id: 'CollectOrder' }),
  }),
  scrubChunks: operation({
    ...start,
    path: '/api/v1/admin/chunks:scrub',
    summary: 'Verify every chunk in the object store',
    body: z
      .strictObject({ repair: z.boolean().optional().describe('Repairs missing and corrupt chunks.') })
      .meta({ id: 'ScrubOrder' }),
  }),
  getChunkJob: operation({
    method: 'GET',
    path: '/api/v1/admin/chunks/job',
    tag: 'admin',
    isEssential: true,
    summary: 'Get the current or last job of this node',
    response: { status: 200, description: 'The job.', schema: job },
    errors: ['notFound', 'preconditionFailed'],
    access: 'admin',
  }),
};
