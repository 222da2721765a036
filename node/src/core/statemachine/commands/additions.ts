// SPDX-License-Identifier: Apache-2.0
// Classifies commands by the data that they add, so that a nearly full shard rejects them in priority order.
import { combinedAddition } from './base/command-effects.ts';
import type { Addition } from './base/command-effects.ts';
import { specOf } from './table.ts';
import type { Command } from './table.ts';

export type { Addition };

/** Returns the kind of data that the commands add, or undefined if they need almost no disk space, as deletions do. */
export function additionOf(commands: readonly Command[]): Addition | undefined {
  if (commands.some(({ type }) => type === 'useReserve')) return 'rows';
  return combinedAddition(commands.map((command) => specOf(command).adds(command)));
}
