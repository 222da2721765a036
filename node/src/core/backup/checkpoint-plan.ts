// SPDX-License-Identifier: Apache-2.0
// Plans checkpoints, which back up the rows that are not yet in chunks. A checkpoint is incremental: it reuses the
// parts of the previous checkpoint that are still needed, and adds the rows that changed. These rules decide which
// parts to keep, when to rewrite all rows, and when to delete unused objects.
import { dayMs, hourMs } from '@shortlink/common/durations.ts';
import type { GenerationSummary } from '../lifecycle/view.ts';
import { firstGeneration, getUint64, namespaces } from '../statemachine/rows/keys.ts';
import type { CheckpointGarbage, CheckpointManifest, CheckpointPart } from './manifests.ts';

/** The state of a shard when a checkpoint is taken. */
export interface CheckpointFacts {
  readonly timeMs: number;
  /** Newest first. */
  readonly generations: readonly Pick<GenerationSummary, 'id'>[];
  /** Newest first. */
  readonly idempotencyEpochs: readonly number[];
  readonly correction?: { readonly epochOffsetMs: number } | undefined;
}

/**
 * The lifetimes of checkpoint objects. Both lifetimes extend the time that it takes to erase a deleted stream message
 * from the object store.
 */
export interface CheckpointAges {
  /** The age at which a part is rewritten if it may contain rows that have since moved to chunks. */
  readonly rewriteAfterMs: number;
  /** Age at which garbage is deleted. */
  readonly garbageMinAgeMs: number;
}

/** Determines when a checkpoint object counts as old. */
export interface AgeRule {
  readonly minAgeMs: number;
  /**
   * Returns how long this process has known about the named object. Shard time alone is not enough to measure an
   * object's age, because shard time may stop advancing or be ahead of the wall clock.
   */
  readonly knownForMs: (name: string) => number;
}

/** Garbage may be deleted after this much shard time, which is long enough for every reader to finish. */
export const checkpointGarbageMinAgeMs: number = hourMs;

/** The default ages, used unless `streams.eraseWithinMs` requires shorter ones. */
export const defaultCheckpointAges: CheckpointAges = {
  rewriteAfterMs: dayMs,
  garbageMinAgeMs: checkpointGarbageMinAgeMs,
};

/**
 * Returns ages that use at most 70% of `eraseMs`, leaving the rest for writing the checkpoints. `eraseMs` is what
 * remains of `streams.eraseWithinMs` after subtracting `gcMinAgeMs` and the time until a generation is sealed.
 */
export function checkpointAgesWithin(eraseMs: number, gcMinAgeMs: number): CheckpointAges {
  return {
    rewriteAfterMs: Math.min(defaultCheckpointAges.rewriteAfterMs, eraseMs / 2),
    garbageMinAgeMs: Math.min(defaultCheckpointAges.garbageMinAgeMs, gcMinAgeMs + eraseMs / 5),
  };
}

/** This many small parts are rewritten as one, to keep the manifest small and a restore fast. */
const smallPartsMax = 100;
/** A part with this many rows is not small. The size of the hot tier limits the number of such parts. */
const largePartRows = 50_000;
/** Incremental parts up to this total size never trigger a full rewrite. */
const changesFreeBytes = 4 * 1024 * 1024;

/**
 * Returns the parts that are still needed. The links and keys in a part are obsolete once the part's generation and all
 * older generations have been retired to chunks. The idempotency records in a part are obsolete once all idempotency
 * epochs that the part can contain have expired.
 */
export function neededParts(parts: readonly CheckpointPart[], facts: CheckpointFacts): readonly CheckpointPart[] {
  return parts.filter((part) => holdsHotRows(part, facts) || holdsLiveEpoch(part, facts));
}

/**
 * Returns whether the part's links and keys may be newer than those in chunks. If the result is false, readers must
 * skip the part's links and keys, which would otherwise shadow newer rows in chunks.
 */
export function holdsHotRows(part: CheckpointPart, { generations }: Pick<CheckpointFacts, 'generations'>): boolean {
  return part.kind !== 'idempotency' && part.generation >= (generations.at(-1)?.id ?? 0);
}

/** Idempotency records precede all other rows. */
export function hasIdempotencyRecords({ object }: CheckpointPart): boolean {
  return object.firstKey[0] === namespaces.idempotency;
}

/** Returns the epoch of a part of the kind `idempotency`, with which its keys begin. */
export function epochOf({ object }: CheckpointPart): number {
  return getUint64(object.firstKey, 1);
}

