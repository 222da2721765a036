// SPDX-License-Identifier: Apache-2.0
// Describes with whom the user shares presets and the QR code design. The server enforces permissions.
import { teamNameOf } from '@shortlink/client/team-names.gen.ts';
import { canEdit, session } from '../state/session.ts';

/** The team that the console acts for. */
export function sharingTeam(): string | undefined {
  return teamNameOf(session.value.user?.creatorId);
}

export function canShare(): boolean {
  const role = session.value.user?.role;
  return role === 'admin' || role === 'editor' || (canEdit() && sharingTeam() !== undefined);
}

export function audienceOf(team: string | undefined): string {
  return team === undefined ? 'everyone' : `team ${team}`;
}
