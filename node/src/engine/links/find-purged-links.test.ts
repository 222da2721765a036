// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { emptyBytes } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { defaultChunkParameters } from '../../core/chunk/format/chunk-parameters.ts';
import type { ChunkRow } from '../../core/chunk/format/chunk-row.ts';
import { buildChunk, sortedRows } from '../../core/chunk/testing/chunks.ts';
import { linkRow, plausibleLinks, rowKey } from '../../core/chunk/testing/state-rows.ts';
import { testChunk } from '../../core/lifecycle/testing/chunk-records.ts';
import { namespaces } from '../../core/statemachine/rows/keys.ts';
import { encodeRecordRow, recordSuffix, recordTombstone } from '../../core/statemachine/rows/record-row.ts';
import type { RecordKind } from '../../core/statemachine/rows/record-row.ts';
import { internalSeries } from '../../core/statemachine/rows/series-row.ts';
import { objectOf } from '../cold/object-store/chunk-object.ts';
import { ChunkCluster } from '../cold/testing/chunk-cluster.ts';
import { findPurgedLinks } from './find-purged-links.ts';

const search = { hasWitnesses: true, isWanted: () => true };

it('finds the chunk with a purged link, and loads each filter once for many purges', async () => {
  const { context, files } = defined((await ChunkCluster.start({ nodes: 1 })).nodes[0], 'node');
  const links = plausibleLinks(300);
  const markers = links.slice(200).map(({ code }) => ({
    key: rowKey(namespaces.record, recordSuffix('linkPurge', code)),
    value: encodeRecordRow({ value: emptyBytes, revision: 1000, expiresAtMs: undefined }),
  }));
  const contents = { markers, affected: links.slice(100, 201).map(linkRow), other: links.slice(0, 100).map(linkRow) };
  const chunks = Object.entries(contents).map(([name, rows], i) => {
    const { bytes, summary } = buildChunk(sortedRows(rows), defaultChunkParameters);
    files.files.set(name, bytes);
    return { ...testChunk(name, [3 - i, 3 - i]), object: objectOf(name, summary) };
  });
  const reads: number[] = [];
  const pacing = { yieldThread: async () => {}, pace: async (bytes: number) => void reads.push(bytes) };

  expect(await findPurgedLinks({ ...context, ...pacing }, chunks, search)).toEqual(new Set(['affected']));
  expect(chunks.map(({ object }) => reads.filter((bytes) => bytes === object.tailBytes).length)).toEqual([1, 1, 1]);
});

function record(kind: RecordKind, id: string, revision = 1): ChunkRow {
  const value = encodeRecordRow({ value: emptyBytes, revision, expiresAtMs: undefined });
  return { key: rowKey(namespaces.record, recordSuffix(kind, id)), value };
}

/** Searches a shard in which each chunk is a run. `newest` is the newest run. */
async function found(
  newest: readonly ChunkRow[],
  older: Readonly<Record<string, readonly ChunkRow[]>>,
  { erasedRevision = 0, hasWitnesses = true } = {},
): Promise<string[]> {
  const { context, files } = defined((await ChunkCluster.start({ nodes: 1 })).nodes[0], 'node');
  const chunks = Object.entries({ newest, ...older }).map(([name, rows], i) => {
    const { bytes, summary } = buildChunk(sortedRows(rows), defaultChunkParameters);
    files.files.set(name, bytes);
    return { ...testChunk(name, [9 - i, 9 - i]), object: objectOf(name, summary), erasedRevision };
  });
  return [...(await findPurgedLinks({ ...context, yieldThread: async () => {} }, chunks, { ...search, hasWitnesses }))];
}

it('finds the chunks that may have records of a purged link, until a rewrite has applied the marker', async () => {
  const link = defined(plausibleLinks(1)[0], 'link');
  const marker = [record('linkPurge', link.code, 1000)];
  const older = {
    link: [linkRow(link)],
    clicks: [record('clickRow', internalSeries(link.code, 'c1'))],
    otherClicks: [record('clickRow', internalSeries(`${link.code}x`, 'c1'))],
    segments: [record('clickSegment', '1')],
  };
  expect((await found(marker, older, { erasedRevision: 999 })).toSorted()).toEqual(['clicks', 'link', 'segments']);
  expect(await found(marker, older, { erasedRevision: 1000 })).toEqual([]);
  expect(await found(marker, older, { hasWitnesses: false })).toEqual(['link']);
});

it('finds the chunk with the click series of an erased owner', async () => {
  const head = (owner: string) => [record('seriesHead', internalSeries(owner, 'creator'))];
  const marker = [record('linkPurge', internalSeries('ann', 'creator'))];
  expect(await found(marker, { ann: head('ann'), bob: head('bob') })).toEqual(['ann']);
});

it('finds the chunk with former destinations that were deleted, but not with ones that were only changed', async () => {
  const [deleted, changed] = [record('formerDestinations', 'a'), record('formerDestinations', 'b')];
  const newest = [{ key: deleted.key, value: recordTombstone(5) }, record('formerDestinations', 'b', 6)];
  expect(await found(newest, { deleted: [deleted], changed: [changed] })).toEqual(['deleted']);
});
