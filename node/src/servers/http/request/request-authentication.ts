// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Authenticator } from '../../auth/authenticator.ts';
import { missingToken } from '../../auth/authorization.ts';
import type { Credentials } from '../../auth/credentials.ts';
import type { Principal } from '../../auth/principals.ts';

/** Authenticates one HTTP request. A request with a body is authenticated before and after the body is read. */
export class RequestAuthentication {
  readonly #authenticator: Authenticator;
  readonly #credentials: Credentials;
  readonly #keyGraceDays: number | undefined;
  #principal: Principal | undefined;

  /** @param keyGraceDays how long a personal key outlives its user's last sign-in; undefined without single sign-on */
  constructor(authenticator: Authenticator, credentials: Credentials, keyGraceDays: number | undefined) {
    this.#authenticator = authenticator;
    this.#credentials = credentials;
    this.#keyGraceDays = keyGraceDays;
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
    if (principal === undefined) throw this.#invalidCredentials();
    const excess = this.#principal === undefined ? this.#authenticator.charge(this.#credentials) : undefined;
    if (excess !== undefined) throw excess;
    this.#principal = principal;
    return principal;
  }

  #invalidCredentials(): ServiceError {
    const days = this.#keyGraceDays;
    if (days === undefined || this.#credentials.authorization?.includes('slk_') !== true) return missingToken();
    const hint = `a personal key also stops working ${days} days after your last sign-in to the console, or when you leave its team, and any key of yours stops while you have no role`;
    return new ServiceError('unauthenticated', `the key is invalid, expired or revoked; ${hint}`);
  }
}
