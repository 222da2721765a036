// SPDX-License-Identifier: Apache-2.0
// Sends a request to the leader of the meta group.
import { assert } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { AdminRequest, AdminResponse } from '../../ports/admin.ts';
import type { CallOptions, Shards } from '../../ports/shards.ts';
import type { WriteOptions } from './dependencies.ts';
import { trackedWrite } from './request-writes.ts';

/** @throws ServiceError conflict, unavailable or timeout */
async function callAdmin(
  shards: Pick<Shards, 'admin'>,
  request: AdminRequest,
  { deadlineMs }: CallOptions,
): Promise<AdminResponse> {
  const response = await shards.admin(request, { deadlineMs });
  if (response.type === 'refused') throw new ServiceError('conflict', response.message);
  if (response.type === 'unavailable' || response.type === 'timeout')
    throw new ServiceError(response.type, response.message);
  return response;
}

/** Returns the cluster map with a linearizable read, because this node's map may be stale. @throws ServiceError */
export async function readMap(shards: Pick<Shards, 'admin'>, options: CallOptions): Promise<ClusterMap> {
  const response = await callAdmin(shards, { type: 'readMap' }, options);
  assert(response.type === 'map', 'reading the map returns a map');
  return response.map;
}

/** Changes the cluster map on behalf of a caller. @throws ServiceError conflict, unavailable or timeout */
export async function changeMap(
  shards: Pick<Shards, 'admin'>,
  request: AdminRequest,
  options: WriteOptions,
): Promise<void> {
  const { actor } = options;
  await trackedWrite(actor, async () => callAdmin(shards, { ...request, actor: actor?.name }, options));
}
