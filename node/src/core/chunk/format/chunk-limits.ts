// SPDX-License-Identifier: Apache-2.0

/**
 * Sets the limits of the chunk format, such as the largest key, value, block and index. A writer refuses to exceed
 * them, and a reader checks them before it allocates memory.
 */
export const chunkLimits = {
  /** The namespace byte and the suffix. The longest key of a kv pair is half of that. */
  keyMaxBytes: 8192,
  valueMaxBytes: 4 * 1024 * 1024,
  /** The maximum of `blockMaxBytes`. The lengths of `blockMaxRows` rows fit between it and `blockMaxRawBytes`. */
  blockMaxTargetBytes: 4 * 1024 * 1024,
  sampleMaxBytes: 256 * 1024 * 1024,
  /** The maximum size of the keys and values of one block, which may be a single large row. */
  blockMaxRawBytes: 5 * 1024 * 1024,
  blockMaxStoredBytes: 6 * 1024 * 1024,
  blockMaxRows: 65_536,
  blocksMax: 4_000_000,
  filterSegmentMaxKeys: 1_000_000,
  urlPrefixesMax: 30,
  urlPrefixMaxBytes: 128,
  creatorsMax: 65_536,
  creatorMaxBytes: 255,
  creatorsMaxBytes: 1024 * 1024,
  timelineMaxKnots: 65_536,
  dictionaryMaxBytes: 1024 * 1024,
  /** The maximum number of names in the lineage, of generations in the lineage, and of namespaces. */
  listMaxItems: 65_536,
  propertiesMaxBytes: 16 * 1024 * 1024,
  modelMaxBytes: 8 * 1024 * 1024,
  indexMaxBytes: 128 * 1024 * 1024,
  /** The total size of all separators with their prefixes. Their stored size may be much smaller. */
  separatorsMaxBytes: 64 * 1024 * 1024,
} as const;
