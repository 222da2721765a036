// SPDX-License-Identifier: Apache-2.0
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import { place } from '../placement/place.ts';
import type { Ring } from '../placement/ring.ts';
import type { ChunkObject, Placement } from './types.ts';
import type { LifecycleRecords } from './view.ts';

/** An object, together with the nodes that have reported holding a copy of it. */
export interface HeldObject {
  readonly object: ChunkObject;
  readonly holders: readonly NodeId[];
  /** True if rows can be deleted from RocksDB once the object has enough copies. */
  readonly freesRows?: boolean;
}

export interface ShardRecords {
  readonly shard: ShardId;
  readonly records: LifecycleRecords;
}

export interface HoldingsInput {
  readonly self: NodeId;
  readonly ring: Ring;
  readonly placement: Placement;
  readonly shards: readonly ShardRecords[];
  /** Names of the complete copies on this disk. */
  readonly files: ReadonlySet<string>;
}

export interface HoldingsPlan {
  /** The objects to copy to this disk, sorted so that objects with the fewest holders come first. */
  readonly downloads: readonly HeldObject[];
  /**
   * One HOLDING command for each shard with changes. `holds` lists local copies that are not yet in the shard's
   * records, and `drops` lists copies that the ring now assigns to other nodes.
   */
  readonly reports: readonly {
    readonly shard: ShardId;
    readonly holds: readonly string[];
    readonly drops: readonly string[];
  }[];
  /**
   * Local copies that are not referenced by any shard in `HoldingsInput.shards`. That list may be incomplete, so check
   * every shard before deleting such a copy.
   */
  readonly unknown: readonly string[];
}

/**
 * Returns the objects that nodes should hold copies of: the chunks of generations that have had a PLACE event, the
 * chunks in the chunk set, and the outputs of the merge in progress.
 */
export function heldObjects({ generations, chunks, merge }: LifecycleRecords): HeldObject[] {
  const placed = generations.flatMap(({ object, placement, holders }) =>
    object === undefined || placement === undefined ? [] : [{ object, holders, freesRows: true }],
  );
  return [...placed, ...chunks, ...(merge?.result?.outputs ?? [])];
}

interface PlacedObject {
  readonly held: HeldObject;
  /** The nodes to which the ring assigns the object. */
  readonly wanted: readonly NodeId[];
}

interface PlacedObjects {
  readonly ring: Ring;
  readonly copies: number;
  readonly objects: readonly PlacedObject[];
}

const placedByRecords = new WeakMap<LifecycleRecords, PlacedObjects>();

/** Places a shard's `heldObjects` on the ring. That is slow, so the result is cached until an argument changes. */
export function placedObjects(records: LifecycleRecords, ring: Ring, redundancy: number): readonly PlacedObject[] {
  const copies = Math.min(redundancy, ring.members.length);
  const known = placedByRecords.get(records);
  if (known?.ring === ring && known.copies === copies) return known.objects;
  const objects = heldObjects(records).map((held) => ({ held, wanted: place(ring, held.object.name, copies) }));
  placedByRecords.set(records, { ring, copies, objects });
  return objects;
}

/**
 * Decides which chunk copies this node downloads, reports and drops. The inputs are the ring, the shards' records and
 * the files on this node's disk.
 */
export function planHoldings({ self, ring, placement, shards, files }: HoldingsInput): HoldingsPlan {
  const downloads: HeldObject[] = [];
  const reports = [];
  const unknown = new Set(files);
  for (const { shard, records } of shards) {
    const holds: string[] = [];
    const drops: string[] = [];
    for (const { held, wanted } of placedObjects(records, ring, placement.redundancy)) {
      const { name } = held.object;
      unknown.delete(name);
      const isMine = wanted.includes(self);
      const isHere = files.has(name);
      const isOnRecord = held.holders.includes(self);
      if (isMine && !isHere) downloads.push(held);
      if (isMine && isHere && !isOnRecord) holds.push(name);
      // Also drop a copy that is recorded but missing from disk, so that other nodes do not rely on it.
      if (!isMine && (isHere || isOnRecord)) drops.push(name);
    }
    if (holds.length + drops.length > 0) reports.push({ shard, holds, drops });
  }
  downloads.sort((a, b) => a.holders.length - b.holders.length);
  return { downloads, reports, unknown: [...unknown] };
}
