// SPDX-License-Identifier: Apache-2.0
// Fills in the form for new links from `#/?url=…&title=…&code=…&domain=…`. The page for an unknown go link, the
// bookmarklet and the share target open that route.
import { useLayoutEffect } from 'preact/hooks';
import { withTypedCampaign } from '../link/campaign.ts';
import { route, setParam } from '../state/route.ts';
import { useStore } from '../state/store.ts';
import { newLinkDraft } from './create-links.ts';

const fields = ['url', 'title', 'code'] as const;

/** Moves the parameters into the form, so that a reload does not repeat them. `domain` alone filters the list. */
export function usePrefill(): void {
  const { params } = useStore(route);
  useLayoutEffect(() => {
    const given = fields.filter((name) => params.has(name));
    if (given.length === 0) return;
    const values = Object.fromEntries(given.map((name) => [name, params.get(name)?.replaceAll(/\p{Cc}+/gu, ' ')]));
    const domain = params.get('domain');
    newLinkDraft.set(withTypedCampaign({ ...newLinkDraft.value, ...values, ...(domain && { domain }) }));
    for (const name of [...given, 'domain']) setParam(name);
  }, [params]);
}
