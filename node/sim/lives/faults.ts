// SPDX-License-Identifier: Apache-2.0
// The faults of stores and clocks, which a cluster must survive without a restore.
import { defined } from '@shortlink/common/assert.ts';
import { backupsPrefix } from '../../src/core/backup/backup-names.ts';
import type { Stores } from './chunk-threads.ts';
import type { Life } from './life.ts';
import type { Machine } from './node-process.ts';
import { requestKinds } from './store.ts';
import type { Store } from './store.ts';
import { dayMs, daysText, hourMs, sleep, trueTimeMs, yearMs } from './time.ts';

export interface ActiveFault {
  /** Set if only reading all of a backup reveals the fault, so that its detection time is the verification interval. */
  readonly needsVerification?: boolean;
  readonly end?: () => Promise<void> | void;
}

export type Fault = (life: Life) => Promise<ActiveFault> | ActiveFault;

const storeNames = { objects: 'the object store', backups: 'the backup store' } as const;

/** The faults that destroy no object. */
export const outages: readonly Fault[] = [hang, rejectRequests];
/** Any two of these may overlap. */
export const faults: readonly Fault[] = [changeStore, loseObjects, corruptBackups, archiveBackups, ...outages];

/** Returns either all machines or one. */
export function someMachines({ cluster, random }: Life): readonly Machine[] {
  return random.chance(0.6) ? cluster.machines : [random.pick(cluster.machines)];
}

export function namesOf(machines: readonly Machine[]): string {
  return machines.map(({ name }) => name).join(', ');
}

/** Flips a byte that is at least `marginBytes` away from both ends of the object. */
export function flipByte({ random }: Life, { bucket }: Store, name: string, marginBytes = 0): void {
  bucket.corrupt(name, marginBytes + random.int(defined(bucket.head(name), name).size - 2 * marginBytes));
}

interface WrongClock {
  readonly machines: readonly Machine[];
  readonly offsetMs: number;
}

function someWrongClock(life: Life): WrongClock {
  const offsetsMs = [13 * hourMs, 40 * dayMs, yearMs, yearMs, 30 * yearMs, -2 * dayMs, -20 * yearMs];
  return { machines: someMachines(life), offsetMs: life.random.pick(offsetsMs) };
}

export async function setWrongClock(life: Life, wrong: WrongClock = someWrongClock(life)): Promise<ActiveFault> {
  const { cluster, random } = life;
  const { machines } = wrong;
  const setClocks = async (offsetMs: number): Promise<void> => {
    const isAtStart = random.chance(0.6);
    const change = offsetMs === 0 ? 'corrected' : `wrong by ${daysText(offsetMs)}`;
    life.note(`the clock of ${namesOf(machines)} is ${change}${isAtStart ? ' at a start' : ''}`);
    if (isAtStart) await cluster.crash(machines);
    for (const { clock } of machines) clock.offsetMs = offsetMs;
    await cluster.start();
    // The change can make a backup due. Time is skipped only once the job is visible, or the job would time out.
    await sleep(life.world, 2000);
  };
  const { bucket } = cluster.stores.backups;
  const { objects: manifests } = bucket.list({ prefix: backupsPrefix, limit: Infinity });
  const recent = manifests.filter(({ modifiedMs }) => trueTimeMs(life.world) - modifiedMs < 7 * dayMs);
  await setClocks(wrong.offsetMs);
  return {
    end: async () => {
      await setClocks(0);
      const deleted = recent.find(({ name }) => bucket.head(name) === undefined);
      if (deleted !== undefined) throw new Error(`the wrong clock has deleted ${deleted.name}`);
    },
  };
}

function someStore({ random }: Life): keyof Stores {
  return random.chance(0.6) ? 'backups' : 'objects';
}

function someOf({ random }: Life, names: readonly string[]): readonly string[] {
  const share = random.pick([0.1, 0.5, 1]);
  return names.filter(() => random.chance(share));
}

async function changeStore(life: Life): Promise<ActiveFault> {
  const { cluster } = life;
  const role = someStore(life);
  life.note(`${storeNames[role]} is changed to an empty one`);
  cluster.stores = { ...cluster.stores, [role]: cluster.newStore() };
  await cluster.restart();
  return {};
}

function loseObjects(life: Life): ActiveFault {
  const role = someStore(life);
  const store = life.cluster.stores[role];
  const { bucket, names } = store;
  const lost = someOf(life, names);
  life.note(`${storeNames[role]} loses ${lost.length} of ${names.length} objects`);
  for (const name of lost) bucket.delete(name);
  store.hasLostMarker ||= lost.some((name) => name.endsWith('/superseded-by'));
  return {};
}

function corruptBackups(life: Life): ActiveFault {
  const store = life.cluster.stores.backups;
  const names = life.random.shuffle(store.names.filter((name) => /\.(?:chunk|json)$/.test(name))).slice(0, 3);
  life.note(`a byte is flipped in the backup store's ${names.join(', ')}`);
  for (const name of names) flipByte(life, store, name);
  return { needsVerification: true };
}

function archiveBackups(life: Life): ActiveFault {
  const { archived, names } = life.cluster.stores.backups;
  const chunks = names.filter((name) => name.endsWith('.chunk'));
  for (const name of someOf(life, chunks)) archived.add(name);
  life.note(`${archived.size} of ${chunks.length} chunks in the backup store are archived`);
  return { needsVerification: true, end: () => archived.clear() };
}

function hang(life: Life): ActiveFault {
  const role = someStore(life);
  const store = life.cluster.stores[role];
  life.note(`${storeNames[role]} hangs`);
  store.isHanging = true;
  return { end: () => void (store.isHanging = false) };
}

function rejectRequests(life: Life): ActiveFault {
  const role = someStore(life);
  const { rejected } = life.cluster.stores[role];
  const [requests, operations] = life.random.pick(Object.entries(requestKinds));
  const kind = life.random.pick(['denied', 'invalid'] as const);
  life.note(`${storeNames[role]} rejects ${requests} as ${kind}`);
  for (const operation of operations) rejected.set(operation, kind);
  return { end: () => rejected.clear() };
}
