// SPDX-License-Identifier: Apache-2.0
// Decides which kinds of writes a node must reject, based on the free space on its volume.
import type { DiskSpace } from '../../adapters/system/disk-space.ts';
import type { Config } from '../../config/options.ts';
import type { Shortage } from '../../ports/peers.ts';

const gib = 2 ** 30;
/** The space to keep free when `minFreeBytes` is 0: a share of the volume, capped for large volumes. */
const automatic = {
  rows: { share: 0.03, maxBytes: gib },
  streams: { share: 0.1, maxBytes: 5 * gib },
};

export interface FreeSpaceLimits {
  readonly data: Pick<Config['data'], 'minFreeBytes'>;
  readonly streams: Pick<Config['streams'], 'minFreeBytes'>;
}

/** Returns which kind of writes must be rejected, or undefined if the free space is sufficient or unknown. */
export function shortageOf(space: DiskSpace | undefined, { data, streams }: FreeSpaceLimits): Shortage | undefined {
  if (space === undefined) return undefined;
  if (space.freeBytes < reservedBytes(space, data, automatic.rows)) return 'rows';
  return space.freeBytes < reservedBytes(space, streams, automatic.streams) ? 'streams' : undefined;
}

/** Returns the free space below which some kind of writes is rejected. */
export function spaceForWrites(space: DiskSpace, { data, streams }: FreeSpaceLimits): number {
  return Math.max(reservedBytes(space, data, automatic.rows), spaceForStreams(space, streams));
}

/** Returns the bytes available for new chunk copies, or Infinity if the free space is unknown. */
export function spaceForCopies(space: DiskSpace | undefined, data: Pick<Config['data'], 'minFreeBytes'>): number {
  if (space === undefined) return Number.POSITIVE_INFINITY;
  return Math.max(0, space.freeBytes - reservedBytes(space, data, automatic.rows));
}

/**
 * Returns the bytes that the disk cache must leave free, so that it never causes stream messages to be rejected for
 * lack of space.
 */
export function spaceForStreams(
  space: DiskSpace | undefined,
  streams: Pick<Config['streams'], 'minFreeBytes'>,
): number {
  return space === undefined ? 0 : reservedBytes(space, streams, automatic.streams);
}

function reservedBytes(
  { sizeBytes }: DiskSpace,
  { minFreeBytes }: { readonly minFreeBytes: number },
  { share, maxBytes }: { readonly share: number; readonly maxBytes: number },
): number {
  return minFreeBytes === 0 ? Math.min(maxBytes, share * sizeBytes) : minFreeBytes;
}
