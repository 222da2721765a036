// SPDX-License-Identifier: Apache-2.0
// Previews the links that the form will create.
import { defaultDomain, joinCode } from '@shortlink/client/codes.ts';
import type { VNode } from 'preact';
import { defaultHost } from '../addresses/short-url.ts';
import { withTypedCampaign } from '../link/campaign.ts';
import { CampaignChips } from '../link/destination.tsx';
import { QrThumbnail } from '../qr/qr-dialog.tsx';
import { plural } from '../text/format.ts';
import type { Planned } from './create-links.ts';

const shownMax = 8;
/** A longer code is rejected, and might not fit in a QR code. */
const codeMaxLength = 255;

export function LinkPreview({ links, domain }: { readonly links: readonly Planned[]; readonly domain: string }): VNode {
  const first = links[0]?.code ?? '';
  const host = domain === defaultDomain ? defaultHost : domain;
  const isKnown = first !== '' && first.length <= codeMaxLength;
  return (
    <div class="link-preview" role="group" aria-label="Preview">
      <div class="qr-thumbnail" data-placeholder={!isKnown}>
        <QrThumbnail code={joinCode(isKnown ? first : 'code', domain)} />
      </div>
      {!isKnown && <small>Enter a code to preview its QR code.</small>}
      {links.slice(0, shownMax).map((link, i) => (
        <div key={i}>
          <span>
            <span class="muted">{links.length > 1 ? '' : host}/</span>
            <bdi>{link.code || '••••••'}</bdi>
          </span>
          {link.code === '' && links.length > 1 && (
            <CampaignChips url={withTypedCampaign(link).utm} only={['source']} />
          )}
        </div>
      ))}
      {links.length > shownMax && <small>and {plural(links.length - shownMax, 'other')}</small>}
    </div>
  );
}
