// SPDX-License-Identifier: Apache-2.0
// Serves the APIs of YOURLS and Shlink, so that their clients keep working. Neither calls a service. Each translates its
// request into subrequests to operations of the HTTP API (`exchange.ts`), and translates their responses back, so
// validation, permissions, bans and the audit log are those of the operations.
import type { IncomingMessage, ServerResponse } from 'node:http';
import { ServiceError } from '@shortlink/common/errors.ts';
import { mayUseCookies } from '../../shared/cors.ts';
import { checkHost, checkOrigin } from '../../shared/host-check.ts';
import { HttpError } from '../error-body.ts';
import type { ApiResponse } from '../invoke.ts';
import { Exchange } from './exchange.ts';
import type { ApiHandlers, CompatibilityServices } from './exchange.ts';
import { FormReader } from './form-reader.ts';
import { serveShlink } from './serve-shlink.ts';
import { serveYourls } from './serve-yourls.ts';

/** A base URL with a trailing slash leads to a second slash. */
const paths = /^\/+(?:(?<yourls>yourls-api\.php$)|rest\/(?:health$|v[23]\/))/;

export function isCompatibilityPath(path: string): boolean {
  return paths.test(path);
}

export class CompatibleApis {
  readonly #services: CompatibilityServices;
  readonly #handlers: ApiHandlers;
  readonly #forms: FormReader;

  constructor(services: CompatibilityServices, handlers: ApiHandlers) {
    this.#services = services;
    this.#handlers = handlers;
    this.#forms = new FormReader(services.memory);
  }

  /** @throws HttpError noSuchResource if the API is disabled, ServiceError forbidden */
  async serve(path: string, message: IncomingMessage, response: ServerResponse): Promise<ApiResponse> {
    const { compatibility = [], authenticator } = this.#services;
    const name = paths.exec(path)?.groups?.['yourls'] === undefined ? 'shlink' : 'yourls';
    if (!compatibility.includes(name))
      throw new HttpError('noSuchResource', `this API is disabled; add ${name} to the option api.compatibility`);
    if (!authenticator.isConfigured) this.#rejectOtherSites(message);
    const exchange = new Exchange(this.#services, this.#handlers, message, response);
    return name === 'yourls' ? serveYourls(exchange, this.#forms) : serveShlink(exchange);
  }

  #rejectOtherSites({ headers }: IncomingMessage): void {
    checkHost(this.#services, headers);
    checkOrigin(this.#services, headers);
    // A GET can create a link, and an image on another site sends one without an Origin header.
    if (headers.origin === undefined && !mayUseCookies([], headers))
      throw new ServiceError('forbidden', 'requests from other sites are not allowed; enable authentication');
  }
}
