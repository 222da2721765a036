// SPDX-License-Identifier: Apache-2.0
// Declares how a shard tells which links and keys have changed since an index of its log.
import type { Revision } from '@shortlink/common/ids.ts';
import type { PointRow } from '../rows/keys.ts';

/** A link or key that may have changed. */
export interface ChangedPoint extends PointRow {
  /**
   * Those who may have had the link before or have it now, which may be nobody; undefined when nobody has asked for them, or when the log does not say it.
   */
  readonly owners?: readonly string[] | undefined;
}

export interface Changes {
  /** What follows is true up to this index of the log. */
  readonly index: number;
  /** The revision of the shard at the newest index here. */
  readonly revision: Revision;
  /** False when there are later changes here already: ask again from `index` on. */
  readonly isWhole: boolean;
  /**
   * Links and keys that may have changed, each at most once, tombstones included; undefined when the log does not reach back so
   * far: then everything may have changed.
   */
  readonly points: readonly ChangedPoint[] | undefined;
}

export interface ChangeLog {
  /** Returns what changed after an index; with undefined only the newest index. `withOwners`: names the creators of links. */
  after(index: number | undefined, withOwners: boolean): Changes;
}
