// SPDX-License-Identifier: Apache-2.0
// Draws the QR code of a short URL, with the library that the console uses.
import { crc32, deflateSync } from 'node:zlib';
import type { InputOf } from '@shortlink/api/operation.ts';
import type { linkOperations } from '@shortlink/api/resources/links.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { concatBytes, emptyBytes, fromHex, utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { RawResponse } from '../request/handler.ts';

type QrOptions = Pick<InputOf<typeof linkOperations.getQrCode>, 'format' | 'pixels' | 'correction'>;

/** Scanners need a margin of four modules. */
const border = 4;
const pngSignature = fromHex('89504e470d0a1a0a');

/** @throws ServiceError preconditionFailed without a short URL, because a printed code cannot be corrected */
export async function qrResponse(
  shortUrl: string | undefined,
  { format, pixels, correction }: QrOptions,
): Promise<RawResponse> {
  if (shortUrl === undefined)
    throw new ServiceError('preconditionFailed', 'the public address of short links is unknown; set links.publicUrl');
  const { encode, renderSVG } = await import('uqr');
  const text = `${shortUrl}?qr`;
  const options = { ecc: correction, border };
  if (format === 'png')
    return new RawResponse(200, { 'content-type': 'image/png' }, pngOf(encode(text, options).data, pixels));
  const attributes = `width="${pixels}" height="${pixels}" shape-rendering="crispEdges"`;
  const svg = renderSVG(text, { ...options, pixelSize: 1 }).replace('<svg ', `<svg ${attributes} `);
  return new RawResponse(200, { 'content-type': 'image/svg+xml' }, svg);
}

/**
 * Writes a PNG image with one bit per pixel (https://www.w3.org/TR/png-3/). All modules have the same whole number of
 * pixels, and the remainder widens the margin.
 */
function pngOf(modules: readonly (readonly boolean[])[], pixels: number): Uint8Array {
  const size = Math.max(pixels, 2 * modules.length);
  const scale = Math.floor(size / modules.length);
  const offset = Math.floor((size - scale * modules.length) / 2);
  const moduleAt = (pixel: number): number => Math.floor((pixel - offset) / scale);
  const scanline = (row: readonly boolean[]): Uint8Array => {
    // The first byte selects no filter.
    const line = new Uint8Array(1 + Math.ceil(size / 8));
    for (let x = 0, bits = 0; x < size; x++) {
      bits = (bits << 1) | Number(row[moduleAt(x)] !== true);
      line[1 + (x >> 3)] = bits << (7 - (x & 7));
    }
    return line;
  };
  const lines = modules.map(scanline);
  const margin = scanline([]);
  const image = Buffer.concat(Array.from({ length: size }, (_, y) => lines[moduleAt(y)] ?? margin));
  // The bit depth is followed by four zeros: grayscale, deflate, standard filters and no interlacing.
  const header = new ByteWriter().uint32(size).uint32(size).uint8(1).uint32(0).finish();
  return concatBytes(pngSignature, chunk('IHDR', header), chunk('IDAT', deflateSync(image)), chunk('IEND', emptyBytes));
}

function chunk(type: string, data: Uint8Array): Uint8Array {
  const content = concatBytes(utf8(type), data);
  return new ByteWriter().uint32(data.length).raw(content).uint32(crc32(content)).finish();
}
