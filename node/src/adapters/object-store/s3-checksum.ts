// SPDX-License-Identifier: Apache-2.0
// Writes and reads the checksums that S3 keeps of objects.
import { crc32 } from 'node:zlib';
import type { HeadObjectCommandOutput } from '@aws-sdk/client-s3';

/** The CRC-32 of `body` as S3 writes it: base64 of four bytes, big endian. `known` saves the computation. */
export function checksumOf(body: Uint8Array, known: number | undefined): string {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(known ?? crc32(body));
  return bytes.toString('base64');
}

/** The checksum that the store reports for an object, after the name of its algorithm. */
export function reportedChecksum(head: HeadObjectCommandOutput): string | undefined {
  const told = [
    ['CRC32', head.ChecksumCRC32],
    ['CRC32C', head.ChecksumCRC32C],
    ['CRC64NVME', head.ChecksumCRC64NVME],
    ['SHA256', head.ChecksumSHA256],
    ['SHA1', head.ChecksumSHA1],
  ] as const;
  const first = told.find(([, value]) => value !== undefined);
  return first === undefined ? undefined : `${first[0]} ${first[1]}`;
}
