// SPDX-License-Identifier: Apache-2.0

/** Parts of a node's `waitingFor` message by which the operator recognizes its membership state. */
export const membershipNotices = {
  /** No member has responded. The addresses and the first connection error follow. */
  joining: 'a member to accept this node’s join request',
} as const;
