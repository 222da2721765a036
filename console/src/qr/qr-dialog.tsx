// SPDX-License-Identifier: Apache-2.0
// Designs the QR code of a link, and saves it as SVG or PNG.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useEffect, useId, useMemo, useRef, useState } from 'preact/hooks';
import { AddressWarning } from '../addresses/address-warning.tsx';
import { shortUrl, withoutScheme } from '../addresses/short-url.ts';
import { DestinationText } from '../link/destination.tsx';
import { hasExpired } from '../link/link-actions.ts';
import { audienceOf, canShare, sharingTeam } from '../owners/sharing.ts';
import { saveFile } from '../state/save-file.ts';
import { errorText } from '../text/error-text.ts';
import { formatTime } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { ColorField } from '../ui/color-field.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Field, FieldNote } from '../ui/field.tsx';
import { Select } from '../ui/select.tsx';
import { ErrorNotice, Notice } from '../ui/states.tsx';
import { canvasOf, layoutOf, logoOf, pathOf, plainDesign, pngOf, scanWarning, svgOf } from './qr-image.ts';
import type { QrDesign } from './qr-image.ts';
import { useDesign } from './use-design.ts';
import type { DesignState } from './use-design.ts';

const sizes = [512, 1024, 2048, 4096].map((pixels) => [pixels, `${pixels} px`] as const);
const corrections = [
  ['L', 'Low'],
  ['M', 'Medium'],
  ['Q', 'High'],
  ['H', 'Highest'],
] as const;
const previewPixels = 512;
const millimetersMax = 2000;

/** `?qr` makes a visit count as a scan. Scanners disagree about the encoding of bytes beyond ASCII. */
function scannedUrl(code: string): string {
  return `${shortUrl(code).replaceAll(/\P{ASCII}+/gu, encodeURIComponent)}?qr`;
}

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
  const state = useDesign();
  const { design, isLoading } = state;
  const url = scannedUrl(code);
  const warning = scanWarning(url, design);
  const name = code.replaceAll('/', '-');
  const savePng = async (): Promise<void> => saveFile(`${name}.png`, [await pngOf(url, design)]);
  const saveSvg = (): void => saveFile(`${name}.svg`, [svgOf(url, design)]);
  return (
    <Dialog title="QR code" hasPrimaryButton onClose={onClose}>
      <Subject link={link} />
      <div class="qr-designer" aria-busy={isLoading}>
        <div class="qr-result">
          <Preview url={url} design={design} />
          <Button variant="primary" icon="download" label="Download PNG" disabled={isLoading} onClick={savePng}>
            PNG
          </Button>
          <Button icon="download" label="Download SVG" disabled={isLoading} onClick={saveSvg}>
            SVG
          </Button>
          <small>Scans are included in Clicks, and also shown as QR scans.</small>
        </div>
        <Controls {...state} />
      </div>
      {warning && <Notice tone="warn">{warning}</Notice>}
      <AddressWarning code={code} />
      <Sharing {...state} />
    </Dialog>
  );
}

/** Says which link the code opens, and until when. A printed code cannot be corrected. */
function Subject({ link }: { readonly link: Api.Link }): VNode {
  const { code, url, expiresAt, disabled, blocked } = link;
  return (
    <div class="qr-subject">
      <div class="grow">
        <strong class="truncate">{withoutScheme(shortUrl(code))}</strong>
        <DestinationText url={url} />
      </div>
      {(blocked === true || disabled) && <span class="badge warn">{blocked ? 'Blocked' : 'Disabled'}</span>}
      {expiresAt && (
        <span class="badge warn">
          {hasExpired(link) ? 'Expired' : 'Expires'} {formatTime(expiresAt)}
        </span>
      )}
    </div>
  );
}

