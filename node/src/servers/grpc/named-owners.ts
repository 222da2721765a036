// SPDX-License-Identifier: Apache-2.0
// Replaces the people whom a gRPC request names with their owner IDs. Permissions have been checked against the request's
// own text by then, so this applies only to clients that may read all links.
import { defined } from '@shortlink/common/assert.ts';
import { limits } from '@shortlink/common/limits.ts';
import { isPersonName, literalWarning } from '@shortlink/common/people/owner-names.ts';
import type { NewLink } from '../../services/links/fields/link-fields.ts';
import type { LinksService } from '../../services/links/links.ts';
import { needsLookup } from '../../services/people/owners.ts';
import type { Owners, OwnerUse } from '../../services/people/owners.ts';
import type { Caller, WriteOptions } from '../../services/shared/dependencies.ts';
import { asServiceError } from '../../services/shared/result-errors.ts';

/** @throws ServiceError */
export async function ownerIdFor(owners: Owners, text: string, use: OwnerUse, options: WriteOptions): Promise<string> {
  const viewer = options.actor?.viewer;
  const { creatorId, warning } =
    viewer === undefined
      ? { creatorId: text, warning: isPersonName(text) ? literalWarning(text) : undefined }
      : await owners.resolve(text, use, { ...options, viewer });
  if (warning !== undefined) options.actor?.warnings?.push(warning);
  return creatorId;
}

function namesOwner({ creatorId }: NewLink, actor: Caller | undefined): boolean {
  if (creatorId === undefined) return false;
  return actor?.viewer === undefined ? isPersonName(creatorId) : needsLookup(creatorId, 'link', actor.viewer);
}

/** Returns a function that resolves the links of one batch, and looks up each owner once. It throws ServiceError. */
export function batchResolver(owners: Owners): <T extends NewLink>(link: T, options: WriteOptions) => Promise<T> {
  const lookups = new Map<string, Promise<string>>();
  return async (link, options) => {
    if (link.creatorId === undefined || !namesOwner(link, options.actor)) return link;
    // A batch can have the requests of several callers.
    const key = JSON.stringify([link.creatorId, options.actor?.viewer, options.actor?.creatorId]);
    const lookup = lookups.get(key) ?? ownerIdFor(owners, link.creatorId, 'link', options);
    lookups.set(key, lookup);
    return { ...link, creatorId: await lookup };
  };
}

/** Returns a service whose creates resolve owners. Requests that name no person take the same path as without it. */
export function resolvingCreates(links: LinksService, owners: Owners): LinksService {
  return {
    ...links,
    create: async (link, options) =>
      links.create(namesOwner(link, options.actor) ? await batchResolver(owners)(link, options) : link, options),
    createBatch: async (rows, options) => {
      if (rows.length > limits.batchMaxLinks || !rows.some((link) => namesOwner(link, options.actor)))
        return links.createBatch(rows, options);
      const resolve = batchResolver(owners);
      return links.createBatch(await Promise.all(rows.map(async (link) => resolve(link, options))), options);
    },
    createMany: async (requests, options, settle) => {
      if (!requests.some(({ link, actor }) => namesOwner(link, actor)))
        return links.createMany(requests, options, settle);
      const resolve = batchResolver(owners);
      const lookups = requests.map(async (request, index) => {
        try {
          return [{ ...request, index, link: await resolve(request.link, { ...options, actor: request.actor }) }];
        } catch (error) {
          settle(index, { ok: false, error: asServiceError(error) });
          return [];
        }
      });
      const resolved = (await Promise.all(lookups)).flat();
      return links.createMany(resolved, options, (i, outcome) =>
        settle(defined(resolved[i], 'a request').index, outcome),
      );
    },
  };
}
