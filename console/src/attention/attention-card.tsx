// SPDX-License-Identifier: Apache-2.0
// The Needs attention list on the home screen: the problems of the user's links and their teams' links.
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { api } from '../state/api.ts';
import { Store, useStore } from '../state/store.ts';
import { useQuery } from '../state/use-query.ts';
import { formatNumber } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Icon } from '../ui/icon.tsx';
import { EntryList } from './entry-list.tsx';
import { useEntryFocus } from './use-entry-focus.ts';

const collapsedEntries = 5;
/** A narrow display shows the entries on request. They stay open after a switch to another team. */
const opened = new Store(false);

/** Shows nothing if the list is empty, or if the cluster does not provide it. */
export function AttentionCard(): VNode | null {
  const isOpen = useStore(opened);
  const [isExpanded, setExpanded] = useState(false);
  const [hasOthers, setOthers] = useState(false);
  const view = hasOthers ? 'fixable' : 'mine';
  const { data } = useQuery(view, async (options) => api.listAttention({ view }, options));
  const { entries = [], otherOwners = 0, hasMore = false } = data ?? {};
  const shown = isExpanded || hasOthers ? entries : entries.slice(0, collapsedEntries);
  const focus = useEntryFocus(shown);
  if (data === undefined || entries.length + otherOwners === 0) return null;
  const toggleOthers = (): void => {
    setOthers(!hasOthers);
    opened.set(true);
  };
  return (
    <section class="card attention" aria-label="Needs attention" data-open={isOpen} data-empty={entries.length === 0}>
      <header>
        <Icon name="alert" />
        <h2>Needs attention</h2>
        <span class="badge">{hasMore ? `${entries.length}+` : entries.length}</span>
        <small class="grow wide-only">{entries.length === 0 ? 'None of your links' : 'Last 30 days'}</small>
        {(hasOthers || otherOwners > 0) && (
          <button type="button" class="button quiet other-entries" onClick={toggleOthers}>
            {hasOthers ? 'Show only mine' : `Show ${formatNumber(otherOwners)} from other owners`}
          </button>
        )}
        <button
          type="button"
          class="button quiet narrow-only"
          aria-expanded={isOpen}
          onClick={() => opened.set(!isOpen)}
        >
          {isOpen ? 'Hide' : 'Show'}
        </button>
      </header>
      <EntryList list={data} entries={shown} focus={focus} />
      {!hasOthers && entries.length > collapsedEntries && (
        <Button variant="quiet" onClick={() => setExpanded(!isExpanded)}>
          {isExpanded ? 'Show fewer' : `Show ${entries.length - collapsedEntries} more`}
        </Button>
      )}
    </section>
  );
}
