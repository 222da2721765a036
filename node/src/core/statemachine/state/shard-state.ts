// SPDX-License-Identifier: Apache-2.0
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { fromHex, toHex } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { firstLevel, newestLevel } from '@shortlink/common/levels.ts';
import { generationStates } from '../../lifecycle/types.ts';
import type { GenerationSummary } from '../../lifecycle/view.ts';
import type { ConfState } from '../../raft/model/types.ts';
import { reshardingLevel } from '../../stored-levels.ts';
import { firstGeneration } from '../rows/keys.ts';
import { expectVersion, readFlag, readName, writeFlag } from '../rows/wire-fields.ts';
import {
  hasReshardingState,
  readDivisionState,
  readReshardingState,
  writeDivisionState,
  writeReshardingState,
} from './resharding-state.ts';
import type { ReshardingState } from './resharding-state.ts';
import { initialStateHash } from './state-hash.ts';

/**
 * A generation in the hot tier. Retired generations are not listed. `rows` counts the generation's links and keys,
 * including tombstones. `bytes` is an estimate, because replaced values are subtracted only if their size is known
 * without an extra read. `startedAtMs` is the shard time of the generation's first row, or 0 while the generation is
 * empty.
 */
export type GenerationInfo = GenerationSummary;

/**
 * A shard's metadata, such as its applied index, revision, time and generations. It is stored at `shardStateKey`, in
 * the same batch as the effects of the applied entries. Each replica has one instance, which is updated in place as
 * entries are applied. The engine sets `confState`.
 */
export interface ShardState extends ReshardingState {
  /** The shard's feature level. Every change to a command's behaviour or to a stored format must be gated on it. */
  level: number;
  appliedIndex: number;
  appliedTerm: number;
  /** Incremented by every mutation. It never decreases. */
  revision: Revision;
  /** The latest time of any entry with commands. Only `correctTime` lowers it. */
  timeMs: number;
  /** Set once the cluster's time has been corrected. */
  correction?: TimeCorrection | undefined;
  /** Newest first; the first one is active. */
  generations: GenerationInfo[];
  /** Incremented by every change to the chunk set. 0 means that there are no chunks. */
  chunkSetVersion: number;
  /**
   * The value of `chunkSetVersion` after the last generation was retired. A cold check at an older version may have
   * missed that generation's rows, because they were not yet in chunks.
   */
  retiredVersion: number;
  /**
   * Incremented by every entry that changes a lifecycle record. A reader that has seen this version therefore has the
   * current records.
   */
  lifecycleVersion: number;
  /** The start times of the live idempotency epochs, newest first. Only a clock jump makes them exceed two. */
  idempotencyEpochs: number[];
  /** 16 hexadecimal digits, see state-hash.ts. */
  stateHash: string;
  confState: ConfState;
}

/** What must be added to shard time where it serves as a key that has to keep increasing (docs/spec/time.md). */
interface TimeCorrection {
  /** For the positions of events. It is the same in all shards, so that their events can be merged in order. */
  readonly offsetMs: number;
  /** For idempotency epochs. It is exactly as much as this shard's time was lowered, so that no epoch ends early. */
  readonly epochOffsetMs: number;
}

/**
 * The format versions of the state row. `first` is used at the first feature level, and does not store it.
 * `withLevel` is used at higher levels, `withResharding` if the row includes a `ReshardingState`, and `withDivision`
 * if that has a pin or a division. `withCorrection` has all parts.
 */
const versions = { first: 2, withLevel: 3, withResharding: 4, withDivision: 5, withCorrection: 6 };

export const emptyConfState: ConfState = {
  voters: [],
  learners: [],
  votersOutgoing: [],
  learnersNext: [],
  autoLeave: false,
};

export function newGeneration(id: number): GenerationInfo {
  return { id, state: 'active', rows: 0, bytes: 0, startedAtMs: 0 };
}

export function initialShardState(confState: ConfState = emptyConfState): ShardState {
  return {
    level: firstLevel,
    appliedIndex: 0,
    appliedTerm: 0,
    revision: 0,
    timeMs: 0,
    generations: [newGeneration(firstGeneration)],
    chunkSetVersion: 0,
    retiredVersion: 0,
    lifecycleVersion: 0,
    idempotencyEpochs: [],
    stateHash: initialStateHash,
    confState,
  };
}

