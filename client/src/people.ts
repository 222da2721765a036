// SPDX-License-Identifier: Apache-2.0
import { apiMethods } from './api-client.ts';
import type { Holdings, MergeResult, Methods, RemainingAccess, User } from './api.gen.ts';
import { allPages } from './pages.ts';
import { warningOf } from './response-warning.ts';
import type { Transport } from './transport.ts';

export { creatorIdOf as ownerIdOf } from './user-ids.gen.ts';

/** Returns everyone by name, with their keys, and the keys and webhooks that exceed the access of their creator. */
export async function peopleWithAccess(
  api: Methods,
  options?: { signal: AbortSignal },
): Promise<{ readonly users: readonly User[]; readonly remainingAccess: readonly RemainingAccess[] }> {
  const pages = await allPages(async (cursor) => api.listUsers({ cursor, limit: 1000, addressKeys: true }, options));
  return {
    users: pages.flatMap(({ users }) => users).toSorted((a, b) => a.name.localeCompare(b.name)),
    remainingAccess: pages.flatMap(({ remainingAccess = [] }) => remainingAccess),
  };
}

export async function allPeople(api: Methods, options?: { signal: AbortSignal }): Promise<readonly User[]> {
  return (await peopleWithAccess(api, options)).users;
}

/**
 * Orders two people at one address if they cannot be merged, because the provider has replaced the account of the one that
 * was offboarded. That happens when someone is hired again.
 */
export function replacementOf(a: User, b: User): { readonly former: User; readonly current: User } | undefined {
  const [former, current] = a.disabled ? [a, b] : [b, a];
  const hasAccount = ({ invited, providerGone }: User): boolean => !invited && !providerGone;
  const isReplaced = former.disabled && !current.disabled && hasAccount(current);
  return isReplaced && (hasAccount(former) || former.deactivated) ? { former, current } : undefined;
}

/** Merges another user or an address into the user `id`, and moves all of its links. Repeat it after a failure. */
export async function mergePeople(
  api: Methods,
  { id, from }: { readonly id: string; readonly from: string },
  onProgress?: (movedLinks: number) => void,
): Promise<MergeResult> {
  const { nextCursor, ...result } = await api.mergeUser({ id, body: { from } });
  let cursor = nextCursor;
  while (cursor !== undefined) {
    onProgress?.(result.movedLinks);
    const page = await api.mergeUser({ id, body: { from, cursor } });
    result.user = page.user;
    result.movedLinks += page.movedLinks;
    result.skippedLinks += page.skippedLinks;
    if (page.removed) result.removed = [...(result.removed ?? []), ...page.removed];
    if (page.failures) result.failures = [...(result.failures ?? []), ...page.failures];
    cursor = page.nextCursor;
  }
  return result;
}

/** Deletes or signs out a person, and returns the node's description of the access that remains, if any. */
export async function withdrawAccess(
  transport: Transport,
  operation: 'deleteUser' | 'revokeUserSessions',
  id: string,
): Promise<string | undefined> {
  let warning: string | undefined;
  const api = apiMethods(async (request) => {
    warning = warningOf((await transport.ask(request)).headers);
  });
  await api[operation]({ id });
  return warning;
}

/** Lists what a merge or an adoption passes on, as in "2 links and a ban". */
export function describeHoldings({ links, moreLinks, teams, domains, keys, reports, banned }: Holdings): string {
  const counted = (count: number, noun: string): string =>
    `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
  return new Intl.ListFormat('en-GB').format([
    `${moreLinks ? 'more than ' : ''}${counted(links, 'link')}`,
    ...teams.map((name) => `membership of the team ${name}`),
    ...domains.map((name) => `access to the domain ${name}`),
    ...keys.map(({ name }) => `the key ${name}`),
    ...(reports > 0 ? [counted(reports, 'shared report')] : []),
    ...(banned ? ['a ban'] : []),
  ]);
}
