// SPDX-License-Identifier: Apache-2.0
// Builds and compares room permissions. The value of every room permission is a glob pattern, so wildcard characters in
// literal room names are escaped. This distinguishes the room named `a*`, which a grant for `a?` covers, from the
// pattern `a*` in a subscription or delegated token, which that grant must not cover.
import type { Permission } from '@shortlink/api/permissions.ts';
import { matchesGlob } from '@shortlink/common/data/glob.ts';
import type { SubscribeRequest } from '../../ports/rooms.ts';
import { roomLimits } from '../../services/data/rooms/room-limits.ts';

/** The part of a pattern before its first wildcard. */
const literalStart = /^(?:[^*?[\\]|\\.)*/s;

export function roomPermission(action: 'read' | 'write', room: string): Permission {
  return { action, item: 'room', value: room.replaceAll(/[*?[\\]/g, '\\$&') };
}

export function subscriptionPermissions({ rooms, patterns }: SubscribeRequest): readonly Permission[] {
  return [
    ...rooms.map((room) => roomPermission('read', room)),
    ...patterns.map((value): Permission => ({ action: 'read', item: 'room', value })),
  ];
}

/**
 * Returns true if `granted` matches every room that `required` matches. The check is conservative: for unusual pairs of
 * patterns, it may return false even though `granted` covers `required`.
 */
export function coversRooms(granted: string, required: string): boolean {
  if (granted === required) return true;
  // Skip the quadratic-time match for a value longer than any valid escaped room name.
  if (required.length > 2 * roomLimits.nameMaxBytes) return granted === '*';
  const start = literalStart.exec(required)?.[0] ?? '';
  const literal = start.replaceAll(/\\(.)/gs, '$1');
  if (start === required) return matchesGlob(granted, literal);
  return granted === `${literalStart.exec(granted)?.[0]}*` && matchesGlob(granted, literal);
}
