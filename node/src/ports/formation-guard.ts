// SPDX-License-Identifier: Apache-2.0

/** Checks whether a new cluster's object store or backup store already holds another cluster's data. */
export interface FormationGuard {
  /**
   * Resolves with undefined if a new cluster may form, and otherwise with a message that explains why not and what to
   * do. An unreachable store also blocks formation. Never rejects.
   */
  rejectionReason(): Promise<FormationRejection | undefined>;
}

export interface FormationRejection {
  readonly message: string;
  /** False if the store could not be read. */
  readonly isInUse: boolean;
}
