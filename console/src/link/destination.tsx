// SPDX-License-Identifier: Apache-2.0
// Shows a destination as an icon, a short text and chips for its campaign.
import type { VNode } from 'preact';
import { withoutScheme } from '../addresses/short-url.ts';
import { readableUrl } from '../text/readable-url.ts';
import { Icon } from '../ui/icon.tsx';
import { tintOf } from '../ui/tint.ts';
import { untagged, utmNames, utmValuesOf } from './utm.ts';
import type { UtmName } from './utm.ts';

/** The initial of the site, in the site's own color. A favicon would tell the site who looks at the link. */
export function DestinationIcon({ url }: { readonly url: string }): VNode {
  const host = URL.canParse(url) ? new URL(url).hostname : '';
  const [, name] = /([a-z][\w-]*)\.(?:(?:com?|org|net|gov|ac)\.[a-z]{2}|[a-z]+)$/.exec(host) ?? [];
  return (
    <span class="site-icon tinted" style={tintOf(name ?? host)} aria-hidden="true">
      {name === undefined || name.startsWith('xn--') ? <Icon name="globe" /> : name[0]}
    </span>
  );
}

export function DestinationText({ url }: { readonly url: string }): VNode {
  return (
    <span class="destination truncate muted" title={readableUrl(url)}>
      <Icon name="redirect" />
      {withoutScheme(readableUrl(untagged(url))).replace(/^www\./, '')}
    </span>
  );
}

interface ChipsProps {
  /** A URL or a campaign. */
  readonly url: string;
  /** Shows only these parameters, and their names only as tooltips. */
  readonly only?: readonly UtmName[];
}

export function CampaignChips({ url, only }: ChipsProps): VNode {
  const values = utmValuesOf(url);
  return (
    <>
      {(only ?? utmNames)
        .filter((name) => name in values)
        .map((name, i) => (
          <span key={name} class="badge utm-chip" title={`utm_${name}: ${values[name]}`}>
            {only === undefined ? <span class="muted">{name}</span> : i === 0 && <Icon name="campaign" />}
            <bdi class="truncate">{values[name]}</bdi>
          </span>
        ))}
    </>
  );
}
