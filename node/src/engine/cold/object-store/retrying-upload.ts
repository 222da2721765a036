// SPDX-License-Identifier: Apache-2.0
import { copyBytes, equalBytes } from '@shortlink/common/bytes.ts';
import type {
  BodyOptions,
  CompleteOutcome,
  ObjectStore,
  ObjectUpload,
  StoreCallOptions,
} from '../../../ports/object-store.ts';
import type { Deadline, Retrier } from './retrier.ts';

export interface StartedUpload {
  readonly name: string;
  readonly partBytes: number;
  readonly upload: ObjectUpload;
  /** The store from which the object is read back. */
  readonly store: ObjectStore;
}

interface WrittenPart {
  readonly length: number;
  readonly digest: Uint8Array;
}

/**
 * Retries the calls of a multipart upload. It keeps a digest of each part, so that it can recognize its own object if
 * the response to `complete` is lost. The outcome `gone` means that no object exists, and the upload must be restarted.
 */
export class RetryingUpload implements ObjectUpload {
  readonly #started: StartedUpload;
  readonly #retrier: Retrier;
  readonly #sha256: (bytes: Uint8Array) => Uint8Array;
  readonly #written = new Map<number, WrittenPart>();

  constructor(started: StartedUpload, retrier: Retrier, sha256: (bytes: Uint8Array) => Uint8Array) {
    this.#started = started;
    this.#retrier = retrier;
    this.#sha256 = sha256;
  }

  async writePart(number: number, body: Uint8Array, { timeoutMs, crc32 }: BodyOptions): Promise<void> {
    const sent = copyBytes(body);
    await this.#retrier.run(this.#retrier.deadline(timeoutMs, sent.length), sent.length, async (attemptMs) =>
      this.#started.upload.writePart(number, sent, { crc32, timeoutMs: attemptMs }),
    );
    this.#written.set(number, { length: sent.length, digest: this.#sha256(sent) });
  }

  async complete({ timeoutMs }: StoreCallOptions): Promise<CompleteOutcome> {
    // Allow time for two transfers. The store may take minutes to join the parts of a large object, and the object is
    // read back if the response is lost.
    const deadline = this.#retrier.deadline(timeoutMs, 2 * this.#size);
    const outcome = await this.#retrier.run(deadline, this.#size, async (attemptMs) =>
      this.#started.upload.complete({ timeoutMs: attemptMs }),
    );
    return outcome === 'created' ? 'created' : this.#checkObject(outcome, deadline);
  }

  async abort({ timeoutMs }: StoreCallOptions): Promise<void> {
    await this.#retrier.run(this.#retrier.deadline(timeoutMs), 0, async (attemptMs) =>
      this.#started.upload.abort({ timeoutMs: attemptMs }),
    );
  }

  get #size(): number {
    return [...this.#written.values()].reduce((sum, part) => sum + part.length, 0);
  }

  async #checkObject(outcome: 'exists' | 'gone', deadline: Deadline): Promise<CompleteOutcome> {
    const { name, store } = this.#started;
    const head = await this.#retrier.run(deadline, 0, async (timeoutMs) => store.head(name, { timeoutMs }));
    if (head === undefined) return outcome;
    return head.size === this.#size && (await this.#isOurs(deadline)) ? 'created' : 'exists';
  }

  /** Compares one part at a time to bound memory. */
  async #isOurs(deadline: Deadline): Promise<boolean> {
    const { name, partBytes, store } = this.#started;
    for (const [number, { length, digest }] of this.#written) {
      const range = { offset: (number - 1) * partBytes, length };
      const found = await this.#retrier.run(deadline, length, async (timeoutMs) =>
        store.getRange(name, range, { timeoutMs }),
      );
      if (found === undefined || !equalBytes(this.#sha256(found), digest)) return false;
    }
    return true;
  }
}
