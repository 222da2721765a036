// SPDX-License-Identifier: Apache-2.0
// Encodes the destinations that edits have removed from a link, most recently removed first (docs/spec/clicks.md).
// Clicks identify their destination by a hash, and statistics find its URL in the link or in this record.
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { recordSuffix } from '../../statemachine/rows/record-row.ts';
import { expectVersion } from '../../statemachine/rows/wire-fields.ts';

const formatVersion = 1;
const maxUrls = 100;
const maxUrlBytes = 32 * 1024;

export function formerDestinationsKey(code: string): Uint8Array {
  return recordSuffix('formerDestinations', code);
}

/** Drops the last URLs if the list exceeds a limit. */
export function encodeFormerDestinations(createRevision: Revision, urls: readonly string[]): Uint8Array {
  const writer = new ByteWriter().uint8(formatVersion).varint(createRevision);
  let bytes = 0;
  for (const url of urls.slice(0, maxUrls)) {
    bytes += utf8(url).length;
    if (bytes > maxUrlBytes) break;
    writer.text(url);
  }
  return writer.finish();
}

/** Returns whether a stored list is so full that it may have dropped URLs. */
export function mayHaveDropped(urls: readonly string[]): boolean {
  return urls.length === maxUrls || utf8(urls.join('')).length + limits.urlMaxBytes > maxUrlBytes;
}

/** Returns no URLs if the record is missing, or belongs to another link with the same code. @throws DecodeError */
export function decodeFormerDestinations(createRevision: Revision, value: Uint8Array | undefined): string[] {
  if (value === undefined) return [];
  const reader = new ByteReader(value);
  expectVersion(reader, formatVersion, 'list of former destinations');
  if (reader.varint() !== createRevision) return [];
  const urls = [];
  while (reader.remaining > 0) urls.push(reader.text());
  return urls;
}
