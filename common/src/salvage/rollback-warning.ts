// SPDX-License-Identifier: Apache-2.0
/** What lost writes mean for links. Even the latest state in a bucket lacks the writes after its checkpoints. */
export const linkRollbackWarning =
  'Warning: One-time links that were used after the restored state work again, and so do links that were purged or ' +
  'given a password after it. Repeat those changes.';
