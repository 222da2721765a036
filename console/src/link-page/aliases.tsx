// SPDX-License-Identifier: Apache-2.0
// Shows the aliases of a link, and the target of an alias.
import type { Api } from '@shortlink/client';
import { listAliases } from '@shortlink/client/link-aliases.ts';
import { Fragment } from 'preact';
import type { VNode } from 'preact';
import { LinkStatistics } from '../clicks/link-statistics.tsx';
import { OwnerName } from '../owners/owner-name.tsx';
import { api } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';
import { linkName } from '../text/link-name.ts';
import { Empty } from '../ui/states.tsx';

interface Props {
  readonly link: Api.Link;
}

function PageLink({ code }: { readonly code: string }): VNode {
  return (
    <a class="breakable" href={`#/links/${code}`}>
      <bdi>{linkName(code)}</bdi>
    </a>
  );
}

/** Continues the line of details in the header. */
export function AliasList({ link: { code, creatorId } }: Props): VNode | null {
  const { data, isLoading } = useQuery(code, async (options) => listAliases(api, code, options));
  if (isLoading || data === undefined) return null;
  return (
    <>
      {data.links.map((alias, i) => (
        <Fragment key={alias.code}>
          {i === 0 ? ' · Aliases: ' : ', '}
          <PageLink code={alias.code} />
          {alias.creatorId !== creatorId && (
            <>
              {' '}
              (owned by <OwnerName id={alias.creatorId} />)
            </>
          )}
        </Fragment>
      ))}
    </>
  );
}

/** A link that became an alias keeps its earlier clicks. */
export function AliasStatistics({ link, target }: Props & { readonly target: string }): VNode {
  const { code } = link;
  const { data } = useQuery(code, async (options) => api.getClicks({ code }, options));
  return (
    <>
      <Empty icon="chart" title="This link is an alias">
        Its visitors continue to <PageLink code={target} />, which counts their clicks.
      </Empty>
      {data !== undefined && data.total > 0 && <LinkStatistics link={link} canEdit={false} />}
    </>
  );
}
