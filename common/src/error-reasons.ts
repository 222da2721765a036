// SPDX-License-Identifier: Apache-2.0
// Stable identifiers for the causes that programs must distinguish. Messages are for people, and may change.

/** Refines the kind of an error. Add a reason only if a caller handles it differently. */
export const errorReasons = {
  noQuorum: 'The node cannot reach a quorum of the shard, so an immediate retry would also fail.',
  salvaged: 'The cluster was salvaged, and will never accept writes again.',
  unknownField: 'The node does not know the field or parameter, which may require a newer release.',
  suspended: 'The session or key is valid, but its person has no access at present. The message says why.',
  unknownOwner: 'The owner names no person or team, and has no links.',
  missingGrant: 'The token lacks a grant that the request needs.',
  missingScope: 'The token lacks the scope that the request needs.',
  editedHere: 'The link of an imported row was created, changed or deleted here, and the row does not reflect that.',
  codeAssigned: 'An imported row has no code, and its message only says that one was generated or reused.',
  sharedLink: 'An imported row has no code, and differs from an earlier row only in cells that do not identify a link.',
  ownHost: 'The destination points to this service.',
} as const;

export type ErrorReason = keyof typeof errorReasons;

/** Why a node will not become ready without an administrator's action. */
export interface Obstacle {
  readonly reason: 'salvaged' | 'removed' | 'wrongRegion' | 'storeInUse' | 'noObjectStore';
  readonly message: string;
}
