// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { teamPrefix } from '@shortlink/client/team-names.gen.ts';
import { visitFilters } from '../clicks/filters.ts';
import { periodParams } from '../clicks/periods.ts';
import { jobs } from '../jobs/jobs.ts';
import { linkCodeAt } from '../shell/screens.ts';
import { api } from '../state/api.ts';
import { route, setParam } from '../state/route.ts';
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

/** The parameters that describe a view, and name nothing that belongs to a workspace. */
const viewParams = new Set([...periodParams, ...visitFilters, 'sort', 'status', 'unused']);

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

/** Switches, and leaves behind the link, tags, campaigns and other filters of the previous workspace. */
export async function startIn(owner: OwnOwner): Promise<void> {
  await switchTo(owner);
  const { path, params } = route.value;
  const code = linkCodeAt(path);
  if (code === undefined) {
    for (const name of params.keys()) if (!viewParams.has(name)) setParam(name);
  } else if (owner.creatorId !== undefined && (await lastVersion(code))?.creatorId !== owner.creatorId) {
    location.assign('#/');
  }
}

/** Returns undefined if the link cannot be read. Unlike the link itself, its history is readable after its expiry. */
export async function lastVersion(code: string, options?: { signal: AbortSignal }): Promise<Api.Link | undefined> {
  return (await api.linkHistory({ code }, options).catch(() => undefined))?.versions[0]?.link;
}
