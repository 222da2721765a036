// SPDX-License-Identifier: Apache-2.0
// Defines the counter with which a cluster recognizes its own documents in the object store (docs/spec/histories.md).
import { isCount, isObjectOf, isText } from '@shortlink/common/shape.ts';
import type { Checked, ObjectOf } from '@shortlink/common/shape.ts';

export interface HistoryToken extends Checked<typeof isHistoryToken> {}
export const isHistoryToken = isObjectOf({
  sequence: isCount,
  /** Distinguishes two copies of a cluster that issue the same sequence number concurrently. */
  nonce: isText,
});

/** Replaces the token, provided that its sequence number is still `from`. The result has the current token. */
export interface AdvanceHistory extends ObjectOf<typeof advanceHistoryFields> {
  readonly type: 'advanceHistory';
}
export const advanceHistoryFields = { from: isCount, to: isHistoryToken };

export const noHistoryToken: HistoryToken = { sequence: 0, nonce: '' };

export function advancedToken(current: HistoryToken, { from, to }: AdvanceHistory): HistoryToken {
  return current.sequence === from && to.sequence > from ? to : current;
}
