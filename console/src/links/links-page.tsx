// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { ExportFilter, ExportFormat } from '@shortlink/importer/export-links.ts';
import type { VNode } from 'preact';
import { AttentionCard } from '../attention/attention-card.tsx';
import { SetupChecklist } from '../cluster/setup-checklist.tsx';
import { downloadLinks } from '../import-export/download-links.ts';
import { ShortenAnywhere } from '../new-link/bookmarklet.tsx';
import { ShortenForm } from '../new-link/shorten-form.tsx';
import { useDomains } from '../state/domains.ts';
import { useListPlace } from '../state/list-place.ts';
import { route } from '../state/route.ts';
import { canEdit } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { OtherOwnersHint } from '../teams/switch-offers.tsx';
import { formatDate, formatNumber } from '../text/format.ts';
import { Icon } from '../ui/icon.tsx';
import { PageHeader } from '../ui/layout.tsx';
import { Menu } from '../ui/menu.tsx';
import { focusInRows } from '../ui/roving-focus.ts';
import { Empty, Loaded, Notice } from '../ui/states.tsx';
import { showToast } from '../ui/toasts.ts';
import { BulkActions } from './bulk-actions.tsx';
import { Filters, FilterSelect } from './filters.tsx';
import { filterOf, findAll, findLinks } from './find-links.ts';
import { LinkRow } from './link-row.tsx';
import { ListHeader, useSelection } from './selection.tsx';
import { unusedSinceOf } from './unused-filter.ts';
import { UrlExplanation } from './url-explanation.tsx';
import { usePages } from './use-pages.tsx';

const details = { includeClicks: true, includeLastClick: true, includeTotal: true };
const unusedText =
  'Links that were requested, created or changed in this period are not listed, nor are scheduled links.';

function incompleteText({ indexedLinks, linksRead = indexedLinks }: Partial<Api.SearchPage>): string {
  const progress = linksRead === undefined ? '' : ` ${formatNumber(linksRead)} links have been read so far.`;
  return `The search index is incomplete, so some links may not be listed.${progress}`;
}

function truncatedText(at: string | undefined): string {
  const links = at === undefined ? 'older links' : `links created up to ${formatDate(at)}`;
  return `The search index is full, so ${links} may not be listed. Find them by their exact code or their owner.`;
}

/** The home screen: shorten a URL, and search and manage links. */
export function LinksPage({ user }: { readonly user: Api.Session }): VNode {
  const { params } = useStore(route);
  const domains = useDomains();
  const filter = filterOf(params, domains);
  const sort = (['clicks', 'oldest', 'lastClick'] as const).find((one) => params.has('sort', one)) ?? 'relevance';
  const unusedSince = unusedSinceOf(params);
  const search = { ...filter, ...(unusedSince && { unusedSince }) };
  const key = JSON.stringify(search);
  const query = usePages(`${key} ${sort}`, async (page, options) => ({
    ...(await findLinks({ ...search, ...page, sort, ...details }, options)),
    key,
    isFiltered: [...params.keys()].some((name) => name !== 'sort' && name !== 'page'),
  }));
  const selection = useSelection(key, query.data);
  useListPlace(query.data !== undefined);
  const hasNoLinks = query.data?.total === 0 && !query.data.isFiltered;
  return (
    <>
      <PageHeader title="Links">{canEdit() && <ShortenAnywhere />}</PageHeader>
      {!canEdit() && params.has('url') && <Notice tone="warn">Your role cannot create links.</Notice>}
      {canEdit() && <ShortenForm domains={domains} />}
      {user.role === 'admin' && hasNoLinks && filter.creatorId === undefined && <SetupChecklist startsOpen />}
      {canEdit() && <AttentionCard />}
      {!(hasNoLinks && query.data?.complete) && <Filters user={user} domains={domains} />}
      <UrlExplanation text={params.get('q') ?? ''} domains={domains} />
      <Loaded query={query} subject="links">
        {({ links, total, complete, truncated, truncatedAt, unusedCaveat, warnings, isFiltered, ...progress }) => (
          <div class="stack" aria-busy={query.isLoading}>
            {unusedSince && !selection.isStale && <small>{unusedText}</small>}
            {unusedCaveat && (
              <Notice tone="warn">
                {complete ? 'Note' : 'This list is incomplete'}: {unusedCaveat}.
              </Notice>
            )}
            {!complete && (truncated || !unusedCaveat) && (
              <Notice tone="warn">{truncated ? truncatedText(truncatedAt) : incompleteText(progress)}</Notice>
            )}
            {warnings && <Notice tone="warn">Note: {warnings.join('; ')}.</Notice>}
            {links.length === 0 && <OtherOwnersHint />}
            {links.length > 0 ? (
              <div class="list" inert={selection.isStale}>
                <ListHeader
                  selection={selection}
                  range={query.range}
                  total={total}
                  hasUncountedPages={total === undefined && query.pager !== undefined}
                  loadAll={async (onProgress) => findAll(search, onProgress)}
                >
                  {selection.links.length > 0 ? (
                    <BulkActions selection={selection} />
                  ) : (
                    <ListActions filter={filter} canExport={unusedSince === undefined} />
                  )}
                </ListHeader>
                <ul class="link-rows" aria-label="Links" onKeyDown={focusInRows}>
                  {links.map((link) => (
                    <LinkRow key={link.code} link={link} selection={selection} domains={domains} />
                  ))}
                </ul>
              </div>
            ) : (
              complete && !query.pager && <NoLinks isFiltered={isFiltered} />
            )}
          </div>
        )}
      </Loaded>
      {query.pager}
    </>
  );
}

/** An export cannot select links by their last click. */
function ListActions({ filter, canExport }: { readonly filter: ExportFilter; readonly canExport: boolean }): VNode {
  const download = async (format: ExportFormat): Promise<void> =>
    showToast({ text: await downloadLinks(format, filter, (text) => showToast({ text })) });
  return (
    <>
      <FilterSelect
        label="Sort"
        name="sort"
        options={[
          ['', 'Newest'],
          ['oldest', 'Oldest'],
          ['clicks', 'Most clicked'],
          ['lastClick', 'Last clicked'],
        ]}
      />
      {canExport && (
        <Menu
          variant="quiet"
          label="Export"
          items={[
            { label: 'Matching links as CSV', onSelect: async () => download('csv') },
            { label: 'Matching links as NDJSON', onSelect: async () => download('ndjson') },
          ]}
        >
          <Icon name="download" />
          <span class="wide-only">Export</span>
        </Menu>
      )}
    </>
  );
}

const importActions = (
  <div class="actions">
    <a class="button" href="#/transfer">
      <Icon name="upload" />
      Import from Bitly
    </a>
    <a class="button" href="#/transfer">
      Import a spreadsheet
    </a>
  </div>
);

function NoLinks({ isFiltered }: { readonly isFiltered: boolean }): VNode {
  return isFiltered ? (
    <Empty
      icon="search"
      title="No matching links"
      action={
        <a class="button" href="#/">
          Clear filters
        </a>
      }
    >
      Search matches the beginning of words in the code, destination, title, tags and notes.
    </Empty>
  ) : (
    <Empty icon="link" title="No links yet" {...(canEdit() && { action: importActions })}>
      {canEdit()
        ? 'Paste a URL anywhere on this page and press Enter, or bring the links that you already have.'
        : 'Links that your team creates appear here.'}
    </Empty>
  );
}
