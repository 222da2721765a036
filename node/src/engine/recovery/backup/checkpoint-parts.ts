// SPDX-License-Identifier: Apache-2.0
// Writes the parts of one checkpoint. Rows and idempotency records are stored separately, because they have different
// lifetimes: a row is needed until its generation is retired, and a record until its epoch expires. For each of them,
// the checkpoint either adds what the log names to the earlier parts, or replaces those parts.
import { epochOf, hasIdempotencyRecords, sealedPart } from '../../../core/backup/checkpoint-plan.ts';
import { idempotencyPartLevel } from '../../../core/backup/manifests.ts';
import type { CheckpointPart } from '../../../core/backup/manifests.ts';
import type { ChunkRow } from '../../../core/chunk/format/chunk-row.ts';
import { addedRecords, changedRows } from './changed-rows.ts';
import { epochRowsNow, generationRowsNow, pointRowsNow } from './checkpoint-rows.ts';
import type { ShardSnapshot } from './shard-snapshot.ts';
import type { TouchedRows } from './touched-rows.ts';

export interface PartContent extends Pick<CheckpointPart, 'kind' | 'after' | 'generation'> {
  readonly pages: () => Iterable<readonly ChunkRow[]>;
}

export interface PartTools {
  readonly snapshot: ShardSnapshot;
  /** Reads the keys that the entries after an index may have changed; see `touchedRows`. */
  readonly touchedAfter: (index: number) => AsyncIterable<TouchedRows | undefined>;
  /** Returns no part if there are no rows. */
  readonly upload: (content: PartContent) => Promise<readonly CheckpointPart[]>;
}

/** What the previous checkpoint contributes to the next. */
export interface EarlierParts {
  /** The parts cover all entries up to this index. */
  readonly index: number;
  /** The idempotency epoch that was current. Older ones have received no record since. */
  readonly epoch: number;
  /** The undamaged parts of the kinds `all` and `changes` that are still needed. */
  readonly rows: readonly CheckpointPart[];
  readonly replacesRows: boolean;
  /** The parts of the kind `idempotency` that are still needed, or undefined if all records must be written again. */
  readonly records: readonly CheckpointPart[] | undefined;
}

/** Uploads what the earlier parts lack, and returns all parts of the new checkpoint. @throws ObjectStoreError */
export async function writeParts(tools: PartTools, earlier: EarlierParts): Promise<readonly CheckpointPart[]> {
  const { rows, replacesRows, epoch } = earlier;
  // Parts from a lower level take their records with them when they are replaced.
  const isSeparate = hasSeparateRecords(tools.snapshot) && !rows.some(hasIdempotencyRecords);
  if (earlier.records === undefined || (replacesRows && !isSeparate)) return writeAll(tools, rows, [], 0);
  const added = await writeChanges(tools, earlier);
  if (added === undefined) return writeAll(tools, rows, earlier.records, isSeparate ? epoch : 0);
  if (replacesRows) return [...earlier.records, ...added, ...(await writeGenerations(tools, rows))];
  return [...earlier.records, ...rows, ...added];
}

function hasSeparateRecords({ state }: ShardSnapshot): boolean {
  return state.level >= idempotencyPartLevel;
}

/** Returns the live epochs that began at or after a time, oldest first. */
function epochsFrom({ state }: ShardSnapshot, startMs: number): readonly number[] {
  return state.idempotencyEpochs.filter((epoch) => epoch >= startMs).reverse();
}

function activeGeneration({ state }: ShardSnapshot): number {
  return state.generations[0]?.id ?? 0;
}

/** Returns undefined if the log cannot tell what has changed. */
async function writeChanges(
  { snapshot, touchedAfter, upload }: PartTools,
  { index: after, epoch, replacesRows }: EarlierParts,
): Promise<readonly CheckpointPart[] | undefined> {
  const parts: CheckpointPart[] = [];
  const add = async (kind: CheckpointPart['kind'], pages: PartContent['pages']): Promise<void> => {
    parts.push(...(await upload({ kind, after, generation: activeGeneration(snapshot), pages })));
  };
  const epochs = epochsFrom(snapshot, epoch);
  const isSeparate = hasSeparateRecords(snapshot);
  for await (const touched of touchedAfter(after)) {
    if (touched === undefined) return undefined;
    if (isSeparate) for (const one of epochs) await add('idempotency', () => addedRecords(snapshot, touched, one));
    if (replacesRows) continue;
    await add('changes', function* () {
      if (!isSeparate) for (const one of epochs) yield* addedRecords(snapshot, touched, one);
      yield* changedRows(snapshot, touched);
    });
  }
  return parts;
}

/** Writes a checkpoint without the log. It keeps the `records` of the epochs that began before `openEpoch`. */
async function writeAll(
  tools: PartTools,
  rows: readonly CheckpointPart[],
  records: readonly CheckpointPart[],
  openEpoch: number,
): Promise<readonly CheckpointPart[]> {
  const { snapshot, upload } = tools;
  const parts = records.filter((part) => epochOf(part) < openEpoch);
  for (const epoch of hasSeparateRecords(snapshot) ? epochsFrom(snapshot, openEpoch) : []) {
    const pages: PartContent['pages'] = () => epochRowsNow(snapshot, epoch);
    parts.push(...(await upload({ kind: 'idempotency', after: 0, generation: activeGeneration(snapshot), pages })));
  }
  return [...parts, ...(await writeGenerations(tools, rows))];
}

async function writeGenerations(
  { snapshot, upload }: PartTools,
  reusable: readonly CheckpointPart[],
): Promise<readonly CheckpointPart[]> {
  const rowsOf = hasSeparateRecords(snapshot) ? pointRowsNow : generationRowsNow;
  const parts: CheckpointPart[] = [];
  for (const { id } of snapshot.state.generations.toReversed()) {
    const sealed = sealedPart(reusable, id, snapshot.sealedIndexOf(id));
    if (sealed !== undefined) parts.push(sealed);
    else parts.push(...(await upload({ kind: 'all', after: 0, generation: id, pages: () => rowsOf(snapshot, id) })));
  }
  return parts;
}
