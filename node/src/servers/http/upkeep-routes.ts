// SPDX-License-Identifier: Apache-2.0
// Defines the HTTP routes that start a garbage collection or a scrub of the object store, and show its progress.
import type { ShardCollection, ShardScrub, MaintenanceJob, MaintenanceRequest } from '../../ports/chunk-maintenance.ts';
import type { MaintenanceService } from '../../services/admin/maintenance-service.ts';
import { Fields } from './fields.ts';
import type { Route } from './route.ts';
import type { SchemaName } from './schemas/schemas.ts';
import { formatTimestamp } from './timestamp.ts';

/**
 * Jobs that clean up and check chunks in the object store. A node runs one at a time, for all shards of the cluster.
 */
export function upkeepRoutes(maintenance: MaintenanceService): readonly Route[] {
  return [
    startRoute(maintenance, {
      verb: 'gc',
      id: 'collectChunks',
      summary: 'Delete objects that are no longer in use',
      schema: 'CollectOrder',
      option: 'dryRun',
      requestOf: (dryRun) => ({ kind: 'gc', dryRun }),
    }),
    startRoute(maintenance, {
      verb: 'scrub',
      id: 'scrubChunks',
      summary: 'Check every chunk in the object store, and repair missing and damaged ones',
      schema: 'ScrubOrder',
      option: 'repair',
      requestOf: (repair) => ({ kind: 'scrub', repair }),
    }),
    {
      method: 'GET',
      path: '/api/v1/admin/chunks/job',
      scope: 'admin',
      operation: {
        id: 'getChunkJob',
        tag: 'admin',
        summary: 'Read the progress of the job on this node, or the result of its last one',
        success: { status: 200, description: 'The job.', schema: 'UpkeepJob' },
        problems: ['notFound', 'preconditionFailed'],
      },
      handle: async () => ({ status: 200, body: jobJson(await maintenance.job()) }),
    },
  ];
}

interface StartSpec {
  readonly verb: string;
  readonly id: string;
  readonly summary: string;
  readonly schema: SchemaName;
  readonly option: string;
  readonly requestOf: (option: boolean) => MaintenanceRequest;
}

function startRoute(
  maintenance: MaintenanceService,
  { verb, id, summary, schema, option, requestOf }: StartSpec,
): Route {
  return {
    method: 'POST',
    path: `/api/v1/admin/chunks:${verb}`,
    scope: 'admin',
    operation: {
      id,
      tag: 'admin',
      summary,
      description: 'Starts a job on the node that is asked; a node runs one at a time.',
      request: schema,
      success: {
        status: 202,
        description: 'The job has started; read it to learn when it has ended.',
        schema: 'UpkeepJob',
      },
      problems: ['conflict', 'preconditionFailed', 'invalid', 'tooLarge', 'unsupportedMediaType'],
    },
    handle: async (request) => {
      const isOn = new Fields(await request.json(), [option]).optionalBoolean(option) ?? false;
      return { status: 202, body: jobJson(await maintenance.start(requestOf(isOn))) };
    },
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
