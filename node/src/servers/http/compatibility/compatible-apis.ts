// SPDX-License-Identifier: Apache-2.0
// Serves the APIs of YOURLS and Shlink, so that their clients keep working. Neither calls a service. Each translates its
// request into subrequests to operations of the HTTP API (`exchange.ts`), and translates their responses back, so
// validation, permissions, bans and the audit log are those of the operations.
import type { IncomingMessage } from 'node:http';
import { ServiceError } from '@shortlink/common/errors.ts';
import { mayUseCookies } from '../../shared/cors.ts';
import { HttpError } from '../../shared/error-body.ts';
import { checkHost, checkOrigin } from '../../shared/host-check.ts';
import type { ApiServerOptions } from '../api-server.ts';
import { withCharset } from '../request/json-charset.ts';
import { Exchange } from './exchange.ts';
import { serveShlink } from './serve-shlink.ts';
import { serveYourls } from './serve-yourls.ts';

/** A base URL with a trailing slash leads to a second slash. */
const paths = /^\/+(?:(?<yourls>yourls-api\.php$)|rest\/(?:health$|v[123]\/))/;

/** @param enabled the `api.compatibility` option */
export function compatibleApis(enabled: readonly string[]): NonNullable<ApiServerOptions['compatibility']> {
  return (services, handlers) => (path, served) => {
    const match = paths.exec(path);
    if (match === null) return undefined;
    const name = match.groups?.['yourls'] === undefined ? 'shlink' : 'yourls';
    served.operation = name === 'yourls' ? 'YOURLS' : 'Shlink';
    if (!enabled.includes(name))
      throw new HttpError('noSuchResource', `this API is disabled; add ${name} to the option api.compatibility`);
    if (!services.authenticator.isConfigured) rejectOtherSites(services, served.message);
    const exchange = new Exchange(services, handlers, served);
    return (name === 'yourls' ? serveYourls(exchange) : serveShlink(exchange)).then(withCharset);
  };
}

function rejectOtherSites(services: ApiServerOptions, { headers }: IncomingMessage): void {
  checkHost(services, headers);
  checkOrigin(services, headers);
  // A GET can create a link, and an image on another site sends one without an Origin header.
  if (headers.origin === undefined && !mayUseCookies([], headers))
    throw new ServiceError('forbidden', 'requests from other sites are not allowed; enable authentication');
}
