// SPDX-License-Identifier: Apache-2.0
import { concatBytes } from '@shortlink/common/bytes.ts';
import { crc32c } from '@shortlink/common/crc32c.ts';

/** Recomputes the CRC-32C checksum in the first four bytes. The checksum covers all of the other bytes. */
export function withCrc32c(bytes: Uint8Array): Uint8Array {
  const rest = bytes.subarray(4);
  const crc = new DataView(new ArrayBuffer(4));
  crc.setUint32(0, crc32c(rest) >>> 0);
  return concatBytes(new Uint8Array(crc.buffer), rest);
}
