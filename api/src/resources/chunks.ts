// SPDX-License-Identifier: Apache-2.0
// Operations that upload shards to the object store and list the resulting chunks.
import { limits } from '@shortlink/common/limits.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import {
  bothCursors,
  cursor,
  describedEnum,
  natural,
  nodeId,
  pageLimit,
  positive,
  problem,
  timestamp,
} from '../schemas.ts';

const digest = z.string().meta({ pattern: '^[0-9a-f]{64}$' });
const holders = z.array(nodeId).describe('Nodes that have reported a copy.');
const shardId = natural.meta({ minimum: 1 });

const chunkObject = z
  .object({
    name: z.string().describe('The object name, relative to objectStore.url.'),
    sizeBytes: natural,
    rows: natural.describe('Rows of all kinds. A link has its own row and one in the creator index.'),
    contentDigest: digest,
    minRevision: natural,
    maxRevision: natural,
  })
  .meta({ id: 'ChunkObject' });

const generationWait = z
  .object({
    step: describedEnum({
      votes: 'digests from a quorum of replicas',
      export: 'the upload to the object store',
      readback: 'verification of the uploaded object',
      placement: 'selection of the nodes that keep copies',
      holders: 'copies on nodes',
      older: 'retirement of older generations',
      retire: 'deletion of its rows from the nodes',
    }),
    missing: positive.describe('How many are outstanding.'),
  })
  .meta({ id: 'GenerationWait' });

const generation = z
  .object({
    id: natural,
    state: z.enum(['active', 'sealed', 'exported', 'placed']),
    rows: natural.describe('Links and keys, including tombstones.'),
    bytes: natural,
    startedAt: timestamp.nullable().describe('The time of its first row.'),
    sealedAt: timestamp.nullable().describe('Null while it is active.'),
    votes: z.array(z.object({ replicaId: natural, digest }).meta({ id: 'DigestVote' })),
    object: chunkObject.nullable(),
    isReadBack: z.boolean().describe('Whether the object was read back and verified.'),
    holders,
    waitsFor: z.array(generationWait),
  })
  .meta({ id: 'Generation' });

const chunk = z
  .object({
    object: chunkObject,
    firstGeneration: natural,
    lastGeneration: natural,
    level: natural.describe('How many times its oldest row has been merged.'),
    addedVersion: natural.describe('The chunk set version that added it.'),
    holders,
  })
  .meta({ id: 'Chunk' });

const shardChunks = z
  .object({
    shard: natural,
    chunkSetVersion: natural,
    isPublished: z
      .boolean()
      .describe('Whether the object store has the manifests that a restore needs to find all retired generations.'),
    generations: z.array(generation).describe('Newest first; the first is the active generation.'),
    chunkCount: natural,
    chunkRows: natural,
    chunkBytes: natural,
    garbageCount: natural.describe('Unused objects that may not have been deleted yet.'),
    oldestGarbageAt: timestamp.nullable(),
    chunks: z.array(chunk).describe('The chunks on this page, ordered by name.'),
  })
  .meta({ id: 'ShardChunks' });

const upload = z
  .object({
    shard: natural,
    sealedGeneration: positive.nullable().describe('Null if there was nothing new to seal.'),
    waitForGeneration: positive
      .nullable()
      .describe(
        'Once this generation is retired, all earlier writes are in chunks. Null if they already are. They can be restored once the chunk list also shows isPublished.',
      ),
  })
  .meta({ id: 'Upload' });

const sealed = { status: 202, description: 'Sealed. The upload continues in the background.' };

export const chunkOperations = {
  uploadShard: operation({
    method: 'POST',
    path: '/api/v1/admin/shards/{id}:upload',
    tag: 'admin',
    isEssential: true,
    summary: 'Upload a shard to the object store',
    parameters: { id: shardId.describe('The shard ID.') },
    response: { ...sealed, schema: upload },
    errors: ['preconditionFailed', 'notFound'],
    access: 'admin',
    isIdempotent: true,
  }),
  uploadShards: operation({
    method: 'POST',
    path: '/api/v1/admin/shards:upload',
    tag: 'admin',
    isEssential: true,
    summary: 'Upload all shards to the object store',
    description: 'Each shard succeeds or fails independently.',
    response: {
      ...sealed,
      schema: z
        .object({ results: z.array(z.union([upload, z.object({ shard: natural, error: problem })])) })
        .meta({ id: 'Uploads' }),
    },
    errors: ['preconditionFailed'],
    access: 'admin',
    isIdempotent: true,
  }),
  listChunks: operation({
    method: 'GET',
    path: '/api/v1/chunks',
    tag: 'admin',
    summary: 'List chunks and pending generations',
    parameters: {
      shard: shardId.optional().describe('Returns only this shard.'),
      limit: pageLimit(0, limits.listMaxLinks).describe('Maximum number of chunks; 0 returns only generations.'),
      cursor,
    },
    response: {
      status: 200,
      description: 'A page of chunks, grouped by shard in key order. A shard may continue on the next page.',
      schema: z.object({ shards: z.array(shardChunks), ...bothCursors }).meta({ id: 'ChunkPage' }),
    },
    errors: ['notFound'],
    access: 'admin',
  }),
};
