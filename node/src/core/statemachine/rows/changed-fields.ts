// SPDX-License-Identifier: Apache-2.0
import { apiNameOf, linkAttributeNames } from '@shortlink/common/link-attributes.ts';
import type { Link } from './link.ts';

/** Returns the API names of the fields in which two versions of a link differ. */
export function changedFields(link: Link, before = link): string[] {
  const differs = (field: keyof Link): boolean => JSON.stringify(link[field]) !== JSON.stringify(before[field]);
  return [
    ...(['url', 'creatorId', 'expiresAtMs', 'disabled'] as const)
      .filter(differs)
      .map((field) => (field === 'expiresAtMs' ? 'expiresAt' : field)),
    ...new Set(linkAttributeNames.filter((field) => field !== 'origin' && differs(field)).map(apiNameOf)),
  ];
}
