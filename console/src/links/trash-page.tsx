// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { dayMs } from '@shortlink/common/durations.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { isEditable } from '../link/editable.ts';
import { RestoreButton } from '../link/restore-button.tsx';
import { ActorName } from '../owners/owner-name.tsx';
import { api } from '../state/api.ts';
import { useDomains } from '../state/domains.ts';
import { useListPlace } from '../state/list-place.ts';
import { nodeSettings } from '../state/node-settings.ts';
import { route } from '../state/route.ts';
import { session } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { workspaceOwner } from '../state/workspace.ts';
import { OtherOwnersHint } from '../teams/switch-offers.tsx';
import { formatTime, plural } from '../text/format.ts';
import { linkName } from '../text/link-name.ts';
import { Button } from '../ui/button.tsx';
import { PageHeader } from '../ui/layout.tsx';
import { focusInRows } from '../ui/roving-focus.ts';
import { Empty, Loaded, Notice } from '../ui/states.tsx';
import { Time } from '../ui/time.tsx';
import { SearchBox } from './filters.tsx';
import { filterOf, findAll } from './find-links.ts';
import type { Search } from './find-links.ts';
import { LinkSummary } from './link-summary.tsx';
import { PurgeDialog } from './purge-dialog.tsx';
import { ListHeader, RowCheckbox, useSelection } from './selection.tsx';
import type { Selection } from './selection.tsx';
import { usePages } from './use-pages.tsx';

/** Without a query, the shards list the trash, most recently deleted first. That also works without a search index. */
async function loadTrash(search: Search, options: { signal: AbortSignal }): Promise<Api.SearchPage> {
  const { q, creatorId, status, limit, cursor } = search;
  if (q !== undefined) return api.searchLinks({ ...search, sort: 'relevance', includeTotal: true }, options);
  const [{ links, ...page }, counted] = await Promise.all([
    deletedLinks({ creatorId, limit, cursor }, options),
    api.searchLinks({ creatorId, status, limit: 1, includeTotal: true }, options).catch(() => undefined),
  ]);
  const total = counted?.complete === true ? counted.total : undefined;
  return {
    ...page,
    ...(total && { total }),
    links: links.map((link) => ({ ...link, status: 'deleted' })),
    complete: true,
  };
}

/** Skips empty pages, which occur if many links have expired since the last deletion. */
async function deletedLinks(
  query: Pick<Search, 'creatorId' | 'limit' | 'cursor'>,
  options: { signal: AbortSignal },
): Promise<Api.TrashPage> {
  const page = await api.listTrash({ ...query, reason: 'deleted' }, options);
  if (page.links.length > 0 || page.nextCursor === undefined) return page;
  return deletedLinks({ ...query, cursor: page.nextCursor }, options);
}

export function TrashPage(): VNode {
  const { q } = filterOf(useStore(route).params, useDomains());
  const filter = { q, creatorId: workspaceOwner(), status: ['deleted'] as Api.LinkStatus[] };
  const key = JSON.stringify(filter);
  const query = usePages(key, async (page, options) => ({
    ...(await loadTrash({ ...filter, ...page }, options)),
    key,
  }));
  const selection = useSelection(key, query.data);
  useListPlace(query.data !== undefined);
  const restorable = selection.links.filter(isEditable);
  const subtitle = `Links that were deleted in the last ${plural(nodeSettings.historyDays, 'day')} can be restored with their short URL, clicks and history.`;
  return (
    <>
      <PageHeader title="Trash" subtitle={subtitle} />
      <search class="filters">
        <SearchBox label="Search the trash" />
      </search>
      <Loaded query={query} subject="the trash">
        {({ links, total, complete }) => (
          <div class="stack" aria-busy={query.isLoading}>
            {!complete && <Notice tone="warn">The search index is incomplete, so some links may not be listed.</Notice>}
            {links.length === 0 && <OtherOwnersHint />}
            {links.length === 0 ? (
              <Empty
                icon="trash"
                title={q ? 'No matching links' : query.pager ? 'No links on this page' : 'The trash is empty'}
              >
                Recently deleted links appear here. Expired links stay in the link list.
              </Empty>
            ) : (
              <div class="list" inert={selection.isStale}>
                <ListHeader
                  selection={selection}
                  range={query.range}
                  total={total}
                  loadAll={async (onProgress) => findAll(filter, onProgress)}
                >
                  {restorable.length > 0 && (
                    <RestoreButton
                      links={restorable}
                      label={`Restore ${plural(restorable.length, 'link')}`}
                      onStart={selection.clear}
                    />
                  )}
                </ListHeader>
                <ul class="trash-rows" aria-label="Trash" onKeyDown={focusInRows}>
                  {links.map((link) => (
                    <TrashRow key={link.code} link={link} selection={selection} />
                  ))}
                </ul>
              </div>
            )}
          </div>
        )}
      </Loaded>
      {query.pager}
    </>
  );
}

function TrashRow({ link, selection }: { readonly link: Api.FoundLink; readonly selection: Selection }): VNode {
  const { code, removedAt = '', removedBy, keptUntil } = link;
  const [isPurging, setPurging] = useState(false);
  const deselect = (): void => selection.set([link], false);
  const closePurge = (): void => {
    setPurging(false);
    deselect();
  };
  return (
    <li>
      <RowCheckbox link={link} selection={selection} />
      <LinkSummary link={link} />
      <small class="link-origin">
        Deleted <Time value={removedAt} />
        {removedBy && (
          <span class="truncate">
            {' '}
            by <ActorName id={removedBy} />
          </span>
        )}
      </small>
      <div class="badges">{keptUntil !== undefined && <TimeLeft until={keptUntil} />}</div>
      <div class="row-actions">
        {isEditable(link) && <RestoreButton links={[link]} label={`Restore ${linkName(code)}`} onStart={deselect} />}
        {session.value.user?.role === 'admin' && (
          <Button variant="quiet" icon="trash" label={`Purge ${linkName(code)}`} onClick={() => setPurging(true)} />
        )}
      </div>
      {isPurging && <PurgeDialog code={code} onClose={closePurge} />}
    </li>
  );
}

function TimeLeft({ until }: { readonly until: string }): VNode {
  const daysLeft = Math.round((Date.parse(until) - Date.now()) / dayMs);
  return (
    <span class={daysLeft <= 3 ? 'badge warn' : 'badge'} title={`Until ${formatTime(until)}`}>
      {daysLeft < 1 ? 'Last day' : `${plural(daysLeft, 'day')} left`}
    </span>
  );
}
