// SPDX-License-Identifier: Apache-2.0
// Adds, lists and transfers the aliases of a link.
import type { Link, Methods } from './api.gen.ts';
import { defaultDomain, splitCode } from './codes.ts';
import { aliasedCode, aliasUrl, isAliasUrl } from './link-aliases.gen.ts';
import { liveStatuses } from './link-status.gen.ts';

type Target = Pick<Link, 'code' | 'creatorId'>;

/** Creates an alias at `path` on the domain of the target, and for its owner. */
export async function addAlias(api: Methods, { code, creatorId }: Target, path: string): Promise<Link> {
  const target = splitCode(code);
  // A ShortLink resource manages only its own link.
  const owner = creatorId.startsWith('k8s:') ? undefined : creatorId;
  return api.createLink({ body: { url: aliasUrl(target.path), code: path, domain: target.domain, creatorId: owner } });
}

/** `complete` is false if the search index may lack some aliases, or if there are more than 100. */
export async function listAliases(
  api: Methods,
  code: string,
  options?: { signal: AbortSignal },
): Promise<{ readonly links: readonly Link[]; readonly complete: boolean }> {
  const { path, domain = defaultDomain } = splitCode(code);
  const { links, complete, nextCursor } = await api.searchLinks(
    { url: aliasUrl(path), domain, status: liveStatuses, limit: 100 },
    options,
  );
  return { links, complete: complete && nextCursor === undefined };
}

/** Names the aliases of transferred links that did not reach `owner`. One search for all aliases replaces one per link. */
export async function remainingAliases(
  api: Methods,
  codes: ReadonlySet<string>,
  owner: string,
): Promise<readonly string[]> {
  const page = await api.searchLinks({ q: aliasUrl(''), status: liveStatuses, limit: 1000 }).catch(() => undefined);
  const warnings = (page?.links ?? [])
    .filter(({ url, domain }) => {
      const target = aliasedCode(url, domain);
      return target !== undefined && codes.has(target);
    })
    .filter(({ code, creatorId }) => creatorId !== owner && !codes.has(code))
    .map(({ code, creatorId }) => `the alias ${code} still belongs to ${creatorId}`);
  const isComplete = page?.complete === true && page.nextCursor === undefined;
  return isComplete
    ? warnings
    : [...warnings, 'any aliases with other owners keep them, but search could not list them all'];
}

/** The undo returns only what the transfer moved, and not the aliases that the recipient already owned. */
export async function transferWithUndo(
  api: Methods,
  code: string,
  from: string,
  to: string,
): Promise<{ readonly warnings: readonly string[]; readonly undo: () => Promise<undefined> }> {
  const link = await api.transferLink({ body: { code, creatorId: to, ifCreatorId: from } });
  const back = { creatorId: from, ifCreatorId: link.creatorId };
  const undo = async (): Promise<undefined> => {
    const isAlias = isAliasUrl(link.url);
    if (!isAlias) await api.transferLink({ body: { ...back, code, withAliases: false } });
    // Without `withAliases: false`, a node accepts an alias that another undo of the selection has already returned.
    for (const alias of isAlias ? [code] : (link.transferredAliases ?? []))
      await api.transferLink({ body: { ...back, code: alias } });
  };
  return { warnings: link.warnings ?? [], undo };
}
