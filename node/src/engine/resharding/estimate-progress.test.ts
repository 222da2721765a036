// SPDX-License-Identifier: Apache-2.0
import { listingText } from '@shortlink/common/cli/shard-commands.ts';
import { expect, test } from 'vitest';
import { initialShardState } from '../../core/statemachine/state/shard-state.ts';
import { estimateProgress } from './estimate-progress.ts';

const info = { start: new Uint8Array(0), end: undefined, founders: [], replicas: [] };
const into = [2, 3].map((id) => ({ id, ...info }));
const resharding = { id: 2, from: [1], into, isAutomatic: false, dividesChunks: true, startedAtMs: 1000 };
const pass = { firstGeneration: 1, lastGeneration: 1, sourceVersion: 1, headsAsOfMs: 0 };

/** The source has 1,000 rows in 8,000 bytes of chunks, and 2,000 hot bytes. A minute has passed. */
function progressAfter(takenRows: number, chunkRows: number, chunkBytes: number, unverifiedBytes = 0) {
  const division = { pass, place: undefined, sliceEnd: undefined, taken: { rows: takenRows / 2, checksum: '00' } };
  const target = { ...initialShardState(), fill: [], division };
  const { share, remainingMs } = estimateProgress({
    resharding,
    sources: [initialShardState()],
    targets: [target, target],
    sourceSize: { hotRows: 10, hotBytes: 2000, chunkRows: 1000, chunkBytes: 8000, unverifiedBytes: 0 },
    targetSize: { hotRows: 0, hotBytes: 0, chunkRows, chunkBytes, unverifiedBytes },
    nowMs: 61_000,
  });
  return [share, remainingMs && Math.round(remainingMs / 1000)];
}

test('the progress of a division counts written bytes and dropped rows, and leaves a share for the hot rows', () => {
  expect(progressAfter(0, 0, 0)).toEqual([0, undefined]);
  expect(progressAfter(200, 200, 2500)).toEqual([0.25, 180]);
  expect(progressAfter(500, 0, 0)).toEqual([0.4, 90]);
  expect(progressAfter(1000, 1000, 8000)).toEqual([0.8, 15]);
});

test('a slice counts as soon as it is written', () => {
  expect(progressAfter(100, 100, 1250, 1250)).toEqual([0.25, 180]);
});

test('new chunks that are larger than the old ones do not complete the progress early', () => {
  expect(progressAfter(500, 500, 20_000)).toEqual([0.6, 40]);
});

test.each([
  [59, 'less than a minute left'],
  [200, 'about 3 min left'],
  [7190, 'about 2 h 0 min left'],
])('the CLI shows %i remaining seconds as "%s"', (remainingSeconds, text) => {
  const running = { id: 2, description: 'split', isAutomatic: false, phase: 'copying', percent: 5, remainingSeconds };
  expect(listingText({ shards: [], events: [], resharding: running })).toContain(`split: copying, 5 %, ${text}`);
});

test.each([
  ['less if it will be uploaded', false, 0.75],
  ['in full if it will be copied', true, 0.6],
])('a large hot tier counts %s', (_, holdsHotRows, share) => {
  const mib = 2 ** 20;
  const division = { pass, place: undefined, sliceEnd: undefined, taken: { rows: 500, checksum: '00' } };
  const target = { ...initialShardState(), fill: [], division };
  const targetSize = { hotRows: 0, hotBytes: 0, chunkRows: 1000, chunkBytes: 96 * mib, unverifiedBytes: 0 };
  const sourceSize = { ...targetSize, hotRows: 10, hotBytes: 64 * mib };
  const sources = [{ ...initialShardState(), pin: { resharding: 2, holdsHotRows } }];
  const facts = { resharding, sources, targets: [target, target], sourceSize, targetSize, nowMs: 61_000 };
  expect(estimateProgress(facts).share).toBeCloseTo(share);
});
