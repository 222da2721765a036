// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { splitCode } from '@shortlink/client/codes.ts';
import type { ComponentChildren, VNode } from 'preact';
import { shortUrl, withoutScheme } from '../link/short-url.ts';
import { Icon } from '../ui/icon.tsx';

/** Derives a stable color from a tag or host name. */
export function tintOf(text: string): Record<string, number> {
  return { '--hue': new TextEncoder().encode(text).reduce((hue, byte) => (hue * 37 + byte) % 359, 0) };
}

/** Identifies a link in a list. A monogram stands in for the favicon, which would need a request to the destination. */
export function LinkSummary({
  link,
  children,
}: {
  readonly link: Api.Link;
  readonly children?: ComponentChildren;
}): VNode {
  const destination = withoutScheme(link.url).replace(/^www\./, '');
  const [site = ''] = destination.split('/');
  const { path } = splitCode(link.code);
  const host = link.domain ?? withoutScheme(shortUrl('')).slice(0, -1);
  return (
    <>
      <span class="monogram tinted wide-only" style={tintOf(site)} aria-hidden="true">
        {site.charAt(0)}
      </span>
      <div class="link-summary">
        <div>
          <a class="truncate" href={`#/links/${link.code}`}>
            <span class={link.domain === undefined ? 'muted wide-only' : 'muted'}>{host}</span>/{path}
          </a>
          {children}
        </div>
        <p>
          {link.title && <bdi class="truncate">{link.title}</bdi>}
          <span class="truncate muted" title={link.url}>
            <Icon name="redirect" />
            {destination}
          </span>
        </p>
      </div>
    </>
  );
}
