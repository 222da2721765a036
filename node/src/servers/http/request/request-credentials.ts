// SPDX-License-Identifier: Apache-2.0
import type { IncomingMessage } from 'node:http';
import { TLSSocket } from 'node:tls';
import { teamHeader } from '@shortlink/common/people/team-names.ts';
import { selectedTeam } from '../../auth/credentials.ts';
import type { Credentials } from '../../auth/credentials.ts';
import { isFromOtherHost } from '../../shared/cors.ts';

/**
 * Collects the credentials of a request. `allowsPages` is true if CORS lets a page from another origin send this
 * request.
 */
export function credentialsOf(
  { socket, headers }: Pick<IncomingMessage, 'socket' | 'headers'>,
  authorization: string | undefined,
  allowsPages = true,
): Credentials {
  // Ignore the client certificate if a page from another host sent the request. Chromium presents the certificate for
  // any page, even if CORS disallows credentials.
  const isPage = allowsPages && isFromOtherHost(headers);
  const hasClientCertificate = !isPage && socket instanceof TLSSocket && socket.authorized;
  return { authorization, hasClientCertificate, team: selectedTeam(headers[teamHeader]) };
}
