// SPDX-License-Identifier: Apache-2.0
// The rejection of a restore, which each front end explains with its own names for the settings.

/** The names under which the user knows the settings of a restore, unless a front end has others. */
export const flagNames = {
  cluster: '--cluster',
  from: '--from',
  at: '--at',
  backup: '--backup',
  copy: '--copy',
  adopt: '--adopt',
  again: '--again',
  discard: '--discard',
  takeOver: '--take-over',
  skipDamaged: '--skip-damaged',
  exact: '--exact',
};

export type SettingNames = Readonly<typeof flagNames>;

/** A text that names settings of a restore. */
export type Explanation = (names: SettingNames) => string;

/** The cluster cannot be restored as requested. The message explains why and what to do. */
export class RestoreError extends Error {
  override readonly name = 'RestoreError';
  /** Returns the message with a front end's names for the settings. */
  readonly explain: Explanation;

  constructor(message: string | Explanation, options?: ErrorOptions) {
    const explain = typeof message === 'string' ? () => message : message;
    super(explain(flagNames), options);
    this.explain = explain;
  }
}

/** The restore would supersede a cluster that is running. */
export class SourceRunningError extends RestoreError {}
