// SPDX-License-Identifier: Apache-2.0
// Divides the rows that hold data of many routing keys among the targets of a split or merge.
import { concatBytes, utf8 } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { inheritedClicks, isSegment } from '../../links/clicks/rows/click-records.ts';
import type { CopiedRow } from '../../statemachine/rows/copied-row.ts';
import { inheritedRun, isRun } from '../../statemachine/rows/event-run.ts';

/** Returns a row as a target stores it, or undefined if it is not inherited. */
export function inheritedPart(row: CopiedRow, owns: (routingKey: Uint8Array) => boolean): CopiedRow | undefined {
  return isRun(row) ? inheritedRun(row, owns) : inheritedClicks(row, owns);
}

/** Renames a click segment or an event run after its source, because a merge can reunite its parts. */
export function namedAfterSource(row: CopiedRow, from: ShardId): CopiedRow {
  return isSegment(row) || isRun(row) ? { ...row, suffix: concatBytes(row.suffix, utf8(`/${from}`)) } : row;
}
