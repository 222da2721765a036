// SPDX-License-Identifier: Apache-2.0
// The chunk lifecycle moves rows from RocksDB to the object store. Writes go to a shard's active generation, which is
// then sealed (made immutable), exported (uploaded as a chunk), placed (assigned to nodes that keep copies) and retired
// (deleted from RocksDB). Retirement requires matching digests from a quorum, a verified read-back of the upload, and
// enough copies (CL-I4). Each step is a log entry, so a new leader can resume at any point. The rules below ignore late
// and duplicate entries. See docs/spec/chunk-lifecycle.md.
// Read `plan-generations.ts` next for which step a leader proposes.
import type { ReplicaId } from '@shortlink/common/ids.ts';
import type { Exported, GenerationEvent, Place } from './generation-events.ts';
import type { ChunkObject, GenerationRecord, GenerationState } from './types.ts';
import { isAgreed, missingHolders } from './when-to-retire.ts';
import { waitingGenerationsMax } from './when-to-seal.ts';

/** The shard state that the transition rules need in order to evaluate an entry. */
export interface LifecycleFacts {
  readonly index: number;
  readonly term: number;
  readonly timeMs: number;
  /** Rows in the generation; only used while it is active. */
  readonly rows: number;
  /** Number of generations that are sealed and not retired. */
  readonly waiting: number;
  /** True if no older generation remains. */
  readonly isOldest: boolean;
  readonly chunkSetVersion: number;
  readonly voters: readonly ReplicaId[];
  /** The outgoing voters of a joint configuration. Empty otherwise. */
  readonly votersOutgoing: readonly ReplicaId[];
}

/**
 * The reasons why an entry has no effect. All of them are normal outcomes, because entries may be late, duplicated or
 * based on stale state. The wire format uses the position in this list, so only append to it.
 */
export const ignoreReasons = [
  /** The generation is past this step, or no longer exists. */
  'late',
  /** The generation has not reached this step yet. */
  'early',
  /** The generation now has a different object. */
  'otherObject',
  'empty',
  /** Too many generations are waiting for upload. */
  'tooMany',
  /** The chunk set or the ring has changed since the proposer read it. */
  'stale',
  'notOldest',
  'notRead',
  'notAgreed',
  'tooFewHolders',
  /** Another merge of the shard is in progress, or a split has pinned the shard. */
  'busy',
  /** A chunk that is not an input falls between the inputs. */
  'notContiguous',
  /** The outputs of the merge overlap, are out of order, or have keys outside the key range of the inputs. */
  'outOfRange',
  /** Rows of the inputs are missing, or the outputs have rows that no input had. */
  'unbalanced',
  /** The node that performed the merge also tried to verify it. */
  'sameNode',
] as const;
export type IgnoreReason = (typeof ignoreReasons)[number];

export type Step =
  | {
      readonly kind: 'advanced';
      readonly to: GenerationState | 'retired';
      readonly record: GenerationRecord;
      /** An object that is no longer referenced by any record. */
      readonly discarded?: ChunkObject | undefined;
    }
  | { readonly kind: 'ignored'; readonly reason: IgnoreReason };

type EventOf<T> = Extract<GenerationEvent, { readonly type: T }>;
type Rule<T> = (record: GenerationRecord, event: EventOf<T>, facts: LifecycleFacts) => Step;
type Rules = { readonly [T in Exclude<GenerationEvent['type'], 'seal'>]: Rule<T> };
/** Rules for the active generation, which has no record before it is sealed. */
type ActiveRules = { readonly [T in GenerationEvent['type']]: (event: EventOf<T>, facts: LifecycleFacts) => Step };
type SealedState = Exclude<GenerationState, 'active'>;

function ignored(reason: IgnoreReason): Step {
  return { kind: 'ignored', reason };
}

const early = (): Step => ignored('early');

function seal(event: EventOf<'seal'>, facts: LifecycleFacts): Step {
  if (facts.rows === 0) return ignored('empty');
  if (facts.waiting >= waitingGenerationsMax) return ignored('tooMany');
  const record: GenerationRecord = {
    id: event.generation,
    sealedIndex: facts.index,
    sealedTerm: facts.term,
    sealedAtMs: facts.timeMs,
    format: event.format,
    votes: [],
    object: undefined,
    readback: undefined,
    placement: undefined,
    holders: [],
  };
  return { kind: 'advanced', to: 'sealed', record };
}

