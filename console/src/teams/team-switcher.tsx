// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { Icon } from '../ui/icon.tsx';
import type { IconName } from '../ui/icon.tsx';
import { Menu } from '../ui/menu.tsx';
import { startIn, useWorkspaces } from './own-owners.ts';
import type { OwnOwner } from './own-owners.ts';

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
