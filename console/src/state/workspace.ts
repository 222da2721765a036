// SPDX-License-Identifier: Apache-2.0
// The workspace is the owner whose links the lists, statistics and menus cover: the selected team, the user themselves,
// or all owners. The shell renders the screen again when it changes.
import { session } from './session.ts';
import { allLinks, team } from './team.ts';

export function canReadAll(): boolean {
  return session.value.user?.role !== 'member';
}

/** Returns a creator ID, or undefined for All links. */
export function workspaceOwner(): string | undefined {
  return allLinks.value && canReadAll() ? undefined : session.value.user?.creatorId;
}

/** A route can name another owner, or all with an empty `creator`. The node limits the latter to a selected team. */
export function ownerIn(params: URLSearchParams): string | undefined {
  const named = params.get('creator');
  if (named === '' && canReadAll() && team.value === undefined) return undefined;
  return named || workspaceOwner();
}
