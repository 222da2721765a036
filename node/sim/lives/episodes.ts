// SPDX-License-Identifier: Apache-2.0
// Generates a life as a sequence of episodes. Each begins with a healthy cluster, and must end with one.
import { defined } from '@shortlink/common/assert.ts';
import { awaitHealth, runCommand } from './administrator.ts';
import { faults, namesOf, outages, setWrongClock, someMachines } from './faults.ts';
import type { ActiveFault, Fault } from './faults.ts';
import type { Life } from './life.ts';
import { dayMs, daysText, minuteMs, sleep, trueTimeMs, yearMs } from './time.ts';

type Episode = (life: Life) => Promise<void>;

const episodesPerLife = 5;
/** Store faults have the most variants, so they are drawn most often. */
const episodes: readonly Episode[] = [
  storeFaults,
  storeFaults,
  storeFaults,
  storeFaults,
  wrongClock,
  wrongClock,
  switchOff,
  damageChunk,
  loseDatabase,
  restoreBackup,
];

export async function generatedLife(life: Life): Promise<void> {
  const { cluster, users, random } = life;
  await life.begin();
  for (let i = 0; i < episodesPerLife; i++) {
    await users.write(cluster, random.int(10));
    await random.pick(episodes)(life);
  }
}

async function storeFaults(life: Life): Promise<void> {
  await endure(life, life.random.shuffle(faults).slice(0, life.random.pick([1, 1, 2])));
}

async function wrongClock(life: Life): Promise<void> {
  await endure(life, life.random.chance(0.3) ? [setWrongClock, life.random.pick(outages)] : [setWrongClock]);
}

/** Injects faults, checks the backups once the faults must have been detected, and then ends them. */
async function endure(life: Life, chosen: readonly Fault[]): Promise<void> {
  const { cluster, users, random } = life;
  const active: ActiveFault[] = [];
  for (const fault of chosen) active.push(await fault(life));
  if (random.chance(0.3)) {
    const machines = someMachines(life);
    life.note(`${namesOf(machines)} restarted`);
    await cluster.restart(machines);
  }
  await users.write(cluster, random.int(10));
  const durationMs = active.some(({ needsVerification }) => needsVerification === true)
    ? cluster.anyNode().config.backup.verifyIntervalMs
    : random.pick([0, 0, dayMs, 2 * dayMs]);
  life.note(`${daysText(durationMs)} and the detection time pass`);
  await cluster.pass(durationMs);
  await life.awaitDetection();
  await life.checkBackups();
  // Only a fast clock may affect redirects, by making links expire early.
  if (cluster.machines.every(({ clock }) => clock.offsetMs <= 0)) await users.checkLinks(cluster);
  for (const { end } of active) await end?.();
  life.note('the faults have ended');
  await users.write(cluster, random.int(10));
  if (random.chance(0.5)) {
    life.note('two days pass unattended');
    await cluster.pass(2 * dayMs);
    await life.awaitDetection();
    await life.checkBackups();
  }
  await users.checkSignIn(cluster);
  await life.checkRecovery();
  await life.checkCheckpoints();
}

async function switchOff(life: Life): Promise<void> {
  const { cluster, users, random, world } = life;
  const durationMs = random.pick([0, 60 * dayMs, 2 * yearMs, 15 * yearMs]);
  life.note(`all nodes are off for ${daysText(durationMs)}`);
  await cluster.crash();
  await sleep(world, durationMs);
  await cluster.start();
  await users.checkService(cluster);
  if (random.chance(0.5)) {
    life.note('four days pass unattended');
    await cluster.pass(4 * dayMs);
    await awaitHealth(cluster, 'unattended');
  }
  await life.checkRecovery();
}

/** Damages the nodes' copies of a chunk, its object, or both. The backup store still has the chunk. */
async function damageChunk(life: Life): Promise<void> {
  const { cluster, random } = life;
  const { objects, backups } = cluster.stores;
  const held = backups.names.filter((name) => cluster.machines.some(({ files }) => files.files.has(name)));
  const [name] = random.shuffle(held.filter((one) => objects.bucket.head(one) !== undefined));
  if (name === undefined) return;
  const place = random.pick(['copies', 'object', 'copies and object'] as const);
  life.note(`a byte is flipped in the ${place} of ${name}`);
  const offset = random.int(defined(objects.bucket.head(name), name).size);
  if (place !== 'copies') objects.bucket.corrupt(name, offset);
  if (place !== 'object') for (const { files } of cluster.machines) files.corrupt(name, offset);
  await cluster.restart();
  // Damage is found when it is read, so these visitors may get errors.
  await life.users.checkLinks(cluster).catch(() => {});
  await life.checkRecovery();
  // Only the weekly scrub that the manual prescribes finds damage that no request has read.
  await runCommand(cluster, 'shortlink chunk scrub --repair');
  await awaitHealth(cluster);
}

/** A node with a damaged database does not start. It rejoins empty or, without peers, is restored from its checkpoints. */
async function loseDatabase(life: Life): Promise<void> {
  const { cluster, users, random, world } = life;
  const machine = random.pick(cluster.machines);
  const asOfMs = trueTimeMs(world);
  await cluster.pass(2 * minuteMs, minuteMs);
  await users.write(cluster, 3);
  life.note(`the database of ${machine.name} is lost`);
  const source = { cluster: cluster.clusterFlag(cluster.stores.objects) };
  await cluster.wipe([machine]);
  if (cluster.machines.length > 1) {
    await cluster.start();
    return life.checkRecovery();
  }
  users.model.rollBack(asOfMs);
  return life.checking('restored clusters work', async () => {
    await cluster.restore(cluster.stores.objects, source);
    await life.checkRecovery();
  });
}

async function restoreBackup(life: Life): Promise<void> {
  const { cluster, users, random, world } = life;
  const ageMs = random.pick([0, 30 * dayMs, 400 * dayMs, 10 * yearMs, 50 * yearMs]);
  const losesObjects = random.chance(0.6);
  users.model.rollBack(defined(await life.promisedRecoveryPointMs(), 'the recovery point of a healthy cluster'));
  life.note(`all volumes${losesObjects ? ' and objects' : ''} are lost, and restored ${daysText(ageMs)} later`);
  await cluster.wipe();
  if (losesObjects) cluster.stores = { ...cluster.stores, objects: cluster.newStore() };
  await sleep(world, ageMs);
  await life.checking('restored clusters work', async () => {
    await cluster.restore(cluster.stores.backups, { backup: 'latest' });
    await users.checkService(cluster);
    await life.checkRecovery();
  });
}
