// SPDX-License-Identifier: Apache-2.0
// Starts garbage collection and scrub jobs on the object store, and reports their progress.
import type { chunkJobOperations } from '@shortlink/api/resources/chunk-jobs.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import type { MaintenanceJob, ShardCollection, ShardScrub } from '../../../ports/chunk-maintenance.ts';
import type { MaintenanceService } from '../../../services/admin/cluster/maintenance-service.ts';
import type { Handlers } from '../request/handler.ts';

export function chunkJobHandlers(maintenance: MaintenanceService): Handlers<typeof chunkJobOperations> {
  return {
    collectChunks: async ({ body: { dryRun = false } }) => jobJson(await maintenance.start({ kind: 'gc', dryRun })),
    scrubChunks: async ({ body: { repair = false } }) => jobJson(await maintenance.start({ kind: 'scrub', repair })),
    getChunkJob: async () => jobJson(await maintenance.job()),
  };
}

function jobJson({ id, request, startedAtMs, progress, state }: MaintenanceJob) {
  const report = state.kind === 'done' ? state.report : undefined;
  const { shards, shardsDone, bytes, bytesDone } = progress;
  return {
    id,
    kind: request.kind,
    option: request.kind === 'gc' ? request.dryRun : request.repair,
    state: state.kind,
    startedAt: formatTimestamp(startedAtMs),
    endedAt: state.kind === 'running' ? null : formatTimestamp(state.endedAtMs),
    message: state.kind === 'failed' ? state.message : null,
    progress: { shards, shardsDone, bytes, bytesDone },
    collections: report?.kind === 'gc' ? report.shards.map(collectionJson) : [],
    scrubs: report?.kind === 'scrub' ? report.shards.map(scrubJson) : [],
  };
}

function collectionJson({ shard, objects, pending, foreign, abortedUploads }: ShardCollection) {
  const shown = objects.map(({ name, sizeBytes, standing, wait }) => {
    return { name, sizeBytes, standing, waitsFor: wait ?? null };
  });
  return { shard, objects: shown, pending, foreign, abortedUploads };
}

function scrubJson({ shard, checkedObjects, checkedBytes, findings, pending, foreign }: ShardScrub) {
  const shown = findings.map(({ name, problem, detail, repair }) => {
    return { name, problem, detail, repair: repair ?? null };
  });
  return { shard, checkedObjects, checkedBytes, findings: shown, pending, foreign };
}
