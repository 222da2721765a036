// SPDX-License-Identifier: Apache-2.0
// Keeps aliases from forming chains: the target must already exist and not be an alias, and a link that has aliases
// cannot become one. Code reuse, concurrent writes and a failed lookup bypass this, so the redirect server
// checks each target again.
import { ServiceError } from '@shortlink/common/errors.ts';
import { joinCode } from '@shortlink/common/links/domains.ts';
import { aliasUrl, isAliasUrl, parseLinkUrl } from '@shortlink/common/links/link-aliases.ts';
import { changedFields } from '../../../core/links/rows/changed-fields.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { areAliasesRecorded } from '../../records/scan-progress.ts';
import { readHolders } from '../../shared/code-holders.ts';
import type { Holder } from '../../shared/code-holders.ts';
import type { ServiceDependencies, WriteOptions } from '../../shared/dependencies.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import type { AliasDependencies } from '../aliases/affected-aliases.ts';
import { aliasNames } from '../aliases/affected-aliases.ts';
import { blockedAliases } from '../aliases/alias-targets.ts';

export interface Alias {
  /** The path of the target. */
  readonly path: string;
  readonly domain: string | undefined;
  /** Set if the writer may change only some links. */
  readonly owns: ((creatorId: string) => boolean) | undefined;
  /** An import also copies the aliases of deleted links. */
  readonly isImport?: boolean;
  /** Whether the target may be missing, because an import has not written it yet. */
  readonly mayPrecedeTarget?: boolean | undefined;
}

interface AliasChange {
  readonly before: Link;
  readonly after: Link;
  readonly endsRemoval: boolean;
  /** Set if the writer is an administrator. */
  readonly isExempt: boolean;
}

const divertingFields: ReadonlySet<string> = new Set([
  'url',
  'urlTemplate',
  'rules',
  'expiredUrl',
  'disabled',
  'validFrom',
  'expiresAt',
  'maxVisits',
]);

/** Returns, for each alias, the error that rejects its target. @throws ServiceError */
export async function aliasErrors(
  dependencies: ServiceDependencies,
  aliases: readonly Alias[],
  options: CallOptions,
): Promise<readonly (ServiceError | undefined)[]> {
  const holders = await readHolders(dependencies, aliases.map(targetOf), options);
  return aliases.map((alias) => targetError(alias, holders.get(targetOf(alias))));
}

/** @throws ServiceError */
export async function checkAliasChange(
  dependencies: AliasDependencies,
  before: Link,
  alias: Alias,
  options: WriteOptions,
): Promise<void> {
  const { code } = before;
  if (targetOf(alias) === code) throw invalid('a link cannot be an alias of itself');
  const [error] = await aliasErrors(dependencies, [alias], options);
  if (error !== undefined) throw error;
  if (isAliasUrl(before.url)) return;
  const namesIn = async (lookup: 'records' | 'search'): Promise<string | undefined> =>
    (await aliasNames(dependencies, [code], options, lookup)).byTarget.get(code);
  // The scan must have finished before the records are read.
  const isScanned = await areAliasesRecorded(dependencies, options);
  let names = await namesIn('records');
  if (!isScanned) names ??= await namesIn('search');
  if (names !== undefined)
    throw invalid(
      `"${code}" cannot become an alias while it has aliases (${names}); change their URL to ${aliasUrl(alias.path)} first`,
    );
}

/** Returns an error for each code that an alias of a blocked link holds. Generated codes are undefined. */
export async function reuseErrors(
  dependencies: ServiceDependencies,
  codes: readonly (string | undefined)[],
  options: CallOptions,
): Promise<readonly (ServiceError | undefined)[]> {
  try {
    const holders = await readHolders(
      dependencies,
      codes.filter((code) => code !== undefined),
      options,
    );
    const blocked = await blockedAliases(dependencies, holders.values(), options);
    const taken = (code: string): ServiceError =>
      new ServiceError('conflict', `the code "${code}" belongs to an alias of a blocked link`, { field: 'code' });
    return codes.map((code) => (code !== undefined && blocked.has(code) ? taken(code) : undefined));
  } catch (error) {
    return codes.map((code) => (code === undefined ? undefined : asServiceError(error)));
  }
}

/** While its target is blocked, an alias keeps its destinations, state and limits. @throws ServiceError */
export async function checkBlockedAlias(
  dependencies: ServiceDependencies,
  { before, after, endsRemoval, isExempt }: AliasChange,
  options: CallOptions,
): Promise<void> {
  // The visitors of a disabled link can reach a similar code, so only an administrator may disable such an alias.
  if (isExempt && after.disabled && after.url === before.url) return;
  if (!endsRemoval && !changedFields(after, before).some((field) => divertingFields.has(field))) return;
  if ((await blockedAliases(dependencies, [{ link: before }], options)).size === 0) return;
  const message = `"${before.code}" is an alias of a blocked link, and cannot be changed until an administrator unblocks that link`;
  throw new ServiceError('linkBlocked', message);
}

function targetOf({ path, domain }: Alias): string {
  return joinCode(path, domain);
}

function targetError(alias: Alias, holder: Holder | undefined): ServiceError | undefined {
  const { owns, isImport, mayPrecedeTarget } = alias;
  const target = `the link "${targetOf(alias)}"`;
  if (holder === undefined) return mayPrecedeTarget === true ? undefined : invalid(`${target} does not exist`);
  const { link, removal } = holder;
  if (owns !== undefined && (link === undefined || !owns(link.creatorId)))
    return new ServiceError('forbidden', `${target} is not yours, so you cannot give it an alias`, { field: 'url' });
  if (holder.isBlocked && isImport !== true) return invalid(`${target} is blocked`);
  const next = parseLinkUrl(link?.url);
  if (next.kind === 'alias') return invalid(`${target} is itself an alias; use "${next.path}" instead`);
  return isImport !== true && (link === undefined || removal === 'deleted')
    ? invalid(`${target} was removed`)
    : undefined;
}

function invalid(message: string): ServiceError {
  return new ServiceError('invalid', message, { field: 'url' });
}
