// SPDX-License-Identifier: Apache-2.0
import { dayMs } from './durations.ts';

/** Fixed limits that several components share, such as code and URL lengths and batch sizes. */
export const limits = {
  /** The maximum size of a custom link code. */
  codeMaxBytes: 255,
  generatedCodeMinLength: 4,
  generatedCodeMaxLength: 64,
  urlMaxBytes: 8192,
  passwordMaxBytes: 128,
  /** The maximum number of passwords in one batch of links. Each takes about 60 ms to hash. */
  batchMaxPasswords: 20,
  creatorIdMaxBytes: 128,
  /** The maximum length of a token's name. */
  tokenNameMaxBytes: 128,
  /** The text that identifies a credential in the audit log. */
  credentialMaxBytes: 256,
  requestsPerMinuteMax: 100_000_000,
  /** The maximum number of links in one batch. */
  batchMaxLinks: 1000,
  /** The maximum number of links in one page of a list. */
  listMaxLinks: 1000,
  /** A search stops counting its matches at this number. */
  searchMaxTotal: 100_000,
  /** The maximum number of versions in the history of one link, including the current version. */
  historyMaxVersions: 20,
  recordIdMaxBytes: 512,
  recordValueMaxBytes: 64 * 1024,
  seriesNameMaxBytes: 255,
  sumNameMaxBytes: 64,
  /**
   * The maximum number of named sums in a client-written series. It applies separately to the totals and to each
   * bucket.
   */
  seriesMaxSums: 100,
  /** Like `seriesMaxSums`, for internal series. */
  rowMaxSums: 1000,
  /** The maximum number of buckets in one read of a series. */
  seriesRangeMaxBuckets: 2000,
  kvKeyMaxBytes: 4096,
  kvValueMaxBytes: 1024 * 1024,
  kvBatchMaxOperations: 1000,
  /** The maximum number of links, keys and streams in one transaction. */
  changeMaxParts: 100,
  /** The size of one Raft proposal, including all its commands. */
  proposalMaxBytes: 4 * 1024 * 1024,
  rangePageMaxBytes: 1024 * 1024,
  rangePageMaxRows: 10_000,
  idempotencyKeyMaxBytes: 255,
  streamNameMaxBytes: 1024,
  /** The maximum size of a producer ID, which becomes part of a row key, and of other strings stored with a stream. */
  streamTextMaxBytes: 1024,
  streamMessageMaxBytes: 1024 * 1024,
  /** The total size of the messages in one append, including headers. */
  streamBatchMaxBytes: 2 * 1024 * 1024,
  httpBodyMaxBytes: 4 * 1024 * 1024,
  /** The body of a request that needs no credentials. It has room for the longest signed token. */
  publicBodyMaxBytes: 8 * 1024,
  /** The nesting of a JSON body, unless it carries stream messages. */
  jsonMaxDepth: 64,
  /** How many times a request may be forwarded before it fails as unavailable. */
  forwardMaxHops: 3,
  /** The maximum number of home regions in a cluster. */
  homesMax: 16,
  /** The maximum number of read replicas that a shard has in one region. */
  readersMax: 7,
  /** Size of a gRPC message between nodes. Must be larger than a proposal. */
  peerFrameMaxBytes: 8 * 1024 * 1024,
  /** Size of a message, request or response on a node channel. */
  channelMessageMaxBytes: 4 * 1024 * 1024,
  /**
   * The maximum size of one read from another node's chunk copy. Reads are kept small because they share a stream with
   * Raft messages and would delay them.
   */
  copyReadMaxBytes: 256 * 1024,
  /**
   * The maximum size of one part of a snapshot stream. A part must be able to hold a whole row, including the single
   * row in which the meta group stores its entire state.
   */
  snapshotChunkMaxBytes: 6 * 1024 * 1024,
  /**
   * The maximum size of an object name. The full key (the store's prefix, a `/` and the name) then fits in 1024 bytes,
   * which every object store accepts.
   */
  objectNameMaxBytes: 768,
  objectPrefixMaxBytes: 255,
  /** The length of one path segment. This is the limit of file systems and of the object stores built on them. */
  objectSegmentMaxBytes: 255,
  /** The S3 limit on the parts of one multipart upload. */
  objectMaxParts: 10_000,
  objectListMaxNames: 1000,
  /** A node's capacity as a percentage of a standard node. */
  nodeMaxWeight: 1000,
  /**
   * The maximum duration of a hold, which postpones a node's transition to OUT during planned downtime. A node that
   * will be down for longer should be removed.
   */
  holdMaxMs: dayMs,
} as const;

/** The longest range bound that is ever needed. The smallest bound that sorts after a key is one byte longer than it. */
export const kvBoundMaxBytes = limits.kvKeyMaxBytes + 1;
