// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { api } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';
import { plural } from '../text/format.ts';
import { Card, PageHeader } from '../ui/layout.tsx';
import { Loaded, Notice } from '../ui/states.tsx';
import { Ranking } from './ranking.tsx';
import { sampleTag, Statistics } from './statistics.tsx';

const top = { sort: 'clicks', limit: 20 } as const;

/** Clicks over time across all links, with the most clicked links and tags. */
export function OverviewPage({ user }: { readonly user: Api.Session }): VNode {
  const query = useQuery('top', async (options) => {
    const [{ links, complete }, { tags }] = await Promise.all([
      api.searchLinks(top, options),
      api.listTags(top, options),
    ]);
    return { links: links.filter(hasClicks), tags: tags.filter(hasClicks), complete };
  });
  return (
    <>
      <PageHeader title="Overview" subtitle={user.role === 'member' ? 'Clicks on your links' : 'Clicks on all links'} />
      {query.data?.tags.some(({ tag }) => tag === sampleTag) && (
        <Notice tone="warn">
          These figures include invented clicks on the links tagged <a href={`#/?tag=${sampleTag}`}>{sampleTag}</a>.
        </Notice>
      )}
      <Statistics>
        <Loaded query={query} subject="the top links">
          {({ links, tags, complete }) => (
            <>
              {!complete && (
                <Notice tone="warn">The search index is incomplete, so the rankings may lack some links.</Notice>
              )}
              <div class="rankings">
                <Card title="Top links of all time">
                  <Ranking
                    rows={links.map(({ code, title, clicks = 0 }) => ({
                      label: `/${code}`,
                      detail: title,
                      href: `#/links/${code}`,
                      clicks,
                    }))}
                  />
                </Card>
                <Card title="Top tags of all time">
                  <Ranking
                    rows={tags.map(({ tag, count, clicks = 0 }) => ({
                      label: tag,
                      detail: plural(count, 'link'),
                      href: `#/?${new URLSearchParams({ tag, sort: 'clicks' })}`,
                      clicks,
                    }))}
                  />
                </Card>
              </div>
            </>
          )}
        </Loaded>
      </Statistics>
    </>
  );
}

function hasClicks({ clicks = 0 }: { readonly clicks?: number | undefined }): boolean {
  return clicks > 0;
}
