// SPDX-License-Identifier: Apache-2.0
import { change } from './changes.ts';
import type { Written } from './changes.ts';
import { isNotFound } from './errors.ts';
import { conditionHeaders, mutationHeaders } from './links.ts';
import type { IfRevision } from './links.ts';
import { isDotSegment, segmentOf } from './paths.ts';
import type { Transport } from './transport.ts';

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
  readonly #transport: Transport;

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  /** Returns undefined if the key does not exist. */
  async get(key: string): Promise<Key | undefined> {
    if (isDotSegment(key)) {
      const path = `/api/v1/keys?prefix=${key}&limit=1`;
      const { keys } = await this.#json<{ readonly keys: readonly Key[] }>({ method: 'GET', path });
      return keys.find((first) => first.key === key);
    }
    try {
      return await this.#json<Key>({ method: 'GET', path: pathOf(key) });
    } catch (error) {
      if (isNotFound(error)) return undefined;
      throw error;
    }
  }

  /** `ifRevision: 0`: the key must not exist. */
  async set(key: string, value: string, condition: IfRevision = {}): Promise<Written> {
    if (isDotSegment(key))
      return (await change(this.#transport, [{ putKey: { ...condition, key, value } }])).results[0];
    const match = condition.ifRevision === 0 ? { 'if-none-match': '*' } : conditionHeaders(condition);
    const headers = { 'content-type': 'application/json', ...mutationHeaders(), ...match };
    return this.#json({ method: 'PUT', path: pathOf(key), headers, body: JSON.stringify({ value }) });
  }

  async delete(key: string, condition: IfRevision = {}): Promise<Written> {
    if (isDotSegment(key)) return (await change(this.#transport, [{ deleteKey: { ...condition, key } }])).results[0];
    const headers = { ...mutationHeaders(), ...conditionHeaders(condition) };
    return this.#json({ method: 'DELETE', path: pathOf(key), headers });
  }

  /** Lists all keys with a prefix, in byte order. */
  async *list(prefix = ''): AsyncGenerator<Key> {
    let cursor: string | null = null;
    do {
      const query = new URLSearchParams({ prefix, ...(cursor === null ? {} : { cursor }) });
      const page: { readonly keys: readonly Key[]; readonly cursor: string | null } = await this.#json({
        method: 'GET',
        path: `/api/v1/keys?${query}`,
      });
      yield* page.keys;
      cursor = page.cursor;
    } while (cursor !== null);
  }

  async #json<T>(request: Parameters<Transport['ask']>[0]): Promise<T> {
    return (await (await this.#transport.ask(request)).json()) as T;
  }
}

function pathOf(key: string): string {
  return `/api/v1/keys/${segmentOf(key)}`;
}
