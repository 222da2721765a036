// SPDX-License-Identifier: Apache-2.0
// The credentials that a client presents, and the static tokens that they are checked against.
import type { Permission, Scope } from '@shortlink/api/permissions.ts';
import { teamPrefix } from '@shortlink/common/people/team-names.ts';

export interface TokenEntry {
  /** A `limited` token has only the permissions in `grants`. */
  readonly scope: Scope | 'limited';
  readonly grants?: readonly Permission[];
  /** The token's SHA-256 hash. */
  readonly hash: Buffer;
  /** Recorded in the Raft log with each write. Long names are truncated. */
  readonly name: string;
  /** Derived from the full name. Signed tokens and sessions refer to it. */
  readonly id: string;
}

export interface Credentials {
  /** The `authorization` header or metadata field. */
  readonly authorization: string | undefined;
  /** Whether the client presented a certificate signed by the configured CA. */
  readonly hasClientCertificate: boolean;
  /** The session cookie of a request that passed the CSRF check. A bearer token takes precedence. */
  readonly session?: string | undefined;
  /** The name of the team for which the request acts. */
  readonly team?: string | undefined;
}

/** Returns undefined for other schemes, such as the Basic credentials that a browser sends to a proxy. */
export function bearerTokenOf(authorization: string | undefined): string | undefined {
  return /^Bearer +(.+)$/i.exec(authorization ?? '')?.[1];
}

/** Returns the team name in a header, which may also hold the team's creator ID. An empty header selects no team. */
export function selectedTeam(header: unknown): string | undefined {
  const text = typeof header === 'string' ? header.trim().toLowerCase() : '';
  if (text === '') return undefined;
  return text.startsWith(teamPrefix) ? text.slice(teamPrefix.length) : text;
}
