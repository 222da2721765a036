// SPDX-License-Identifier: Apache-2.0
// Converts an image file to a small data URL. Every page embeds the logo, and all domains share one size limit.
import { imageOf } from '../qr/qr-image.ts';

/** Twice the size in which pages show a logo. */
const maxPixels = { width: 416, height: 80 };
const smallFileBytes = 8192;
const scaledMaxLength = 32_768;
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
  for (let height = Math.min(maxPixels.height, maxPixels.width / ratio); ; height *= 0.8) {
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
