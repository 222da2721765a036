// SPDX-License-Identifier: Apache-2.0
// Transfers the links of some creator IDs, such as those of one person. A shared report covers the links of one owner, so
// it loses them unless it moves too. Repeating a transfer continues it.
import type { Methods, SharedReport } from './api.gen.ts';
import { isItemRejected } from './each-item.ts';
import { hasStatus } from './errors.ts';
import { remainingAliases } from './link-aliases.ts';
import { allSharedReports } from './shared-reports.ts';
import { noProgress, previewTransfer, transferLinks } from './transfer-links.ts';
import type { PreviewOptions, TransferAll, TransferPreview, TransferProgress } from './transfer-links.ts';

export interface OwnersPreview extends TransferPreview {
  /** The reports that would lose their links, if any. */
  readonly reports?: readonly SharedReport[];
}

interface OwnersTransfer extends Pick<TransferAll, 'to' | 'isGone'> {
  /** The creator ID that `to` selects, if that is another name. */
  readonly toId?: string;
  readonly movesReports: boolean;
  readonly onProgress: (transferred: number) => void;
  /** Receives warnings about the aliases of the transferred links that have other owners. */
  readonly onAliases: (warnings: readonly string[]) => void;
}

interface OwnersResult extends TransferProgress {
  /** The reports that have lost their links, if any. */
  readonly reports?: readonly SharedReport[];
  readonly movedReports?: readonly string[];
  /** Why reports could not be moved. */
  readonly problems: readonly string[];
}

export async function previewOwners(
  api: Methods,
  owners: readonly string[],
  options: PreviewOptions,
): Promise<OwnersPreview> {
  const preview = await previewTransfer(api, owners, options);
  const reports = await affectedReports(api, owners, preview);
  return { ...preview, ...(reports.length > 0 && { reports }) };
}

export async function transferOwners(
  api: Methods,
  owners: readonly string[],
  { to, toId = to, isGone, movesReports, onProgress, onAliases }: OwnersTransfer,
): Promise<OwnersResult> {
  const links = noProgress();
  const codes = new Set<string>();
  for (const from of owners) {
    const part = await transferLinks(api, {
      from,
      to,
      isGone,
      onTransferred: (code) => void codes.add(code),
      onProgress: ({ transferred }) => onProgress(links.transferred + transferred),
    });
    links.transferred += part.transferred;
    links.blocked = links.blocked.concat(part.blocked);
    links.removed = links.removed.concat(part.removed);
    links.failures = links.failures.concat(part.failures);
  }
  if (codes.size > 0) onAliases(await remainingAliases(api, codes, toId));
  const affected = await affectedReports(api, owners, links);
  const movedReports: string[] = [];
  const problems: string[] = [];
  for (const { id } of movesReports ? affected : []) {
    try {
      // The sender may not be permitted to share the new owner's links.
      await api.updateSharedReport({ id, body: { creatorId: to, takeOver: true } });
      movedReports.push(id);
    } catch (error) {
      if (!isItemRejected(error)) throw error;
      problems.push(`the report ${id} was not moved: ${error.message}`);
    }
  }
  const reports = affected.filter(({ id }) => !movedReports.includes(id));
  return {
    ...links,
    ...(reports.length > 0 && { reports }),
    ...(movedReports.length > 0 && { movedReports }),
    problems,
  };
}

/** Omits the reports whose sender has lost access, which may have been stopped on purpose. */
async function affectedReports(
  api: Methods,
  owners: readonly string[],
  { blocked, removed, failures }: TransferProgress,
): Promise<readonly SharedReport[]> {
  const staying = new Set<string | undefined>([...blocked, ...removed, ...failures.map(({ code }) => code)]);
  const lists = await Promise.all(owners.map(async (owner) => reportsOf(api, owner)));
  return lists.flat().filter(({ code, status }) => !staying.has(code) && status !== 'issuerUnauthorized');
}

/** Without a filter, the list would cover the selected team. An owner who has nothing left may be unknown. */
async function reportsOf(api: Methods, owner: string): Promise<readonly SharedReport[]> {
  const reports = await allSharedReports(api, { owner }).catch((error: unknown) => {
    if (hasStatus(error, 403) || hasStatus(error, 422)) return [];
    throw error;
  });
  return reports.filter(({ creatorId }) => creatorId === owner);
}
