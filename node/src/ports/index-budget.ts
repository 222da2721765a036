// SPDX-License-Identifier: Apache-2.0

/** The disk space that the search index or the click index may use at this moment. */
export interface IndexBudget {
  /** The index must stop growing at this size. */
  readonly maxBytes: number;
  /** If true, the index must be deleted, because primary data needs its space. It may then be rebuilt within `maxBytes`. */
  readonly mustGiveWay: boolean;
  /** If true, the write-ahead log has become so large that the index should commit. */
  readonly isLogFull: boolean;
}
