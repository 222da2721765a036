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
  const { reader, shard, slot, state } = context;
  if (context.rejectsReads === true && specOfRead(operation).isMaintenance !== true) return { kind: 'moved' };
  const tiers: Tiers = { reader, scope: { shard, slot }, generations: state.generations, cold: context.cold };
  return specOfRead(operation).execute(operation, tiers, context, executeHotRead);
}

/** Executes a read against the hot tier only. Returns `cold` if the result depends on chunks. */
export function executeHotRead(operation: ReadOp, context: ReadContext): ReadResult {
  const cold = context.cold && new ColdOverlay();
  const result = executeRead(operation, { ...context, cold });
  return cold === undefined || cold.missing.length === 0 ? result : { kind: 'cold' };
}
