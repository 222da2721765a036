// SPDX-License-Identifier: Apache-2.0
// The dialogs that download the QR code of one link, or those of a selection.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import { scannedUrl, shortUrl, withoutScheme } from '../addresses/short-url.ts';
import { DestinationText } from '../link/destination.tsx';
import { hasExpired } from '../link/link-actions.ts';
import { targetProblem } from '../link/target-status.ts';
import { isDomainRemoved, useDomains } from '../state/domains.ts';
import { saveFile } from '../state/save-file.ts';
import { formatTime, plural } from '../text/format.ts';
import { Dialog } from '../ui/dialog.tsx';
import { Notice } from '../ui/states.tsx';
import type { DesignOf } from './domain-logos.ts';
import { archivedLinksMax, downloadArchive } from './qr-archive.ts';
import { QrDesigner } from './qr-designer.tsx';
import { layoutOf, pathOf, plainDesign, qrFileOf } from './qr-image.ts';
import type { QrFormat } from './qr-image.ts';

export function QrThumbnail({ code }: { readonly code: string }): VNode {
  const layout = useMemo(() => layoutOf(scannedUrl(code), plainDesign), [code]);
  return (
    <svg viewBox={`1 1 ${layout.size - 2} ${layout.size - 2}`} aria-hidden="true">
      <path d={pathOf(layout)} />
    </svg>
  );
}

export function QrDialog({ link, onClose }: { readonly link: Api.Link; readonly onClose: () => void }): VNode {
  const { code } = link;
  const save = async (designOf: DesignOf, format: QrFormat): Promise<void> =>
    saveFile(`${code.replaceAll('/', '-')}.${format}`, [await qrFileOf(scannedUrl(code), designOf(link), format)]);
  return (
    <Dialog title="QR code" hasPrimaryButton onClose={onClose}>
      <Subject link={link} />
      <QrDesigner links={[link]} onDownload={save} />
    </Dialog>
  );
}

interface SelectionProps {
  readonly links: readonly Api.FoundLink[];
  readonly onClose: () => void;
}

export function QrSelectionDialog({ links, onClose }: SelectionProps): VNode {
  const title = `Download ${plural(links.length, 'QR code')}`;
  const domains = useDomains();
  if (links.length > archivedLinksMax)
    return (
      <Dialog title={title} onClose={onClose}>
        <Notice tone="warn">Select at most {plural(archivedLinksMax, 'link')} for one download.</Notice>
      </Dialog>
    );
  const listed = links.map((link) => ({
    ...link,
    status: isDomainRemoved(link, domains)
      ? 'domain removed'
      : (targetProblem(link)?.toLowerCase() ?? link.status.replace('usedUp', 'used up')),
  }));
  const limited = listed.filter(({ status, expiresAt }) => status !== 'active' || expiresAt).length;
  const start = async (designOf: DesignOf, format: QrFormat): Promise<void> => {
    onClose();
    await downloadArchive(listed, designOf, format);
  };
  return (
    <Dialog title={title} hasPrimaryButton onClose={onClose}>
      <p class="muted">The ZIP file has an image for each link, and a CSV index.</p>
      {limited > 0 && (
        <Notice tone="warn">
          {plural(limited, 'link')} {limited === 1 ? 'is' : 'are'} not active or will expire. Check the index before you
          print.
        </Notice>
      )}
      <QrDesigner links={links} onDownload={start} />
    </Dialog>
  );
}

/** Says which link the code opens, and until when. A printed code cannot be corrected. */
function Subject({ link }: { readonly link: Api.Link }): VNode {
  const { code, url, expiresAt, disabled, blocked = link.banned } = link;
  return (
    <div class="qr-subject">
      <div class="grow">
        <strong class="truncate">{withoutScheme(shortUrl(code))}</strong>
        <DestinationText url={url} />
      </div>
      {(blocked === true || disabled) && <span class="badge warn">{blocked ? 'Blocked' : 'Disabled'}</span>}
      {targetProblem(link) && <span class="badge warn">{targetProblem(link)}</span>}
      {expiresAt && (
        <span class="badge warn">
          {hasExpired(link) ? 'Expired' : 'Expires'} {formatTime(expiresAt)}
        </span>
      )}
    </div>
  );
}
