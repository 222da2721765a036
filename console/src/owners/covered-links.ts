// SPDX-License-Identifier: Apache-2.0
import { teamNameOf } from '@shortlink/client/team-names.gen.ts';
import { useOwnerNames } from '../state/owner-names.ts';
import { session } from '../state/session.ts';

/** Names the links that a screen covers, as in "the matching links of Team sales". Undefined stands for all owners. */
export function useCoveredLinks(owner: string | undefined, isFiltered = false): string {
  const nameOf = useOwnerNames();
  const links = isFiltered ? 'matching links' : 'links';
  if (owner === undefined) return isFiltered ? `the ${links}` : 'all links';
  const isOwn = owner === session.value.user?.creatorId && teamNameOf(owner) === undefined;
  return isOwn ? `your ${links}` : `the ${links} of ${nameOf(owner)}`;
}
