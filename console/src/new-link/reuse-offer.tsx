// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { liveStatuses } from '@shortlink/client/link-status.gen.ts';
import type { VNode } from 'preact';
import { shortUrl, withoutScheme } from '../addresses/short-url.ts';
import { newLinkOf } from '../link/draft.ts';
import { api } from '../state/api.ts';
import { session } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { useQuery } from '../state/use-query.ts';
import { CopyButton } from '../ui/copy-button.tsx';
import { Notice } from '../ui/states.tsx';
import { Time } from '../ui/time.tsx';
import type { Planned } from './create-links.ts';
import { isEquivalent } from './equivalent-link.ts';

const debounceMs = 250;

interface OfferProps {
  readonly links: readonly Planned[];
  readonly domain: string;
}

/** Offers the owner's existing link for the URL in the form. Submitting never waits for it, and creates a new link. */
export function ReuseOffer({ links, domain }: OfferProps): VNode | null {
  const { creatorId = 'anonymous' } = useStore(session).user ?? {};
  const wanted = onlyLink(links);
  const query = { url: wanted?.url, creatorId, domain, status: liveStatuses, disabled: false, limit: 20 };
  const { data, isLoading, error } = useQuery(JSON.stringify(query), async (options) => {
    if (query.url === undefined) return undefined;
    await new Promise((resolve) => setTimeout(resolve, debounceMs));
    options.signal.throwIfAborted();
    return api.searchLinks(query, options);
  });
  if (wanted === undefined || isLoading || error !== undefined) return null;
  // The index may be behind the links that it returns.
  const own = data?.links.filter(
    (one) => one.url === new URL(wanted.url).href && one.creatorId === creatorId && !one.disabled,
  );
  const equivalent = own?.findLast((one) => isEquivalent(one, wanted));
  // The recipients of a link with a password or a visit limit do not share it.
  const isShared = (wanted.password ?? wanted.maxVisits) === undefined;
  const link = equivalent ?? own?.findLast((one) => isShared && !one.hasPassword && one.maxVisits === undefined);
  if (link === undefined) return null;
  return (
    <div class="created">
      <Notice tone="warn" action={<CopyButton text={shortUrl(link.code)} />}>
        This URL already has the link{' '}
        <a class="breakable" href={`#/links/${link.code}`}>
          {withoutScheme(shortUrl(link.code))}
        </a>
        , created <Time value={link.createdAt} />
        {link !== equivalent && ', with other options'}. Shorten creates another.
      </Notice>
    </div>
  );
}

/** Returns undefined unless the form describes one valid link with a generated code. */
function onlyLink([first, second]: readonly Planned[]): Api.NewLink | undefined {
  if (first?.code !== '' || second !== undefined) return undefined;
  try {
    const link = newLinkOf(first);
    return URL.canParse(link.url) ? link : undefined;
  } catch {
    return undefined;
  }
}
