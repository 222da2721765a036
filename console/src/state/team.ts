// SPDX-License-Identifier: Apache-2.0
// Tracks the team for which the console acts. Each tab keeps its own selection, and a new tab starts with the one that
// the same person made last in this browser.
import type { Api } from '@shortlink/client';
import { recall, remember } from './storage.ts';
import { Store } from './store.ts';

export const team = new Store<string | undefined>(undefined);

/** Whether All links is selected instead of Personal. In both cases, the console acts for the user themselves. */
export const allLinks = new Store(false);

/** The remembered choices that are no team. */
export const choices = { personal: '', allLinks: '*' } as const;

/** Returns the name of a team or one of `choices`, and undefined if the member has not chosen. */
export function recallTeam(memberId: string): string | undefined {
  return recall(`team-${memberId}`, 'sessionStorage') ?? recall(`team-${memberId}`);
}

export function rememberTeam(memberId: string, scope: 'tab' | 'browser'): void {
  const choice = team.value ?? (allLinks.value ? choices.allLinks : choices.personal);
  remember(`team-${memberId}`, choice, 'sessionStorage');
  if (scope === 'browser') remember(`team-${memberId}`, choice);
}

/** Returns the names of the teams that the caller can select. A team's own key has no choice. */
export function selectableTeams({ teams, memberId }: Api.Teams): readonly string[] {
  return teams.filter(({ isMember, creatorId }) => isMember && creatorId !== memberId).map(({ name }) => name);
}
