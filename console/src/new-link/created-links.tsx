// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { AddressWarning } from '../addresses/address-warning.tsx';
import { shortUrl, withoutScheme } from '../addresses/short-url.ts';
import { CampaignChips, DestinationText } from '../link/destination.tsx';
import { warningsOf } from '../link/variants.ts';
import { QrDialog } from '../qr/qr-dialog.tsx';
import { linkName } from '../text/link-name.ts';
import { Button } from '../ui/button.tsx';
import { CopyButton, copyText } from '../ui/copy-button.tsx';
import { Notice } from '../ui/states.tsx';

export interface Created {
  readonly links: readonly Api.Link[];
  readonly isCopied: boolean;
}

function textOf(links: readonly Api.Link[]): string {
  return links.map(({ code }) => shortUrl(code)).join('\n');
}

/** Copies the short URLs, one per line. */
export async function copyCreated(links: readonly Api.Link[]): Promise<Created> {
  return { links, isCopied: await copyText(textOf(links)) };
}

/** Short URLs are not anchors here, because a click could use up a visit. */
export function CreatedLinks({ links, isCopied }: Created): VNode {
  const [qrLink, setQrLink] = useState<Api.Link>();
  const [first] = links;
  const only = links.length === 1 ? first : undefined;
  const actions = only ? (
    <div class="actions">
      <CopyButton text={textOf(links)} />
      <Button icon="qr" onClick={() => setQrLink(only)}>
        QR code
      </Button>
      <Button icon="edit" onClick={() => location.assign(`#/links/${only.code}?tab=settings`)}>
        Edit
      </Button>
    </div>
  ) : (
    <CopyButton text={textOf(links)} />
  );
  return (
    <div class="created">
      <Notice tone="good" action={actions}>
        <strong>{only ? textOf(links) : `${links.length} links`}</strong> {only ? 'is' : 'are'}{' '}
        {isCopied ? 'copied to your clipboard.' : 'ready.'}
      </Notice>
      {only &&
        warningsOf(only).map((warning) => (
          <Notice key={warning} tone="warn">
            The link was saved, but {warning}.
          </Notice>
        ))}
      {!only && (
        <div class="created-rows">
          {links.map((link) => (
            <div key={link.code}>
              <span class="truncate">
                <span class="wide-only">{withoutScheme(shortUrl(link.code))}</span>
                <span class="narrow-only">{linkName(link.code)}</span>
              </span>
              <CampaignChips url={link.url} only={['source']} />
              <span class="grow wide-only">
                <DestinationText url={link.url} />
              </span>
              <CopyButton text={shortUrl(link.code)} isCompact />
              <Button
                variant="quiet"
                icon="qr"
                label={`QR code of ${linkName(link.code)}`}
                onClick={() => setQrLink(link)}
              />
            </div>
          ))}
        </div>
      )}
      {first && <AddressWarning code={first.code} />}
      {qrLink && <QrDialog link={qrLink} onClose={() => setQrLink(undefined)} />}
    </div>
  );
}
