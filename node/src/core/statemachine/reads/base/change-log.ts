// SPDX-License-Identifier: Apache-2.0
// The interface through which a shard reports the links and keys changed since a log index.
import type { Revision } from '@shortlink/common/ids.ts';
import type { PointRow } from '../../rows/keys.ts';

/** A link or key that may have changed. */
export interface ChangedPoint extends PointRow {
  /**
   * Every creator that the link may have had before or after the change. The list may be empty. Undefined if creators
   * were not requested or the log does not record them.
   */
  readonly owners?: readonly string[] | undefined;
}

export interface Changes {
  /** The log index up to which this result is complete. */
  readonly index: number;
  /** The shard revision at the latest local index. */
  readonly revision: Revision;
  /** False if later changes already exist. Query again from `index` to get them. */
  readonly isWhole: boolean;
  /**
   * The distinct links and keys that may have changed or been deleted. Undefined if the log has been compacted past the
   * requested index, in which case anything may have changed.
   */
  readonly points: readonly ChangedPoint[] | undefined;
}

export interface ChangeLog {
  /**
   * Returns the changes after `index`. If `index` is undefined, returns only the latest log index. `withOwners` adds
   * link creators.
   */
  after(index: number | undefined, withOwners: boolean): Changes;
  /**
   * Returns a checksum of the last entry with commands up to `index`, or undefined if the log lacks it. Unlike an index
   * or a term, it differs after the volumes were reverted and the log has grown again.
   */
  checksumAt(index: number): number | undefined;
}
