// SPDX-License-Identifier: Apache-2.0
/**
 * Warns about the effect of lost writes. Even a restore of the latest state in a bucket loses the writes that
 * were made after each shard's last checkpoint.
 */
export const linkRollbackWarning =
  'Warning: One-time links that were used after the restored time work again. So do links that were deleted, ' +
  'purged or given a password, and API keys that were revoked. People who were offboarded or signed out get their ' +
  'sessions back, and can renew them. The codes of later links are free for reuse. All ' +
  'changes after that time are lost, so repeat them.';
