// SPDX-License-Identifier: Apache-2.0
// Divides the data volume between primary data and the two indexes, which can be rebuilt.
//
// An index grows up to its share of the volume, and only while the free space exceeds the reserve, below which writes
// are rejected, by a margin. If other data then takes half of that margin, the index is deleted and rebuilt at a smaller
// size. Deleting rows would not shrink its file, and would itself need space.
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { dataDirPaths } from '../../adapters/system/data-dir.ts';
import { diskSpace } from '../../adapters/system/disk-space.ts';
import type { DiskSpace } from '../../adapters/system/disk-space.ts';
import type { Config } from '../../config/options.ts';
import type { IndexBudget } from '../../ports/index-budget.ts';
import { spaceForStreams, spaceForWrites } from './disk-shortage.ts';
import type { FreeSpaceLimits } from './disk-shortage.ts';

const volumeShares = { search: 0.5, clickIndex: 0.2 } as const;
type IndexName = keyof typeof volumeShares;

interface IndexFiles {
  readonly databaseBytes: number;
  readonly logBytes: number;
}

/** A year of clicks must fit a small volume that has the space. */
const clickShareMinBytes = 2 ** 30;
const smallestIndexBytes = 4 * 2 ** 20;

/** Measures the volume and the file `index.db` in the index's directory. */
export function measureIndexBudget(name: IndexName, config: Config): IndexBudget {
  const file = join(dataDirPaths(config.data.dir)[name], 'index.db');
  const files = { databaseBytes: sizeOf(file), logBytes: sizeOf(`${file}-wal`) };
  return indexBudget(name, files, diskSpace(config.data.dir), config);
}

export function indexBudget(
  name: IndexName,
  { databaseBytes, logBytes }: IndexFiles,
  space: DiskSpace | undefined,
  limits: FreeSpaceLimits,
): IndexBudget {
  if (space === undefined) return { maxBytes: Infinity, mustGiveWay: false, isLogFull: false };
  const marginBytes = spaceForStreams(space, { minFreeBytes: 0 });
  // A commit releases the log.
  const spareBytes = space.freeBytes + logBytes - spaceForWrites(space, limits);
  // A small index is worth more than the space that it could release, so it can use a part of the margin.
  const minBytes = Math.max(smallestIndexBytes, marginBytes / 16);
  const shareBytes = Math.max(volumeShares[name] * space.sizeBytes, name === 'clickIndex' ? clickShareMinBytes : 0);
  return {
    maxBytes: Math.floor(Math.max(minBytes, Math.min(shareBytes, databaseBytes + spareBytes - marginBytes))),
    mustGiveWay: spareBytes < marginBytes / 2 && databaseBytes > 2 * minBytes,
    isLogFull: logBytes > Math.max(2 * smallestIndexBytes, marginBytes / 4),
  };
}

function sizeOf(file: string): number {
  try {
    return statSync(file, { throwIfNoEntry: false })?.size ?? 0;
  } catch {
    // The index reports an unusable directory when it is opened.
    return 0;
  }
}
