// SPDX-License-Identifier: Apache-2.0
// The screen of one domain, with the requested codes that resemble none of its links.
import type { Api } from '@shortlink/client';
import { defaultDomain, splitCode } from '@shortlink/client/codes.ts';
import type { VNode } from 'preact';
import { shownHost } from '../addresses/short-url.ts';
import { api } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';
import type { Query } from '../state/use-query.ts';
import { PageHeader } from '../ui/layout.tsx';
import { Empty, Loaded } from '../ui/states.tsx';
import { EntryList } from './entry-list.tsx';
import { useEntryFocus } from './use-entry-focus.ts';

export function useUnknownCodes(domain?: string): Query<Api.AttentionList> {
  return useQuery(`unknown codes ${domain}`, async (options) =>
    api.listAttention({ view: 'unknownCodes', domain, limit: 200 }, options),
  );
}

/** Leads from the list of domains to a domain's screen. `query` covers all domains. */
export function UnknownCodesLink({ name, query }: { name: string; query: ReturnType<typeof useUnknownCodes> }): VNode {
  const { entries = [], hasMore = true } = query.data ?? {};
  const { length } = entries.filter(({ code }) => (splitCode(code).domain ?? defaultDomain) === name);
  return (
    <a class="text-link" href={`#/domains/${name}`}>
      {hasMore ? 'Show requests' : `${length} requested`}
    </a>
  );
}

export function UnknownCodesPage({ domain }: { readonly domain: string }): VNode {
  const query = useUnknownCodes(domain);
  const focus = useEntryFocus(query.data?.entries ?? []);
  return (
    <>
      <PageHeader
        title={`Unknown codes on ${shownHost(domain)}`}
        subtitle="Requested in the last 30 days, often by scanners that pose as browsers. A code that resembles a link goes to that link’s owner instead."
      >
        <a class="button" href="#/domains">
          All domains
        </a>
      </PageHeader>
      <Loaded query={query} subject="the unknown codes">
        {(list) =>
          list.entries.length === 0 && list.complete ? (
            <Empty icon="globe" title="No unknown codes">
              A code is listed after three visits, unless it was dismissed.
            </Empty>
          ) : (
            <section class="card attention" aria-label="Unknown codes">
              <EntryList list={list} focus={focus} />
            </section>
          )
        }
      </Loaded>
    </>
  );
}
