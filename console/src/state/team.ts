// SPDX-License-Identifier: Apache-2.0
// Tracks the team for which the console acts. Each tab keeps its own selection, and a new tab starts with the one that
// the same person made last in this browser.
import type { Api } from '@shortlink/client';
import { recall, remember } from './storage.ts';
import { Store } from './store.ts';

export const team = new Store<string | undefined>(undefined);

/** Returns an empty string if the member chose to act for themselves, and undefined if they have not chosen. */
export function recallTeam(memberId: string): string | undefined {
  return recall(`team-${memberId}`, 'sessionStorage') ?? recall(`team-${memberId}`);
}

export function rememberTeam(memberId: string, scope: 'tab' | 'browser'): void {
  remember(`team-${memberId}`, team.value ?? '', 'sessionStorage');
  if (scope === 'browser') remember(`team-${memberId}`, team.value ?? '');
}

/** Returns the names of the teams that the caller can select. A team's own key has no choice. */
export function selectableTeams({ teams, memberId }: Api.Teams): readonly string[] {
  return teams.filter(({ isMember, creatorId }) => isMember && creatorId !== memberId).map(({ name }) => name);
}
