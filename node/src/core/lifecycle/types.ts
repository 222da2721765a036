// SPDX-License-Identifier: Apache-2.0
// Defines the records that a shard keeps about its generations, chunks, merges and garbage objects. Each list of
// fields is also an encoding, so never reorder one. `records-codec.ts` adds the fields that only some versions have.
import { compareBytes } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import type { ChunkParameters } from '../chunk/format/chunk-parameters.ts';
import { numberField } from '../statemachine/commands/base/field-problems.ts';
import { field } from '../statemachine/rows/fields.ts';
import type { Field, ValueOf, Values } from '../statemachine/rows/fields.ts';
import {
  boundedList,
  checksumField,
  countField,
  digestField,
  nameField,
  nodeField,
  textsField,
} from './fields-codec.ts';

/**
 * The states that a generation passes through on its way to the cold tier (docs/spec/chunk-lifecycle.md). A retired
 * generation has become a chunk and has no state.
 */
export const generationStates = ['active', 'sealed', 'exported', 'placed'] as const;
export type GenerationState = (typeof generationStates)[number];

/**
 * All parameters that determine a chunk's bytes. The SEAL entry carries them, so that any node that uploads the
 * generation writes an identical file.
 */
export interface ChunkFormat extends ChunkParameters {
  readonly version: number;
}
export const formatField: Field<ChunkFormat> = field.struct({
  version: countField,
  blockMaxBytes: countField,
  compressionLevel: countField,
  dictionaryMaxBytes: numberField,
  sampleBytes: countField,
});

/** Describes a chunk in the object store, with everything that a reader needs to open and verify it. */
export interface ChunkObject extends ValueOf<typeof objectStruct> {}
const objectStruct = field.struct({
  /** Starts with the cluster's prefix. Names are never reused. */
  name: nameField,
  sizeBytes: countField,
  /**
   * Size of the chunk's tail (the metadata at the end of the file). A reader opens the chunk by fetching the tail in
   * one ranged read.
   */
  tailBytes: countField,
  /** SHA-256 of the canonical rows in order, 64 hexadecimal digits. */
  contentDigest: digestField,
  /** An order-independent checksum of the rows, in hexadecimal. */
  checksum: checksumField,
  rows: countField,
  /** First and last chunk key (namespace byte and suffix). */
  firstKey: field.copiedBytes,
  lastKey: field.copiedBytes,
  minRevision: numberField,
  maxRevision: numberField,
});
export const objectField = field.checked<ChunkObject>(objectStruct, (object) => {
  if (object.tailBytes > object.sizeBytes) return 'the tail is longer than the object';
  if (object.firstKey.length === 0 || compareBytes(object.firstKey, object.lastKey) > 0) return 'keys out of order';
  return object.minRevision > object.maxRevision ? 'revisions out of order' : undefined;
});

/** A replica's vote for the digest of the rows that it sealed. */
export interface DigestVote extends ValueOf<typeof voteField> {}
const voteField = field.struct({
  replica: field.varint,
  /** Same form as `ChunkObject.contentDigest`. */
  digest: digestField,
});

/** The nodes that are eligible to hold copies, as of ring epoch `ringEpoch`. */
export interface Placement extends ValueOf<typeof placementField> {}
export const placementField = field.struct({
  ringEpoch: numberField,
  redundancy: countField,
  /** Nodes that are not OUT. */
  nodes: field.checked(textsField, (nodes) =>
    nodes.length === 0 || new Set(nodes).size !== nodes.length
      ? 'placement.nodes is empty or names a node twice'
      : undefined,
  ),
});

/** The record of a sealed generation, without its rows and its state. */
export interface GenerationRecord extends ValueOf<typeof generationField> {}
export const generationField = field.struct({
  id: field.varint,
  /** Index of the log entry that sealed the generation. Every row of the generation was applied before that entry. */
  sealedIndex: field.varint,
  sealedTerm: field.varint,
  sealedAtMs: field.varint,
  format: formatField,
  /** The newest vote of each replica. */
  votes: boundedList(voteField),
  object: field.optional(objectField),
  /** The digest of the rows as read back from the object store. Undefined until the read-back. */
  readback: field.optional(digestField),
  placement: field.optional(placementField),
  holders: textsField,
});

/** A chunk of the shard's chunk set. */
export interface ChunkRecord extends ValueOf<typeof chunkField> {
  /** Set if an erasure wrote the chunk. It then has no row that a change up to this revision has superseded. */
  readonly erasedRevision?: Revision;
}
export const chunkField = field.struct({
  object: objectField,
  /** The inclusive range of generations whose rows the chunk contains. */
  firstGeneration: field.varint,
  lastGeneration: field.varint,
  /** Number of merges that the chunk's oldest row has gone through. */
  level: field.varint,
  /** Chunk-set version at which the chunk was added to the set. */
  addedVersion: field.varint,
  /** Nodes that reported a copy. */
  holders: textsField,
});

/** A chunk that a merge wrote and that has not joined the set yet. */
export interface MergeOutput extends ValueOf<typeof outputField> {}
const outputField = field.struct({
  object: objectField,
  /** Nodes that reported a copy. */
  holders: textsField,
});

/**
 * Input rows that a merge discarded: superseded versions, tombstones that no longer shadow anything, and deleted or
 * expired stream messages. If only some of a row's messages are dropped, the original row is added to the checksum and
 * the remaining row is subtracted.
 */
export interface DroppedRows extends ValueOf<typeof droppedField> {}
export const droppedField = field.struct({
  rows: numberField,
  /** Same form as `ChunkObject.checksum`. */
  checksum: checksumField,
});

export interface MergeResult extends ValueOf<typeof resultField> {}
const resultField = field.struct({
  /** Sorted by key range. */
  outputs: boundedList(outputField),
  dropped: droppedField,
  mergedAtMs: field.varint,
});

/** A merge of chunks that is in progress. A shard has at most one. */
export interface MergeRecord extends ValueOf<typeof mergeField> {
  /**
   * For every stream head row written before this shard time, the inputs and witnesses contain that row or a newer
   * version of it. 0 if no such time is known.
   */
  readonly headsAsOfMs: number;
  /** Set for an erasure. Its witnesses are the other chunks up to this generation; see `witnessesOf`. */
  readonly witnessGeneration?: number;
  /** One entry for each node that has reported progress in verifying the result. The latest report comes first. */
  readonly progress?: readonly VerifierProgress[];
}
export const mergeField = field.struct({
  /**
   * The index of the log entry that began the merge. This ID is unique within the shard, and is part of the names of
   * the output chunks.
   */
  id: field.varint,
  /** Term of the log entry that began the merge. */
  term: field.varint,
  startedAtMs: field.varint,
  /** The node that reads the inputs and writes the outputs. */
  node: field.text,
  /** Names of the chunks to merge, all of which are in the chunk set. */
  inputs: textsField,
  /** Undefined until the outputs are in the object store. */
  result: field.optional(resultField),
});

export interface VerifierProgress extends Values<typeof progressFields> {}
export const progressFields = {
  node: nodeField,
  /** The number of reads and row batches that the node has processed in its furthest attempt. */
  steps: countField,
};

/** An object that is no longer referenced by any record. It may still be in the object store. */
export interface GarbageRecord extends ValueOf<typeof garbageField> {}
export const garbageField = field.struct({
  name: field.text,
  sizeBytes: field.varint,
  /** Chunk-set version and shard time at which the object became garbage. */
  unlinkedVersion: field.varint,
  unlinkedAtMs: field.varint,
});
