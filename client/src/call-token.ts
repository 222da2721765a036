// SPDX-License-Identifier: Apache-2.0
// Gets the token for each attempt of a call, and decides whether a new one may mend a failure.
import { isFinal, ShortlinkError } from './errors.ts';

/** `refused`: a token of this function that a node has just answered with 401. */
export type TokenSource = string | ((refused?: string) => string | Promise<string>);

/** A 401 may pass: the node that signed the token was removed, or the one that is asked does not know the keys yet. */
const maxRenewals = 5;

export class CallToken {
  readonly #source: TokenSource | undefined;
  #last: string | undefined;
  /** Until there is a new token. */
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

  /** A node has taken the token. */
  accepted(): void {
    this.#renewals = 0;
  }

  /** Takes the failure of an attempt. @throws what ends the call, when it is pointless to ask again */
  failed(error: unknown): void {
    if (typeof this.#source === 'function' && error instanceof ShortlinkError && error.status === 401)
      this.#refusal = error;
    else if (isFinal(error)) throw error;
    // A renewal that fails counts too: who has lost the right may get no token at all.
    if (this.#refusal !== undefined && ++this.#renewals > maxRenewals) throw this.#refusal;
  }
}
