// SPDX-License-Identifier: Apache-2.0
import type { Human, Role } from './model.ts';
import type { ThreeNodes } from './three-nodes.ts';

export interface Turn {
  readonly nodes: ThreeNodes;
  readonly human: Human;
  /** A random role, for the steps that need one. */
  readonly role: Role;
  /** A name that no other turn uses. */
  readonly name: string;
  /** False while the cluster has the feature level of release 0.7. */
  readonly isUpgraded: boolean;
  readonly pick: <T>(items: readonly T[]) => T;
  /** Adds a choice or a response to the history that a failure prints. */
  readonly note: (detail: unknown) => void;
}

/** Something that happens to a person. It updates the model after the cluster has accepted its request. */
export interface Step {
  /** How likely the step is, relative to the others that are possible. */
  readonly weight: number;
  readonly isPossible: (turn: Turn) => boolean;
  readonly run: (turn: Turn) => Promise<void>;
}

export function isAdmitted({ human }: Turn): boolean {
  return human.readmit === undefined;
}

export function isListed(turn: Turn): boolean {
  return isAdmitted(turn) && turn.human.entries.length > 0;
}
