// SPDX-License-Identifier: Apache-2.0
import { segmentOf } from './paths.ts';
import { randomId } from './random-id.ts';
import type { Transport } from './transport.ts';

export interface Link {
  readonly code: string;
  readonly url: string;
  readonly creatorId: string;
  readonly createdAt: string;
  readonly updatedAt: string;
  readonly expiresAt: string | null;
  readonly disabled: boolean;
  readonly revision: number;
}

export interface NewLink {
  readonly url: string;
  /** Generated if omitted. */
  readonly code?: string;
  readonly codeLength?: number;
  readonly expiresAt?: string;
  readonly creatorId?: string;
}

export interface LinkChanges {
  readonly url?: string;
  /** Null removes the expiry. */
  readonly expiresAt?: string | null;
  readonly disabled?: boolean;
}

/** Makes a write conditional on the current revision. */
export interface IfRevision {
  readonly ifRevision?: number;
}

export class Links {
  readonly #transport: Transport;

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  async create(link: NewLink): Promise<Link> {
    return this.#ask('POST', '', link);
  }

  async get(code: string): Promise<Link> {
    return this.#ask('GET', pathOf(code));
  }

  async update(code: string, changes: LinkChanges, condition: IfRevision = {}): Promise<Link> {
    return this.#ask('PATCH', pathOf(code), changes, condition);
  }

  async delete(code: string, condition: IfRevision = {}): Promise<void> {
    const headers = { ...mutationHeaders(), ...conditionHeaders(condition) };
    await this.#transport.ask({ method: 'DELETE', path: `/api/v1/links${pathOf(code)}`, headers });
  }

  /** Lists a creator's links in creation order. */
  async *list(creatorId: string): AsyncGenerator<Link> {
    let cursor: string | null = null;
    do {
      const query = new URLSearchParams({ creatorId, ...(cursor === null ? {} : { cursor }) });
      const page: { readonly links: readonly Link[]; readonly cursor: string | null } = await this.#ask(
        'GET',
        `?${query}`,
      );
      yield* page.links;
      cursor = page.cursor;
    } while (cursor !== null);
  }

  async #ask<T>(method: string, path: string, body?: object, condition: IfRevision = {}): Promise<T> {
    const headers =
      body === undefined
        ? {}
        : { 'content-type': 'application/json', ...mutationHeaders(), ...conditionHeaders(condition) };
    const text = body === undefined ? {} : { body: JSON.stringify(body) };
    const response = await this.#transport.ask({ method, path: `/api/v1/links${path}`, headers, ...text });
    return (await response.json()) as T;
  }
}

function pathOf(code: string): string {
  return `/${code.split('/').map(segmentOf).join('/')}`;
}

/** Returns a new idempotency key, which makes a request safe to retry. */
export function mutationHeaders(): Record<string, string> {
  return { 'idempotency-key': randomId() };
}

export function conditionHeaders({ ifRevision }: IfRevision): Record<string, string> {
  return ifRevision === undefined ? {} : { 'if-match': `"${ifRevision}"` };
}
