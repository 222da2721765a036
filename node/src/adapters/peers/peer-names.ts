// SPDX-License-Identifier: Apache-2.0
// Restricts the peer port to certificates with certain names, because their CA may also sign those of other services.
// A certificate that is valid for a member's address is accepted too, because this node already trusts it as a server.
// Only a new member therefore needs a listed name, and the regions of a cluster need not list each other.
import type { PeerCertificate } from 'node:tls';
import { ServerInterceptingCall, status } from '@grpc/grpc-js';
import type { ServerInterceptor } from '@grpc/grpc-js';

/** @param memberAddresses returns the current `host:port` of each member */
export function requireNames(
  allowedNames: readonly string[],
  memberAddresses: () => readonly string[],
): ServerInterceptor {
  const allowed = new Set(allowedNames.map((name) => name.toLowerCase()));
  const isAllowed = (names: readonly string[]): boolean =>
    names.some((name) => allowed.has(name) || allowed.has(wildcardOf(name))) ||
    memberAddresses()
      .map((address) => address.replace(/:\d+$/, '').toLowerCase())
      .some((host) => names.includes(host) || names.includes(wildcardOf(host)));
  return (_method, call) =>
    new ServerInterceptingCall(call, {
      start: (next) =>
        next({
          onReceiveMetadata: (metadata, proceed) => {
            if (isAllowed(namesOf(call.getAuthContext().sslPeerCertificate))) return proceed(metadata);
            const details =
              'the certificate of the caller has none of the names in tls.peer.allowedNames, ' +
              'which spec.region.peerNames extends on Kubernetes';
            call.sendStatus({ code: status.PERMISSION_DENIED, details });
          },
        }),
    });
}

function wildcardOf(name: string): string {
  return name.replace(/^[^.]+/, '*');
}

/** Node.js quotes a name that contains a comma, and escapes the comma, so one name cannot pose as two. */
function namesOf(certificate: PeerCertificate | undefined): readonly string[] {
  const entries = certificate?.subjectaltname?.split(', ') ?? [];
  return entries.filter((entry) => entry.startsWith('DNS:')).map((entry) => entry.slice('DNS:'.length).toLowerCase());
}
