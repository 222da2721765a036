// SPDX-License-Identifier: Apache-2.0
import { levelOf } from '../../core/cluster/cluster-map.ts';
import type { ServiceDependencies } from '../shared/dependencies.ts';
import { currentMap } from '../shared/find-shard.ts';

/** From this feature level, records have a person's suspension, an invitation's proof and a SCIM group's members. */
export const peopleLevel = 13;

export function hasPeopleLevel({ shards }: Pick<ServiceDependencies, 'shards'>): boolean {
  return levelOf(currentMap(shards)) >= peopleLevel;
}
