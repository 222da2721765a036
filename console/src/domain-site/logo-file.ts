// SPDX-License-Identifier: Apache-2.0
// Converts an image file to a data URL that fits the stored limit. Pages and printed QR codes both use it.
import { imageOf, logoPixels } from '../qr/qr-image.ts';

const smallFileBytes = 8192;
const scaledMaxLength = 65_536;
const fileMaxBytes = 20 * 2 ** 20;

export async function logoUrlOf(file: File): Promise<string> {
  if (file.size > fileMaxBytes) throw new Error(`the file ${file.name} is larger than 20 MiB`);
  const image = await imageOf(file).catch(() => {
    throw new Error(`the file ${file.name} is not an SVG, PNG, JPEG or WebP image`);
  });
  if (file.size <= smallFileBytes)
    return `data:${file.type};base64,${btoa(String.fromCodePoint(...new Uint8Array(await file.arrayBuffer())))}`;
  // An SVG image may have no size of its own.
  const ratio = image.naturalWidth / image.naturalHeight || 1;
  const largest = Math.min(
    logoPixels,
    logoPixels / ratio,
    file.type === 'image/svg+xml' ? Infinity : image.naturalHeight,
  );
  for (let height = largest; ; height *= 0.9) {
    const canvas = Object.assign(document.createElement('canvas'), {
      width: Math.ceil(height * ratio),
      height: Math.ceil(height),
    });
    const context = canvas.getContext('2d');
    if (context === null) throw new Error('this browser cannot scale images');
    context.imageSmoothingQuality = 'high';
    context.drawImage(image, 0, 0, canvas.width, canvas.height);
    // A browser that cannot encode WebP returns PNG.
    const url = canvas.toDataURL('image/webp', 0.9);
    if (url.length <= scaledMaxLength) return url;
  }
}
