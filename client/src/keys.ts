// SPDX-License-Identifier: Apache-2.0
import type { AckOption } from './api-route.ts';
import type { Methods } from './api.gen.ts';
import { change } from './changes.ts';
import type { Written } from './changes.ts';
import { isNotFound } from './errors.ts';
import type { IfRevision } from './links.ts';
import { cursorPagesOf } from './pages.ts';
import { isDotSegment } from './paths.ts';

export interface Key {
  readonly key: string;
  /** Absent if the value is not valid UTF-8; see `valueBase64`. */
  readonly value?: string;
  readonly valueBase64?: string;
  readonly revision: number;
  readonly createRevision: number;
  readonly version: number;
}

/** The key-value store. The keys `.` and `..` cannot appear in a URL path, so they are sent in the query or body. */
export class Keys {
  readonly #api: Methods;

  constructor(api: Methods) {
    this.#api = api;
  }

  /** Returns undefined if the key does not exist. */
  async get(key: string): Promise<Key | undefined> {
    if (isDotSegment(key)) {
      const [first] = (await this.#api.listKeys({ prefix: key, limit: 1 })).keys;
      return first?.key === key ? { ...first, key } : undefined;
    }
    try {
      return (await this.#api.getKey({ key })) as Key;
    } catch (error) {
      if (isNotFound(error)) return undefined;
      throw error;
    }
  }

  /** `ifRevision: 0`: the key must not exist. */
  async set(key: string, value: string, { ack, ...condition }: IfRevision & AckOption = {}): Promise<Written> {
    if (isDotSegment(key)) return (await change(this.#api, [{ putKey: { ...condition, key, value } }], ack)).results[0];
    const { ifRevision } = condition;
    return this.#api.putKey({ key, body: { value }, ack, ...(ifRevision === 0 ? { ifAbsent: true } : { ifRevision }) });
  }

  async delete(key: string, { ack, ...condition }: IfRevision & AckOption = {}): Promise<Written> {
    if (isDotSegment(key)) return (await change(this.#api, [{ deleteKey: { ...condition, key } }], ack)).results[0];
    return this.#api.deleteKey({ key, ifRevision: condition.ifRevision, ack });
  }

  /** Lists all keys with a prefix, in byte order. */
  async *list(prefix = ''): AsyncGenerator<Key> {
    for await (const page of cursorPagesOf(async (cursor) => this.#api.listKeys({ prefix, cursor })))
      yield* page.keys as readonly Key[];
  }
}
