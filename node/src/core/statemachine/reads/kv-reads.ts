// SPDX-License-Identifier: Apache-2.0
// Specifies the reads of one key and of a range of keys.
import { textOrUndefined } from '@shortlink/common/bytes.ts';
import { readFlag, readList, writeFlag, writeList } from '../rows/wire-fields.ts';
import type { ReadSpec, ResultSpec } from './base/read-spec.ts';
import { kvRowField, readCodecs } from './base/reads.ts';
import type { ReadOpOf, ReadResultOf } from './base/reads.ts';
import { readKey, readRange } from './read-range.ts';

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
