// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { emptyBytes } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { defaultChunkParameters } from '../../core/chunk/format/chunk-parameters.ts';
import { buildChunk, sortedRows } from '../../core/chunk/testing/chunks.ts';
import { linkRow, plausibleLinks, rowKey } from '../../core/chunk/testing/state-rows.ts';
import { testChunk } from '../../core/lifecycle/testing/chunk-records.ts';
import { namespaces } from '../../core/statemachine/rows/keys.ts';
import { encodeRecordRow, recordSuffix } from '../../core/statemachine/rows/record-row.ts';
import { internalSeries, seriesHeadKey } from '../../core/statemachine/rows/series-row.ts';
import { objectOf } from '../cold/object-store/chunk-object.ts';
import { ChunkCluster } from '../cold/testing/chunk-cluster.ts';
import { findPurgedLinks } from './find-purged-links.ts';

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

  expect(await findPurgedLinks({ ...context, ...pacing }, chunks, () => true)).toEqual(new Set(['affected']));
  expect(chunks.map(({ object }) => reads.filter((bytes) => bytes === object.tailBytes).length)).toEqual([1, 1, 1]);
});

it('finds the chunk with the click series of an erased owner', async () => {
  const { context, files } = defined((await ChunkCluster.start({ nodes: 1 })).nodes[0], 'node');
  const keys = {
    marker: recordSuffix('linkPurge', internalSeries('ann', 'creator')),
    affected: seriesHeadKey(internalSeries('ann', 'creator')),
    other: seriesHeadKey(internalSeries('bob', 'creator')),
  };
  const value = encodeRecordRow({ value: emptyBytes, revision: 1, expiresAtMs: undefined });
  const chunks = Object.entries(keys).map(([name, key], i) => {
    const { bytes, summary } = buildChunk([{ key: rowKey(namespaces.record, key), value }], defaultChunkParameters);
    files.files.set(name, bytes);
    return { ...testChunk(name, [3 - i, 3 - i]), object: objectOf(name, summary) };
  });
  const pacing = { yieldThread: async () => {}, pace: async () => {} };
  expect(await findPurgedLinks({ ...context, ...pacing }, chunks, () => true)).toEqual(new Set(['affected']));
});
