// SPDX-License-Identifier: Apache-2.0
// Reconstructs the URL that a client used when a reverse proxy sits in front of the node. Any client can send the
// forwarding headers, so they only shape that client's own response (`Location`, a cookie's `Secure` attribute) and
// must never decide access.
import type { IncomingMessage } from 'node:http';
import { TLSSocket } from 'node:tls';

export interface RequestHead {
  readonly header: (name: string) => string | undefined;
  /** Whether the connection to this node uses TLS. */
  readonly isTls: boolean;
}

export function requestHead({ headers, socket }: Pick<IncomingMessage, 'headers' | 'socket'>): RequestHead {
  return {
    header: (name) => {
      const value = headers[name];
      return Array.isArray(value) ? value.join(', ') : value;
    },
    isTls: socket instanceof TLSSocket,
  };
}

/** Whether the client used HTTPS, either to this node or to a proxy. */
export function isHttps(request: RequestHead): boolean {
  return request.isTls || forwarded(request, 'proto')?.toLowerCase() === 'https';
}

/** Returns an origin such as `https://example.com:8443`, or undefined if the request has no valid host. */
export function publicOrigin(request: RequestHead): string | undefined {
  const host = forwarded(request, 'host') ?? request.header('host') ?? '';
  return URL.parse(`${isHttps(request) ? 'https' : 'http'}://${host}`)?.origin;
}

/** Returns the path prefix that a proxy removed, such as `/shortlink`, or an empty string. */
export function publicPrefix({ header }: RequestHead): string {
  const prefix = firstHop(header('x-forwarded-prefix'));
  if (prefix === undefined) return '';
  return /^((?:\/[\w.~%-]+)*)\/?$/.exec(prefix)?.[1] ?? '';
}

/**
 * Reads the `X-Forwarded-Host` or `X-Forwarded-Proto` header. If that header is missing, reads the corresponding
 * parameter of the `Forwarded` header (RFC 7239).
 */
function forwarded({ header }: RequestHead, name: 'host' | 'proto'): string | undefined {
  const parameter = new RegExp(`(?:^|;) *${name}="?([^";]+)`, 'i');
  return firstHop(header(`x-forwarded-${name}`)) ?? parameter.exec(firstHop(header('forwarded')) ?? '')?.[1];
}

function firstHop(list: string | undefined): string | undefined {
  const first = list?.split(',')[0]?.trim();
  return first === '' ? undefined : first;
}
