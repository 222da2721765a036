// SPDX-License-Identifier: Apache-2.0
// Restricts the peer port to certificates with certain names, because their CA may also sign those of other services.
import type { PeerCertificate } from 'node:tls';
import { ServerInterceptingCall, status } from '@grpc/grpc-js';
import type { ServerInterceptor } from '@grpc/grpc-js';

export function requireNames(allowedNames: readonly string[]): ServerInterceptor {
  const allowed = new Set(allowedNames.map((name) => name.toLowerCase()));
  const isAllowed = (name: string): boolean => allowed.has(name) || allowed.has(name.replace(/^[^.]+/, '*'));
  return (_method, call) =>
    new ServerInterceptingCall(call, {
      start: (next) =>
        next({
          onReceiveMetadata: (metadata, proceed) => {
            if (namesOf(call.getAuthContext().sslPeerCertificate).some(isAllowed)) return proceed(metadata);
            const details = 'the certificate of the caller has none of the names in tls.peer.allowedNames';
            call.sendStatus({ code: status.PERMISSION_DENIED, details });
          },
        }),
    });
}

/** Node.js quotes a name that contains a comma, and escapes the comma, so one name cannot pose as two. */
function namesOf(certificate: PeerCertificate | undefined): readonly string[] {
  const entries = certificate?.subjectaltname?.split(', ') ?? [];
  return entries.filter((entry) => entry.startsWith('DNS:')).map((entry) => entry.slice('DNS:'.length).toLowerCase());
}
