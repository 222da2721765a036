// SPDX-License-Identifier: Apache-2.0
// The parts of the keep-history command that the CLI and the kubectl plugin share.

/** The outcome of the command. Absent and empty fields mean the same. */
export interface KeepOutcome {
  readonly state: string;
  readonly successor?: string | undefined;
  readonly savedCluster?: string | undefined;
  readonly deletedObjects?: number | undefined;
  readonly uploadedChunks?: number | undefined;
  readonly lostChunks?: number | undefined;
  readonly backup?: string | undefined;
}

export const keepHistoryHelp = {
  summary: 'Keep the running data and resume uploads, after a volume rollback or a mistaken restore',
  details: [
    'If the object store contains another history of this cluster, moves its last state to a cluster ID of its own, ' +
      'where it stays restorable for backup.windowMs. If a restore superseded this cluster, supersedes the restored ' +
      'cluster instead. If another copy has backups in the backup store, makes a backup that replaces them as the ' +
      'latest. Otherwise the command changes nothing. Repeat it if it is interrupted.',
    'It first compares the histories. If only the other one has withdrawn some access or issued some codes, it lists ' +
      'them and fails.',
  ],
} as const;

export const keepHistoryFlags = {
  'skip-damaged': {
    kind: 'bool',
    default: false,
    help: 'Continue even if chunks of this cluster are neither in the object store nor on a node. Their data is lost.',
  },
  yes: {
    kind: 'bool',
    default: false,
    help: 'Skip the comparison. Access that only the other history has withdrawn works again, and its codes become free.',
  },
} as const;

export interface KeepChoices {
  readonly skipDamaged: boolean;
  readonly discardChanges?: true;
}

/** Omits `discardChanges` unless it is set, because nodes of earlier releases reject the field. */
export function keepChoicesOf(flags: { readonly 'skip-damaged': boolean; readonly yes: boolean }): KeepChoices {
  return { skipDamaged: flags['skip-damaged'], ...(flags.yes && { discardChanges: true }) };
}

/** Repeats a request until the node has finished. Each request waits for most of its deadline. */
export async function untilKept(request: () => Promise<KeepOutcome>): Promise<KeepOutcome> {
  const first = await request();
  let outcome = first;
  while (outcome.state === 'running') outcome = await request();
  // If the work ends between two requests, the second finds nothing left to do.
  return first.state === 'running' ? { ...outcome, state: 'kept' } : outcome;
}

export function keepOutcomeText(outcome: KeepOutcome): string {
  const { state, successor = '', deletedObjects = 0, uploadedChunks = 0, lostChunks = 0, backup = '' } = outcome;
  if (state === 'unchanged') return 'nothing to do: the object store already follows this cluster';
  const lines = ['the running history was kept, and uploads resume'];
  if (successor !== '') lines.push(`Cluster ${successor} no longer replaces this one. Shut it down if it is running.`);
  const { savedCluster = '' } = outcome;
  if (savedCluster !== '')
    lines.push(`During the retention window, you can restore the other history with --cluster ${savedCluster}.`);
  else if (deletedObjects > 0) lines.push(`Objects of the other history that were deleted: ${deletedObjects}`);
  if (uploadedChunks > 0) lines.push(`Chunks that were uploaded again: ${uploadedChunks}`);
  if (lostChunks > 0) lines.push(`Chunks that are lost: ${lostChunks}. List them with: shortlink chunk scrub`);
  if (backup !== '') lines.push(`Backup ${backup} is queued.`);
  return lines.join('\n');
}
