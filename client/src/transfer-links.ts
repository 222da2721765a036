// SPDX-License-Identifier: Apache-2.0
// Transfers all live and expired links of one owner, and reports the others.
// Each link moves atomically, so an interrupted run can simply be repeated.
import type { Link, MatchingLink, Methods } from './api.gen.ts';
import { isItemRejected } from './each-item.ts';
import { hasReason } from './errors.ts';
import { examplesMax } from './link-examples.ts';
import { cursorPagesOf, pagesOf } from './pages.ts';

export interface TransferProgress {
  readonly transferred: number;
  /** The codes of the links that stay with their owner because they are blocked. */
  readonly blocked: readonly string[];
  /** The codes that stay in the owner's trash: deleted links, and expired ones that are no longer kept. */
  readonly removed: readonly string[];
  /** The links that the cluster rejects, for example because the new owner has their external IDs. */
  readonly failures: readonly TransferFailure[];
}

export interface TransferFailure {
  readonly code: string;
  readonly problem: string;
}

export interface TransferAll {
  readonly from: string;
  readonly to: string;
  /** Whether an error says that the link was deleted, expired or transferred after it was listed. */
  readonly isGone: (error: unknown) => boolean;
  readonly onProgress?: (progress: TransferProgress) => void;
  readonly onTransferred?: (code: string) => void;
}

type OwnedLink = Link & { readonly reason?: string };

const concurrency = 16;

export function noProgress(): {
  transferred: number;
  blocked: string[];
  removed: string[];
  failures: TransferFailure[];
} {
  return { transferred: 0, blocked: [], removed: [], failures: [] };
}

export async function transferLinks(
  api: Methods,
  { from, to, isGone, onProgress, onTransferred }: TransferAll,
): Promise<TransferProgress> {
  const progress = noProgress();
  const transfer = async ({ code, blocked, reason }: OwnedLink): Promise<void> => {
    if (reason === 'deleted') return void progress.removed.push(code);
    if (blocked === true) return void progress.blocked.push(code);
    try {
      // The owner's aliases are in the list too.
      await api.transferLink({ body: { code, creatorId: to, ifCreatorId: from, withAliases: false } });
      progress.transferred++;
      onTransferred?.(code);
    } catch (error) {
      if (isGone(error)) {
        if (reason === 'expired') progress.removed.push(code);
      } else if (isItemRejected(error)) progress.failures.push({ code, problem: error.message });
      else throw error;
    }
  };
  for await (const links of batchesOf(api, from)) {
    await Promise.all(links.map(transfer));
    onProgress?.(progress);
  }
  return progress;
}

export interface TransferPreview extends TransferProgress {
  readonly examples: readonly MatchingLink[];
}

export interface PreviewOptions {
  /** The new owner, if it is known. The links whose external IDs it has are failures. */
  readonly to?: string;
  readonly signal?: AbortSignal;
}

/** Returns what transferring the links of these owners would do. */
export async function previewTransfer(
  api: Methods,
  owners: readonly string[],
  { to, signal }: PreviewOptions,
): Promise<TransferPreview> {
  const preview = { ...noProgress(), examples: [] as MatchingLink[] };
  const count = ({ code, url, blocked, reason, externalId }: OwnedLink, isTaken = false): void => {
    if (reason === 'deleted') preview.removed.push(code);
    else if (blocked === true) preview.blocked.push(code);
    else if (isTaken) preview.failures.push({ code, problem: `the new owner has the external ID "${externalId}"` });
    else if (++preview.transferred <= examplesMax) preview.examples.push({ code, url });
  };
  for (const owner of owners)
    for await (const links of batchesOf(api, owner)) {
      signal?.throwIfAborted();
      const taken = await Promise.all(links.map(async ({ externalId }) => hasExternalId(api, to, externalId)));
      for (const [i, link] of links.entries()) count(link, taken[i]);
    }
  return preview;
}

async function hasExternalId(api: Methods, creatorId?: string, externalId?: string): Promise<boolean> {
  if (creatorId === undefined || externalId === undefined) return false;
  try {
    await api.findLink({ creatorId, externalId });
    return true;
  } catch (error) {
    if (isItemRejected(error) || hasReason(error, 'unknownOwner')) return false;
    throw error;
  }
}

/** Yields as many links as are requested at once. */
async function* batchesOf(api: Methods, creatorId: string): AsyncGenerator<readonly OwnedLink[]> {
  try {
    for await (const links of listedPagesOf(api, creatorId))
      for (let i = 0; i < links.length; i += concurrency) yield links.slice(i, i + concurrency);
  } catch (error) {
    // An owner such as a deleted team is known only while it has links.
    if (!hasReason(error, 'unknownOwner')) throw error;
  }
}

async function* listedPagesOf(api: Methods, creatorId: string): AsyncGenerator<readonly OwnedLink[]> {
  const query = { creatorId, limit: 20 * concurrency };
  // A node resolves `user:ID` to that person's owner ID, whose links `ifCreatorId` would not match.
  const isOwn = (link: Link): boolean => link.creatorId === creatorId;
  for await (const page of cursorPagesOf(async (cursor) => api.listLinks({ ...query, cursor })))
    yield page.links.filter(isOwn);
  // The trash comes last, so that it includes the links that were removed in the meantime.
  for await (const page of pagesOf(async (cursor) => api.listTrash({ ...query, cursor, includeRetained: true })))
    yield page.links.filter(isOwn);
}
