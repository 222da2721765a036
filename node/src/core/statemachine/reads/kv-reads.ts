// SPDX-License-Identifier: Apache-2.0
// Specifies the reads of one key and of a range of keys. Both skip deleted keys.
import { compareBytes, emptyBytes, keyAfter, textOrUndefined } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { namespaces } from '../rows/keys.ts';
import { decodeKvValue } from '../rows/kv-row.ts';
import { readFlag, readList, writeFlag, writeList } from '../rows/wire-fields.ts';
import type { ReadSpec, ResultSpec } from './base/read-spec.ts';
import { kvRowField, readCodecs } from './base/reads.ts';
import type { KvRow, RangePage, ReadOp, ReadOpOf, ReadResultOf } from './base/reads.ts';
import { getRow, scanRows } from './base/tiers.ts';
import type { Tiers } from './base/tiers.ts';

/**
 * The maximum number of scans per page. A range with many tombstones can need several. Each scan costs a round of cold
 * lookups, so every further scan reads more rows than the last.
 */
const scansMax = 8;
const scanGrowth = 4;
const laterScanMinRows = 64;
const laterScanMaxRows = 4096;

export const kvGetRead: ReadSpec<ReadOpOf<'kvGet'>> = {
  ...readCodecs.kvGet,
  revealedLink: ({ key }) => {
    const code = textOrUndefined(key);
    return code === undefined ? 'none' : { code };
  },
  routingKey: ({ key }) => key,
  execute(operation, tiers, { state }) {
    return { kind: 'kv', row: readKey(tiers, operation.key), shardRevision: state.revision };
  },
};

export const kvRangeRead: ReadSpec<ReadOpOf<'kvRange'>> = {
  ...readCodecs.kvRange,
  revealedLink: () => 'any',
  execute: (operation, tiers, { state }) => ({
    kind: 'kvRange',
    ...readRange(tiers, operation),
    shardRevision: state.revision,
  }),
};

export const kvRangeResult: ResultSpec<ReadResultOf<'kvRange'>> = {
  number: 6,
  write(writer, result) {
    writeList(writer, result.rows, kvRowField.write);
    writeFlag(writer, result.more);
    writer.varint(result.shardRevision);
    // This optional field needs no presence flag, because exactly the empty pages with `more` have it.
    if (result.skippedTo !== undefined) writer.bytes(result.skippedTo);
  },
  read(reader) {
    const rows = readList(reader, kvRowField.read);
    const page = { kind: 'kvRange', rows, more: readFlag(reader), shardRevision: reader.varint() } as const;
    return page.more && rows.length === 0 ? { ...page, skippedTo: reader.bytes() } : page;
  },
};

function readKey(tiers: Tiers, key: Uint8Array): KvRow | undefined {
  const value = getRow(tiers, namespaces.kv, key);
  return value === undefined ? undefined : kvRow(key, value);
}

function readRange(tiers: Tiers, operation: Extract<ReadOp, { readonly type: 'kvRange' }>): RangePage {
  const { reverse, keysOnly } = operation;
  const limit = Math.min(operation.limit, limits.rangePageMaxRows);
  const maxBytes = Math.min(operation.maxBytes, limits.rangePageMaxBytes);
  const rows: KvRow[] = [];
  let bytes = 0;
  let { gte, lt } = operation;
  let size = { limit, maxBytes };
  for (let scans = 1; lt === undefined || compareBytes(gte, lt) < 0; scans++) {
    const page = scanRows(tiers, namespaces.kv, { gte, lt, reverse, ...size });
    for (const { key, value } of page.rows) {
      const row = kvRow(key, value);
      if (row === undefined) continue;
      if (rows.length >= limit || bytes > maxBytes) return { rows, more: true };
      rows.push(keysOnly ? { ...row, value: emptyBytes } : row);
      bytes += key.length + value.length;
    }
    const last = page.rows.at(-1);
    if (!page.more || last === undefined) break;
    if (rows.length >= limit || bytes >= maxBytes) return { rows, more: true };
    if (scans === scansMax) return rows.length > 0 ? { rows, more: true } : { rows, more: true, skippedTo: last.key };
    if (reverse) lt = last.key;
    else gte = keyAfter(last.key);
    const grown = Math.max(laterScanMinRows, size.limit * scanGrowth);
    size = { limit: Math.min(laterScanMaxRows, grown), maxBytes: limits.rangePageMaxBytes };
  }
  return { rows, more: false };
}

function kvRow(key: Uint8Array, bytes: Uint8Array): KvRow | undefined {
  const { value, createRevision, revision, version } = decodeKvValue(bytes);
  return value === undefined ? undefined : { key, value, createRevision, revision, version };
}
