// SPDX-License-Identifier: Apache-2.0
// Defines the counter with which a cluster recognizes its own documents in the object store (docs/spec/histories.md).
import { hasFields, isCount, isText } from '@shortlink/common/shape.ts';
import type { Shape } from '@shortlink/common/shape.ts';

export interface HistoryToken {
  readonly sequence: number;
  /** Distinguishes two copies of a cluster that issue the same sequence number concurrently. */
  readonly nonce: string;
}

/** Replaces the token, provided that its sequence number is still `from`. The result has the current token. */
export interface AdvanceHistory {
  readonly type: 'advanceHistory';
  readonly from: number;
  readonly to: HistoryToken;
}

export const noHistoryToken: HistoryToken = { sequence: 0, nonce: '' };

export const isHistoryToken: Shape<HistoryToken> = hasFields<HistoryToken>({ sequence: isCount, nonce: isText });

export function advancedToken(current: HistoryToken, { from, to }: AdvanceHistory): HistoryToken {
  return current.sequence === from && to.sequence > from ? to : current;
}
