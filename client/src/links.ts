// SPDX-License-Identifier: Apache-2.0
import type * as Api from './api.gen.ts';

export type Link = Api.Link;
export type LinkChanges = Api.LinkChanges;

export interface NewLink extends Api.NewLink {
  readonly expiresAt?: string;
}

/** Makes a write conditional on the current revision. */
export interface IfRevision {
  readonly ifRevision?: number;
}

export class Links {
  readonly #api: Api.Methods;

  constructor(api: Api.Methods) {
    this.#api = api;
  }

  async create(link: NewLink): Promise<Link> {
    return this.#api.createLink({ body: link });
  }

  async get(code: string): Promise<Link> {
    return this.#api.getLink({ code });
  }

  async update(code: string, changes: LinkChanges, { ifRevision }: IfRevision = {}): Promise<Link> {
    return this.#api.updateLink({ code, body: changes, ifRevision });
  }

  async delete(code: string, { ifRevision }: IfRevision = {}): Promise<void> {
    await this.#api.deleteLink({ code, ifRevision });
  }

  /** Lists a creator's links in creation order. */
  async *list(creatorId: string): AsyncGenerator<Link> {
    let cursor: string | undefined;
    do {
      const page = await this.#api.listLinks({ creatorId, cursor });
      yield* page.links;
      cursor = page.cursor ?? undefined;
    } while (cursor !== undefined);
  }
}
