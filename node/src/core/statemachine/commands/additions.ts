// SPDX-License-Identifier: Apache-2.0
// Tells what commands need room for, so that a shard that is nearly full refuses the right ones.
import { countOfMessages } from '../rows/stream-batch.ts';
import { singleCommands } from './single-commands.ts';
import type { Command } from './table.ts';

/** Stream messages and counts are rejected first when space is short, and links and keys (`rows`) last. */
export type Addition = 'streams' | 'counts' | 'rows';

/** Returns what the commands add; undefined when they free room or need next to none, as deletions do. */
export function additionOf(commands: readonly Command[]): Addition | undefined {
  const additions = singleCommands(commands).map(additionOfOne);
  return additions.includes('streams') ? 'streams' : additions.find((addition) => addition !== undefined);
}

function additionOfOne(command: Command): Addition | undefined {
  switch (command.type) {
    case 'appendStream':
      return command.create === undefined && countOfMessages(command.messages) === 0 ? undefined : 'streams';
    case 'addCounts':
    case 'addCountsOnce':
      return 'counts';
    case 'createLink':
    case 'createLinks':
    case 'updateLink':
    case 'importLink':
    case 'restoreLink':
    case 'kvPut':
    case 'inherit':
      return 'rows';
    case 'writeRecord':
      // Replacing a known version must work on a full disk: that is how an API key is revoked. So must an empty
      // value, with which a purge erases clicks.
      return (command.value?.length ?? 0) === 0 || (command.ifRevision ?? 0) > 0 ? undefined : 'rows';
    case 'kvBatch':
    case 'kvWrites':
      return command.operations.some(({ value }) => value !== undefined) ? 'rows' : undefined;
    default:
      return undefined;
  }
}
