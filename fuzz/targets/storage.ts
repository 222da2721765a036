// SPDX-License-Identifier: Apache-2.0
// Fuzz targets for the data that nodes store in RocksDB and in the object store. Nodes read this data after a crash, an
// upgrade or a disk fault.
import { createHash } from 'node:crypto';
import { concatBytes, utf8 } from '@shortlink/common/bytes.ts';
import fc from 'fast-check';
import { writeLog } from '../../node/src/adapters/rocksdb/testing/wal-writer.ts';
import { WalFileScanner } from '../../node/src/adapters/rocksdb/wal-file-scanner.ts';
import { walBlockBytes } from '../../node/src/adapters/rocksdb/wal-record.ts';
import { encodeChecked } from '../../node/src/core/backup/checked-json.ts';
import { decodeDocument, encodeDocument } from '../../node/src/core/backup/manifests.ts';
import { plausibleLinks } from '../../node/src/core/chunk/testing/state-rows.ts';
import { formed, mapOf } from '../../node/src/core/cluster/testing/maps.ts';
import {
  decodeChunkRecord,
  decodeGarbageRecord,
  decodeMergeRecord,
  encodeChunkRecord,
  encodeGarbageRecord,
  encodeMergeRecord,
} from '../../node/src/core/lifecycle/records-codec.ts';
import { encodeRunMarks, RunMarks } from '../../node/src/core/links/chunk/run-marks.ts';
import { addBlock, decodeClickRow, encodeClickRow } from '../../node/src/core/links/clicks/rows/click-cells.ts';
import type { Cells } from '../../node/src/core/links/clicks/rows/click-cells.ts';
import {
  decodeFloor,
  encodeFloor,
  encodeSegment,
  scanSegment,
  tagOf,
} from '../../node/src/core/links/clicks/rows/click-records.ts';
import { creationIn, encodeRunMark } from '../../node/src/core/links/events/link-origin.ts';
import { decodeAttributes, encodeAttributes } from '../../node/src/core/links/rows/attribute-block.ts';
import {
  decodeFormerDestinations,
  encodeFormerDestinations,
} from '../../node/src/core/links/rows/former-destinations.ts';
import { decodeVersion, encodeVersion } from '../../node/src/core/links/rows/link-history.ts';
import type { LinkVersion } from '../../node/src/core/links/rows/link-history.ts';
import { decodeLinkRow, encodeDeadLink, encodeLiveLink } from '../../node/src/core/links/rows/link-row.ts';
import { newLinkRowsProblem } from '../../node/src/core/links/rows/new-link-rows.ts';
import { resultFromDedupRow, encodeDedupRow } from '../../node/src/core/statemachine/dedup-row.ts';
import { decodeEntry, encodeEntry } from '../../node/src/core/statemachine/entry-codec.ts';
import { BucketScanner } from '../../node/src/core/statemachine/rows/bucket-scanner.ts';
import { decodeRun, encodeRun } from '../../node/src/core/statemachine/rows/event-run.ts';
import { decodeIndexRow, encodeIndexRow } from '../../node/src/core/statemachine/rows/index-row.ts';
import { decodeKvValue, encodeKvValue } from '../../node/src/core/statemachine/rows/kv-row.ts';
import { decodeRecordRow, encodeRecordRow, recordTombstone } from '../../node/src/core/statemachine/rows/record-row.ts';
import {
  decodeBucket,
  decodeSeriesHead,
  encodeBucket,
  encodeSeriesHead,
} from '../../node/src/core/statemachine/rows/series-row.ts';
import type { SeriesHead, Sums } from '../../node/src/core/statemachine/rows/series-row.ts';
import {
  decodeShardState,
  encodeShardState,
  initialShardState,
} from '../../node/src/core/statemachine/state/shard-state.ts';
import { commandResult, loggedCommand, newLink } from '../../node/src/core/statemachine/testing/arbitraries.ts';
import { createLink, newLinkRows } from '../../node/src/core/statemachine/testing/commands.ts';
import { chunkRecord, mergeRecord } from '../../node/src/core/statemachine/testing/lifecycle-arbitraries.ts';
import { decodeSalvageDocument } from '../../node/src/engine/recovery/salvage/salvage-documents.ts';
import {
  decodeHardState,
  decodeLogEntry,
  decodeReleased,
  decodeTruncation,
  encodeHardState,
  encodeLogEntry,
  encodeReleased,
  encodeTruncation,
} from '../../node/src/engine/storage/log-codec.ts';
import { withCrc32c } from '../base/seals.ts';
import { codecTarget, sampled } from '../base/target.ts';
import type { Target } from '../base/target.ts';

