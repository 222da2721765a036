// SPDX-License-Identifier: Apache-2.0
/**
 * The roles of API keys and people, in ascending precedence. `auditor` outranks the roles that can write, because
 * auditors usually belong to the groups of other staff too.
 */
export const roles = ['viewer', 'member', 'contributor', 'editor', 'auditor', 'admin'] as const;
export type Role = (typeof roles)[number];

export const rolesHelp =
  'viewer: reads all links. member: manages only its own links. contributor: reads all links and manages its own. editor: manages all links. auditor: reads all links, people, keys and the audit log. admin: full access.';
