// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { callWithin } from '../../../ports/deadline.ts';
import type { ChunkContext } from './chunk-context.ts';

const timeoutMs = 5000;

/** Reads the cluster map linearizably. @throws ServiceError */
export async function readMapNow({ shards, clock }: ChunkContext): Promise<ClusterMap> {
  const response = await shards.admin({ type: 'readMap' }, callWithin(clock, timeoutMs));
  if (response.type === 'map') return response.map;
  throw new ServiceError('unavailable', 'the meta group has no leader at the moment; try again');
}