const entry = fc.record({
  timeMs: fc.maxSafeNat(),
  idempotencyWindowMs: fc.integer({ min: 1 }),
  commands: fc.array(loggedCommand, { maxLength: 4 }),
});

const sums = new Map(Object.entries({ views: 3, café: -70_000, max: Number.MAX_SAFE_INTEGER }));
const cells: Cells = new Map([
  [2_000_000, new Map(Object.entries({ 'person|mobile|ios|Safari||qr|\nDE\na.example': 1, 'bot||||||\n\n*': 300 }))],
  [2_000_003, new Map([['preview||||||\nUS\n', 2]])],
]);
const segment = encodeSegment(['a\0c1', 'b\0c2', 'a\0c1'].map((series) => ({ series, cells })));
const attributes = { title: 'Café', tags: ['a', 'b'], notes: 'one\ntwo' };
const remembered = createLink('abc');
const sha256Of = (bytes: Uint8Array): Uint8Array => createHash('sha256').update(bytes).digest();
const manifest = { kind: 'cluster', version: 1, clusterId: 'c', map: mapOf(formed({ nodes: 2, shards: 2 })) } as const;
/** The length of the prefix `{"checksum":"…","body":`. See docs/spec/manifest.md. */
const bodyOffset = 86;

const logNumber = 17;
const logs = [writeLog([utf8('one batch header'), new Uint8Array(300)]), writeLog([new Uint8Array(60_000)], logNumber)];

function scanLog(bytes: Uint8Array): unknown {
  const scanner = new WalFileScanner(logNumber);
  for (let at = 0; at < bytes.length; at += walBlockBytes) {
    if (!scanner.block(bytes.subarray(at, at + walBlockBytes), at)) break;
  }
  return scanner.finish();
}

