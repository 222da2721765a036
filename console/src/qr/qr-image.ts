// SPDX-License-Identifier: Apache-2.0
// Draws a QR code as SVG or on a canvas. Both use one layout, whose unit is the module.
import type { Api } from '@shortlink/client';
import { encode } from 'uqr';

export type QrDesign = Api.QrDesign;
export type QrFormat = 'png' | 'svg';

export const plainDesign: QrDesign = {
  color: '#000000',
  background: '#ffffff',
  transparent: false,
  pixels: 1024,
  millimeters: 0,
  correction: 'M',
  logo: '',
};

interface Layout {
  readonly size: number;
  readonly dark: readonly (readonly [x: number, y: number])[];
  readonly logo: { readonly at: number; readonly size: number };
}

/** Scanners need a margin of four modules. */
const border = 4;
/** The logo hides less than a tenth of the modules. Level H recovers 30 %, which leaves a reserve for wear. */
const logoShare = 0.28;
const pngPrefix = 'data:image/png;base64,';
/** Enough for a code of 150 mm at 300 dpi. */
export const logoPixels = 512;
const logoFileMaxBytes = 20 * 1024 * 1024;
/** The API's limit for a shared logo. */
const sharedLogoMaxLength = 60_000;
/** Phones scan smaller modules unreliably. */
const moduleMinMillimeters = 0.4;
const printDpi = 300;
const millimetersPerInch = 25.4;
/** A canvas with this side takes 256 MiB. */
const pixelsMax = 8192;

/** The signature and the `IHDR` chunk, which always comes first. */
const headerBytes = 33;
const chunkBytes = 21;

export function layoutOf(url: string, { correction, logo }: QrDesign): Layout {
  const { size, data } = encode(url, { ecc: logo === '' ? correction : 'H', border });
  const gap = logo === '' ? 0 : 2 * Math.floor(((size - 2 * border) * logoShare - 1) / 2) + 1;
  const start = (size - gap) / 2;
  const isInGap = (at: number): boolean => at >= start && at < start + gap;
  const dark = data.flatMap((row, y) =>
    row.flatMap((isDark, x) => (isDark && !(isInGap(x) && isInGap(y)) ? [[x, y] as const] : [])),
  );
  return { size, dark, logo: { at: start + 0.5, size: gap - 1 } };
}

export function pathOf({ dark }: Layout): string {
  return dark.map(([x, y]) => `M${x} ${y}h1v1h-1z`).join('');
}

function svgOf(url: string, design: QrDesign): string {
  const layout = layoutOf(url, design);
  const { size, logo } = layout;
  const { pixels, millimeters, color, background, transparent } = design;
  const width = millimeters > 0 ? `${millimeters}mm` : pixels;
  const parts = [
    `<svg xmlns="http://www.w3.org/2000/svg" xmlns:xlink="http://www.w3.org/1999/xlink" width="${width}" height="${width}" viewBox="0 0 ${size} ${size}">`,
    transparent ? '' : `<rect width="${size}" height="${size}" fill="${background}"/>`,
    `<path fill="${color}" shape-rendering="crispEdges" d="${pathOf(layout)}"/>`,
    design.logo &&
      `<image x="${logo.at}" y="${logo.at}" width="${logo.size}" height="${logo.size}" xlink:href="${pngPrefix}${design.logo}"/>`,
    '</svg>',
  ];
  return parts.join('');
}

export async function canvasOf(url: string, design: QrDesign, pixels: number): Promise<HTMLCanvasElement> {
  const { size, dark, logo } = layoutOf(url, design);
  const context = newContext(pixels);
  // Modules end on whole pixels, so they have no blurred edges at any size.
  const pixel = (at: number): number => Math.round((at * pixels) / size);
  context.fillStyle = design.background;
  if (!design.transparent) context.fillRect(0, 0, pixels, pixels);
  context.fillStyle = design.color;
  for (const [x, y] of dark) context.fillRect(pixel(x), pixel(y), pixel(x + 1) - pixel(x), pixel(y + 1) - pixel(y));
  if (design.logo !== '') {
    const image = await imageOf(new Blob([bytesOf(design.logo)]));
    context.drawImage(image, pixel(logo.at), pixel(logo.at), pixel(logo.size), pixel(logo.size));
  }
  return context.canvas;
}

/** The side of a PNG image. A print width takes precedence over the chosen size. */
export function pixelsOf({ pixels, millimeters }: QrDesign): number {
  return millimeters > 0 ? Math.round(millimeters * pixelsPerMillimeter(millimeters)) : pixels;
}

function pixelsPerMillimeter(millimeters: number): number {
  return Math.min(printDpi / millimetersPerInch, pixelsMax / millimeters);
}

export function resolutionWarning({ millimeters }: QrDesign): string | undefined {
  const dpi = Math.round(pixelsPerMillimeter(millimeters) * millimetersPerInch);
  return dpi < printDpi ? `At this width, a PNG image has only ${dpi} dpi. SVG is sharp at any size.` : undefined;
}

