// SPDX-License-Identifier: Apache-2.0
// Edits and previews the design of QR codes, and offers their formats.
import type { Api } from '@shortlink/client';
import type { ComponentChildren, VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { AddressWarning } from '../addresses/address-warning.tsx';
import { scannedUrl } from '../addresses/short-url.ts';
import { audienceOf, canShare, sharingTeam } from '../owners/sharing.ts';
import { Button } from '../ui/button.tsx';
import { Checkbox } from '../ui/checkbox.tsx';
import { ColorField } from '../ui/color-field.tsx';
import { Field } from '../ui/field.tsx';
import { LogoField } from '../ui/logo-field.tsx';
import { Select } from '../ui/select.tsx';
import { ErrorNotice, Notice } from '../ui/states.tsx';
import { domainOf, useDomainLogos, usesDomainLogo, withDomainLogos } from './domain-logos.ts';
import type { DesignOf } from './domain-logos.ts';
import { canvasOf, copyQrImage, layoutOf, logoOf, pixelsOf, resolutionWarning, scanWarning } from './qr-image.ts';
import type { QrDesign, QrFormat } from './qr-image.ts';
import { useDesign } from './use-design.ts';
import type { DesignState } from './use-design.ts';

const sizes = [512, 1024, 2048, 4096];
const corrections = [
  ['L', 'Low'],
  ['M', 'Medium'],
  ['Q', 'High'],
  ['H', 'Highest'],
] as const;
const previewPixels = 512;
const millimetersMax = 2000;

interface DesignerProps {
  readonly links: readonly Api.Link[];
  readonly onDownload: (designOf: DesignOf, format: QrFormat) => Promise<void>;
}

export function QrDesigner({ links, onDownload }: DesignerProps): VNode {
  const { logos, error: logoError } = useDomainLogos(links);
  const state = useDesign();
  const { design, isUnknown } = state;
  const [error, setError] = useState<unknown>(undefined);
  const designOf = withDomainLogos(design, logos);
  const lacksLogos = usesDomainLogo(design) && logos === undefined;
  const isDisabled = state.isLoading || lacksLogos;
  const densest = densestOf(links, designOf);
  const url = scannedUrl(densest.code);
  const shown = designOf(densest);
  const warnings = [
    isUnknown && 'The shared design could not be loaded, so this is the plain one.',
    design.logo !== '' && logos?.size && 'The chosen logo replaces the domain’s own logo.',
    scanWarning(url, shown),
    resolutionWarning(design),
  ].filter(Boolean);
  const download = (format: QrFormat) => async () =>
    onDownload(designOf, format).then(() => setError(undefined), setError);
  return (
    <>
      <div class="qr-designer" aria-busy={isDisabled && logoError === undefined}>
        <div class="qr-result">
          <Preview url={url} design={shown} />
          <Button
            variant="primary"
            icon="download"
            label="Download PNG"
            disabled={isDisabled}
            usesFields
            onClick={download('png')}
          >
            PNG
          </Button>
          <Button icon="download" label="Download SVG" disabled={isDisabled} usesFields onClick={download('svg')}>
            SVG
          </Button>
          {links.length === 1 && <CopyImage url={url} design={shown} disabled={isDisabled} onResult={setError} />}
          <small>Scans are included in Clicks, and also shown as QR scans.</small>
        </div>
        <Controls {...state} hasLogo={shown.logo !== ''}>
          {(logoError !== undefined || Boolean(logos?.size)) && (
            <Checkbox
              label={
                new Set(links.map(domainOf)).size > 1 ? 'Use the logo of each link’s domain' : 'Use the domain’s logo'
              }
              checked={usesDomainLogo(design)}
              onChange={(domainLogo) => state.change({ domainLogo, logo: '' })}
            />
          )}
        </Controls>
      </div>
      <ErrorNotice error={error ?? (lacksLogos ? logoError : undefined)} />
      {warnings.length > 0 && <Notice tone="warn">{warnings.join(' ')}</Notice>}
      {links.some(({ domain }) => domain === undefined) && <AddressWarning code="" />}
      <Sharing {...state} />
    </>
  );
}

/** Returns the link whose code has the smallest modules. They shrink with a longer URL, and with a logo. */
function densestOf(links: readonly Api.Link[], designOf: DesignOf): Api.Link {
  const lengthOf = ({ code }: Api.Link): number => scannedUrl(code).length;
  const sizeOf = (link: Api.Link): number => layoutOf(scannedUrl(link.code), designOf(link)).size;
  return [...Map.groupBy(links, (link) => designOf(link).logo === '').values()]
    .map((group) => group.reduce((a, b) => (lengthOf(b) > lengthOf(a) ? b : a)))
    .reduce((a, b) => (sizeOf(b) > sizeOf(a) ? b : a));
}

interface CopyProps {
  readonly url: string;
  readonly design: QrDesign;
  readonly disabled: boolean;
  /** Receives the error, or undefined. */
  readonly onResult: (error: unknown) => void;
}

function CopyImage({ url, design, disabled, onResult }: CopyProps): VNode {
  const [copied, setCopied] = useState<string>();
  const current = JSON.stringify(design);
  const copy = async (): Promise<void> => {
    await copyQrImage(url, design);
    setCopied(current);
  };
  return (
    <Button
      icon={copied === current ? 'check' : 'copy'}
      disabled={disabled}
      usesFields
      onClick={async () => copy().then(() => onResult(undefined), onResult)}
    >
      {copied === current ? 'Copied' : 'Copy image'}
    </Button>
  );
}

interface ControlsProps extends DesignState {
  /** Whether the previewed code has a logo, which may be that of its domain. */
  readonly hasLogo: boolean;
  readonly children: ComponentChildren;
}

function Controls({ design, change, hasLogo, children }: ControlsProps): VNode {
  const size = pixelsOf(design);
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
      <Select
        label="Size"
        options={[...new Set([...sizes, size])].map((pixels) => [pixels, `${pixels} px`] as const)}
        value={size}
        readOnly={design.millimeters > 0}
        onChange={(pixels) => change({ pixels })}
      />
      <Field
        label="Print width (mm)"
        type="count"
        max={millimetersMax}
        placeholder="Optional"
        hint="Sets the size, at 300 dpi"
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
      <LogoField read={logoOf} hasLogo={design.logo !== ''} onChange={(logo) => change({ logo })} />
      {children}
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
          <Button icon="team" usesFields onClick={async () => share().then(() => setError(undefined), setError)}>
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
      const image = await canvasOf(url, design, previewPixels);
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
