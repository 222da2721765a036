// SPDX-License-Identifier: Apache-2.0
// Reads the state of the links that aliases lead to. An alias stores nothing but its target's code, so this state is
// never out of date, and needs no search index.
import { ServiceError } from '@shortlink/common/errors.ts';
import { splitCode } from '@shortlink/common/links/domains.ts';
import { aliasedCode, isAliasUrl } from '@shortlink/common/links/link-aliases.ts';
import type { LinkStatus } from '@shortlink/common/links/link-status.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { shortened } from '../../../ports/deadline.ts';
import type { CallOptions, ReadOptions } from '../../../ports/shards.ts';
import { readHolders } from '../../shared/code-holders.ts';
import type { Holder } from '../../shared/code-holders.ts';
import { linearizable } from '../../shared/dependencies.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { isStoppedByBan } from '../fields/banned-links.ts';
import { withStatus } from '../search/read-links.ts';

/** Returns undefined unless the link is an alias. */
export function targetCodeOf({ code, url }: Pick<Link, 'code' | 'url'>): string | undefined {
  return aliasedCode(url, splitCode(code).domain);
}

/** Returns the codes of the holders that are aliases of a blocked link. @throws ServiceError */
export async function blockedAliases(
  dependencies: ServiceDependencies,
  holders: Iterable<Pick<Holder, 'link'>>,
  options: CallOptions,
): Promise<ReadonlySet<string>> {
  const targets = targetsOf([...holders].flatMap(({ link }) => link ?? []));
  const found = await readHolders(dependencies, [...targets.values()], options);
  return new Set([...targets].filter(([, target]) => found.get(target)?.isBlocked).map(([code]) => code));
}

/** Returns the status of each alias's target. A target may be on another shard, whose failure must not fail a read. */
export async function targetStatuses(
  dependencies: ServiceDependencies,
  links: readonly Link[],
  given: CallOptions,
): Promise<ReadonlyMap<string, LinkStatus>> {
  const targets = targetsOf(links);
  if (targets.size === 0) return new Map();
  const options = linearizable(shortened(dependencies.clock, given, { share: 0.5 }));
  try {
    const statuses = await readStatuses(dependencies, [...targets.values()], options);
    return new Map([...targets].map(([code, target]) => [code, statuses.get(target) ?? 'deleted']));
  } catch (error) {
    asServiceError(error);
    return new Map();
  }
}

const stoppedStates: Readonly<Record<LinkStatus, string | undefined>> = {
  active: undefined,
  scheduled: undefined,
  usedUp: 'has reached its visit limit',
  disabled: 'is disabled',
  blocked: 'is blocked',
  expired: 'has expired',
  deleted: 'was deleted',
};

/**
 * Checks an existing link before a create returns it. Another alias of the same target would not work either.
 * @throws ServiceError conflict if the link is an alias whose target has stopped
 */
export async function checkTargetWorks(
  dependencies: ServiceDependencies,
  link: Link,
  options: CallOptions,
): Promise<void> {
  const target = targetCodeOf(link);
  if (target === undefined) return;
  const statuses = await readStatuses(dependencies, [target], linearizable(options));
  const state = stoppedStates[statuses.get(target) ?? 'deleted'];
  if (state === undefined) return;
  const message = `the existing link "${link.code}" is an alias of "${target}", which ${state}; update "${target}", or give the alias another target`;
  throw new ServiceError('conflict', message, { field: 'url', linkCode: link.code });
}

/** Omits unused codes, and links that have become aliases, because visitors do not follow chains. */
async function readStatuses(
  dependencies: ServiceDependencies,
  codes: readonly string[],
  options: ReadOptions,
): Promise<ReadonlyMap<string, LinkStatus>> {
  const statuses = new Map<string, LinkStatus>();
  const live: Link[] = [];
  for (const [code, { link, removal, isBlocked }] of await readHolders(dependencies, codes, options)) {
    const isBanned =
      link !== undefined &&
      removal === undefined &&
      isStoppedByBan(dependencies.shards.map(), dependencies.blocklist, link);
    if (isBlocked || isBanned) statuses.set(code, 'blocked');
    else if (removal !== undefined) statuses.set(code, removal);
    else if (link !== undefined && !isAliasUrl(link.url)) live.push(link);
  }
  for (const { code, status } of await withStatus(dependencies, live, options)) statuses.set(code, status);
  return statuses;
}

/** Maps the code of each alias to that of its target. */
function targetsOf(links: readonly Link[]): ReadonlyMap<string, string> {
  const targets = new Map<string, string>();
  for (const link of links) {
    const target = targetCodeOf(link);
    if (target !== undefined) targets.set(link.code, target);
  }
  return targets;
}
