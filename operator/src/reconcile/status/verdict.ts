// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { conditionTable } from './condition-table.ts';
import type { ConditionType, ReasonOf } from './condition-table.ts';
import { sentence } from './sentence.ts';

/** A condition without its transition time. */
export interface Verdict {
  readonly type: ConditionType;
  readonly status: 'True' | 'False' | 'Unknown';
  readonly reason: string;
  readonly message: string;
}

/** Builds a verdict, looking up the status for the reason in `conditionTable`. */
export function verdict<T extends ConditionType>(type: T, reason: ReasonOf<T>, message: string): Verdict {
  const reasons: Readonly<Record<string, Pick<Verdict, 'status'>>> = conditionTable[type].reasons;
  return { type, status: defined(reasons[reason], reason).status, reason, message: sentence(message) };
}