export async function qrFileOf(url: string, design: QrDesign, format: QrFormat): Promise<Uint8Array<ArrayBuffer>> {
  if (format === 'svg') return new TextEncoder().encode(svgOf(url, design));
  const canvas = await canvasOf(url, design, pixelsOf(design));
  const bytes = bytesOf(base64Of(canvas));
  // Frees the bitmap now, because a selection can need gigabytes before the next garbage collection.
  canvas.width = 0;
  if (bytes.length === 0) throw new Error('this browser cannot draw such a large image; download SVG instead');
  return design.millimeters > 0 ? withResolution(bytes, 1000 * pixelsPerMillimeter(design.millimeters)) : bytes;
}

export async function copyQrImage(url: string, design: QrDesign): Promise<void> {
  if (!isSecureContext) throw new Error('browsers copy images only on HTTPS pages; download the PNG image instead');
  // Safari accepts only a write that starts during the click, so the item gets a promise.
  const image = qrFileOf(url, design, 'png').then((bytes) => new Blob([bytes], { type: 'image/png' }));
  await Promise.all([image, navigator.clipboard.write([new ClipboardItem({ 'image/png': image })])]);
}

/** Converts an image file for `QrDesign.logo`. Only its pixels are kept, so no markup of an SVG file is passed on. */
export async function logoOf(file: File): Promise<string> {
  if (file.size > logoFileMaxBytes) throw new Error(`the file ${file.name} is larger than 20 MiB`);
  const image = await imageOf(file).catch(() => {
    throw new Error(`the file ${file.name} is not an SVG, PNG, JPEG or WebP image`);
  });
  return centered(image, logoPixels);
}

/** Reduces the resolution of a logo until it can be shared. */
export async function sharedLogoOf(logo: string): Promise<string> {
  let reduced = logo;
  for (let pixels = logoPixels - 32; reduced.length > sharedLogoMaxLength; pixels -= 32)
    reduced = centered(await imageOf(new Blob([bytesOf(logo)])), pixels);
  return reduced;
}

/** `createImageBitmap` cannot decode SVG. */
export async function imageOf(blob: Blob): Promise<HTMLImageElement> {
  const image = Object.assign(new Image(), { src: URL.createObjectURL(blob) });
  await image.decode().finally(() => URL.revokeObjectURL(image.src));
  return image;
}

function bytesOf(base64: string): Uint8Array<ArrayBuffer> {
  return Uint8Array.from(atob(base64), (byte) => byte.codePointAt(0) ?? 0);
}

/** Centers an image in a transparent square. An SVG image may have no size of its own. */
function centered(image: HTMLImageElement, pixels: number): string {
  const ratio = image.naturalWidth / image.naturalHeight || 1;
  const width = pixels * Math.min(1, ratio);
  const height = pixels / Math.max(1, ratio);
  const context = newContext(pixels);
  context.drawImage(image, (pixels - width) / 2, (pixels - height) / 2, width, height);
  return base64Of(context.canvas);
}

function base64Of(canvas: HTMLCanvasElement): string {
  return canvas.toDataURL('image/png').slice(pngPrefix.length);
}

function newContext(pixels: number): CanvasRenderingContext2D {
  const context = Object.assign(document.createElement('canvas'), { width: pixels, height: pixels }).getContext('2d');
  if (context === null) throw new Error('the browser does not support canvas');
  context.imageSmoothingQuality = 'high';
  return context;
}

/** Says why scanners may fail to read the code, if there is a reason. The contrast ratio is that of WCAG 2. */
export function scanWarning(url: string, design: QrDesign): string | undefined {
  const { color, background, transparent, millimeters } = design;
  const minimum = Math.ceil(layoutOf(url, design).size * moduleMinMillimeters);
  if (millimeters > 0 && millimeters < minimum) return `Print this code at least ${minimum} mm wide to scan reliably.`;
  const ratio = (luminance(transparent ? '#ffffff' : background) + 0.05) / (luminance(color) + 0.05);
  if (ratio >= 4) return undefined;
  return ratio <= 1 / 4
    ? 'Some scanners cannot read a light code on a dark background.'
    : 'These colors have too little contrast to scan reliably.';
}

function luminance(color: string): number {
  return [0.2126, 0.7152, 0.0722].reduce((sum, weight, i) => {
    const value = Number.parseInt(color.slice(1 + 2 * i, 3 + 2 * i), 16) / 255;
    return sum + weight * (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4);
  }, 0);
}

/**
 * Records the physical size of a PNG image in a `pHYs` chunk (https://www.w3.org/TR/png-3/#11pHYs). Layout programs
 * place the image at this resolution.
 */
function withResolution(png: Uint8Array, pixelsPerMeter: number): Uint8Array<ArrayBuffer> {
  const result = new Uint8Array(png.length + chunkBytes);
  const view = new DataView(result.buffer);
  result.set(png.subarray(0, headerBytes));
  view.setUint32(headerBytes, 9);
  result.set(new TextEncoder().encode('pHYs'), headerBytes + 4);
  view.setUint32(headerBytes + 8, Math.round(pixelsPerMeter));
  view.setUint32(headerBytes + 12, Math.round(pixelsPerMeter));
  // The unit is the meter.
  view.setUint8(headerBytes + 16, 1);
  view.setUint32(headerBytes + 17, crc32(result.subarray(headerBytes + 4, headerBytes + 17)));
  result.set(png.subarray(headerBytes), headerBytes + chunkBytes);
  return result;
}

function crc32(bytes: Uint8Array): number {
  let crc = -1;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xed_b8_83_20 : 0);
  }
  return ~crc >>> 0;
}
