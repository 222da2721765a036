// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { loopbackHost } from '../addresses/short-url.ts';
import { layoutOf, pathOf, plainDesign } from '../qr/qr-image.ts';
import { formatTime } from '../text/format.ts';
import { CopyButton } from '../ui/copy-button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Notice } from '../ui/states.tsx';
import { Warnings } from './warnings.tsx';

export interface ShownInvitation extends Api.Invitation {
  /** Undefined if the URL is for the user's own device. */
  readonly recipient?: string;
}

export function InvitationDialog({
  onClose,
  ...invitation
}: ShownInvitation & { readonly onClose: () => void }): VNode {
  const { recipient, token, expiresAt, url = `${location.origin}${location.pathname}#/join/${token}` } = invitation;
  return (
    <Dialog title={recipient ? `Send this to ${recipient}` : 'Open this on your other device'} onClose={onClose}>
      <p class="muted">
        Anyone with this URL can sign in as {recipient ? 'them' : 'you'}, so keep it private. It works once, until{' '}
        {formatTime(expiresAt)}, and cannot be shown again.{recipient && ' It replaces any earlier invitation.'}
      </p>
      {!recipient && <QrCode url={url} />}
      <div class="secret">
        <code class="grow">{url}</code>
        <CopyButton text={url} />
      </div>
      {loopbackHost.test(new URL(url).hostname) && (
        <Notice tone="warn">
          This address works only on this computer. Set <code>api.publicUrl</code> to one that others can reach.
        </Notice>
      )}
      <Warnings warnings={invitation.warnings} />
    </Dialog>
  );
}

function QrCode({ url }: { readonly url: string }): VNode {
  const layout = layoutOf(url, plainDesign);
  return (
    <svg class="device-code" role="img" aria-label="QR code of the URL" viewBox={`0 0 ${layout.size} ${layout.size}`}>
      <rect width={layout.size} height={layout.size} fill={plainDesign.background} />
      <path d={pathOf(layout)} fill={plainDesign.color} shape-rendering="crispEdges" />
    </svg>
  );
}
