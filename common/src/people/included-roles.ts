// SPDX-License-Identifier: Apache-2.0
// Compares roles, which are only partially ordered.
import { roles } from './roles.ts';
import type { Role } from './roles.ts';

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
