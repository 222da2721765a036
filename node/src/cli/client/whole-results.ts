// SPDX-License-Identifier: Apache-2.0
// A command that reads the search index succeeds only if its result is whole. While the index is being built or is
// behind, a request is repeated until the timeout. The timeout starts again whenever a node has read more of an owner's links.
import { setTimeout as sleep } from 'node:timers/promises';
import { caveatTexts } from '@shortlink/common/analytics/click-caveats.ts';
import type { Caveat } from '@shortlink/common/analytics/click-caveats.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress, showProgress } from '@shortlink/common/cli/io.ts';
import type { Io } from '@shortlink/common/cli/io.ts';

/** The fields in which a response says that it lacks something. */
export interface Completeness {
  readonly complete?: boolean | undefined;
  readonly truncated?: boolean | undefined;
  readonly truncatedAt?: string | undefined;
  readonly indexedLinks?: number | undefined;
  readonly linksRead?: number | undefined;
  readonly unusedCaveat?: string | undefined;
  readonly clicksHeld?: string | undefined;
  readonly partial?: boolean | undefined;
  readonly coverage?: { readonly basis: string } | undefined;
  readonly caveats?: readonly Caveat[] | undefined;
}

/** The caveats that mean missing links or clicks, rather than a limit of the stored details. */
export const omissions: ReadonlySet<Caveat> = new Set(['linksOmitted', 'importsOmitted', 'topLinksIncomplete']);
const retryAfterMs = 250;

/** Returns the first response that is whole, that cannot become so by waiting, or that arrives after the timeout. */
export async function awaitWhole<T extends Completeness>(
  request: () => Promise<T>,
  timeoutMs: number,
  io: Io,
): Promise<T> {
  let deadlineMs = performance.now() + timeoutMs;
  let mostRead = 0;
  for (let isShown = false; ;) {
    const response = await request().finally(() => isShown && clearProgress(io));
    const { indexedLinks, linksRead = 0 } = response;
    if (linksRead > mostRead) deadlineMs = performance.now() + timeoutMs;
    mostRead = Math.max(mostRead, linksRead);
    const mayImprove = response.truncated !== true && (response.unusedCaveat ?? response.clicksHeld) === undefined;
    if (whyIncomplete(response) === undefined || !mayImprove || performance.now() + retryAfterMs > deadlineMs)
      return response;
    isShown = linksRead > 0 || indexedLinks !== undefined;
    if (isShown) showProgress(io, linksRead > 0 ? `${linksRead} links read` : `${indexedLinks} links indexed`, 0, 0);
    await sleep(retryAfterMs);
  }
}

/** @throws CliError if a response lacks something */
export function requireWhole(...responses: readonly Completeness[]): void {
  const cause = responses.map(whyIncomplete).findLast((one) => one !== undefined);
  if (cause !== undefined) throw new CliError('failed', `the result is incomplete: ${cause}`);
}

function whyIncomplete(response: Completeness): string | undefined {
  const { complete, truncated, truncatedAt, unusedCaveat, clicksHeld, partial, caveats, coverage } = response;
  if (truncated === true) {
    const scope = truncatedAt === undefined ? 'older links' : `links created up to ${truncatedAt}`;
    return `it may lack ${scope}, because the search index is full; select one owner with --creator-id, or see shortlink info`;
  }
  if (complete === false)
    return unusedCaveat ?? 'the search index is being built or is behind; try again, or raise --timeout';
  if (clicksHeld !== undefined) return `recent clicks are held in memory: ${clicksHeld}`;
  if (partial === true) return 'a node is unreachable, so recent clicks may be missing';
  const omission = caveats?.find((caveat) => omissions.has(caveat));
  if (omission === 'importsOmitted' && coverage?.basis !== 'links')
    return `${caveatTexts[omission]}; pass --include-imported=false to leave them out`;
  return omission && caveatTexts[omission];
}
