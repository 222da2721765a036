// SPDX-License-Identifier: Apache-2.0
// Names the aliases of links that a write stops. They are found through their records. The write does not depend on
// them, so a failed lookup becomes a warning.
import { isAliasUrl } from '@shortlink/common/links/link-aliases.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { shortened } from '../../../ports/deadline.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { areAliasesRecorded } from '../../records/scan-progress.ts';
import { codeList } from '../../shared/code-list.ts';
import type { Caller, ServiceDependencies, WriteOptions } from '../../shared/dependencies.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import type { SearchService } from '../search/search.ts';
import { recordedAliases } from './alias-records.ts';
import { targetCodeOf } from './alias-targets.ts';

export interface AliasDependencies extends ServiceDependencies {
  /** Without it, aliases are found only through their records. */
  readonly search?: Pick<SearchService, 'aliasesOf'> | undefined;
}

export interface FoundAliases {
  readonly links: readonly Link[];
  /** Why there may be further aliases. */
  readonly gap: string | undefined;
}

interface AliasNames {
  /** For the code of each link that has aliases, their list as text. */
  readonly byTarget: ReadonlyMap<string, string>;
  /** A warning, if there may be further aliases. */
  readonly doubt?: string | undefined;
}

/** The fields of a link, or of an update, that can stop its aliases now or later. */
export interface StoppingFields {
  readonly url?: string | undefined;
  readonly disabled?: boolean | undefined;
  readonly expiresAtMs?: number | null | undefined;
  readonly validFromMs?: number | null | undefined;
  readonly maxVisits?: number | null | undefined;
}

/** A write must not wait long for a slow shard, or for an index that is still being built. */
const lookupLimit = { share: 0.5, maxMs: 1500 };

export function stopsAliases({ url, disabled, expiresAtMs, validFromMs, maxVisits }: StoppingFields): boolean {
  return isAliasUrl(url) || [disabled, expiresAtMs, validFromMs, maxVisits].some(Boolean);
}

/** @param lookup where to look; the search index also has the aliases that the scan has not recorded yet */
export async function aliasNames(
  dependencies: AliasDependencies,
  codes: readonly string[],
  options: WriteOptions,
  lookup: 'records' | 'search' = 'records',
): Promise<AliasNames> {
  const byTarget = new Map<string, string>();
  if (codes.length === 0) return { byTarget };
  const doubt = 'any aliases are affected too, but could not all be listed';
  try {
    const find = lookup === 'records' ? findInRecords : findInSearch;
    const { links, gap } = await find(dependencies, codes, shortened(dependencies.clock, options, lookupLimit));
    for (const [target, aliases] of Map.groupBy(links, targetCodeOf))
      if (target !== undefined && codes.includes(target)) byTarget.set(target, namesFor(options.actor, aliases));
    return { byTarget, doubt: gap && `${doubt}: ${gap}` };
  } catch (error) {
    return { byTarget, doubt: `${doubt}: ${asServiceError(error).message}` };
  }
}

/** Returns the aliases that are live or have a fallback URL. @throws ServiceError */
export async function findInRecords(
  dependencies: AliasDependencies,
  codes: readonly string[],
  options: CallOptions,
): Promise<FoundAliases> {
  // The scan must have finished before the records are read.
  const isScanned = await areAliasesRecorded(dependencies, options);
  const { aliases, gap } = await recordedAliases(dependencies, codes, options);
  const links = aliases
    .filter(({ link, removal }) => removal === undefined || (removal === 'expired' && link.expiredUrl !== undefined))
    .map(({ link }) => link);
  const scanning = 'the cluster is still looking for the aliases from before its upgrade or restore';
  return { links, gap: isScanned ? gap : scanning };
}

async function findInSearch(
  { search }: AliasDependencies,
  codes: readonly string[],
  options: CallOptions,
): Promise<FoundAliases> {
  if (search === undefined) return { links: [], gap: undefined };
  const { links, complete } = await search.aliasesOf(codes, options);
  return { links, gap: complete ? undefined : 'the search results are incomplete' };
}

export function aliasWarning(code: string, names: string): string {
  return `this also affects the aliases of ${code}: ${names}`;
}

export async function aliasWarnings(
  dependencies: AliasDependencies,
  codes: readonly string[],
  options: WriteOptions,
): Promise<readonly string[]> {
  const { byTarget, doubt } = await aliasNames(dependencies, codes, options);
  const warnings = Array.from(byTarget, ([code, names]) => aliasWarning(code, names));
  return doubt === undefined ? warnings : [...warnings, doubt];
}

/** A code can be a secret, so the aliases that the caller may not read are only counted. */
function namesFor(actor: Caller | undefined, aliases: readonly Link[]): string {
  const readsAll = actor === undefined || (actor.owner === undefined && actor.viewer !== undefined);
  const codes = aliases.filter(({ creatorId }) => readsAll || creatorId === actor.owner).map(({ code }) => code);
  const hidden = aliases.length - codes.length;
  return [codeList(codes), hidden > 0 && `${hidden} that you cannot list`].filter(Boolean).join(' and ');
}
