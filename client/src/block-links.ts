// SPDX-License-Identifier: Apache-2.0
// Bans a host or an owner, and blocks or unblocks the matching links. An interrupted run can simply be repeated.
import type { Ban, MatchingLink, MatchingLinks, Methods } from './api.gen.ts';
import { responseErrorOf } from './errors.ts';
import { examplesMax } from './link-examples.ts';

export interface BlockAll extends Omit<MatchingLinks, 'cursor'> {
  /** The response to the first request, if the caller has already sent it. */
  readonly firstPage?: Awaited<ReturnType<Methods['blockMatchingLinks']>> | undefined;
  /** `extent` says how far a scan of all links has come, as in " up to code 3dd5qas4". It is empty if that is unknown. */
  readonly onProgress?: (count: number, extent: string) => void;
  /** No further request starts after this time. */
  readonly stopAfterMs?: number;
  readonly signal?: AbortSignal;
}

/** The pages of `blockMatchingLinks`, combined. */
export interface BlockResult {
  readonly value: string;
  readonly codes: readonly string[];
  readonly examples: readonly MatchingLink[];
  readonly unconfirmed: readonly MatchingLink[];
  readonly kept: number;
  readonly domains: readonly string[];
  /** Names the aliases of the blocked links. */
  readonly warnings: readonly string[];
  /** False if the scan ended at `stopAfterMs`. */
  readonly isComplete: boolean;
}

/** The preview of a ban delays the ban, so it does not read all links of a large cluster. */
export const banPreviewMs = 5000;

/** Twice the default interval of the heartbeats with which nodes learn of a ban. */
const spreadMs = 2000;

export async function blockLinks(
  api: Pick<Methods, 'blockMatchingLinks'>,
  { firstPage, onProgress, stopAfterMs = Infinity, signal, ...scan }: BlockAll,
): Promise<BlockResult> {
  const all = { codes: [] as string[], examples: [] as MatchingLink[], unconfirmed: [] as MatchingLink[], kept: 0 };
  const warnings: string[] = [];
  const endMs = Date.now() + stopAfterMs;
  let cursor: string | undefined;
  for (;;) {
    const page =
      cursor === undefined && firstPage !== undefined
        ? firstPage
        : await api.blockMatchingLinks({ body: { ...scan, cursor } }, { signal });
    all.codes.push(...page.codes);
    all.examples = all.examples.concat(page.examples ?? []).slice(0, examplesMax);
    all.unconfirmed.push(...(page.unconfirmed ?? []));
    all.kept += page.kept ?? 0;
    warnings.push(...(page.warnings ?? []));
    cursor = page.nextCursor;
    // The links of a host are found in the order of their codes.
    onProgress?.(all.codes.length, scan.kind === 'host' && cursor !== undefined ? ` up to code ${cursor}` : '');
    const isComplete = cursor === undefined;
    if (!isComplete && Date.now() < endMs) continue;
    const { value = scan.value, domains = [] } = page;
    return { ...all, value, domains, warnings: [...new Set(warnings)], isComplete };
  }
}

/** Whether the value of a host ban is the URL of one page. The ban covers the whole host nevertheless. */
export function namesPage({ kind, value }: Ban): boolean {
  return kind === 'host' && /[/?#]./.test(value.trim().replace(/^[a-z][\w+.-]*:\/\//i, ''));
}

/** Adds a ban, and waits until the nodes know it, so that a scan misses no link that is being created. */
export async function addBan(api: Pick<Methods, 'putBan'>, { kind, value }: Ban, keepLinks = false): Promise<Ban> {
  const stored = await api.putBan({ kind, value, ...(keepLinks && { keepLinks }) }).catch(async (error: unknown) => {
    // A node of release 0.11 rejects the parameter. While it is a member, every ban keeps its links.
    if (responseErrorOf(error)?.field === 'keepLinks') return api.putBan({ kind, value });
    throw error;
  });
  await new Promise((resolve) => void setTimeout(resolve, spreadMs));
  return stored;
}

/** Returns the domains whose `rootUrl` or `notFoundUrl` a ban suspends. */
export async function domainsOfBan(api: Methods, { kind, value }: Ban): Promise<readonly string[]> {
  if (kind !== 'host') return [];
  return (await api.blockMatchingLinks({ body: { kind, value, dryRun: true } })).domains ?? [];
}
