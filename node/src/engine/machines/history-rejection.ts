// SPDX-License-Identifier: Apache-2.0
// Decides which writes a leader rejects because the object store may follow another history or cluster.
import { flattenCommands } from '../../core/statemachine/commands/flatten-commands.ts';
import { specOf } from '../../core/statemachine/commands/table.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import { namespaces } from '../../core/statemachine/rows/keys.ts';
import { recordKinds } from '../../core/statemachine/rows/record-row.ts';

/** What this node has found in the object store. */
export interface HistoryFindings {
  /** A message if a restore has superseded the cluster. */
  readonly supersession: string | undefined;
  /** A message if the store has another history of the cluster. */
  readonly divergence: string | undefined;
  readonly isHistoryUnchecked: boolean;
}

interface Rejection {
  readonly message: string;
  /** True if it lasts until an administrator acts. */
  readonly isLasting: boolean;
}

const newLinkCommands: ReadonlySet<Command['type']> = new Set(['createLink', 'createLinks', 'importLink']);

export function historyRejection(findings: HistoryFindings, commands: readonly Command[]): Rejection | undefined {
  const { supersession, divergence, isHistoryUnchecked } = findings;
  if (supersession !== undefined && commands.some(changesData)) return { message: supersession, isLasting: true };
  if (divergence === undefined && !isHistoryUnchecked) return undefined;
  // A rehearsal can make production diverge, so every write that takes no code continues (M-I26).
  if (!flattenCommands(commands).some(({ type }) => newLinkCommands.has(type))) return undefined;
  if (divergence !== undefined) return { message: divergence, isLasting: true };
  return { message: 'the node is checking the object store for another history of this cluster', isLasting: false };
}

/** An administrator must still be able to sign in, and `cluster keep-history` to be audited and queue its backup. */
function changesData(command: Command): boolean {
  const exempt: readonly (number | undefined)[] = [recordKinds.session, recordKinds.backupState, recordKinds.event];
  return specOf(command)
    .rows(command)
    .some(({ namespace, suffix }) => namespace !== namespaces.record || !exempt.includes(suffix[0]));
}
