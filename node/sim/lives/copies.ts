// SPDX-License-Identifier: Apache-2.0
// The episodes in which a second copy of the installation uses the same backup store.
import { defined } from '@shortlink/common/assert.ts';
import { backupManifestName } from '../../src/core/backup/backup-names.ts';
import type { BackupSummary } from '../../src/core/backup/backup-state.ts';
import { asServiceError } from '../../src/services/shared/result-errors.ts';
import { Installation } from './installation.ts';
import type { Life } from './life.ts';
import { restore, runRestore } from './restore-command.ts';
import { dayMs, minuteMs, trueTimeMs } from './time.ts';

export async function cloneVolumes(life: Life): Promise<void> {
  life.note('the volumes are cloned, and both copies run');
  const clone = await life.cluster.snapshot();
  await clone.start();
  await runBeside(life, clone);
}

export async function rehearse(life: Life): Promise<void> {
  const { cluster, random } = life;
  const flags = random.chance(0.5) ? ['--backup=latest'] : ['--backup=latest', '--copy'];
  life.note(`a restore is rehearsed with the settings of production and ${flags.join(' ')}`);
  const rehearsal = newMachine(cluster);
  await restore(rehearsal, flags);
  await runBeside(life, rehearsal, flags.includes('--copy'));
}

/** The rehearsal cannot tell that production is only switched off, and its administrator cleans up. */
export async function rehearseWhileOff(life: Life): Promise<void> {
  const { cluster } = life;
  const { clusterId } = await lastBackup(cluster);
  const flags = ['--replace', ...cluster.clusterFlag(cluster.stores.objects)];
  life.note('production is off for five weeks, while a restore on a clone runs with its backup.url');
  const clone = await cluster.snapshot();
  const newest = await lastBackup(cluster);
  await cluster.crash();
  await restore(clone, flags);
  await clone.pass(36 * dayMs, 4 * dayMs);
  const node = clone.anyNode();
  await node.chunks.backups.submit({ kind: 'delete', backup: newest.name }, node.call).catch(asServiceError);
  await clone.pass(minuteMs);
  const left = (await node.chunks.backups.list(node.call)).backups.filter((one) => one.clusterId === clusterId);
  if (left.length !== 1 || left[0]?.name !== newest.name)
    throw new Error(`production keeps the backups ${left.map((one) => one.name).join()} instead of ${newest.name}`);
  await clone.crash();
  await cluster.start();
  await life.checkRecovery();
}

export async function revertVolumes(life: Life): Promise<void> {
  const { cluster, users, random, world } = life;
  const snapshotMs = trueTimeMs(world);
  const snapshot = await cluster.snapshot();
  await users.write(cluster, 10);
  await cluster.pass(2 * dayMs);
  const newer = await lastBackup(cluster);
  life.note('the volumes are reverted by two days');
  await cluster.crash();
  cluster.loadSnapshot(snapshot);
  await cluster.start();
  await leaveUndecided(life, newer);
  if (random.chance(0.5)) users.model.rollBack(snapshotMs);
  else {
    life.note(`the administrator restores ${newer.name}`);
    await cluster.crash();
    await restore(cluster, ['--replace', `--backup=${newer.name}`]);
  }
  await life.checkRecovery();
}

/** With `isCopy`, `latest` cannot select the wrong cluster, so a warning is enough. */
export async function runBeside(life: Life, other: Installation, isCopy = false): Promise<void> {
  const { cluster, users, world } = life;
  cluster.neighbor = other;
  await users.write(cluster, 10);
  await cluster.pass(2 * dayMs);
  await life.awaitDetection();
  await life.checkBackups();
  await life.checking('current backups restore', async () => {
    for (const { chunks, call } of [cluster.anyNode(), other.anyNode()]) {
      const { problem, warning } = await chunks.backups.status(call);
      if ((isCopy ? warning : problem) === undefined) throw new Error('a copy does not report the other');
    }
  });
  if (trueTimeMs(world) - (await lastBackup(cluster)).startedAtMs > 1.5 * dayMs)
    throw new Error('the original has stopped making backups');
  const foreign = await lastBackup(other);
  life.note('the other copy is shut down');
  await other.crash();
  cluster.neighbor = undefined;
  await leaveUndecided(life, foreign);
  await life.checkRecovery();
}

/** Until an administrator decides, the other history's backup must neither expire nor be passed over. */
async function leaveUndecided(life: Life, foreign: BackupSummary): Promise<void> {
  const { cluster, random } = life;
  await cluster.pass(random.pick([1, 1, 36]) * dayMs, 4 * dayMs);
  await life.awaitDetection();
  await life.checkBackups();
  if (cluster.stores.backups.bucket.head(backupManifestName(foreign.name)) === undefined)
    throw new Error(`the other history's backup ${foreign.name} has expired`);
  const { exitCode, output } = await runRestore(newMachine(cluster), ['--backup=latest']);
  const own = await lastBackup(cluster);
  // A restored cluster replaces its source again once all of its backups are newer, and the restore then names the source's.
  const isReplaced = foreign.clusterId !== own.clusterId && output.includes(`--backup ${foreign.name}`);
  if ((exitCode !== 1 && !isReplaced) || !output.includes(own.name))
    throw new Error(`a restore of latest does not offer both histories: ${output}`);
  if (foreign.clusterId !== own.clusterId) return;
  await life.checking('current backups restore', async () => {
    const chosen = await runRestore(cluster, ['--replace', '--dry-run']);
    if (chosen.exitCode !== 1) throw new Error(`--replace chooses between two histories: ${chosen.output}`);
  });
}

function newMachine({ options, stores }: Installation): Installation {
  const machine = new Installation({ ...options, name: 'other', nodes: 1 });
  machine.stores = { ...machine.stores, backups: stores.backups };
  return machine;
}

export async function lastBackup(cluster: Installation): Promise<BackupSummary> {
  const { chunks, call } = cluster.anyNode();
  return defined((await chunks.backups.status(call)).last, 'the last backup');
}
