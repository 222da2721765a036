// SPDX-License-Identifier: Apache-2.0
// The episodes that destroy a database, and normally end with a restore.
import { defined } from '@shortlink/common/assert.ts';
import { lastBackup } from './copies.ts';
import { flipByte } from './faults.ts';
import type { Life } from './life.ts';
import { requireOffer, restore, runRestore } from './restore-command.ts';
import { dayMs, daysText, minuteMs, sleep, trueTimeMs, yearMs } from './time.ts';

/** The length of `{"checksum":"…","body":`. A document stays usable if only the JSON syntax around its body changes. */
const documentPrefixBytes = 86;

/** A node with a damaged database does not start. It rejoins empty or, without peers, is restored from its checkpoints. */
export async function loseDatabase(life: Life): Promise<void> {
  const { cluster, users, random, world } = life;
  const machine = random.pick(cluster.machines);
  const asOfMs = trueTimeMs(world);
  await cluster.pass(2 * minuteMs, minuteMs);
  await users.write(cluster, 3);
  life.note(`the database of ${machine.name} is lost`);
  const flags = cluster.clusterFlag(cluster.stores.objects);
  await cluster.wipe([machine]);
  if (cluster.machines.length > 1) {
    await cluster.start();
    return life.checkRecovery();
  }
  users.model.rollBack(asOfMs);
  return life.checking('restored clusters work', async () => {
    await restoreDespiteKill(life, flags);
    await life.checkRecovery();
  });
}

/** A planned restore after a clean stop must have every acknowledged write. */
export async function stopAndRestore(life: Life): Promise<void> {
  const { cluster, users } = life;
  await cluster.pass(2 * minuteMs, minuteMs);
  await users.write(cluster, 10);
  life.note('the nodes are stopped cleanly, and restored from the object store');
  const flags = ['--replace', ...cluster.clusterFlag(cluster.stores.objects)];
  await cluster.stop();
  await life.checking('restored clusters work', async () => {
    await restore(cluster, flags);
    await users.checkLinks(cluster);
  });
  await life.checkRecovery();
}

export async function restoreBackup(life: Life): Promise<void> {
  const { cluster, users, random, world } = life;
  const ageMs = random.pick([0, 30 * dayMs, 400 * dayMs, 10 * yearMs, 50 * yearMs]);
  const losesObjects = random.chance(0.6);
  users.model.rollBack(defined(await life.promisedRecoveryPointMs(), 'the recovery point of a healthy cluster'));
  life.note(`all volumes${losesObjects ? ' and objects' : ''} are lost, and restored ${daysText(ageMs)} later`);
  await cluster.wipe();
  if (losesObjects) cluster.stores = { ...cluster.stores, objects: cluster.newStore() };
  await sleep(world, ageMs);
  await life.checking('restored clusters work', async () => {
    await restoreDespiteKill(life, losesObjects && random.chance(0.5) ? [] : ['--backup=latest']);
    await users.checkService(cluster);
    await life.checkRecovery();
  });
}

/** The volumes are lost, and the object store is recovered from a copy that is older than the latest backup. */
export async function revertObjects(life: Life): Promise<void> {
  const { cluster, users, random } = life;
  const objects = cluster.stores.objects.copy();
  await users.write(cluster, 10);
  await cluster.pass(2 * dayMs);
  const newer = await lastBackup(cluster);
  users.model.rollBack(defined(await life.promisedRecoveryPointMs(), 'the recovery point of a healthy cluster'));
  life.note('all volumes are lost, and the object store is reverted by two days');
  await cluster.wipe();
  cluster.stores = { ...cluster.stores, objects };
  await life.checking('current backups restore', async () => {
    await requireOffer(cluster, random.chance(0.3) ? ['--replace'] : [], newer);
    await restore(cluster, [`--backup=${newer.name}`]);
  });
  await life.checkRecovery();
}

/** A failing disk damages both the database and the object store. The administrator runs the command in the error. */
export async function damageDisk(life: Life): Promise<void> {
  const { cluster, users, random, world } = life;
  const { objects, backups } = cluster.stores;
  const backedUpMs = defined(await life.promisedRecoveryPointMs(), 'the recovery point of a healthy cluster');
  const checkpointedMs = trueTimeMs(world);
  await cluster.pass(2 * minuteMs, minuteMs);
  const flags = ['--replace', ...cluster.clusterFlag(objects)];
  await cluster.crash();
  const kind = random.pick(['checkpoint-rows', 'checkpoint-rows', 'checkpoints', 'chunks']);
  const isBackedUp = (name: string): boolean => backups.bucket.head(name) !== undefined;
  const sparesNewObjects = kind === 'chunks' || (kind === 'checkpoint-rows' && random.chance(0.5));
  const damaged = objects.names.filter((name) => name.includes(`/${kind}/`) && (!sparesNewObjects || isBackedUp(name)));
  life.note(`the databases are corrupt, and so are ${damaged.length} objects in ${kind}`);
  for (const name of damaged) flipByte(life, objects, name, kind === 'checkpoints' ? documentPrefixBytes : 0);
  users.model.rollBack(sparesNewObjects ? checkpointedMs : backedUpMs);
  await life.checking('current backups restore', async () => {
    const output = await restoreDespiteKill(life, flags);
    await users.checkLinks(cluster);
    if (!sparesNewObjects && !damaged.some((name) => output.includes(name)))
      throw new Error(`the restore does not report the damage: ${output}`);
  });
  await life.checkRecovery();
}

export async function restoreDespiteKill(life: Life, flags: readonly string[]): Promise<string> {
  const { cluster, random } = life;
  const before = cluster.stores.objects.names.join();
  const dryRun = await runRestore(cluster, [...flags, '--dry-run']);
  if (cluster.stores.objects.names.join() !== before) throw new Error('a dry run has changed the object store');
  if (random.chance(0.4)) {
    life.note('the restore is killed, and run again');
    await runRestore(cluster, flags, { killAtRequest: random.int(250) });
  }
  const output = await restore(cluster, flags);
  if (!dryRun.output.includes(defined(/It has .*/.exec(output)?.[0], 'the contents')))
    throw new Error(`the dry run predicted another result: ${dryRun.output}`);
  return output;
}
