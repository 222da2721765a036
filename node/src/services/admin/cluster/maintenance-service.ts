// SPDX-License-Identifier: Apache-2.0
// Handles admin requests to garbage-collect or scrub the object store.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ChunkMaintenance, MaintenanceJob, MaintenanceRequest } from '../../../ports/chunk-maintenance.ts';

/** Jobs that clean up and verify the chunks of all shards. A job runs on the node that receives the request. */
export interface MaintenanceService {
  /** Starts a job. @throws ServiceError conflict if a job is running, preconditionFailed without an object store */
  start(request: MaintenanceRequest): Promise<MaintenanceJob>;
  /** Returns this node's running job, or else its last job since startup. @throws ServiceError notFound */
  job(): Promise<MaintenanceJob>;
}

/** `maintenance` is undefined when no object store is configured. */
export function newMaintenanceService(maintenance: ChunkMaintenance | undefined): MaintenanceService {
  const configured = (): ChunkMaintenance => {
    if (maintenance !== undefined) return maintenance;
    throw new ServiceError('preconditionFailed', 'no object store is configured: set objectStore.url');
  };
  return {
    start: async (request) => {
      const job = await configured().start(request);
      if (job !== undefined) return job;
      throw new ServiceError(
        'conflict',
        'a maintenance job is already running on this node; wait for it to finish, or use another node',
      );
    },
    job: async () => {
      const job = await configured().job();
      if (job !== undefined) return job;
      throw new ServiceError('notFound', 'no maintenance job has run on this node since it started');
    },
  };
}
