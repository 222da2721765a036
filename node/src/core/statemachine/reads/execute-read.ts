// SPDX-License-Identifier: Apache-2.0
import { ColdOverlay } from './base/cold-overlay.ts';
import type { ReadContext } from './base/read-spec.ts';
import type { ReadOp, ReadResult } from './base/reads.ts';
import type { Tiers } from './base/tiers.ts';
import { specOfRead } from './table.ts';

/**
 * Executes a read against RocksDB and chunks. The result is valid only if `context.cold` has no missing lookups
 * afterwards. Disabled links are returned like enabled links, and callers decide how to treat them.
 */
export function executeRead(operation: ReadOp, context: ReadContext): ReadResult {
  if (context.rejectsReads === true && specOfRead(operation).isMaintenance !== true) return { kind: 'moved' };
  return specOfRead(operation).execute(operation, tiersOf(context), context, executeHotRead);
}

/** Like `executeRead` for each operation. Operations of one type may share a RocksDB read. */
export function executeReads(operations: readonly ReadOp[], context: ReadContext): ReadResult[] {
  const second = operations[1];
  const isBatch =
    second !== undefined && context.rejectsReads !== true && operations.every(({ type }) => type === second.type);
  const results = isBatch ? specOfRead(second).executeMany?.(operations, tiersOf(context), context) : undefined;
  return results ?? operations.map((operation) => executeRead(operation, context));
}

function tiersOf({ reader, shard, slot, state, cold }: ReadContext): Tiers {
  return { reader, scope: { shard, slot }, generations: state.generations, cold };
}

/** Executes a read against the hot tier only. Returns `cold` if the result depends on chunks. */
export function executeHotRead(operation: ReadOp, context: ReadContext): ReadResult {
  const cold = context.cold && new ColdOverlay();
  const result = executeRead(operation, { ...context, cold });
  return cold === undefined || cold.missing.length === 0 ? result : { kind: 'cold' };
}
