// SPDX-License-Identifier: Apache-2.0
/** Says what to review after writes were lost, and no newer state shows what they were. */
export const linkRollbackWarning =
  'Warning: Access that was withdrawn after the restored time is back, so review API keys, people, teams, shared ' +
  'reports, bans and blocks. Links that were purged, given a password or used up work again, and the codes of later ' +
  'links are free for reuse.';
