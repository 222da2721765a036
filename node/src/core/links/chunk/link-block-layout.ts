// SPDX-License-Identifier: Apache-2.0
// Defines the columnar layout of a link block. Each row has a kind, which is one byte of flags. The four lowest bits
// and the highest bit of the kind are copied from the flags in the row's value (`linkFlags`).
import { linkFlags } from './link-value.ts';

export const linkKinds = {
  ...linkFlags,
  /** The link was modified after creation, so the revision and time of the change are stored. */
  changed: 16,
  /**
   * The key is not a generated code of the length that is most common in the block, so the key is stored in the block's
   * text section.
   */
  namedKey: 32,
  /** The value cannot be split into parts, so it is stored in the block's text section. */
  opaqueValue: 64,
} as const;

/** A mask for the bits of a kind that are copied from the link row's flags. */
export const linkFlagBits = 0b1000_1111;

/** The code follows the namespace byte. */
export const codeOffset = 1;

const { dead, expired, hasExpiry, disabled, hasAttributes, changed, namedKey, opaqueValue } = linkKinds;

/** Returns true if this combination of flags is one that the encoder can produce. */
export function isLinkKind(kind: number): boolean {
  const rest = kind & ~namedKey;
  if (rest === opaqueValue) return true;
  const allowed = (rest & dead) === 0 ? hasExpiry | disabled | hasAttributes | changed : dead | expired;
  return (rest & ~allowed) === 0;
}

export function isLiveKind(kind: number): boolean {
  return (kind & (dead | opaqueValue)) === 0;
}

/** The columns in storage order. Each predicate returns whether a row of a given kind has a value in that column. */
export const linkColumns = {
  /** The index of the row's kind in the block's list of kinds. */
  kind: () => true,
  /** The first code is stored in the block header. Each later code is stored as `code - previousCode - 1`. */
  code: (kind: number) => (kind & namedKey) === 0,
  createRevision: isLiveKind,
  /** The creation time, as a zigzag-encoded offset from the time that the timeline estimates for `createRevision`. */
  createdAt: isLiveKind,
  /** The ID in the creator table, or 0 if the name is in the text section. */
  creator: isLiveKind,
  /** The revision of the last change, minus the revision at which the link was created. */
  changeRevision: (kind: number) => (kind & changed) !== 0,
  /**
   * The time of the last change, as a zigzag-encoded offset from the time that the timeline estimates for that change's
   * revision.
   */
  changedAt: (kind: number) => (kind & changed) !== 0,
  /** The expiry time, as a zigzag-encoded offset from the creation time. */
  expiresAt: (kind: number) => (kind & hasExpiry) !== 0,
  deadRevision: (kind: number) => (kind & dead) !== 0,
  /**
   * The time in a tombstone, as a zigzag-encoded offset from the time that the timeline estimates for `deadRevision`.
   */
  deadAt: (kind: number) => (kind & dead) !== 0,
} as const;

export type LinkColumn = keyof typeof linkColumns;
export const linkColumnNames = Object.keys(linkColumns) as readonly LinkColumn[];
