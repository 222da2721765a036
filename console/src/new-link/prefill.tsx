// SPDX-License-Identifier: Apache-2.0
// Fills in the form for new links from `#/?url=…&title=…&code=…&domain=…`. The page for an unknown go link and the
// bookmarklet open that route.
import type { VNode } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import { withTypedCampaign } from '../link/campaign.ts';
import { route, setParam } from '../state/route.ts';
import { useStore } from '../state/store.ts';
import { showToast } from '../ui/toasts.ts';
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

export function Bookmarklet(): VNode {
  const target = JSON.stringify(`${location.origin}${location.pathname}#/?`);
  // 128 UTF-16 code units always fit in the 512 bytes of a title.
  const script = `void open(${target}+new URLSearchParams({url:location.href,title:document.title.slice(0,128)}),'_blank','noopener')`;
  const explain = (event: Event): void => {
    event.preventDefault();
    showToast({ text: 'Drag the link to your bookmarks bar, and then use it on any page.' });
  };
  return (
    <small class="bookmarklet">
      To open this form from any page, drag{' '}
      <a href={`javascript:${encodeURIComponent(script)}`} onClick={explain}>
        Shorten this page
      </a>{' '}
      to your bookmarks bar.
    </small>
  );
}
