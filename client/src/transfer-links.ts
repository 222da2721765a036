// SPDX-License-Identifier: Apache-2.0
// Transfers all live and expired links of one owner, and reports the others.
// Each link moves atomically, so an interrupted run can simply be repeated.
import type { Link, MatchingLink, Methods, TrashPage } from './api.gen.ts';
import { hasReason } from './errors.ts';
import { examplesMax } from './link-examples.ts';

export interface TransferProgress {
  readonly transferred: number;
  /** The codes of the links that stay with their owner because they are blocked. */
  readonly blocked: readonly string[];
  /** The codes that stay in the owner's trash: deleted links, and expired ones that are no longer kept. */
  readonly removed: readonly string[];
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

export async function transferLinks(
  api: Methods,
  { from, to, isGone, onProgress, onTransferred }: TransferAll,
): Promise<TransferProgress> {
  const progress = { transferred: 0, blocked: [] as string[], removed: [] as string[] };
  const transfer = async ({ code, blocked, reason }: OwnedLink): Promise<void> => {
    if (reason === 'deleted') return void progress.removed.push(code);
    if (blocked === true) return void progress.blocked.push(code);
    try {
      // The owner's aliases are in the list too.
      await api.transferLink({ body: { code, creatorId: to, ifCreatorId: from, withAliases: false } });
      progress.transferred++;
      onTransferred?.(code);
    } catch (error) {
      if (!isGone(error)) throw error;
      if (reason === 'expired') progress.removed.push(code);
    }
  };
  const transferPage = async (links: readonly Link[]): Promise<void> => {
    for (let i = 0; i < links.length; i += concurrency) {
      await Promise.all(links.slice(i, i + concurrency).map(transfer));
      onProgress?.(progress);
    }
  };
  for await (const links of pagesOf(api, from)) await transferPage(links);
  return progress;
}

export interface TransferPreview extends TransferProgress {
  readonly examples: readonly MatchingLink[];
}

/** Returns what transferring the links of these owners would do. */
export async function previewTransfer(
  api: Methods,
  owners: readonly string[],
  signal?: AbortSignal,
): Promise<TransferPreview> {
  const preview = { transferred: 0, blocked: [] as string[], removed: [] as string[], examples: [] as MatchingLink[] };
  const count = ({ code, url, blocked, reason }: OwnedLink): void => {
    if (reason === 'deleted') preview.removed.push(code);
    else if (blocked === true) preview.blocked.push(code);
    else if (++preview.transferred <= examplesMax) preview.examples.push({ code, url });
  };
  for (const owner of owners)
    for await (const links of pagesOf(api, owner)) {
      signal?.throwIfAborted();
      links.forEach(count);
    }
  return preview;
}

async function* pagesOf(api: Methods, creatorId: string): AsyncGenerator<readonly OwnedLink[]> {
  try {
    yield* listedPagesOf(api, creatorId);
  } catch (error) {
    // An owner such as a deleted team is known only while it has links.
    if (!hasReason(error, 'unknownOwner')) throw error;
  }
}

async function* listedPagesOf(api: Methods, creatorId: string): AsyncGenerator<readonly OwnedLink[]> {
  const query = { creatorId, limit: 20 * concurrency };
  // A node resolves `user:ID` to that person's owner ID, whose links `ifCreatorId` would not match.
  const isOwn = (link: Link): boolean => link.creatorId === creatorId;
  let cursor: string | undefined;
  do {
    const page = await api.listLinks({ ...query, cursor });
    yield page.links.filter(isOwn);
    cursor = page.cursor ?? undefined;
  } while (cursor !== undefined);
  // The trash comes last, so that it includes the links that were removed in the meantime.
  do {
    const page: TrashPage = await api.listTrash({ ...query, cursor, includeRetained: true });
    yield page.links.filter(isOwn);
    cursor = page.nextCursor;
  } while (cursor !== undefined);
}
