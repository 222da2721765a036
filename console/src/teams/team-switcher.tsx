// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useStore } from '../state/store.ts';
import { team } from '../state/team.ts';
import { Icon } from '../ui/icon.tsx';
import { Menu } from '../ui/menu.tsx';
import { switchTo, useOwnOwners } from './own-owners.ts';

/** Selects the owner that the console acts for. It appears only for members of a team. */
export function TeamSwitcher(): VNode | null {
  const selected = useStore(team);
  const owners = useOwnOwners() ?? [];
  if (owners.length < 2) return null;
  const items = owners.map((owner) => ({
    label: owner.label,
    icon: owner.team === undefined ? ('person' as const) : ('team' as const),
    isChecked: owner.team === selected,
    onSelect: async () => switchTo(owner),
  }));
  return (
    <div class="team-switcher">
      <Menu label={`Switch team: ${selected ?? 'Personal'}`} items={items}>
        <Icon name={selected === undefined ? 'person' : 'team'} />
        <span class="grow truncate">{selected ?? 'Personal'}</span>
      </Menu>
    </div>
  );
}
