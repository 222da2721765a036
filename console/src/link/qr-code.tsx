// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import { encode, renderSVG } from 'uqr';
import { Button } from '../ui/button.tsx';
import { shortUrl } from './short-url.ts';

/** Scanners need a margin of four modules. */
const qrOptions = { ecc: 'M', border: 4 } as const;
const minPngPixels = 1024;

/** Shows the QR code of a short URL and saves it as SVG or PNG. */
export function QrCode({ code }: { readonly code: string }): VNode {
  // Scanners disagree about the encoding of bytes beyond ASCII.
  const url = shortUrl(code).replaceAll(/\P{ASCII}+/gu, encodeURIComponent);
  const { size, data } = useMemo(() => encode(url, qrOptions), [url]);
  const path = data.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : ''))).join('');
  const save = (extension: string, href: string): void => {
    const download = `${code.replaceAll('/', '-')}.${extension}`;
    Object.assign(document.createElement('a'), { download, href }).click();
  };
  return (
    <div class="qr">
      <svg role="img" aria-label={`QR code for ${url}`} viewBox={`0 0 ${size} ${size}`}>
        <path d={path} />
      </svg>
      <Button
        icon="download"
        label="Download SVG"
        onClick={() => save('svg', `data:image/svg+xml,${encodeURIComponent(renderSVG(url, qrOptions))}`)}
      >
        SVG
      </Button>
      <Button icon="download" label="Download PNG" onClick={() => save('png', pngUrl(path, size))}>
        PNG
      </Button>
    </div>
  );
}

function pngUrl(path: string, size: number): string {
  const scale = Math.ceil(minPngPixels / size);
  const canvas = Object.assign(document.createElement('canvas'), { width: size * scale, height: size * scale });
  const context = canvas.getContext('2d');
  if (context === null) throw new Error('the browser does not support canvas');
  context.scale(scale, scale);
  context.fillStyle = 'white';
  context.fillRect(0, 0, size, size);
  context.fillStyle = 'black';
  context.clip(new Path2D(path));
  context.fillRect(0, 0, size, size);
  return canvas.toDataURL('image/png');
}
