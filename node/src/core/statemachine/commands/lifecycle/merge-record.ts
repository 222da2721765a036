// SPDX-License-Identifier: Apache-2.0
// Reads and writes the record of a shard's running chunk merge. A shard has at most one.
import type { Merged } from '../../../lifecycle/merge-events.ts';
import { decodeMergeRecord, encodeMergeRecord } from '../../../lifecycle/records-codec.ts';
import type { ChunkRecord, MergeOutput, MergeRecord } from '../../../lifecycle/types.ts';
import { mergeKey } from '../../rows/keys.ts';
import { deleteEffect, putEffect } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { discardObject, readChunk } from './chunk-rows.ts';

export function readMerge({ tx }: ApplyContext): MergeRecord | undefined {
  const bytes = tx.get(mergeKey(tx.scope));
  return bytes === undefined ? undefined : decodeMergeRecord(bytes);
}

export function putMerge(context: ApplyContext, record: MergeRecord): void {
  putEffect(context, mergeKey(context.tx.scope), encodeMergeRecord(record));
}

export function removeMerge(context: ApplyContext): void {
  deleteEffect(context, mergeKey(context.tx.scope));
}

/** Records the outputs of a merge, so that nodes copy them. */
export function putResult(
  context: ApplyContext,
  pending: MergeRecord,
  event: Pick<Merged, 'outputs' | 'dropped'>,
): void {
  const outputs = event.outputs.map((object) => ({ object, holders: [] }));
  putMerge(context, { ...pending, result: { outputs, dropped: event.dropped, mergedAtMs: context.state.timeMs } });
}

/**
 * Marks the recorded outputs as garbage. Unrecorded outputs need no garbage record, because the merge ID in their names
 * identifies them as orphans.
 */
export function abandonMerge(context: ApplyContext, pending: MergeRecord): void {
  for (const { object } of pending.result?.outputs ?? []) discardObject(context, object);
  removeMerge(context);
}

/** Returns the merge's input chunks, with undefined for any that are no longer in the chunk set. */
export function inputsOf(context: ApplyContext, pending: MergeRecord | undefined): (ChunkRecord | undefined)[] {
  return (pending?.inputs ?? []).map((name) => readChunk(context, name));
}

/** Records `node` as a holder of the named objects that are merge outputs. Returns the remaining names. */
export function holdOutputs(context: ApplyContext, names: readonly string[], node: string): readonly string[] {
  const pending = readMerge(context);
  if (pending?.result === undefined) return names;
  const { result } = pending;
  const held = new Set(names);
  const isNew = ({ object, holders }: MergeOutput): boolean => held.has(object.name) && !holders.includes(node);
  if (result.outputs.some(isNew)) {
    const outputs = result.outputs.map((one) => (isNew(one) ? { ...one, holders: [...one.holders, node] } : one));
    putMerge(context, { ...pending, result: { ...result, outputs } });
  }
  return names.filter((name) => !hasOutput(pending, name));
}

export function isOutput(context: ApplyContext, name: string): boolean {
  const pending = readMerge(context);
  return pending !== undefined && hasOutput(pending, name);
}

function hasOutput({ result }: MergeRecord, name: string): boolean {
  return result?.outputs.some(({ object }) => object.name === name) === true;
}