/** The fields in which a target shard's initial state differs from that of other shards. */
export const targetShardState: Partial<ShardState> = { level: reshardingLevel, fill: [], hasTimeIndex: true };

/** Returns whether rows may exist outside the active generation. */
export function hasOlderRows({ generations, chunkSetVersion }: ShardState): boolean {
  return generations.length > 1 || chunkSetVersion > 0;
}

function versionOf(state: ShardState): number {
  if (state.correction !== undefined) return versions.withCorrection;
  if (state.pin !== undefined || state.division !== undefined) return versions.withDivision;
  if (hasReshardingState(state)) return versions.withResharding;
  return state.level === firstLevel ? versions.first : versions.withLevel;
}

export function encodeShardState(state: ShardState): Uint8Array {
  const version = versionOf(state);
  const writer = new ByteWriter().uint8(version);
  if (version !== versions.first) writer.varint(state.level);
  writer.varint(state.appliedIndex).varint(state.appliedTerm).varint(state.revision).varint(state.timeMs);
  writer.varint(state.generations.length);
  for (const { id, state: stage, rows, bytes, startedAtMs } of state.generations) {
    writer.varint(id).uint8(generationStates.indexOf(stage)).varint(rows).varint(bytes).varint(startedAtMs);
  }
  writer.varint(state.chunkSetVersion).varint(state.retiredVersion).varint(state.lifecycleVersion);
  writeNumbers(writer, state.idempotencyEpochs);
  writer.raw(fromHex(state.stateHash));
  writeNumbers(writer, state.confState.voters);
  writeNumbers(writer, state.confState.learners);
  writeNumbers(writer, state.confState.votersOutgoing);
  writeNumbers(writer, state.confState.learnersNext);
  writeFlag(writer, state.confState.autoLeave);
  if (version >= versions.withResharding) writeReshardingState(writer, state);
  if (version >= versions.withDivision) writeDivisionState(writer, state);
  if (state.correction !== undefined) writer.varint(state.correction.offsetMs).varint(state.correction.epochOffsetMs);
  return writer.finish();
}

/** @throws DecodeError */
export function decodeShardState(bytes: Uint8Array): ShardState {
  const reader = new ByteReader(bytes);
  const version = expectVersion(reader, Object.values(versions), 'shard state');
  const state: ShardState = {
    level: version === versions.first ? firstLevel : readLevel(reader),
    appliedIndex: reader.varint(),
    appliedTerm: reader.varint(),
    revision: reader.varint(),
    timeMs: reader.varint(),
    generations: readGenerations(reader),
    chunkSetVersion: reader.varint(),
    retiredVersion: reader.varint(),
    lifecycleVersion: reader.varint(),
    idempotencyEpochs: readNumbers(reader),
    stateHash: toHex(reader.raw(8)),
    confState: {
      voters: readNumbers(reader),
      learners: readNumbers(reader),
      votersOutgoing: readNumbers(reader),
      learnersNext: readNumbers(reader),
      autoLeave: readFlag(reader),
    },
    ...(version >= versions.withResharding && readReshardingState(reader)),
    ...(version >= versions.withDivision && readDivisionState(reader)),
    ...(version === versions.withCorrection && {
      correction: { offsetMs: reader.varint(), epochOffsetMs: reader.varint() },
    }),
  };
  reader.end();
  return state;
}

function readLevel(reader: ByteReader): number {
  const level = reader.varint();
  if (level > newestLevel)
    throw new DecodeError(
      `the shard is at feature level ${level}, but this program supports only level ${newestLevel}`,
    );
  return level;
}

function readGenerations(reader: ByteReader): GenerationInfo[] {
  const generations: GenerationInfo[] = [];
  const count = reader.varint();
  for (let i = 0; i < count; i++) {
    generations.push({
      id: reader.varint(),
      state: readName(reader, generationStates),
      rows: reader.varint(),
      bytes: reader.varint(),
      startedAtMs: reader.varint(),
    });
  }
  if (generations[0]?.state !== 'active') throw new DecodeError('the newest generation is not active');
  return generations;
}

function writeNumbers(writer: ByteWriter, values: readonly number[]): void {
  writer.varint(values.length);
  for (const value of values) writer.varint(value);
}

function readNumbers(reader: ByteReader): number[] {
  const values: number[] = [];
  const count = reader.varint();
  for (let i = 0; i < count; i++) values.push(reader.varint());
  return values;
}
