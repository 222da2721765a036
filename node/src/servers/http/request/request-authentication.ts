// SPDX-License-Identifier: Apache-2.0
import type { Authenticator } from '../../auth/authenticator.ts';
import type { Credentials } from '../../auth/credentials.ts';
import type { Principal } from '../../auth/principals.ts';

/** Authenticates one HTTP request. A request with a body is authenticated before and after the body is read. */
export class RequestAuthentication {
  readonly #authenticator: Authenticator;
  readonly #credentials: Credentials;
  #principal: Principal | undefined;

  constructor(authenticator: Authenticator, credentials: Credentials) {
    this.#authenticator = authenticator;
    this.#credentials = credentials;
  }

  /** The caller, once `authenticate` has succeeded. */
  get principal(): Principal | undefined {
    return this.#principal;
  }

  /** Loads the records that `authenticate` needs. Returns undefined if it needs none. @throws ServiceError unavailable */
  load(): Promise<void> | undefined {
    return this.#authenticator.load(this.#credentials);
  }

  /** Only the first call counts towards the rate limit. @throws ServiceError unauthenticated or rateLimited */
  authenticate(): Principal {
    const principal = this.#authenticator.principalOf(this.#credentials);
    if (principal === undefined) throw this.#authenticator.rejectionOf(this.#credentials);
    const excess = this.#principal === undefined ? this.#authenticator.charge(this.#credentials) : undefined;
    if (excess !== undefined) throw excess;
    this.#principal = principal;
    return principal;
  }
}
