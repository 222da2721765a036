// SPDX-License-Identifier: Apache-2.0
// Compares roles, which are only partially ordered.
import { roles } from '@shortlink/common/roles.ts';
import type { Role } from '@shortlink/common/roles.ts';

/** The roles whose permissions each role includes. */
const includedRoles: Readonly<Record<Role, readonly Role[]>> = {
  viewer: ['viewer'],
  member: ['member'],
  contributor: ['viewer', 'member', 'contributor'],
  editor: ['viewer', 'member', 'contributor', 'editor'],
  auditor: ['viewer', 'auditor'],
  admin: roles,
};

export function includesRole(role: Role, other: Role): boolean {
  return includedRoles[role].includes(other);
}

/** Returns the highest role that both include. Without one, they still share `readOwnGrant`. */
export function commonRole(a: Role, b: Role): Role | undefined {
  return roles.findLast((role) => includesRole(a, role) && includesRole(b, role));
}

export function readOwnGrant(creatorId: string): string {
  return `read owner=${encodeURIComponent(creatorId)}`;
}
