// SPDX-License-Identifier: Apache-2.0
// Shows a destination as a short text and chips for its campaign.
import { parseLinkUrl } from '@shortlink/client/link-aliases.gen.ts';
import type { VNode } from 'preact';
import { withoutScheme } from '../addresses/short-url.ts';
import { readableUrl } from '../text/readable-url.ts';
import { Icon } from '../ui/icon.tsx';
import { campaignHref, untagged, utmNames, utmValuesOf } from './utm.ts';
import type { UtmName } from './utm.ts';

export function DestinationText({ url }: { readonly url: string }): VNode {
  const parsed = parseLinkUrl(url);
  return (
    <span class="destination truncate muted" title={readableUrl(url)}>
      <Icon name="redirect" />
      {parsed.kind === 'alias'
        ? `Alias of /${parsed.path}`
        : withoutScheme(readableUrl(untagged(url))).replace(/^www\./, '')}
    </span>
  );
}

interface ChipsProps {
  /** A URL or a campaign. */
  readonly url: string;
  /** Shows only these parameters, and their names only as tooltips. */
  readonly only?: readonly UtmName[];
  /** Whether the campaign's chip opens its statistics. */
  readonly isLinked?: boolean;
  readonly tabIndex?: -1;
}

export function CampaignChips({ url, only, isLinked, tabIndex }: ChipsProps): VNode {
  const values = utmValuesOf(url);
  return (
    <>
      {(only ?? utmNames)
        .filter((name) => name in values)
        .map((name, i) => {
          const attributes = { class: 'badge utm-chip', title: `utm_${name}: ${values[name]}` };
          const content = (
            <>
              {only === undefined ? <span class="muted">{name}</span> : i === 0 && <Icon name="campaign" />}
              <bdi class="truncate">{values[name]}</bdi>
            </>
          );
          return isLinked && name === 'campaign' && values.campaign ? (
            <a key={name} {...attributes} href={campaignHref(values.campaign)} tabIndex={tabIndex}>
              {content}
            </a>
          ) : (
            <span key={name} {...attributes}>
              {content}
            </span>
          );
        })}
    </>
  );
}
