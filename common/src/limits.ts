// SPDX-License-Identifier: Apache-2.0

/**
 * Limits that are no options and that several parts of the product share, such as the lengths of codes and URLs and the
 * size of a batch.
 */
export const limits = {
  /** Bytes of a link code that a user chooses. */
  codeMaxBytes: 255,
  generatedCodeMinLength: 4,
  generatedCodeMaxLength: 64,
  urlMaxBytes: 8192,
  passwordMaxBytes: 128,
  /** Each takes about 60 ms to hash. */
  batchMaxPasswords: 20,
  creatorIdMaxBytes: 128,
  /** Bytes of a token's name that are kept. */
  tokenNameMaxBytes: 128,
  requestsPerMinuteMax: 100_000_000,
  /** Links in one batch. */
  batchMaxLinks: 1000,
  /** Links in one page of a list. */
  listMaxLinks: 1000,
  /** Versions in the history of one link, including the current one. */
  historyMaxVersions: 20,
  recordIdMaxBytes: 512,
  recordValueMaxBytes: 64 * 1024,
  seriesNameMaxBytes: 255,
  sumNameMaxBytes: 64,
  /** Distinct names in the totals, and in each bucket, of a series that clients write. */
  seriesMaxSums: 100,
  /** The same limit for internal series. */
  rowMaxSums: 1000,
  /** Buckets that one read of a series may span. */
  seriesRangeMaxBuckets: 2000,
  kvKeyMaxBytes: 4096,
  kvValueMaxBytes: 1024 * 1024,
  kvBatchMaxOperations: 1000,
  /** Links, keys and streams that are changed together. */
  changeMaxParts: 100,
  /** Size of a proposal with all its commands. */
  proposalMaxBytes: 4 * 1024 * 1024,
  rangePageMaxBytes: 1024 * 1024,
  rangePageMaxRows: 10_000,
  idempotencyKeyMaxBytes: 255,
  streamNameMaxBytes: 1024,
  /** The id of a producer, which is a part of a key, and other texts that are kept with a stream. */
  streamTextMaxBytes: 1024,
  streamMessageMaxBytes: 1024 * 1024,
  /** Messages that are appended together, with their headers. */
  streamBatchMaxBytes: 2 * 1024 * 1024,
  httpBodyMaxBytes: 4 * 1024 * 1024,
  /** How often nodes may forward a request before it fails as unavailable. */
  forwardMaxHops: 3,
  /** Home regions of a cluster. */
  homesMax: 16,
  /** Read replicas of a shard in one region. */
  readersMax: 7,
  /** Size of a gRPC message between nodes. Must be larger than a proposal. */
  peerFrameMaxBytes: 8 * 1024 * 1024,
  /** Size of a message, request or response on a node channel. */
  channelMessageMaxBytes: 4 * 1024 * 1024,
  /** Bytes of a chunk that a node reads from another node at a time. Raft messages wait behind them on the same stream. */
  copyReadMaxBytes: 256 * 1024,
  /** Size of a part of a snapshot stream. Must hold a whole row, and the meta group keeps its state in a single row. */
  snapshotChunkMaxBytes: 6 * 1024 * 1024,
  /** Prefix, `/` and name make a key of at most 1024 bytes, which every object store accepts. */
  objectNameMaxBytes: 768,
  objectPrefixMaxBytes: 255,
  /** Length between two `/`. It is the limit of file systems, and of object stores that use them. */
  objectSegmentMaxBytes: 255,
  /** Parts of one upload. It is the limit of S3. */
  objectMaxParts: 10_000,
  objectListMaxNames: 1000,
  /** Capacity of a node in percent of a standard node. */
  nodeMaxWeight: 1000,
  /** Longest planned absence of a node. Remove the node if it stays away for longer. */
  holdMaxMs: 24 * 60 * 60_000,
} as const;
