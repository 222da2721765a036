// SPDX-License-Identifier: Apache-2.0
// Lists all reads and results. To add one, list its fields in `base/reads.ts`, write its `ReadSpec`, and add a line here.
import { assert } from '@shortlink/common/assert.ts';
import { linkHistoryRead, trashRead } from '../../links/reads/history-reads.ts';
import { linkRangeRead, sievedLinksRead } from '../../links/reads/link-range-reads.ts';
import {
  goneResult,
  linkBlockRead,
  linkRead,
  linkRedirectRead,
  linkResult,
  linksByTimeRead,
  linksRead,
  linkVisitRead,
  newestLinksRead,
} from '../../links/reads/link-reads.ts';
import type { ReadSpec, ResultSpec } from './base/read-spec.ts';
import { readResultCodecs } from './base/reads.ts';
import type { ReadOp, ReadOpOf, ReadResult, ReadResultOf } from './base/reads.ts';
import { changedRowsRead, changedRowsResult, changesRead, changesResult, entryChecksumRead } from './change-reads.ts';
import { copyRowsRead, copyRowsResult, copyStateRead, copyStateResult } from './copy-reads.ts';
import { eventsRead, eventsResult, runEventRead } from './event-reads.ts';
import { kvGetRead, kvRangeRead, kvRangeResult } from './kv-reads.ts';
import { recordRangeRead, recordRead, recordsRead, storedRecordsRead } from './record-reads.ts';
import { lifecycleRead } from './shard-reads.ts';
import { streamRead, streamsRead } from './stream-reads.ts';
import { uncollectedRead } from './uncollected-reads.ts';

const reads: { readonly [Type in ReadOp['type']]: ReadSpec<ReadOpOf<Type>> } = {
  link: linkRead,
  linkVisit: linkVisitRead,
  linkRedirect: linkRedirectRead,
  linkBlock: linkBlockRead,
  links: linksRead,
  linksByTime: linksByTimeRead,
  newestLinks: newestLinksRead,
  linkRange: linkRangeRead,
  sievedLinks: sievedLinksRead,
  kvGet: kvGetRead,
  kvRange: kvRangeRead,
  record: recordRead,
  records: recordsRead,
  recordRange: recordRangeRead,
  storedRecords: storedRecordsRead,
  linkHistory: linkHistoryRead,
  trash: trashRead,
  uncollected: uncollectedRead,
  events: eventsRead,
  runEvent: runEventRead,
  stream: streamRead,
  streams: streamsRead,
  lifecycle: lifecycleRead,
  copyState: copyStateRead,
  copyRows: copyRowsRead,
  changes: changesRead,
  entryChecksum: entryChecksumRead,
  changedRows: changedRowsRead,
};

const results: { readonly [Kind in ReadResult['kind']]: ResultSpec<ReadResultOf<Kind>> } = {
  ...readResultCodecs,
  link: linkResult,
  gone: goneResult,
  kvRange: kvRangeResult,
  events: eventsResult,
  copyState: copyStateResult,
  copyRows: copyRowsResult,
  changes: changesResult,
  changedRows: changedRowsResult,
};

export const readSpecsByNumber: ReadonlyMap<number, ReadSpec<ReadOp>> = byNumber(Object.values(reads));
export const resultSpecsByNumber: ReadonlyMap<number, ResultSpec<ReadResult>> = byNumber(Object.values(results));

export function specOfRead(operation: ReadOp): ReadSpec<ReadOp> {
  return reads[operation.type];
}

export function specOfResult(result: ReadResult): ResultSpec<ReadResult> {
  return results[result.kind];
}

/** Returns whether the result of the read may expose a change to a link for which `isChanging` is true. */
export function readRevealsChange(operation: ReadOp, isChanging: (code: string) => boolean): boolean {
  const link = specOfRead(operation).revealedLink(operation);
  return link === 'any' || (link !== 'none' && isChanging(link.code));
}

function byNumber<Spec extends { readonly number: number }>(specs: readonly Spec[]): Map<number, Spec> {
  const map = new Map(specs.map((spec) => [spec.number, spec]));
  assert(map.size === specs.length, 'two reads or results have the same number');
  return map;
}
