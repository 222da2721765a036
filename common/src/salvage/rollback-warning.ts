// SPDX-License-Identifier: Apache-2.0
/** What lost writes mean for links. Every restore and salvage prints it. */
export const linkRollbackWarning =
  'One-time links that were used after the restored state work again, and so do links that were purged or given a ' +
  'password after it. Repeat those changes.';
