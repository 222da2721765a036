// SPDX-License-Identifier: Apache-2.0
// Defines the events that turn a generation into a chunk, from SEAL to RETIRE. Each event is one Raft entry. An event
// specifies the state that it expects, and is ignored if the shard is in any other state.
import type { NodeId } from '@shortlink/common/ids.ts';
import { numberField } from '../statemachine/commands/base/field-problems.ts';
import { commandCodec, field } from '../statemachine/rows/fields.ts';
import type { ValueOf } from '../statemachine/rows/fields.ts';
import { countField, digestField, nameField } from './fields-codec.ts';
import { formatField, objectField, placementField } from './types.ts';

/**
 * SEAL makes the active generation immutable, and later writes go to a new generation. `generation` must be the ID of
 * the active generation.
 */
export interface Seal extends ValueOf<typeof sealCodec> {}
export const sealCodec = commandCodec('seal', {
  generation: countField,
  format: formatField,
});

/**
 * DIGEST records the digest that one replica computed from its own rows of the sealed generation. Each such report
 * counts as a vote for that digest.
 */
export interface Digest extends ValueOf<typeof digestCodec> {}
export const digestCodec = commandCodec('digest', {
  generation: countField,
  replica: countField,
  digest: digestField,
});

/** EXPORTED records that the chunk was uploaded to the object store. */
export interface Exported extends ValueOf<typeof exportedCodec> {}
export const exportedCodec = commandCodec('exported', {
  generation: countField,
  object: objectField,
  /** The name of the previously uploaded object that `object` replaces, if any. */
  replaces: field.optional(nameField),
});

/**
 * READBACK records the digest of the rows as read back from the object store. If the digest does not match, the chunk
 * is abandoned.
 */
export interface Readback extends ValueOf<typeof readbackCodec> {}
export const readbackCodec = commandCodec('readback', {
  generation: countField,
  object: nameField,
  /** Undefined when the object is missing or cannot be decoded. */
  digest: field.optional(digestField),
});

/** PLACE records the nodes that are on the ring, after which those nodes can start copying the chunk. */
export interface Place extends ValueOf<typeof placeCodec> {}
export const placeCodec = commandCodec('place', {
  generation: countField,
  object: nameField,
  placement: placementField,
});

/** HOLDING records that a node holds a copy of an object. Nodes report many objects in one command. */
export interface Holding {
  readonly type: 'holding';
  readonly generation: number;
  readonly object: string;
  readonly node: NodeId;
}

/** RETIRE adds the generation's chunk to the chunk set. The generation's rows are then deleted from RocksDB. */
export interface Retire extends ValueOf<typeof retireCodec> {}
export const retireCodec = commandCodec('retire', {
  generation: countField,
  object: nameField,
  /** The version of the chunk set that the proposer saw. */
  chunkSetVersion: numberField,
});

export type GenerationEvent = Seal | Digest | Exported | Readback | Place | Holding | Retire;
