// SPDX-License-Identifier: Apache-2.0
// The Needs attention list on the home screen. It has the problems of the workspace's links. In All links, it starts
// with those of the user and their teams.
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { api } from '../state/api.ts';
import { Store, useStore } from '../state/store.ts';
import { useQuery } from '../state/use-query.ts';
import { workspaceOwner } from '../state/workspace.ts';
import { formatNumber } from '../text/format.ts';
import { linkName } from '../text/link-name.ts';
import { Icon } from '../ui/icon.tsx';
import { EntryList } from './entry-list.tsx';
import { useEntryFocus } from './use-entry-focus.ts';

/** The card is one line until it is opened, so that it leaves room for the links. It stays open in other workspaces. */
const opened = new Store(false);

/** Shows nothing if the list is empty, or if the cluster does not provide it. */
export function AttentionCard(): VNode | null {
  const isOpen = useStore(opened);
  const [hasOthers, setOthers] = useState(false);
  const view = hasOthers ? 'fixable' : 'mine';
  const { data } = useQuery(view, async (options) => api.listAttention({ view, creatorId: workspaceOwner() }, options));
  const { entries = [], otherOwners = 0, hasMore = false } = data ?? {};
  const focus = useEntryFocus(entries);
  if (data === undefined || entries.length + otherOwners === 0) return null;
  const toggleOthers = (): void => {
    setOthers(!hasOthers);
    opened.set(true);
  };
  const summary = isOpen ? 'Last 30 days' : entries.map(({ code }) => linkName(code)).join(', ');
  return (
    <section class="card attention" aria-label="Needs attention" data-open={isOpen} data-empty={entries.length === 0}>
      <header>
        <Icon name="alert" />
        <h2>Needs attention</h2>
        <span class="badge">{hasMore ? `${entries.length}+` : entries.length}</span>
        <small class="grow truncate wide-only">{entries.length === 0 ? 'None of your links' : summary}</small>
        {(hasOthers || otherOwners > 0) && (
          <button type="button" class="button quiet other-entries" onClick={toggleOthers}>
            {hasOthers ? 'Show only mine' : `Show ${formatNumber(otherOwners)} from other owners`}
          </button>
        )}
        <button type="button" class="button quiet toggle" aria-expanded={isOpen} onClick={() => opened.set(!isOpen)}>
          {isOpen ? 'Hide' : 'Show'}
        </button>
      </header>
      {isOpen && <EntryList list={data} focus={focus} />}
    </section>
  );
}
