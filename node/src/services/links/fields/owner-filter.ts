// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { teamNameOf } from '@shortlink/common/people/team-names.ts';
import type { OwnerRestriction } from './link-fields.ts';

/**
 * Returns the owner whose links a query covers, or undefined for all owners.
 * @throws ServiceError forbidden if the query names an owner that the caller may not read
 */
export function ownerFilter(creatorId: string | undefined, { ifCreator }: OwnerRestriction): string | undefined {
  if (creatorId === undefined || ifCreator === undefined || creatorId === ifCreator) return creatorId ?? ifCreator;
  const team = teamNameOf(creatorId);
  const advice = team === undefined ? '' : `; if you belong to that team, select it (--team ${team})`;
  throw new ServiceError('forbidden', `you can read only the links of ${ifCreator}${advice}`, { field: 'creatorId' });
}
