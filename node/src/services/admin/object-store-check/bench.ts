// SPDX-License-Identifier: Apache-2.0
// Shared helpers for the object store checks: unique names, test data and cleanup.
import { equalBytes, toHex } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { ObjectStore, ObjectUpload, StoreCallOptions } from '../../../ports/object-store.ts';
import type { Random } from '../../../ports/random.ts';

/** The result of checking one guarantee. */
export interface Finding {
  readonly isPassed: boolean;
  /** What was tested, or how the guarantee was violated. */
  readonly detail: string;
}

export interface Effort {
  /** The number of times that races and random reads are repeated. */
  readonly rounds: number;
  /** The number of writers that race to create one object. */
  readonly writers: number;
}

/** A safe store may discard an unfinished upload. That is a failed request, which leaves the verdict unknown. */
export function discardedUpload(name: string): ObjectStoreError {
  return new ObjectStoreError('unavailable', `the store discarded an upload of ${name} before it completed`);
}

export function passed(detail: string): Finding {
  return { isPassed: true, detail };
}

export function failed(detail: string): Finding {
  return { isPassed: false, detail };
}

/** Wraps the store under test. It generates unused names and deletes everything that the checks create. */
export class Bench {
  readonly store: ObjectStore;
  readonly effort: Effort;
  readonly call: StoreCallOptions;
  readonly #random: Random;
  readonly #prefix: string;
  readonly #uploads = new Set<ObjectUpload>();
  #names = 0;

  constructor(store: ObjectStore, random: Random, effort: Effort, call: StoreCallOptions) {
    this.store = store;
    this.effort = effort;
    this.call = call;
    this.#random = random;
    this.#prefix = `check-${toHex(random.bytes(8))}`;
  }

  /** Returns a new directory prefix on each call. */
  newDirectory(): string {
    return `${this.#prefix}/${++this.#names}`;
  }

  newName(): string {
    return `${this.newDirectory()}/object`;
  }

  /** Returns unique pseudorandom bytes, so that data from the wrong object or offset is detected. */
  newBody(length: number): Uint8Array {
    const out = new Uint8Array(length);
    out.set(this.#random.bytes(Math.min(length, 16)));
    // The linear congruential generator from Numerical Recipes is random enough here, and fast for large bodies.
    let state = this.#random.int(2 ** 32);
    for (let i = 16; i < length; i++) {
      state = (Math.imul(state, 1_664_525) + 1_013_904_223) | 0;
      out[i] = state >>> 24;
    }
    return out;
  }

  /** Returns a random integer in [0, bound). */
  randomInt(bound: number): number {
    return this.#random.int(bound);
  }

  /** Starts an upload and writes these parts; the caller completes it. */
  async upload(name: string, parts: readonly Uint8Array[]): Promise<ObjectUpload> {
    const partBytes = Math.max(this.store.minPartBytes, parts[0]?.length ?? 0);
    const upload = await this.store.startUpload(name, { ...this.call, partBytes });
    this.#uploads.add(upload);
    for (const [i, part] of parts.entries()) await upload.writePart(i + 1, part, this.call);
    return upload;
  }

  /** Returns whether the object has exactly these bytes. */
  async hasContent(name: string, body: Uint8Array): Promise<boolean> {
    const found = await this.get(name, body.length + 1024);
    return found !== undefined && equalBytes(found, body);
  }

  async get(name: string, maxBytes: number): Promise<Uint8Array | undefined> {
    return this.store.get(name, { ...this.call, maxBytes });
  }

  /** Lists the names in a directory, relative to that directory. */
  async list(directory: string, pageSize: number = limits.objectListMaxNames): Promise<string[]> {
    const names: string[] = [];
    let cursor: string | undefined;
    do {
      const page = await this.store.list({ prefix: `${directory}/`, limit: pageSize, cursor }, this.call);
      names.push(...page.objects.map((object) => object.name.slice(directory.length + 1)));
      cursor = page.nextCursor;
    } while (cursor !== undefined);
    return names;
  }

  /** Removes everything that the check has created. @throws ObjectStoreError */
  async cleanUp(): Promise<void> {
    try {
      for (const upload of this.#uploads) {
        await upload.abort(this.call);
        this.#uploads.delete(upload);
      }
    } finally {
      for (const name of await this.list(this.#prefix)) await this.store.delete(`${this.#prefix}/${name}`, this.call);
    }
  }
}

/** Returns whether the store rejects a call as invalid or corrupt. Other errors are inconclusive and are rethrown. */
export async function isRejected(call: Promise<unknown>): Promise<boolean> {
  try {
    await call;
    return false;
  } catch (error) {
    if (error instanceof ObjectStoreError && (error.kind === 'corrupt' || error.kind === 'invalid')) return true;
    throw error;
  }
}
