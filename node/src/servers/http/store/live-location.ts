// SPDX-License-Identifier: Apache-2.0
// Finds the URL at which a client of the HTTP API can reach the live port.
import { HttpError } from '../../shared/error-body.ts';
import { isHttps, publicOrigin } from '../../shared/public-url.ts';
import type { RequestHead } from '../../shared/public-url.ts';

export interface LiveTarget {
  readonly port: number;
  readonly isTls: boolean;
  /** The `live.publicUrl` option. It takes precedence over the port. */
  readonly publicUrl?: string | undefined;
}

/**
 * Returns the base URL of the live port, without a trailing slash.
 * @throws HttpError noSuchResource if this node has no live port, or if an HTTPS client would be sent to plain HTTP
 */
export function liveLocation(live: LiveTarget | undefined, request: RequestHead): string {
  if (live === undefined)
    throw new HttpError(
      'noSuchResource',
      'watches, streams and rooms are not enabled on this node; set live.address or live.tlsAddress',
    );
  // Use the host name from the request, because different clients reach a node under different names.
  const host = URL.parse(publicOrigin(request) ?? '')?.hostname ?? 'localhost';
  const base = live.publicUrl ?? `${live.isTls ? 'https' : 'http'}://${host}:${live.port}`;
  if (isHttps(request) && !base.startsWith('https:'))
    throw new HttpError(
      'noSuchResource',
      `watches and streams are served on port ${live.port} without TLS; route /api/v1/watch and /streams/ to that port in your proxy, or set live.publicUrl to an HTTPS URL`,
    );
  return base.replace(/\/+$/, '');
}
