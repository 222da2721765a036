// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { codeOfShortUrl } from '../link/short-url.ts';
import { api } from '../state/api.ts';
import { useDomains } from '../state/domains.ts';
import { route } from '../state/route.ts';
import { canEdit } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { PageHeader } from '../ui/layout.tsx';
import { usePagedQuery } from '../ui/pager.tsx';
import { Empty, Loaded, Notice } from '../ui/states.tsx';
import { Filters } from './filters.tsx';
import { LinkList } from './link-list.tsx';
import { ShortenForm } from './shorten-form.tsx';

function searchOf(params: URLSearchParams, domains: readonly Api.Domain[]): Parameters<typeof api.searchLinks>[0] {
  // A pasted short URL finds its link by code.
  const q = codeOfShortUrl(params.get('q')?.trim() ?? '', domains);
  const creatorId = params.get('creator');
  const status = params.get('status');
  return {
    tag: params.getAll('tag'),
    sort: params.get('sort') === 'clicks' ? 'clicks' : 'newest',
    includeClicks: true,
    ...(q && { q }),
    ...(creatorId && { creatorId }),
    ...(status && { disabled: status === 'disabled' }),
  };
}

/** The home screen: shorten a URL, and search and manage links. */
export function LinksPage({ user }: { readonly user: Api.Session }): VNode {
  const { params } = useStore(route);
  const domains = useDomains();
  const search = searchOf(params, domains);
  const query = usePagedQuery(`${params} ${search?.q}`, async (page, options) => ({
    ...(await api.searchLinks({ ...search, ...page }, options)),
    isFiltered: [...params.keys()].some((name) => name !== 'sort'),
  }));
  return (
    <>
      <PageHeader title="Links" />
      {canEdit() && <ShortenForm domains={domains} />}
      <Filters user={user} />
      <Loaded query={query} subject="links">
        {({ links, complete, isFiltered }) => (
          <div class="stack" aria-busy={query.isLoading}>
            {!complete && <Notice tone="warn">The search index is incomplete, so some links may not be listed.</Notice>}
            {links.length > 0 ? (
              <LinkList links={links} />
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
    <Empty icon="link" title="No links yet">
      {canEdit() ? 'Paste a URL anywhere on this page and press Enter.' : 'Links that your team creates appear here.'}
    </Empty>
  );
}
