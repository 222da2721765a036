// SPDX-License-Identifier: Apache-2.0
// Generates a life as a sequence of episodes. Each begins with a healthy cluster, and must end with one.
import { defined } from '@shortlink/common/assert.ts';
import { awaitHealth, followAdvice } from './administrator.ts';
import { cloneVolumes, rehearse, rehearseWhileOff, revertVolumes } from './copies.ts';
import { damageDisk, loseDatabase, restoreBackup, revertObjects, stopAndRestore } from './disasters.ts';
import { faults, namesOf, outages, setWrongClock, someMachines } from './faults.ts';
import type { ActiveFault, Fault } from './faults.ts';
import type { Life } from './life.ts';
import { installBeforeRestoring, moveMachine, restoreTwice } from './moves.ts';
import { purgeLink } from './purge.ts';
import { dayMs, daysText, hourMs, sleep, trueTimeMs, yearMs } from './time.ts';
import { withdrawAndRestore } from './withdrawals.ts';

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
  revertObjects,
  stopAndRestore,
  withdrawAndRestore,
  withdrawAndRestore,
  damageDisk,
  damageDisk,
  cloneVolumes,
  revertVolumes,
  rehearse,
  rehearseWhileOff,
  installBeforeRestoring,
  restoreTwice,
  moveMachine,
  followAdviceTooEarly,
  killDuringBackup,
  runAnHourADay,
  purgeLink,
];

export const episodeNames: readonly string[] = [...new Set(episodes.map(({ name }) => name))];

/** With `only`, the life consists of that one episode. */
export async function generatedLife(life: Life, only?: string): Promise<void> {
  const { cluster, users, random } = life;
  await life.begin();
  for (let i = 0; i < (only === undefined ? episodesPerLife : 1); i++) {
    await users.write(cluster, random.int(10));
    await random.pick(episodes.filter(({ name }) => name === (only ?? name)))(life);
    await life.checkDocumentedRestore();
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
  // The scheduled verification must find the damage that no request has read.
  await cluster.pass(cluster.anyNode().config.backup.verifyIntervalMs);
  await cluster.restart();
  await awaitHealth(cluster);
  await life.checkCheckpoints();
}

/** The administrator runs the commands in the health report before fixing a slow clock or a store. */
async function followAdviceTooEarly(life: Life): Promise<void> {
  const { cluster, users, random, world } = life;
  const sinceMs = Math.floor(trueTimeMs(world));
  await users.checkService(cluster);
  const events = await users.eventsSince(cluster, sinceMs);
  if (events.length === 0) throw new Error('a new link has no audit event');
  const offsetMs = random.pick([hourMs - sinceMs, -2 * yearMs, -2 * dayMs]);
  const fault = await (random.chance(0.7)
    ? setWrongClock(life, { offsetMs, machines: cluster.machines })
    : random.pick(outages)(life));
  await life.awaitDetection();
  await followAdvice(cluster, await cluster.problems());
  await fault.end?.();
  await life.checkRecovery();
  const listed = await users.eventsSince(cluster, sinceMs);
  if (events.some((id) => !listed.includes(id))) throw new Error('earlier audit events are no longer listed');
}

async function killDuringBackup(life: Life): Promise<void> {
  const { cluster, random, world } = life;
  const { backups } = cluster.stores;
  const { chunks, call } = cluster.anyNode();
  await chunks.backups.submit({ kind: 'create', backup: undefined }, call);
  let requestsLeft = random.int(50);
  life.note(`all nodes are killed after ${requestsLeft} requests of a backup`);
  const reached = Promise.withResolvers<void>();
  backups.onRequest = () => {
    if (requestsLeft-- === 0) reached.resolve();
  };
  await Promise.race([reached.promise, sleep(world, 5000)]);
  backups.onRequest = undefined;
  cluster.kill();
  await cluster.start();
  await awaitHealth(cluster, 'unattended');
  await life.checkBackups();
}

async function runAnHourADay(life: Life): Promise<void> {
  const { cluster, users, world } = life;
  life.note('the machines run for an hour a day, for nine days');
  for (let day = 0; day < 9; day++) {
    await cluster.crash();
    await sleep(world, dayMs - hourMs);
    await cluster.start();
    await users.write(cluster, 2);
    await cluster.pass(hourMs, hourMs / 2);
  }
  if (!(await life.checkBackups())) throw new Error('the backups have fallen behind');
  await life.checkRecovery();
}
