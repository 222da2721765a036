// SPDX-License-Identifier: Apache-2.0
// Decides which shard executes a command.
import { drawnCodes } from '../links/codes/code-list.ts';
import { specOf } from './commands/table.ts';
import type { Command } from './commands/table.ts';
import { inRange } from './rows/routing-range.ts';
import type { RoutingRange } from './rows/routing-range.ts';
import { isOverviewSeries, seriesRoutingKey } from './rows/series-row.ts';

/**
 * Returns the key that selects the command's shard, or undefined for commands that a leader proposes to its own shard.
 */
export function routingKeyOf(command: Command): Uint8Array | undefined {
  return specOf(command).routingKeys(command)[0];
}

/** Returns whether the shard with this range may execute the command. */
export function isOwned(command: Command, range: RoutingRange): boolean {
  return specOf(command)
    .routingKeys(command)
    .every((key) => inRange(range, key));
}

/**
 * Returns the routing key of each write in a command whose codes have been generated. The overview series (click
 * totals) are omitted, because their routing keys do not belong to any link or key and would otherwise be reported as
 * hot keys.
 */
export function writtenKeys(command: Command): readonly Uint8Array[] {
  const changed = command.type === 'addCounts' ? command.deltas : command.type === 'foldClicks' && command.folds;
  if (changed) return changed.flatMap(({ series }) => (isOverviewSeries(series) ? [] : [seriesRoutingKey(series)]));
  return command.type === 'createLinks' ? drawnCodes(command) : specOf(command).routingKeys(command);
}

export function mutationsOf(command: Command): number {
  if (command.type === 'createLinks') return command.count;
  if (command.type === 'atomicChange') return command.parts.length;
  return command.type === 'kvWrites' ? command.operations.length : 1;
}
