// SPDX-License-Identifier: Apache-2.0
// Supplies the token for each attempt of a call, and decides whether to renew it after a failure.
import { isFinal, ShortlinkError } from './errors.ts';

/** A token, or a function that returns one. Its argument is the previous token if a node rejected it with 401. */
export type TokenSource = string | ((refused?: string) => string | Promise<string>);

/** A 401 can be temporary: the signing node was removed, or the receiving node does not have the keys yet. */
const maxRenewals = 5;

export class CallToken {
  readonly #source: TokenSource | undefined;
  #last: string | undefined;
  /** The last 401, kept until a new token is obtained. */
  #refusal: ShortlinkError | undefined;
  #renewals = 0;

  constructor(source: TokenSource | undefined) {
    this.#source = source;
  }

  async get(): Promise<string | undefined> {
    if (typeof this.#source !== 'function') return this.#source;
    this.#last = await this.#source(this.#refusal === undefined ? undefined : this.#last);
    this.#refusal = undefined;
    return this.#last;
  }

  /** Records that a node accepted the token. */
  accepted(): void {
    this.#renewals = 0;
  }

  /** Records a failed attempt. @throws the error that ends the call, if it is not retryable */
  failed(error: unknown): void {
    if (typeof this.#source === 'function' && error instanceof ShortlinkError && error.status === 401)
      this.#refusal = error;
    else if (isFinal(error)) throw error;
    // Failed renewals count too, because a user who has lost access may not get a token at all.
    if (this.#refusal !== undefined && ++this.#renewals > maxRenewals) throw this.#refusal;
  }
}
