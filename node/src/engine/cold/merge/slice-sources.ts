// SPDX-License-Identifier: Apache-2.0
// Finds what the target of a split must read for its next slice; see `core/lifecycle/division.ts`.
import { compareBytes } from '@shortlink/common/bytes.ts';
import type { Clock } from '@shortlink/common/clock.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { outputBytes } from '../../../core/lifecycle/choose-merge.ts';
import type { MergePolicy } from '../../../core/lifecycle/choose-merge.ts';
import { inputsOfPass } from '../../../core/lifecycle/division.ts';
import type { ChunkRecord } from '../../../core/lifecycle/types.ts';
import type { WatchedShard } from '../base/shard-watch.ts';
import type { Slice } from './merged-rows.ts';

export interface SliceSources {
  /** The source's chunk set, and the part of it that the pass divides. */
  readonly chunks: readonly ChunkRecord[];
  readonly inputs: readonly ChunkRecord[];
  readonly slice: Slice;
}

/**
 * A slice ends after this much uncompressed data, about 500,000 links, or after this time. That bounds the work that an
 * interruption loses, and lets even a CPU-starved node make progress well before the split times out.
 */
const sliceMax = { bytes: 64 * 1024 * 1024, ms: 60_000 };
/** Keeps a slice at a few outputs if `chunks.mergeTargetBytes` is small. */
const targetsPerSlice = 8;

/** Returns undefined between passes, and until this node has seen all of the pass's chunks in the source. */
export function sliceSources(
  { shard, view: { division }, records: { merge } }: WatchedShard,
  { map, shards }: { readonly map: ClusterMap; readonly shards: readonly WatchedShard[] },
  policy: MergePolicy,
  clock: Clock,
): SliceSources | undefined {
  const { id, from = [], into = [] } = map.succession ?? {};
  const info = into.find((one) => one.id === shard);
  const source = shards.find((one) => one.shard === from[0]);
  if (division?.place === undefined || info === undefined || source === undefined) return undefined;
  const { pass, place: start, sliceEnd } = division;
  if (source.view.chunkSetVersion < pass.sourceVersion) return undefined;
  const { chunks } = source.records;
  const inputs = inputsOfPass(pass, chunks);
  const maxBytes = outputBytes(inputs, {
    ...policy,
    targetBytes: Math.min(sliceMax.bytes, targetsPerSlice * policy.targetBytes),
  });
  // A verifier ends where the recorded slice ends, whatever its own settings are.
  const endsBefore: Slice['endsBefore'] =
    merge?.result === undefined
      ? endsWhenFull(maxBytes, clock)
      : (key) => sliceEnd !== undefined && compareBytes(key, sliceEnd) >= 0;
  return {
    chunks,
    inputs,
    slice: { target: { start: info.start, end: info.end, isFirst: shard === id }, start, endsBefore },
  };
}

function endsWhenFull(maxBytes: number, clock: Clock): Slice['endsBefore'] {
  let untilMs: number | undefined;
  return (_, readBytes) => {
    const nowMs = clock.monotonicMs();
    untilMs ??= nowMs + sliceMax.ms;
    return readBytes >= maxBytes || nowMs > untilMs;
  };
}
