// SPDX-License-Identifier: Apache-2.0
// A logo is only ever shown by an `img` element with a data URL. Browsers run no script in such an image and load
// nothing for it, so an SVG file needs no sanitizing.

const signatures: Readonly<Record<string, (bytes: string) => boolean>> = {
  png: (bytes) => bytes.startsWith('\u0089PNG\r\n'),
  jpeg: (bytes) => bytes.startsWith('\u00FF\u00D8\u00FF'),
  gif: (bytes) => bytes.startsWith('GIF8'),
  webp: (bytes) => bytes.startsWith('RIFF') && bytes.startsWith('WEBP', 8),
  // Browsers do not show an SVG image without its namespace.
  'svg+xml': (bytes) => bytes.includes('<svg') && bytes.includes('http://www.w3.org/2000/svg') && !/<html/i.test(bytes),
};

export const logoFormats = 'a PNG, JPEG, GIF or WebP image, or an SVG image with an xmlns attribute';

/** Returns a data URL with the type that the content has, or undefined if it is not a supported image. */
export function logoUrlOf(base64: string): string | undefined {
  let bytes: string;
  try {
    bytes = atob(base64);
  } catch {
    return undefined;
  }
  const [type] = Object.entries(signatures).find(([, matches]) => matches(bytes)) ?? [];
  return type && `data:image/${type};base64,${btoa(bytes)}`;
}