function holdsLiveEpoch(part: CheckpointPart, { idempotencyEpochs, correction }: CheckpointFacts): boolean {
  const oldest = idempotencyEpochs.at(-1);
  if (oldest === undefined || !hasIdempotencyRecords(part)) return false;
  return (part.kind === 'idempotency' ? epochOf(part) : part.timeMs + (correction?.epochOffsetMs ?? 0)) >= oldest;
}

export function isFragmented(parts: readonly CheckpointPart[]): boolean {
  return parts.filter(({ kind, object }) => kind !== 'all' && object.rows < largePartRows).length >= smallPartsMax;
}

/**
 * Returns whether to rewrite all rows instead of adding another incremental part. This keeps the number and size of the
 * parts proportional to the data. Parts that have only added rows stay smaller than the hot tier, and are not rewritten
 * for their size, because that would free nothing.
 */
export function isFullDue(
  parts: readonly CheckpointPart[],
  generations: readonly Pick<GenerationSummary, 'bytes'>[],
): boolean {
  const sizeOf = (kind: CheckpointPart['kind']): number =>
    parts.reduce((sum, part) => sum + (part.kind === kind ? part.object.sizeBytes : 0), 0);
  const hotBytes = generations.reduce((sum, { bytes }) => sum + bytes, 0);
  return isFragmented(parts) || sizeOf('changes') > Math.max(changesFreeBytes, sizeOf('all'), hotBytes);
}

/**
 * Returns the full part that was written after the generation was sealed, if any. Sealed rows cannot change, so that
 * part can be reused. `sealedIndex` is undefined for the active generation.
 */
export function sealedPart(
  parts: readonly CheckpointPart[],
  generation: number,
  sealedIndex: number | undefined,
): CheckpointPart | undefined {
  if (sealedIndex === undefined) return undefined;
  return parts.find((part) => part.kind === 'all' && part.generation === generation && part.index >= sealedIndex);
}

/**
 * Returns whether an old part may contain rows that have since moved to chunks. If so, the next checkpoint must rewrite
 * all rows. Without this rewrite, a deleted stream message could remain in the part after it was erased from chunks,
 * because the part is kept until a later log entry expires the part's idempotency records.
 *
 * An incremental part can be stale even if its own generation is still hot. The part may contain rows from earlier
 * generations, and its own generation may stay hot indefinitely, because an empty generation is never sealed.
 */
export function hasStaleParts(
  parts: readonly CheckpointPart[],
  facts: Pick<CheckpointFacts, 'generations'>,
  nowMs: number,
  rule: AgeRule,
): boolean {
  const hasRetired = (facts.generations.at(-1)?.id ?? 0) > firstGeneration;
  const mayHaveRetiredRows = (part: CheckpointPart): boolean =>
    !holdsHotRows(part, facts) || (part.kind === 'changes' && hasRetired);
  const isOld = ({ timeMs, object }: CheckpointPart): boolean =>
    Math.max(nowMs - timeMs, rule.knownForMs(object.name)) >= rule.minAgeMs;
  return parts.some((part) => isOld(part) && mayHaveRetiredRows(part));
}

/**
 * Returns the objects that are no longer needed once the next checkpoint is stored. `abandoned` lists the objects of
 * earlier attempts whose outcome is unknown.
 */
export function nextGarbage(
  before: Pick<CheckpointManifest, 'parts' | 'garbage'> | undefined,
  next: {
    readonly timeMs: number;
    readonly parts: readonly CheckpointPart[];
    readonly abandoned: readonly string[];
    /** Objects that have been deleted since the previous checkpoint. */
    readonly gone: ReadonlySet<string>;
    /** The object name of the `before` manifest. */
    readonly beforeName: string | undefined;
  },
): readonly CheckpointGarbage[] {
  const old = (before?.garbage ?? []).filter(({ name }) => !next.gone.has(name));
  const known = new Set([...next.parts.map(({ object }) => object.name), ...old.map(({ name }) => name)]);
  const dropped = (before?.parts ?? []).map(({ object }) => object.name);
  const names = [...dropped, ...next.abandoned, ...(next.beforeName === undefined ? [] : [next.beforeName])];
  const fresh = [...new Set(names)].filter((name) => !known.has(name));
  return [...old, ...fresh.map((name) => ({ name, unlinkedAtMs: next.timeMs }))];
}

/** Returns the names that may be deleted now. */
export function deletableGarbage(
  garbage: readonly CheckpointGarbage[],
  timeMs: number,
  rule: AgeRule,
): readonly string[] {
  return garbage
    .filter(({ name, unlinkedAtMs }) => Math.max(timeMs - unlinkedAtMs, rule.knownForMs(name)) >= rule.minAgeMs)
    .map(({ name }) => name);
}