function Controls({ design, change }: DesignState): VNode {
  const hasLogo = design.logo !== '';
  const setWidth = (text: string): void =>
    change({ millimeters: Math.min(millimetersMax, Math.max(0, Math.round(Number(text)))) });
  return (
    <div class="qr-controls">
      <ColorField label="Color" value={design.color} onChange={(color) => change({ color })} />
      <div class="field">
        <ColorField
          label="Background"
          value={design.background}
          onChange={(background) => change({ background, transparent: false })}
        />
        <label class="check">
          <input
            type="checkbox"
            checked={design.transparent}
            onChange={() => change({ transparent: !design.transparent })}
          />
          Transparent
        </label>
      </div>
      <Select label="Size" options={sizes} value={design.pixels} onChange={(pixels) => change({ pixels })} />
      <Field
        label="Print width (mm)"
        type="count"
        max={millimetersMax}
        placeholder="Optional"
        value={String(design.millimeters || '')}
        onChange={setWidth}
      />
      <Select
        label="Error correction"
        options={corrections}
        value={hasLogo ? 'H' : design.correction}
        readOnly={hasLogo}
        onChange={(correction) => change({ correction })}
      />
      <LogoField hasLogo={hasLogo} onChange={(logo) => change({ logo })} />
    </div>
  );
}

function Sharing({ isOwn, shared, reset, share }: DesignState): VNode | null {
  // A toast would be behind the dialog.
  const [error, setError] = useState<unknown>(undefined);
  if (!isOwn) return shared ? <small role="status">This design is shared with {audienceOf(shared.team)}.</small> : null;
  return (
    <>
      <ErrorNotice error={error} />
      <div class="actions qr-sharing">
        <small class="grow">Only this browser uses this design.</small>
        <Button variant="quiet" onClick={reset}>
          {shared ? 'Use shared design' : 'Reset'}
        </Button>
        {canShare() && (
          <Button icon="team" onClick={async () => share().then(() => setError(undefined), setError)}>
            Share with {audienceOf(sharingTeam())}
          </Button>
        )}
      </div>
    </>
  );
}

function Preview({ url, design }: { readonly url: string; readonly design: QrDesign }): VNode {
  const canvas = useRef<HTMLCanvasElement>(null);
  useEffect(() => {
    let isCurrent = true;
    const draw = async (): Promise<void> => {
      const image = await canvasOf(url, { ...design, pixels: previewPixels });
      const context = isCurrent ? canvas.current?.getContext('2d') : undefined;
      context?.clearRect(0, 0, previewPixels, previewPixels);
      context?.drawImage(image, 0, 0);
    };
    // A download reports a logo that cannot be decoded.
    draw().catch(() => undefined);
    return () => {
      isCurrent = false;
    };
  }, [url, JSON.stringify(design)]);
  return (
    <canvas ref={canvas} width={previewPixels} height={previewPixels} role="img" aria-label={`QR code for ${url}`} />
  );
}

function LogoField({
  hasLogo,
  onChange,
}: {
  readonly hasLogo: boolean;
  readonly onChange: (logo: string) => void;
}): VNode {
  const id = useId();
  const input = useRef<HTMLInputElement>(null);
  const [error, setError] = useState<string>();
  const load = async (picker: HTMLInputElement): Promise<void> => {
    const file = picker.files?.[0];
    // Choosing the same file again must fire another event.
    picker.value = '';
    setError(undefined);
    if (file !== undefined) onChange(await logoOf(file));
  };
  return (
    <div class="field">
      <label for={id}>Logo</label>
      <input
        ref={input}
        id={id}
        type="file"
        accept="image/svg+xml,image/png,image/jpeg,image/webp"
        hidden
        onChange={(event) => void load(event.currentTarget).catch((cause: unknown) => setError(errorText(cause)))}
      />
      <div class="badges">
        <Button
          {...(!hasLogo && { icon: 'upload' })}
          label={hasLogo ? 'Replace logo' : 'Choose a logo'}
          onClick={() => input.current?.click()}
        >
          {hasLogo ? 'Replace' : 'Choose'}
        </Button>
        {hasLogo && <Button icon="trash" label="Remove logo" onClick={() => onChange('')} />}
      </div>
      <FieldNote hint="SVG, PNG, JPEG or WebP" error={error} />
    </div>
  );
}
