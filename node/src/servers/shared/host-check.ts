// SPDX-License-Identifier: Apache-2.0
// Stops DNS rebinding on nodes without authentication. Such a node listens only on loopback, but a malicious site can
// point its own domain at 127.0.0.1 and then call the node as a same-origin page. The page's requests still carry the
// malicious domain in the Host header, which the node checks. IP addresses and localhost cannot be rebound, so they are
// always allowed.
import type { IncomingHttpHeaders } from 'node:http';
import { isIP } from 'node:net';
import { ServiceError } from '@shortlink/common/errors.ts';
import { hostNameOf } from '@shortlink/common/links/host-names.ts';
import { isFromOtherHost, isListedOrigin } from './cors.ts';

export interface HostPolicy {
  /** The `auth.allowedHosts` option. */
  readonly allowedHosts?: readonly string[] | undefined;
  /** The `auth.strictHostCheck` option. If false, `checkHost` accepts every host. */
  readonly strictHostCheck?: boolean | undefined;
  /** The `live.origins` option. Pages from listed origins pass both `checkHost` and `checkOrigin`. */
  readonly origins?: readonly string[] | undefined;
}

/** The latest host that cannot be rebound. Most requests repeat it, and parsing it is slow. */
let safeHost: string | undefined;

/** @throws ServiceError forbidden */
export function checkHost(policy: HostPolicy, { host, origin = '' }: IncomingHttpHeaders): void {
  if (policy.strictHostCheck === false || host === undefined || isListedOrigin(policy.origins ?? [], origin)) return;
  if (host === safeHost) return;
  const name = URL.canParse(`http://${host}`) ? hostNameOf(host) : '';
  const cannotRebind = isIP(name.replace(/^\[|\]$/g, '')) !== 0 || /(?:^|\.)localhost$/.test(name);
  if (cannotRebind) safeHost = host;
  if (cannotRebind || isListed(policy, name)) return;
  const message = `host "${host}" is not allowed; add it to auth.allowedHosts or enable authentication`;
  throw new ServiceError('forbidden', message, { field: 'Host' });
}

/**
 * Rejects requests from other sites' pages, which can send a POST without a CORS preflight. @throws ServiceError
 * forbidden
 */
export function checkOrigin(policy: HostPolicy, headers: IncomingHttpHeaders): void {
  const { origin = '' } = headers;
  if (!isFromOtherHost(headers) || isListedOrigin(policy.origins ?? [], origin)) return;
  // Accept an origin whose host is in `auth.allowedHosts`, because a proxy may have replaced the Host header of a
  // same-origin request.
  if (isListed(policy, URL.parse(origin)?.hostname)) return;
  const message = `origin "${origin}" is not allowed; add its host to auth.allowedHosts or enable authentication`;
  throw new ServiceError('forbidden', message, { field: 'Origin' });
}

function isListed({ allowedHosts = [] }: HostPolicy, name: string | undefined): boolean {
  return allowedHosts.some((allowed) => hostNameOf(allowed) === name);
}
