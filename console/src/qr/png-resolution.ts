// SPDX-License-Identifier: Apache-2.0
// Records the physical size of a PNG image in a `pHYs` chunk (https://www.w3.org/TR/png-3/#11pHYs).

/** The signature and the `IHDR` chunk, which always comes first. */
const headerBytes = 33;
const chunkBytes = 21;

/** Layout programs place the image at this resolution. */
export function withResolution(png: Uint8Array, pixelsPerMeter: number): Uint8Array<ArrayBuffer> {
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
