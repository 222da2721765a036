// SPDX-License-Identifier: Apache-2.0
import type { AckOption } from './api-route.ts';
import type * as Api from './api.gen.ts';
import { cursorPagesOf, pagesOf } from './pages.ts';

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

  async create(link: NewLink, { ack }: AckOption = {}): Promise<Link> {
    return this.#api.createLink({ body: link, ack });
  }

  async get(code: string): Promise<Link> {
    return this.#api.getLink({ code });
  }

  async update(code: string, changes: LinkChanges, { ifRevision, ack }: IfRevision & AckOption = {}): Promise<Link> {
    return this.#api.updateLink({ code, body: changes, ifRevision, ack });
  }

  async delete(code: string, { ifRevision, ack }: IfRevision & AckOption = {}): Promise<void> {
    await this.#api.deleteLink({ code, ifRevision, ack });
  }

  /** Returns the versions of a live, deleted or expired link, newest first. */
  async history(code: string): Promise<readonly Api.LinkVersion[]> {
    return (await this.#api.linkHistory({ code })).versions;
  }

  /** Restores the version with `revision`. By default, undoes the last change, which may be a deletion. */
  async restore(code: string, { ack, ...options }: Omit<Api.LinkRestore, 'code'> & AckOption = {}): Promise<Link> {
    return this.#api.restoreLink({ body: { code, ...options }, ack });
  }

  /** Assigns a link to another owner, such as `user:ID` or `team:NAME`. It keeps its clicks and history. */
  async transfer(code: string, creatorId: string, { ifRevision, ack }: IfRevision & AckOption = {}): Promise<Link> {
    return this.#api.transferLink({ body: { code, creatorId }, ifRevision, ack });
  }

  /** Permanently erases the clicks of a link. Later visits count again, and used visits stay used. */
  async resetClicks(code: string, { ifRevision, ack }: IfRevision & AckOption = {}): Promise<Link> {
    return this.#api.resetClicks({ body: { code }, ifRevision, ack });
  }

  /** Takes a link down, and rejects changes to it until it is unblocked. Requires an administrator. */
  async block(code: string, { ack }: AckOption = {}): Promise<void> {
    await this.#api.blockLink({ body: { code }, ack });
  }

  async unblock(code: string, { ack }: AckOption = {}): Promise<void> {
    await this.#api.unblockLink({ body: { code }, ack });
  }

  /** Permanently erases a link with its history and clicks. Requires an administrator. */
  async purge(code: string, { ack }: AckOption = {}): Promise<Api.PurgedLink> {
    return this.#api.purgeLink({ body: { code }, ack });
  }

  /** Lists the deleted and expired links that can be restored, most recently removed first. */
  async *trash(creatorId?: string): AsyncGenerator<Api.TrashedLink> {
    for await (const page of pagesOf(async (cursor) => this.#api.listTrash({ creatorId, cursor }))) yield* page.links;
  }

  /** Lists a creator's links in creation order. */
  async *list(creatorId: string): AsyncGenerator<Link> {
    for await (const page of cursorPagesOf(async (cursor) => this.#api.listLinks({ creatorId, cursor })))
      yield* page.links;
  }
}