export const targets: readonly Target[] = [
  // This target skips the round-trip check. The decoder leaves expensive validation to the proposer, and therefore
  // accepts some entries that `encodeEntry` would reject.
  { name: 'entry', samples: sampled(entry).map(encodeEntry), parse: decodeEntry, errors: ['DecodeError'] },
  {
    name: 'new-link-rows',
    samples: sampled(fc.tuple(newLink, newLink)).map(newLinkRows),
    parse: (bytes) => newLinkRowsProblem(bytes, 2),
    errors: [],
  },
  codecTarget(
    'log-entry',
    {
      values: [{ term: 3, index: 9, type: 'normal', data: utf8('data') }],
      encode: encodeLogEntry,
      decode: (bytes) => decodeLogEntry(9, bytes),
    },
    withCrc32c,
  ),
  codecTarget(
    'hard-state',
    { values: [{ term: 3, vote: 2, commit: 300 }], encode: encodeHardState, decode: decodeHardState },
    withCrc32c,
  ),
  codecTarget(
    'log-truncation',
    { values: [{ index: 300, term: 3 }], encode: encodeTruncation, decode: decodeTruncation },
    withCrc32c,
  ),
  codecTarget('log-released', { values: [300], encode: encodeReleased, decode: decodeReleased }, withCrc32c),
  {
    name: 'link-row',
    samples: [
      ...plausibleLinks(24).map((one) => encodeLiveLink(one)),
      ...plausibleLinks(3).map((link) => encodeLiveLink({ ...link, ...attributes })),
      encodeDeadLink({ reason: 'expired', timeMs: 5, revision: 300 }),
    ],
    parse: (bytes) => decodeLinkRow('abc', bytes),
    errors: ['DecodeError'],
  },
  {
    name: 'marked-link-row',
    samples: plausibleLinks(3).map((link) =>
      encodeLiveLink({ ...link, ...attributes }, encodeRunMark({ keepMs: 9000, offsetMs: 300 })),
    ),
    parse: (bytes) => creationIn('abc', bytes),
    errors: ['DecodeError'],
  },
  {
    name: 'run-marks',
    samples: [encodeRunMarks([Uint8Array.of(5), undefined, Uint8Array.of(6, 1)])],
    parse: (bytes) => new RunMarks(bytes, 3).at(2),
    errors: ['DecodeError'],
  },
  {
    name: 'event-run',
    samples: [
      encodeRun([{ type: 'link.created', actor: 'ada', credential: 'key:1', revision: 299, code: utf8('abc') }], 300),
    ],
    parse: (value) => decodeRun({ value, revision: 300 }),
    errors: ['DecodeError'],
  },
  codecTarget('link-attributes', {
    values: [attributes, { tags: [] }],
    encode: encodeAttributes,
    decode: (block) => decodeAttributes(block, {}),
  }),
  codecTarget<LinkVersion>('link-version', {
    values: plausibleLinks(3).map((link) => ({
      timeMs: 5,
      revision: 300,
      action: 'deleted',
      actor: 'ada',
      link: { ...link, ...attributes },
    })),
    encode: encodeVersion,
    decode: decodeVersion,
  }),
  {
    name: 'record-row',
    samples: [encodeRecordRow({ value: utf8('value'), revision: 300, expiresAtMs: 9000 }), recordTombstone(300)],
    parse: decodeRecordRow,
    errors: ['DecodeError'],
  },
  codecTarget<SeriesHead>('series-head', {
    values: [
      { retentionMs: 60_000, totals: sums },
      { retentionMs: undefined, totals: sums, folded: { position: 70_000, visits: 3 } },
    ],
    encode: encodeSeriesHead,
    decode: decodeSeriesHead,
  }),
  codecTarget<Sums>('series-bucket', { values: [sums], encode: encodeBucket, decode: decodeBucket }),
  {
    name: 'series-bucket-scan',
    samples: [encodeBucket(sums)],
    errors: ['DecodeError'],
    parse: (bytes) => new BucketScanner(() => ({})).scan(bytes, () => {}),
  },
  {
    name: 'click-row',
    samples: [encodeClickRow(cells)],
    parse: (bytes) => addBlock(new Map(), decodeClickRow(bytes)),
    errors: ['DecodeError'],
  },
  {
    name: 'click-segment',
    samples: [segment],
    parse: (value) =>
      scanSegment({ value, revision: 300 }, new Set([tagOf('a\0c1')]), (_, one) => addBlock(new Map(), one)),
    errors: ['DecodeError'],
  },
  {
    name: 'former-destinations',
    samples: [encodeFormerDestinations(7, ['https://example.com/a', 'tel:1'])],
    parse: (value) => decodeFormerDestinations(7, value),
    errors: ['DecodeError'],
  },
  codecTarget('click-floor', {
    values: [{ ...decodeFloor(undefined), lateBeforeMs: 9000 }],
    encode: encodeFloor,
    decode: decodeFloor,
  }),
  {
    name: 'kv-row',
    samples: [utf8('value'), undefined].map((value) =>
      encodeKvValue({ value, createRevision: 200, revision: 300, version: 2 }),
    ),
    parse: decodeKvValue,
    errors: ['DecodeError'],
  },
  {
    name: 'idempotency-row',
    samples: sampled(commandResult).map((result) => encodeDedupRow(remembered, result)),
    parse: (bytes) => resultFromDedupRow(bytes, remembered),
    errors: ['DecodeError'],
  },
  { name: 'index-row', samples: [encodeIndexRow(utf8('abc'))], parse: decodeIndexRow, errors: ['DecodeError'] },
  codecTarget('shard-state', {
    values: [initialShardState(), { ...initialShardState(), level: 2, idempotencyEpochs: [900, 300] }],
    encode: encodeShardState,
    decode: decodeShardState,
  }),
  codecTarget('chunk-record', { values: sampled(chunkRecord), encode: encodeChunkRecord, decode: decodeChunkRecord }),
  codecTarget('merge-record', { values: sampled(mergeRecord), encode: encodeMergeRecord, decode: decodeMergeRecord }),
  codecTarget('garbage-record', {
    values: [{ name: 'c/chunks/1', sizeBytes: 900, unlinkedVersion: 2, unlinkedAtMs: 7 }],
    encode: encodeGarbageRecord,
    decode: decodeGarbageRecord,
  }),
  {
    name: 'manifest',
    samples: [encodeDocument(manifest, sha256Of)],
    parse: (bytes) => decodeDocument(bytes, { kind: 'cluster', clusterId: 'c', name: 'it' }, sha256Of),
    errors: ['DecodeError'],
    seal: withChecksum,
  },
  {
    name: 'salvage-document',
    samples: [
      encodeChecked({ kind: 'salvage', version: 1, clusterId: 'c', survivors: [{ id: 'a', name: 'n' }] }, sha256Of),
    ],
    parse: (bytes) => decodeSalvageDocument(bytes, { kind: 'salvage', clusterId: 'c', name: 'it' }, sha256Of),
    errors: ['DecodeError'],
    seal: withChecksum,
  },
  {
    name: 'wal',
    samples: logs.map(({ bytes }) => bytes),
    parse: scanLog,
    errors: [],
    // Wraps the mutated bytes in valid WAL records.
    seal: (bytes) => writeLog([bytes.subarray(0, 40), bytes.subarray(40)]).bytes,
    runsMax: 100,
  },
];

function withChecksum(bytes: Uint8Array): Uint8Array {
  const checksum = Buffer.from(sha256Of(bytes.subarray(bodyOffset, -2))).toString('hex');
  return concatBytes(utf8(`{"checksum":"${checksum}","body":`), bytes.subarray(bodyOffset));
}
