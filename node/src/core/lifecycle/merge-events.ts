// SPDX-License-Identifier: Apache-2.0
// Defines the events of a chunk merge, from MERGE to REPLACE. Each event is one Raft entry. An event specifies the
// state that it expects, and is ignored if the shard is in any other state.
import { commandCodec, field } from '../statemachine/rows/fields.ts';
import type { ValueOf } from '../statemachine/rows/fields.ts';
import { boundedList, countField, distinctNamesProblem, nodeField, textsField } from './fields-codec.ts';
import { droppedField, objectField, placementField, progressFields } from './types.ts';

/** MERGE records that `node` is going to merge the chunks named in `inputs`, which belong to the shard's chunk set. */
export interface Merge extends ValueOf<typeof mergeCodec> {
  /** Set for an erasure, which has one input, and drops the rows that the other chunks show to be obsolete. */
  readonly hasWitnesses?: true;
}
export const mergeCodec = commandCodec('merge', {
  node: nodeField,
  inputs: field.checked(textsField, (names) => (names.length === 0 ? 'inputs is empty' : distinctNamesProblem(names))),
  /** The version of the chunk set that the proposer saw. */
  chunkSetVersion: countField,
});

/** The first feature level at which a merge can have witnesses. */
export const witnessLevel = 13;

/** MERGED records that the outputs are in the object store. */
export interface Merged extends ValueOf<typeof mergedCodec> {}
export const mergedFields = {
  /** Id of the merge. */
  merge: countField,
  /** Sorted by key range. */
  outputs: field.checked(boundedList(objectField), (outputs) => distinctNamesProblem(outputs.map(({ name }) => name))),
  dropped: droppedField,
};
export const mergedCodec = commandCodec('merged', mergedFields);

/** VERIFYING records how far a node has verified the outputs, so that other nodes leave the verification to it. */
export interface Verifying extends ValueOf<typeof verifyingCodec> {}
export const verifyingCodec = commandCodec('verifying', { merge: countField, ...progressFields });

/**
 * REPLACE replaces the inputs with the outputs in the chunk set, after a node other than the merging node has verified
 * the outputs against the inputs.
 */
export interface Replace extends ValueOf<typeof replaceCodec> {}
export const replaceCodec = commandCodec('replace', {
  merge: countField,
  /** The node that verified the merge. */
  node: nodeField,
  /** When the holders of the outputs are counted, only the nodes in this placement are included. */
  placement: placementField,
});

/** MERGE ABANDONED cancels the merge. */
export interface MergeAbandoned extends ValueOf<typeof mergeAbandonedCodec> {}
export const mergeAbandonedCodec = commandCodec('mergeAbandoned', { merge: countField });
