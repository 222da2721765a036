// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { splitCode } from '@shortlink/client/codes.ts';
import type { ComponentChildren, VNode } from 'preact';
import { shownHost } from '../addresses/short-url.ts';
import { DestinationText } from '../link/destination.tsx';
import { utmValuesOf } from '../link/utm.ts';

interface SummaryProps {
  readonly link: Api.Link;
  /** Follows the short URL. */
  readonly copyButton?: ComponentChildren;
  /** The badges that end the first line. */
  readonly children?: ComponentChildren;
}

/** Identifies a link in a list. Its title comes first, or its short URL if it has none, and then its channel. */
export function LinkSummary({ link, copyButton, children }: SummaryProps): VNode {
  const { code, title, url } = link;
  const { source } = utmValuesOf(url);
  const host = shownHost(link.domain);
  const address = (
    <span class="link-address">
      <a class="truncate" href={`#/links/${code}`}>
        <span class={link.domain === undefined ? 'muted wide-only' : 'muted'}>{host}</span>/
        <bdi>{splitCode(code).path}</bdi>
      </a>
      {copyButton}
    </span>
  );
  return (
    <div class="link-summary">
      <div class="link-heading">
        <span class="link-name">
          {title ? <bdi class="truncate">{title}</bdi> : address}
          {source && (
            <span class="link-channel truncate">
              · <bdi>{source}</bdi>
            </span>
          )}
        </span>
        {children}
      </div>
      <div class="link-detail">
        {title && address}
        <DestinationText url={url} />
      </div>
    </div>
  );
}
