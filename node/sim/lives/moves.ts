// SPDX-License-Identifier: Apache-2.0
// The episodes in which the administrator abandons a cluster or a machine.
import { defined } from '@shortlink/common/assert.ts';
import { awaitHealth, deleteAbandoned } from './administrator.ts';
import { lastBackup, runBeside } from './copies.ts';
import type { Life } from './life.ts';
import { requireOffer, restore, runRestore } from './restore-command.ts';
import { dayMs, minuteMs } from './time.ts';

/** The machines are lost. The administrator sees a new installation start, and only then copies the backups there. */
export async function installBeforeRestoring(life: Life): Promise<void> {
  const { cluster, users, random } = life;
  users.model.rollBack(defined(await life.promisedRecoveryPointMs(), 'the recovery point of a healthy cluster'));
  const lost = await lastBackup(cluster);
  const { backups } = cluster.stores;
  life.note('the machines are lost, and new ones are installed before the backups are copied to them');
  await cluster.wipe();
  cluster.stores = { objects: cluster.newStore(), backups: cluster.newStore() };
  await cluster.start();
  await awaitHealth(cluster, 'unattended');
  const emptyId = cluster.anyNode().engine.volume.clusterId;
  await cluster.crash();
  backups.copyTo(cluster.stores.backups);
  await life.checking('current backups restore', async () => {
    await requireOffer(cluster, random.chance(0.3) ? ['--replace', '--dry-run'] : ['--replace'], lost);
    if (random.chance(0.4)) {
      life.note('the administrator chooses the empty installation by mistake, and it runs for a day');
      await restore(cluster, ['--replace', `--cluster=${emptyId}`]);
      await cluster.pass(dayMs);
      await life.awaitDetection();
      const { chunks, call } = cluster.anyNode();
      if ((await chunks.backups.status(call)).warning?.includes(lost.clusterId) !== true)
        throw new Error('the status does not warn of the backups that have the links');
      await cluster.crash();
    }
    life.note(`the administrator restores ${lost.name}`);
    await restore(cluster, ['--replace', `--backup=${lost.name}`]);
  });
  await life.checkRecovery();
  if (!(await life.checkDocumentedRestore())) throw new Error('the empty installation was not superseded');
  await cleanUp(life);
}

/** The administrator restores the cluster, and then finds that an earlier backup is needed. */
export async function restoreTwice(life: Life): Promise<void> {
  const { cluster, users, random } = life;
  const earlier = await lastBackup(cluster);
  users.model.rollBack(defined(await life.promisedRecoveryPointMs(), 'the recovery point of a healthy cluster'));
  await cluster.pass(2 * minuteMs, minuteMs);
  life.note('the cluster is restored');
  const flags = ['--replace', ...cluster.clusterFlag(cluster.stores.objects)];
  await cluster.crash();
  await life.checking('restored clusters work', async () => {
    await restore(cluster, flags);
    await cluster.pass(random.pick([minuteMs, dayMs]));
    life.note(`the earlier backup ${earlier.name} is restored`);
    await (random.chance(0.5) ? cluster.crash() : cluster.wipe());
    const again = ['--replace', `--backup=${earlier.name}`, '--again'];
    if (random.chance(0.3)) await runRestore(cluster, again, { killAtRequest: random.int(250) });
    await restore(cluster, again);
    await life.checkRecovery();
  });
  // Without a backup store, only the markers identify the current cluster.
  await life.checkCheckpoints();
  if (!(await life.checkDocumentedRestore())) throw new Error('the first restored cluster was not superseded');
  await cleanUp(life);
}

async function cleanUp(life: Life): Promise<void> {
  const { cluster, random } = life;
  if (random.chance(0.3)) return;
  life.note('the administrator deletes the backups of the replaced clusters');
  const node = cluster.anyNode();
  const { chunks, call, engine } = node;
  const owners = new Set((await chunks.backups.list(call)).backups.map(({ clusterId }) => clusterId));
  for (const id of owners) if (id !== engine.volume.clusterId) await deleteAbandoned(node, id);
  const left = (await chunks.backups.list(node.call)).backups.find((one) => one.clusterId !== engine.volume.clusterId);
  if (left !== undefined) throw new Error(`backup ${left.name} of a replaced cluster remains`);
  if (!(await life.checkBackups())) throw new Error('the backups are no longer current');
}

/** The installation moves by a copy of its volumes or by a backup. Later, the old machines are switched on again. */
export async function moveMachine(life: Life): Promise<void> {
  const { cluster, users, random } = life;
  const usesBackup = random.chance(0.5);
  life.note(`the installation moves to other machines, with ${usesBackup ? 'a backup' : 'its volumes'}`);
  const { chunks, call } = cluster.anyNode();
  await chunks.backups.submit({ kind: 'create', backup: undefined }, call);
  await cluster.pass(minuteMs, minuteMs / 2);
  const old = await cluster.snapshot();
  if (usesBackup) {
    await cluster.wipe();
    cluster.stores = { ...cluster.stores, objects: cluster.newStore() };
    await life.checking('current backups restore', async () => void (await restore(cluster, ['--replace'])));
  }
  await users.checkLinks(cluster);
  await cluster.pass(dayMs);
  await awaitHealth(cluster, 'unattended');
  life.note('the old machines are switched on again');
  await old.start();
  await runBeside(life, old);
}
