// SPDX-License-Identifier: Apache-2.0
// Applies generation lifecycle events to a shard's rows and state. The transition rules are in
// core/lifecycle/transitions.ts.
import { assert, defined } from '@shortlink/common/assert.ts';
import type { GenerationEvent } from '../../../lifecycle/generation-events.ts';
import { decodeGenerationRecord, encodeGenerationRecord } from '../../../lifecycle/records-codec.ts';
import { stepActive, stepSealed } from '../../../lifecycle/transitions.ts';
import type { LifecycleFacts, Step } from '../../../lifecycle/transitions.ts';
import type { ChunkRecord, GenerationRecord } from '../../../lifecycle/types.ts';
import { waitingGenerationsMax } from '../../../lifecycle/when-to-seal.ts';
import type { CommandResult } from '../../results/command-result.ts';
import { generationRangesThrough, generationRecordKey } from '../../rows/keys.ts';
import { newGeneration } from '../../state/shard-state.ts';
import type { GenerationInfo, ShardState } from '../../state/shard-state.ts';
import { deleteEffect, putEffect } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { discardObject, isDiscarded, putChunk } from './chunk-rows.ts';
import { verdict } from './lifecycle-command.ts';

export function applyGenerationEvent(context: ApplyContext, event: GenerationEvent): CommandResult {
  const step = stepGeneration(context, event);
  return verdict(step.kind === 'ignored' ? step.reason : undefined);
}

function stepGeneration(context: ApplyContext, event: GenerationEvent): Step {
  const { state } = context;
  if (isHeldBack(state, event)) return { kind: 'ignored', reason: 'busy' };
  const info = state.generations.find(({ id }) => id === event.generation);
  if (info === undefined) {
    const active = defined(state.generations[0], 'active generation');
    return { kind: 'ignored', reason: event.generation > active.id ? 'early' : 'late' };
  }
  const facts = factsOf(context, info);
  if (info.state === 'active') {
    const step = stepActive(event, facts);
    if (step.kind === 'advanced') beginGeneration(context, step.record);
    return step;
  }
  // CL-I3: a duplicate EXPORTED command may arrive after its object has been abandoned.
  if (event.type === 'exported' && isDiscarded(context, event.object.name)) return { kind: 'ignored', reason: 'late' };
  const step = stepSealed(info.state, readGenerationRecord(context, info.id), event, facts);
  if (step.kind === 'advanced') advanceGeneration(context, step);
  return step;
}

/**
 * SP-I7: no generation retires while a split copies the hot rows. Only a few are sealed meanwhile, because the leader
 * rejects writes once too many are waiting.
 */
function isHeldBack({ pin, generations }: ShardState, { type }: GenerationEvent): boolean {
  if (pin?.holdsHotRows !== true) return false;
  return type === 'retire' || (type === 'seal' && generations.length > waitingGenerationsMax / 4);
}

function factsOf(context: ApplyContext, info: GenerationInfo): LifecycleFacts {
  const { state } = context;
  return {
    index: state.appliedIndex + 1,
    term: context.term,
    timeMs: state.timeMs,
    rows: info.rows,
    waiting: state.generations.length - 1,
    isOldest: state.generations.at(-1)?.id === info.id,
    chunkSetVersion: state.chunkSetVersion,
    voters: state.confState.voters,
    votersOutgoing: state.confState.votersOutgoing,
  };
}

export function readGenerationRecord(context: ApplyContext, generation: number): GenerationRecord {
  const bytes = context.tx.get(generationRecordKey(context.tx.scope, generation));
  return decodeGenerationRecord(defined(bytes, `record of generation ${generation}`));
}

function putGenerationRecord(context: ApplyContext, record: GenerationRecord): void {
  putEffect(context, generationRecordKey(context.tx.scope, record.id), encodeGenerationRecord(record));
}

/** Seals the active generation and begins the next one. CL-I1: every replica does so at the same entry, so all seal the same rows. */
function beginGeneration(context: ApplyContext, record: GenerationRecord): void {
  const { state } = context;
  putGenerationRecord(context, record);
  state.generations = [
    newGeneration(record.id + 1),
    ...state.generations.map((info) => (info.id === record.id ? { ...info, state: 'sealed' as const } : info)),
  ];
}

function advanceGeneration(context: ApplyContext, step: Extract<Step, { readonly kind: 'advanced' }>): void {
  const { state } = context;
  const { record, to } = step;
  if (step.discarded !== undefined) discardObject(context, step.discarded);
  if (to === 'retired') {
    retire(context, record);
    return;
  }
  putGenerationRecord(context, record);
  state.generations = state.generations.map((info) => (info.id === record.id ? { ...info, state: to } : info));
}

/**
 * CL-I5: one atomic batch adds the chunk to the set, removes the generation from the hot tier and increments
 * `chunkSetVersion`. The generation's rows are deleted afterwards.
 */
function retire(context: ApplyContext, record: GenerationRecord): void {
  const { state, tx } = context;
  const object = defined(record.object, 'object of a retired generation');
  assert(state.generations.at(-1)?.id === record.id, 'CL-I6: a generation was retired before an older one');
  state.generations = state.generations.filter(({ id }) => id !== record.id);
  state.chunkSetVersion += 1;
  state.retiredVersion = state.chunkSetVersion;
  const chunk: ChunkRecord = {
    object,
    firstGeneration: record.id,
    lastGeneration: record.id,
    level: 0,
    addedVersion: state.chunkSetVersion,
    holders: record.holders,
  };
  putChunk(context, chunk);
  deleteEffect(context, generationRecordKey(tx.scope, record.id));
  tx.droppedRanges.push(...generationRangesThrough(tx.scope, record.id));
}