function vote(state: SealedState): Rule<'digest'> {
  return (record, { replica, digest }) => {
    if (record.votes.some((one) => one.replica === replica && one.digest === digest)) return ignored('late');
    const votes = [...record.votes.filter((one) => one.replica !== replica), { replica, digest }];
    return { kind: 'advanced', to: state, record: { ...record, votes } };
  };
}

function withObject(record: GenerationRecord, event: Exported): Step {
  const fresh = { object: event.object, readback: undefined, placement: undefined, holders: [] };
  return { kind: 'advanced', to: 'exported', record: { ...record, ...fresh }, discarded: record.object };
}

function firstExport(record: GenerationRecord, event: Exported): Step {
  return event.replaces === undefined ? withObject(record, event) : ignored('otherObject');
}

function exportAgain(record: GenerationRecord, event: Exported): Step {
  if (event.object.name === record.object?.name) return ignored('late');
  return event.replaces === record.object?.name ? withObject(record, event) : ignored('otherObject');
}

/** Records a matching digest. On a mismatch, abandons the object so that the generation is uploaded again. */
function readBack(state: 'exported' | 'placed'): Rule<'readback'> {
  return (record, event) => {
    if (record.object?.name !== event.object) return ignored('otherObject');
    if (event.digest === record.object.contentDigest) {
      if (record.readback === event.digest) return ignored('late');
      return { kind: 'advanced', to: state, record: { ...record, readback: event.digest } };
    }
    const fresh = { object: undefined, readback: undefined, placement: undefined, holders: [] };
    return { kind: 'advanced', to: 'sealed', record: { ...record, ...fresh }, discarded: record.object };
  };
}

function place(record: GenerationRecord, event: Place): Step {
  if (record.object?.name !== event.object) return ignored('otherObject');
  if (record.placement !== undefined && event.placement.ringEpoch <= record.placement.ringEpoch)
    return ignored('stale');
  return { kind: 'advanced', to: 'placed', record: { ...record, placement: event.placement } };
}

function hold(state: 'exported' | 'placed'): Rule<'holding'> {
  return (record, event) => {
    if (record.object?.name !== event.object) return ignored('otherObject');
    if (record.holders.includes(event.node)) return ignored('late');
    return { kind: 'advanced', to: state, record: { ...record, holders: [...record.holders, event.node] } };
  };
}

/**
 * CL-I4: rows are deleted only after the log records a quorum of matching digests, the read-back and enough holders.
 */
function retire(record: GenerationRecord, event: EventOf<'retire'>, facts: LifecycleFacts): Step {
  if (record.object?.name !== event.object) return ignored('otherObject');
  if (event.chunkSetVersion !== facts.chunkSetVersion) return ignored('stale');
  if (!facts.isOldest) return ignored('notOldest');
  if (record.readback === undefined) return ignored('notRead');
  if (!isAgreed(record.votes, record.readback, facts)) return ignored('notAgreed');
  if (record.placement === undefined || missingHolders(record.holders, record.placement) > 0)
    return ignored('tooFewHolders');
  return { kind: 'advanced', to: 'retired', record };
}

const active: ActiveRules = {
  seal,
  digest: early,
  exported: early,
  readback: early,
  place: early,
  holding: early,
  retire: early,
};

/** The transition table, with one rule for every event in every state. A missing rule is a compile error. */
const sealedRules: { readonly [S in SealedState]: Rules } = {
  sealed: {
    digest: vote('sealed'),
    exported: firstExport,
    readback: early,
    place: early,
    holding: early,
    retire: early,
  },
  exported: {
    digest: vote('exported'),
    exported: exportAgain,
    readback: readBack('exported'),
    place,
    holding: hold('exported'),
    retire: early,
  },
  placed: {
    digest: vote('placed'),
    exported: exportAgain,
    readback: readBack('placed'),
    place,
    holding: hold('placed'),
    retire,
  },
};

/** Applies an event to the active generation. */
export function stepActive(event: GenerationEvent, facts: LifecycleFacts): Step {
  const rule = active[event.type] as (event: GenerationEvent, facts: LifecycleFacts) => Step;
  return rule(event, facts);
}

/** Applies an event to a sealed generation. */
export function stepSealed(
  state: SealedState,
  record: GenerationRecord,
  event: GenerationEvent,
  facts: LifecycleFacts,
): Step {
  if (event.type === 'seal') return ignored('late');
  const rule = sealedRules[state][event.type] as (
    record: GenerationRecord,
    event: GenerationEvent,
    facts: LifecycleFacts,
  ) => Step;
  return rule(record, event, facts);
}
