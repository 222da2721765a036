// SPDX-License-Identifier: Apache-2.0

/** The size of a node's hot tier once all sealed generations are in chunks. */
export interface HotTier {
  readonly hotKeys: number;
  /** The size of the snapshot that a new node receives. */
  readonly snapshotBytes: number;
}

/** No key takes less space in a generation. */
const minKeyBytes = 32;
const toleratedGrowth = 1.5;

/**
 * Names the parts of the hot tier that grew with the number of links, from the `smaller` data set to the `larger`. The
 * active generation may be empty in one measurement and full in the other, so growth by one generation is tolerated.
 */
export function unboundedParts(smaller: HotTier, larger: HotTier, sealBytes: number): (keyof HotTier)[] {
  const generation: HotTier = { hotKeys: sealBytes / minKeyBytes, snapshotBytes: sealBytes };
  return (['hotKeys', 'snapshotBytes'] as const).filter(
    (part) => larger[part] > smaller[part] * toleratedGrowth + generation[part],
  );
}
