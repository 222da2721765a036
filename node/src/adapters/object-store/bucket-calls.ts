// SPDX-License-Identifier: Apache-2.0
// Applies timeouts and a concurrency limit to the calls to a storage service, converts their errors, and maps object
// names to keys under the prefix in `objectStore.url`.
import { checkObjectName } from '@shortlink/common/admin/object-name.ts';
import { InvariantError } from '@shortlink/common/assert.ts';
import { ObjectStoreError } from '../../ports/object-store.ts';
import { Slots } from '../system/slots.ts';
import { systemTimers } from '../system/system-timers.ts';
import { reasonOf } from './call-failure.ts';
import type { CallFailure, Meaning } from './call-failure.ts';

const maxConnections = 50;

/** A call's timeout, and its description for error messages. */
export interface BucketCall {
  readonly what: string;
  readonly timeoutMs: number;
  /** The permission that the call requires, by the service's name for it. */
  readonly permission?: string;
}

export interface BucketSettings {
  /** Prepended to every object name, followed by `/`. May be empty. */
  readonly prefix: string;
  /** If true, errors name the `backup.*` options instead of `objectStore.*`. */
  readonly isBackupStore?: boolean | undefined;
}

export interface ServiceErrors<F extends CallFailure> {
  readonly failureOf: (error: unknown) => F;
  readonly meaningOf: (failure: F, call: BucketCall) => Meaning;
  /** Appended to the message of every failure. */
  readonly note?: string | undefined;
}

/** Makes calls to one bucket. Each call's deadline also covers fetching a token and reading the response body. */
export class BucketCalls<F extends CallFailure = CallFailure> {
  readonly #errors: ServiceErrors<F>;
  readonly #keyPrefix: string;
  readonly #where: string;
  readonly #optionPrefix: string;
  readonly #connections = new Slots(maxConnections);
  readonly #running = new Set<AbortController>();
  #isClosed = false;

  constructor(bucketUrl: string, { prefix, isBackupStore }: BucketSettings, errors: ServiceErrors<F>) {
    this.#errors = errors;
    this.#keyPrefix = prefix === '' ? '' : `${prefix}/`;
    this.#where = `${bucketUrl}/${this.#keyPrefix}`;
    this.#optionPrefix = isBackupStore === true ? 'backup.' : 'objectStore.';
  }

  /** `name` may also be a name prefix. */
  keyOf(name: string): string {
    return this.#keyPrefix + name;
  }

  /** Returns undefined for keys outside the prefix, and for invalid names, which another program must have created. */
  nameOf(key: string | undefined): string | undefined {
    if (key?.startsWith(this.#keyPrefix) !== true) return undefined;
    const name = key.slice(this.#keyPrefix.length);
    return checkObjectName(name) === undefined ? name : undefined;
  }

  /**
   * Runs a call once a connection is free, and aborts it at its deadline. `expected` can convert an expected failure,
   * such as a missing key, into a return value.
   * @throws ObjectStoreError
   */
  async run<T, E = never>(
    call: BucketCall,
    send: (signal: AbortSignal) => Promise<T>,
    expected: (failure: F) => E | undefined = () => undefined,
  ): Promise<T | E> {
    const { timeoutMs } = call;
    const deadline = new AbortController();
    const { signal } = deadline;
    const cancel = systemTimers.after(timeoutMs, () => deadline.abort());
    if (!(await this.#connections.take(signal))) {
      const reason = `not sent within ${timeoutMs} ms: ${maxConnections} other object store requests are still pending`;
      throw this.error(call, reason, { kind: 'timeout' });
    }
    this.#running.add(deadline);
    try {
      if (this.#isClosed) deadline.abort();
      return await untilAborted(signal, send);
    } catch (error) {
      if (error instanceof InvariantError) throw error;
      if (this.#isClosed) throw this.error(call, 'the object store is closed', { kind: 'unavailable' });
      if (signal.aborted)
        throw this.error(call, `timed out after ${timeoutMs} ms; the outcome is unknown`, { kind: 'timeout' });
      if (error instanceof ObjectStoreError) throw error;
      const failure = this.#errors.failureOf(error);
      const value = expected(failure);
      if (value !== undefined) return value;
      // The SDK's error is not attached as the cause, because it holds the request with its credentials and body.
      throw this.error(call, reasonOf(failure), this.#errors.meaningOf(failure, call));
    } finally {
      cancel();
      this.#running.delete(deadline);
      this.#connections.release();
    }
  }

  error({ what }: BucketCall, reason: string, { kind, advice }: Meaning): ObjectStoreError {
    const parts = [reason, advice?.replaceAll('objectStore.', this.#optionPrefix), this.#errors.note];
    const text = parts.filter((part) => part !== undefined).join('; ');
    return new ObjectStoreError(kind, `${what} in ${this.#where}: ${text}`);
  }

  close(): void {
    this.#isClosed = true;
    for (const call of this.#running) call.abort();
  }
}

/** Rejects as soon as the signal is aborted. SDKs ignore the signal while they wait for a token. */
async function untilAborted<T>(signal: AbortSignal, send: (signal: AbortSignal) => Promise<T>): Promise<T> {
  signal.throwIfAborted();
  return new Promise((resolve, reject) => {
    signal.addEventListener('abort', () => reject(new Error('aborted')));
    send(signal).then(resolve, reject);
  });
}
