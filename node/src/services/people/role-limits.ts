// SPDX-License-Identifier: Apache-2.0
// Limits a key to what two roles both allow.
import { includesRole } from '@shortlink/common/people/included-roles.ts';
import { roles } from '@shortlink/common/people/roles.ts';
import type { Role } from '@shortlink/common/people/roles.ts';

/** Returns the highest role that both include. Without one, they still share `readOwnGrant`. */
export function commonRole(a: Role, b: Role): Role | undefined {
  return roles.findLast((role) => includesRole(a, role) && includesRole(b, role));
}

export function readOwnGrant(creatorId: string): string {
  return `read owner=${encodeURIComponent(creatorId)}`;
}
