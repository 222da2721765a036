// SPDX-License-Identifier: Apache-2.0
import { clickEventLevel } from '@shortlink/common/admin/audit-events.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import type { Shards } from '../../../ports/shards.ts';
import { currentMap } from '../../shared/find-shard.ts';

export function hasClickEvents(shards: Shards): boolean {
  return levelOf(currentMap(shards)) >= clickEventLevel;
}

/**
 * Below their level, other nodes may be unable to decode the type of click events, and would ignore a webhook's owner.
 * @throws ServiceError preconditionFailed
 */
export function requireClickEvents(shards: Shards, subject: 'link.clicked' | 'creatorId'): void {
  if (hasClickEvents(shards)) return;
  const message = `${subject} requires feature level ${clickEventLevel}, but the cluster is at level ${levelOf(shards.map())}; upgrade all nodes, and raise the level`;
  throw new ServiceError('preconditionFailed', message);
}
