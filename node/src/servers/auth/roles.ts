// SPDX-License-Identifier: Apache-2.0
// Maps roles to permissions. The `admin` role is a scope; the other roles are predefined lists of grants.
import { read, write } from '@shortlink/api/permissions.ts';
import type { Permission } from '@shortlink/api/permissions.ts';
import type { Role } from '@shortlink/common/people/roles.ts';
import type { ApiKey, NewApiKey } from '../../core/access/stored-key.ts';
import { apiKeyPrefix } from '../../services/people/api-keys.ts';
import { parseGrant } from './grants.ts';
import { limitedPrincipal, scopedPrincipal, unforgedIdentity } from './principals.ts';
import type { Principal } from './principals.ts';

const presets: Readonly<Record<Exclude<Role, 'admin'>, (creatorId: string) => readonly Permission[]>> = {
  viewer: () => [read('links', 'all')],
  member: (creatorId) => [read('owner', creatorId), write('owner', creatorId)],
  contributor: (creatorId) => [read('links', 'all'), write('owner', creatorId)],
  editor: () => [read('links', 'all'), write('links', 'all')],
  auditor: () => [read('links', 'all')],
};

export function principalOfApiKey({
  id,
  name,
  role,
  grants = [],
  creatorId,
  expiresAtMs = Infinity,
  requestsPerMinute,
}: NewApiKey & Pick<ApiKey, 'id'>): Principal {
  const identity = unforgedIdentity({ id: `${apiKeyPrefix}${id}`, name });
  if (role === 'admin') return { ...scopedPrincipal(identity, 'admin'), creatorId, expiresAtMs, requestsPerMinute };
  const permissions = role === 'custom' ? grants.flatMap((grant) => parseGrant(grant) ?? []) : presets[role](creatorId);
  const isAuditor = role === 'auditor';
  return { ...limitedPrincipal(identity, permissions), isAuditor, creatorId, expiresAtMs, requestsPerMinute };
}

/** Returns the most privileged role whose permissions the principal has. */
export function roleOf({ scope, isAuditor, writeOwner = '', may }: Principal): Role | 'custom' {
  if (scope === 'admin') return 'admin';
  if (isAuditor === true) return 'auditor';
  return (
    (['editor', 'contributor', 'member', 'viewer'] as const).find((role) => presets[role](writeOwner).every(may)) ??
    'custom'
  );
}
