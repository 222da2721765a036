// SPDX-License-Identifier: Apache-2.0
import { apiNameOf, linkAttributeNames } from '@shortlink/common/links/link-attributes.ts';
import type { Link } from './link.ts';

const reportedAttributes = linkAttributeNames.filter(
  (name) => !['origin', 'importMark', 'confirmChoice'].includes(name),
);

/** Returns the API names of the fields in which two versions of a link differ. */
export function changedFields(link: Link, before = link): string[] {
  const differs = (field: keyof Link): boolean => JSON.stringify(link[field]) !== JSON.stringify(before[field]);
  return [
    ...(['url', 'creatorId', 'expiresAtMs', 'disabled'] as const)
      .filter(differs)
      .map((field) => (field === 'expiresAtMs' ? 'expiresAt' : field)),
    ...new Set(reportedAttributes.filter(differs).map(apiNameOf)),
  ];
}
