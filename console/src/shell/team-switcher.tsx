// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { visitFilters } from '../clicks/filters.ts';
import { periodParams } from '../clicks/periods.ts';
import { route, setParam } from '../state/route.ts';
import { lastVersion, switchTo, useWorkspaces } from '../teams/own-owners.ts';
import type { OwnOwner } from '../teams/own-owners.ts';
import { Icon } from '../ui/icon.tsx';
import type { IconName } from '../ui/icon.tsx';
import { Menu } from '../ui/menu.tsx';
import { linkCodeAt } from './screens.ts';

/** The parameters that describe a view, and name nothing that belongs to a workspace. */
const viewParams = new Set([...periodParams, ...visitFilters, 'sort', 'status', 'unused']);

/** Switches, and leaves behind the link, tags, campaigns and other filters of the previous workspace. */
async function startIn(owner: OwnOwner): Promise<void> {
  await switchTo(owner);
  const { path, params } = route.value;
  const code = linkCodeAt(path);
  if (code === undefined) {
    for (const name of params.keys()) if (!viewParams.has(name)) setParam(name);
  } else if (owner.creatorId !== undefined && (await lastVersion(code))?.creatorId !== owner.creatorId) {
    location.assign('#/');
  }
}

function iconOf({ team, creatorId }: OwnOwner): IconName {
  if (creatorId === undefined) return 'link';
  return team === undefined ? 'person' : 'team';
}

/** Selects the workspace, and with it the owner that the console acts for. It appears only if there is a choice. */
export function TeamSwitcher({ owner: selectedId }: { readonly owner: string | undefined }): VNode | null {
  const owners = useWorkspaces();
  const selected = owners.find(({ creatorId }) => creatorId === selectedId);
  if (owners.length < 2 || selected === undefined) return null;
  const items = owners.map((owner) => ({
    label: owner.label,
    icon: iconOf(owner),
    isChecked: owner === selected,
    onSelect: async () => (owner === selected ? undefined : startIn(owner)),
  }));
  return (
    <div class="team-switcher">
      <Menu label={`Switch team: ${selected.label}`} items={items}>
        <Icon name={iconOf(selected)} />
        <span class="grow truncate">{selected.label}</span>
      </Menu>
    </div>
  );
}
