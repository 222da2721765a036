// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { shortUrl } from '../addresses/short-url.ts';
import { readableUrl } from '../text/readable-url.ts';
import { CopyButton } from '../ui/copy-button.tsx';
import type { ShortLink } from './files.ts';

const shownLinks = 10;

/** The first short URLs of an import. */
export function ImportedLinks({ links }: { readonly links: readonly ShortLink[] }): VNode {
  return (
    <section class="imported-links" aria-label="Short URLs">
      <ul>
        {links.slice(0, shownLinks).map(({ code, url }, i) => (
          <li key={i}>
            <div class="grow">
              <strong>{readableUrl(shortUrl(code))}</strong>
              <small>{readableUrl(url)}</small>
            </div>
            <CopyButton text={shortUrl(code)} isCompact />
          </li>
        ))}
      </ul>
      {links.length > shownLinks && <small>These are the first {shownLinks} links. The download has the others.</small>}
    </section>
  );
}
