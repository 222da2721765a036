// SPDX-License-Identifier: Apache-2.0
// Selects the rows of a split's target from the chunks of its source.
import { concatBytes } from '@shortlink/common/bytes.ts';
import { generationNamespaces, namespaces } from '../../statemachine/rows/keys.ts';
import { inRange } from '../../statemachine/rows/routing-range.ts';
import { routingKeyInChunk, suffixBounds } from '../../statemachine/rows/row-owner.ts';
import type { ChunkRow } from '../format/chunk-row.ts';
import { inheritedPart } from './divided-rows.ts';

export interface Target {
  readonly start: Uint8Array;
  readonly end: Uint8Array | undefined;
  /** The first target accounts for the rows that all targets need. */
  readonly isFirst: boolean;
}

/** Returns ascending ranges of chunk keys that include all of the target's rows. */
export function rangesOfTarget(target: Target): { readonly gte: Uint8Array; readonly lt: Uint8Array }[] {
  return generationNamespaces.map((namespace) => {
    const { gte, lt } = suffixBounds(namespace, target);
    const prefix = Uint8Array.of(namespace);
    return {
      gte: concatBytes(prefix, gte),
      lt: lt === undefined ? Uint8Array.of(namespace + 1) : concatBytes(prefix, lt),
    };
  });
}

/** Returns whether the row counts towards this target's checksum. That is true for exactly one target (SP-I6). */
export function accountsFor(target: Target, { key, value }: ChunkRow): boolean {
  const routingKey = routingKeyInChunk(key, value);
  return routingKey === undefined ? target.isFirst : inRange(target, routingKey);
}

/**
 * Returns the part of a row that the target keeps. A row that all targets need is returned as a new object. A merge
 * therefore reports it as replaced, which lets the other targets take it out of their checksums.
 * @throws DecodeError
 */
export function partOfTarget(target: Target, row: ChunkRow): ChunkRow | undefined {
  const { key, value } = row;
  const routingKey = routingKeyInChunk(key, value);
  if (routingKey !== undefined) return inRange(target, routingKey) ? row : undefined;
  if (key[0] !== namespaces.record) return { key, value };
  const record = { namespace: namespaces.record, suffix: key.subarray(1), value };
  const part = inheritedPart(record, (owner) => inRange(target, owner))?.value;
  return part && { key, value: part };
}
