// SPDX-License-Identifier: Apache-2.0
// Implements shard uploads and the chunk listing.
import type { chunkOperations } from '@shortlink/api/resources/chunks.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import type { ChunkObject, ChunkRecord } from '../../../core/lifecycle/types.ts';
import type { GenerationStatus } from '../../../services/admin/cluster/chunk-page.ts';
import type { ChunkService, PublishedChunks, Upload } from '../../../services/admin/cluster/chunks.ts';
import { problemOfError } from '../../shared/error-body.ts';
import type { Handlers } from '../request/handler.ts';

export function chunkHandlers(chunks: ChunkService): Handlers<typeof chunkOperations> {
  return {
    uploadShard: async ({ id }, { options }) => uploadJson(await chunks.upload(id, options)),
    uploadShards: async (_input, { options }) => ({
      results: (await chunks.uploadAll(options)).map((outcome) =>
        outcome.kind === 'failed'
          ? { shard: outcome.shard, error: problemOfError(outcome.error) }
          : uploadJson(outcome),
      ),
    }),
    listChunks: async (query, { options }) => {
      const page = await chunks.list(query, options);
      return { shards: page.shards.map(shardJson), cursor: page.cursor ?? null, nextCursor: page.cursor };
    },
  };
}

function uploadJson(upload: Upload) {
  const sealedGeneration = upload.kind === 'sealed' ? upload.generation : null;
  return { shard: upload.shard, sealedGeneration, waitForGeneration: upload.waitFor ?? null };
}

function shardJson({ shard, chunkSetVersion, isPublished, generations, totals, garbage, chunks }: PublishedChunks) {
  const oldest = garbage.reduce((min, { unlinkedAtMs }) => Math.min(min, unlinkedAtMs), Infinity);
  return {
    shard,
    chunkSetVersion,
    isPublished,
    generations: generations.map(generationJson),
    chunkCount: totals.chunks,
    chunkRows: totals.rows,
    chunkBytes: totals.bytes,
    garbageCount: garbage.length,
    oldestGarbageAt: garbage.length === 0 ? null : formatTimestamp(oldest),
    chunks: chunks.map(chunkJson),
  };
}

function generationJson({ id, state, rows, bytes, startedAtMs, record, waits }: GenerationStatus) {
  return {
    id,
    state,
    rows,
    bytes,
    startedAt: rows === 0 ? null : formatTimestamp(startedAtMs),
    sealedAt: record === undefined ? null : formatTimestamp(record.sealedAtMs),
    votes: (record?.votes ?? []).map(({ replica, digest }) => ({ replicaId: replica, digest })),
    object: record?.object === undefined ? null : objectJson(record.object),
    isReadBack: record?.readback !== undefined,
    holders: record?.holders ?? [],
    waitsFor: waits.map(({ step, missing }) => ({ step, missing })),
  };
}

function chunkJson({ object, firstGeneration, lastGeneration, level, addedVersion, holders }: ChunkRecord) {
  return { object: objectJson(object), firstGeneration, lastGeneration, level, addedVersion, holders };
}

function objectJson({ name, sizeBytes, rows, contentDigest, minRevision, maxRevision }: ChunkObject) {
  return { name, sizeBytes, rows, contentDigest, minRevision, maxRevision };
}
