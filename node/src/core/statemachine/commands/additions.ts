// SPDX-License-Identifier: Apache-2.0
// Classifies commands by the data that they add, so that a nearly full shard rejects them in priority order.
import { recordKinds } from '../rows/record-row.ts';
import { countOfMessages } from '../rows/stream-batch.ts';
import { flattenCommands } from './flatten-commands.ts';
import type { UpdateLink } from './links/update-link.ts';
import type { Command } from './table.ts';

/** When disk space is low, stream messages and counts are rejected first. Links and keys (`rows`) are rejected last. */
export type Addition = 'streams' | 'counts' | 'rows';

/**
 * The records that may use the disk's reserve. They are small, and people need them to sign in, to withdraw access and to
 * make a backup. A submitted form belongs to a visit, which a full shard still serves.
 */
const essentialRecords: ReadonlySet<number | undefined> = new Set([
  recordKinds.session,
  recordKinds.user,
  recordKinds.deactivation,
  recordKinds.indexEntry,
  recordKinds.backupState,
  recordKinds.submittedForm,
]);

/** Returns the kind of data that the commands add, or undefined if they need almost no disk space, as deletions do. */
export function additionOf(commands: readonly Command[]): Addition | undefined {
  if (commands.some(({ type }) => type === 'useReserve')) return 'rows';
  const additions = flattenCommands(commands).map(additionOfOne);
  return additions.includes('streams') ? 'streams' : additions.find((addition) => addition !== undefined);
}

function additionOfOne(command: Command): Addition | undefined {
  switch (command.type) {
    case 'appendStream':
      return command.create === undefined && countOfMessages(command.messages) === 0 ? undefined : 'streams';
    case 'addCounts':
    case 'addCountsOnce':
    case 'appendClicks':
    case 'appendClicksOnce':
    case 'foldClicks':
      return 'counts';
    case 'createLink':
    case 'createLinks':
    case 'importLink':
    case 'restoreLink':
    case 'replaceLink':
    case 'transferLink':
    case 'kvPut':
    case 'inherit':
      return 'rows';
    case 'updateLink':
      return onlyDisables(command) ? undefined : 'rows';
    case 'writeRecord':
      if (essentialRecords.has(command.key[0])) return undefined;
      // Two other kinds of record write must succeed even on a full disk. One replaces a known revision of a record,
      // which is how an API key is revoked. The other writes an empty value, which is how a purge erases clicks.
      return (command.value?.length ?? 0) === 0 || (command.ifRevision ?? 0) > 0 ? undefined : 'rows';
    case 'kvBatch':
    case 'kvWrites':
      return command.operations.some(({ value }) => value !== undefined) ? 'rows' : undefined;
    default:
      return undefined;
  }
}

function onlyDisables({ disabled, url, expiresAtMs, attributes = {} }: UpdateLink): boolean {
  return disabled === true && [url, expiresAtMs, ...Object.values(attributes)].every((value) => value === undefined);
}
