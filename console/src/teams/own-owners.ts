// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { teamPrefix } from '@shortlink/client/team-names.gen.ts';
import { jobs } from '../jobs/jobs.ts';
import { api } from '../state/api.ts';
import { setParam } from '../state/route.ts';
import { selectTeam } from '../state/session.ts';
import { selectableTeams } from '../state/team.ts';
import { useQuery } from '../state/use-query.ts';
import { canReadAll } from '../state/workspace.ts';
import { toast } from '../ui/toasts.ts';

export interface OwnOwner {
  /** Undefined for the user themselves. */
  readonly team: string | undefined;
  readonly label: string;
  /** Undefined for All links, and for a caller who owns no links. */
  readonly creatorId: string | undefined;
}

const allLinksChoice: OwnOwner = { team: undefined, label: 'All links', creatorId: undefined };

/** Returns the owners that the user can act for: themselves, and then their teams. */
export async function loadOwnOwners(options: { signal: AbortSignal }): Promise<readonly OwnOwner[]> {
  const list = await api.listTeams({}, options);
  const teams = selectableTeams(list).map((team) => ({ team, label: team, creatorId: `${teamPrefix}${team}` }));
  return [{ team: undefined, label: 'Personal', creatorId: list.memberId }, ...teams];
}

export function useOwnOwners(): readonly OwnOwner[] | undefined {
  return useQuery('own owners', loadOwnOwners).data;
}

/** Returns the choices of the switcher. A caller who owns no links, such as the admin token, has none. */
export function useWorkspaces(): readonly OwnOwner[] {
  const owners = useOwnOwners()?.filter(({ creatorId }) => creatorId !== undefined) ?? [];
  return owners.length > 0 && canReadAll() ? [...owners, allLinksChoice] : owners;
}

/** Looks for the same link, or the same matches, in another workspace. */
export async function switchTo({ team, creatorId }: OwnOwner): Promise<void> {
  // The remaining requests of an import or a bulk action would act for the other owner.
  if (jobs.value.size > 0) throw new Error('wait for the running task, or dismiss it, before you switch');
  await selectTeam(team, creatorId === undefined);
  // Its Undo would also act for the other owner.
  toast.set(undefined);
  // A request that names a link is not limited to the selected team.
  for (const name of ['creator', 'page', 'link', 'compare']) setParam(name);
}

/** Returns undefined if the link cannot be read. Unlike the link itself, its history is readable after its expiry. */
export async function lastVersion(code: string, options?: { signal: AbortSignal }): Promise<Api.Link | undefined> {
  return (await api.linkHistory({ code }, options).catch(() => undefined))?.versions[0]?.link;
}
