// SPDX-License-Identifier: Apache-2.0
// Decides which certificates may call the peer port, because their CA may also sign those of other services.
// A certificate that is valid for a member's address is accepted, because this node already trusts it as a server.
// Only a new member therefore needs a listed name, and the regions of a cluster need not list each other.
// Without a list, so is every certificate of a CA that this product generated, because such a CA signs only nodes.
import { hash, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { checkServerIdentity } from 'node:tls';
import type { PeerCertificate } from 'node:tls';
import { ServerInterceptingCall, status } from '@grpc/grpc-js';
import type { ServerInterceptor } from '@grpc/grpc-js';
import { parseHostPort } from '@shortlink/common/config/host-port.ts';
import type { PeerCertificates } from './peer-certificates.ts';

const pemCertificate = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g;
/** The public key of a generated CA is an uncompressed P-256 point, which ends its DER encoding. */
const pointBytes = 65;

/** @param memberAddresses returns the current `host:port` of each member */
export function requireNames(
  certificates: PeerCertificates,
  allowedNames: readonly string[],
  memberAddresses: () => readonly string[],
): ServerInterceptor {
  const isAllowed = (caller: PeerCertificate): boolean => {
    const hosts = memberAddresses().flatMap((address) => parseHostPort(address)?.host ?? []);
    if (hosts.some((host) => checkServerIdentity(host, caller) === undefined)) return true;
    if (allowedNames.length > 0) return allowedNames.some((name) => hasName(caller, name));
    return hasGeneratedIssuer(caller, certificates.current.ca);
  };
  return (_method, call) =>
    new ServerInterceptingCall(call, {
      start: (next) =>
        next({
          onReceiveMetadata: (metadata, proceed) => {
            const caller = call.getAuthContext().sslPeerCertificate;
            if (caller !== undefined && isAllowed(caller)) return proceed(metadata);
            const details =
              'the certificate of the caller is not valid for the address of any member; to admit a new or moved ' +
              'node, add its name to tls.peer.allowedNames on the members, or to spec.region.peerNames on Kubernetes';
            call.sendStatus({ code: status.PERMISSION_DENIED, details });
          },
        }),
    });
}

/** Node.js quotes a name that contains a comma, and escapes the comma, so one name cannot pose as two. */
function hasName({ raw, subjectaltname = '' }: PeerCertificate, allowed: string): boolean {
  if (isIP(allowed) !== 0) return new X509Certificate(raw).checkIP(allowed) !== undefined;
  const names = subjectaltname.toLowerCase().split(', ');
  const wildcards = names.map((name) => name.replace(/^dns:[^.]+/, 'dns:*'));
  return [...names, ...wildcards].includes(`dns:${allowed.toLowerCase()}`);
}

/** The file can contain CAs of both kinds, as during a rotation, so the signature decides. */
function hasGeneratedIssuer({ raw }: PeerCertificate, authorities: Buffer): boolean {
  const caller = new X509Certificate(raw);
  return (authorities.toString().match(pemCertificate) ?? [])
    .map((pem) => new X509Certificate(pem))
    .some((authority) => isGenerated(authority) && caller.verify(authority.publicKey));
}

/** `nodePki` ends the name of each CA with the first digits of its key identifier. */
function isGenerated({ subject, publicKey }: X509Certificate): boolean {
  const point = publicKey.export({ type: 'spki', format: 'der' }).subarray(-pointBytes);
  return subject.endsWith(` CA ${hash('sha1', point).slice(0, 8)}`);
}
