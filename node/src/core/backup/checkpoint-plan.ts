// SPDX-License-Identifier: Apache-2.0
// Decides which rows a checkpoint (the backup of rows that are in no chunk) writes again, and when its old objects are
// deleted.
import type { GenerationSummary } from '../lifecycle/view.ts';
import { firstGeneration } from '../statemachine/rows/keys.ts';
import type { CheckpointGarbage, CheckpointManifest, CheckpointPart } from './manifests.ts';

/** The state of a shard when a checkpoint is taken. */
export interface CheckpointFacts {
  readonly timeMs: number;
  /** Newest first. */
  readonly generations: readonly Pick<GenerationSummary, 'id'>[];
  /** Newest first. */
  readonly idempotencyEpochs: readonly number[];
}

/** How long the objects of checkpoints stay. Both ages delay the erasure of deleted messages. */
export interface CheckpointAges {
  /** Age at which a part is replaced that may have rows which are in chunks. */
  readonly outlivedAfterMs: number;
  /** Age at which garbage is deleted. */
  readonly garbageMinAgeMs: number;
}

/** Says from when on an object of a checkpoint is old. */
export interface AgeRule {
  readonly minAgeMs: number;
  /** How long this process has known the object, since shard time may stand still or be ahead of every clock. */
  readonly knownForMs: (name: string) => number;
}

/** Garbage may be deleted after so much shard time; by then every reader has finished. */
export const checkpointGarbageMinAgeMs: number = 60 * 60_000;

/** The ages unless `streams.eraseWithinMs` needs shorter ones. */
export const usualCheckpointAges: CheckpointAges = {
  outlivedAfterMs: 24 * 60 * 60_000,
  garbageMinAgeMs: checkpointGarbageMinAgeMs,
};

/**
 * Returns ages that leave three tenths of `eraseMs` for the checkpoints themselves. `eraseMs` is what is left of
 * `streams.eraseWithinMs` without the time until a seal and without `gcMinAgeMs`.
 */
export function checkpointAgesWithin(eraseMs: number, gcMinAgeMs: number): CheckpointAges {
  return {
    outlivedAfterMs: Math.min(usualCheckpointAges.outlivedAfterMs, eraseMs / 2),
    garbageMinAgeMs: Math.min(usualCheckpointAges.garbageMinAgeMs, gcMinAgeMs + eraseMs / 5),
  };
}

/** With more parts than this, all rows are written again, so that the manifest stays small. */
const changesMaxParts = 100;
/** Changes below this size are never worth writing all rows again. */
const changesFreeBytes = 4 * 1024 * 1024;

/**
 * Returns the parts that are still needed. The links and keys of a part are in chunks once every generation up to its
 * own is retired. Its idempotency records are forgotten once the epochs up to its time are over.
 */
export function neededParts(parts: readonly CheckpointPart[], facts: CheckpointFacts): readonly CheckpointPart[] {
  const first = parts.findIndex((part) => holdsHotRows(part, facts) || holdsMemory(part, facts));
  return first === -1 ? [] : parts.slice(first);
}

/**
 * Returns whether links and keys of the part may be newer than those in chunks. Older rows must be left out, because
 * they would hide newer ones.
 */
export function holdsHotRows(part: CheckpointPart, { generations }: Pick<CheckpointFacts, 'generations'>): boolean {
  return part.generation >= (generations.at(-1)?.id ?? 0);
}

function holdsMemory({ timeMs }: CheckpointPart, { idempotencyEpochs }: CheckpointFacts): boolean {
  const oldest = idempotencyEpochs.at(-1);
  return oldest !== undefined && timeMs >= oldest;
}

/**
 * Returns whether to write all rows again instead of more changes. This keeps the number of parts and their bytes in
 * proportion to the rows.
 */
export function isFullDue(parts: readonly CheckpointPart[]): boolean {
  const changes = parts.filter(({ kind }) => kind === 'changes');
  const sum = (some: readonly CheckpointPart[]): number =>
    some.reduce((bytes, { object }) => bytes + object.sizeBytes, 0);
  const full = parts.filter(({ kind }) => kind === 'all');
  return changes.length >= changesMaxParts || sum(changes) > Math.max(changesFreeBytes, sum(full));
}

/**
 * Returns the part that has all rows of a generation from after its seal. They cannot change any more, so it need not be written again.
 * `sealedIndex`: undefined for the active generation.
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
 * Returns whether to write all rows again because an old part may have rows that are in chunks, where
 * deleted messages are erased in time. Such a part would stay until an entry ends its idempotency memory. Changes may
 * also have rows of generations before their own, which is never sealed while it stays empty.
 */
export function hasOutlivedRows(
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
 * Returns the objects that nothing needs once the next checkpoint is stored. `abandoned` names objects of attempts
 * whose outcome is unknown.
 */
export function nextGarbage(
  before: Pick<CheckpointManifest, 'parts' | 'garbage'> | undefined,
  next: {
    readonly timeMs: number;
    readonly parts: readonly CheckpointPart[];
    readonly abandoned: readonly string[];
    /** Names that have been deleted since. */
    readonly gone: ReadonlySet<string>;
    /** Name of the manifest `before`. */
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
