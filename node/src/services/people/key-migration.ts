// SPDX-License-Identifier: Apache-2.0
// Converts the stored keys that name a person without belonging to a stored one, and stores the suspension of people whose
// way to sign in is off (docs/spec/people.md). The migration keeps no state. Each step recognizes its own result, so it can
// be repeated after a crash, after a restore and on several nodes at once. The functions throw ServiceError.
import { parseOwner } from '@shortlink/common/people/owner-names.ts';
import { roles } from '@shortlink/common/people/roles.ts';
import type { ApiKey } from '../../core/access/stored-key.ts';
import type { StoredUser } from '../../core/access/stored-user.ts';
import { callWithin } from '../../ports/deadline.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { ServiceDependencies, WriteOptions } from '../shared/dependencies.ts';
import { JobScheduler, ledShards } from '../shared/leader-jobs.ts';
import type { JobTools } from '../shared/leader-jobs.ts';
import { isUnrevoked } from './api-keys.ts';
import { isEnabled } from './directory.ts';
import type { PeopleStores } from './directory.ts';
import { detachKey, heldKeysOf, isOwnerIdOfPerson } from './held-keys.ts';
import type { DetachStores } from './held-keys.ts';
import { hasPeopleLevel } from './people-level.ts';
import { addressIn, isLive } from './user-record.ts';
import { userNotFound } from './users.ts';

const roundIntervalMs = 1000;
const waitIntervalMs = 5000;
const timeoutMs = 30_000;

/** Gives a key its stored holder, if it can have one. Authentication also calls this, so no key waits for the job. */
export async function bindKey(stores: PeopleStores, key: ApiKey, options: WriteOptions): Promise<void> {
  const { users, apiKeys } = stores;
  if (!isUnrevoked(key)) return;
  const holderId = apiKeys.holderIdOf(key);
  if (holderId !== undefined) return storeHolder(stores, holderId, options);
  const name = parseOwner(key.creatorId);
  if (name.kind !== 'user' || !apiKeys.isUnbound(key)) return;
  await storeHolder(stores, name.id, options);
  const user = await users.find(name.id, linearizable(options));
  // A key that is older than the person was created for someone else, whose ID they were given.
  if (user !== undefined && user.createdAtMs <= key.createdAtMs)
    await apiKeys.reassign(key.id, { holderId: user.id }, options);
}

/** Stores someone who is known only from their keys. The highest role counts, and an expired key only if none is active. */
async function storeHolder(stores: PeopleStores, id: string, options: WriteOptions): Promise<void> {
  const { users, apiKeys } = stores;
  if (await users.isTaken(id, options)) return;
  const keys = (await heldKeysOf(stores, { id }, options)).toSorted((a, b) => b.createdAtMs - a.createdAtMs);
  const ranked = roles.flatMap((role) => keys.filter((key) => key.role === role).map((key) => ({ ...key, role })));
  const main = ranked.findLast((key) => apiKeys.statusOf(key) === 'active') ?? ranked.at(-1);
  const address = addressIn(main?.creatorId);
  if (main === undefined || address === undefined) return;
  const { name, role, ownerId = main.creatorId, lastUsedAtMs = 0 } = main;
  const user = {
    ...users.newInvited(id, address, name, role),
    creatorId: addressIn(ownerId) === undefined ? undefined : ownerId,
    createdAtMs: Math.min(...keys.map(({ createdAtMs }) => createdAtMs)),
    lastSignInAtMs: lastUsedAtMs,
  };
  await users.add(user, options);
}

/** Returns false if the suspensions could not be stored yet. `newCall` returns the deadline of each step. */
export async function migrateKeys(stores: DetachStores, newCall: () => WriteOptions): Promise<boolean> {
  const { users, apiKeys } = stores;
  const keys = (await apiKeys.listService(newCall())).filter(isUnrevoked);
  for (const key of keys) await bindKey(stores, key, newCall());
  for (const key of keys.filter(({ isApplication }) => isApplication === true))
    if (await isOwnerIdOfPerson(stores, key.creatorId, newCall())) await detachKey(stores, key, newCall());
  await users.signInOptions.publish(newCall());
  const people = (await users.allWithTombstones(newCall())).filter(isLive);
  const hasProviderAdmin = people.some((user) => !user.invited && isEnabled(user) && users.roleOf(user) === 'admin');
  if (hasProviderAdmin) await users.dismissStandIns(newCall());
  if (!(await users.signInOptions.areShared(newCall()))) return false;
  for (const { id } of people.filter((user) => users.withKeyLapse(user) !== user))
    await users.modify(id, newCall(), (user = userNotFound(id)) => users.withKeyLapse(user));
  for (const { id, invited, isDeactivated } of people)
    if (invited && isDeactivated && invited.issuer === undefined)
      await users.linkGuest(id, invited.externalId, newCall());
  // These people are suspended by the options so far, so other options would give them their access back.
  // Only an administrator can end an invited person's suspension, so one must remain.
  const isOff = (user: StoredUser): boolean =>
    user.invited
      ? !users.allowsInvitations && (hasProviderAdmin || user.invited.role !== 'admin')
      : users.isProviderGone(user);
  for (const { id, suspendedAtMs } of people.filter(isOff))
    if (suspendedAtMs === undefined) await users.suspend(id, newCall(), isOff);
  return true;
}

/** Publishes this node's options, and runs the migration on the leader of the first shard until it has stored the suspensions. */
export class KeyMigration {
  readonly #tools: ServiceDependencies & JobTools & DetachStores;
  readonly #jobs: JobScheduler;
  /** The monotonic time of the next attempt. */
  #nextMs = -Infinity;
  #hasRun = false;

  constructor(tools: ServiceDependencies & JobTools & DetachStores) {
    this.#tools = tools;
    this.#jobs = new JobScheduler(tools);
    this.#jobs.repeat('keyMigration', async () => this.round(), roundIntervalMs);
  }

  stop(): void {
    this.#jobs.stop();
  }

  async round(): Promise<void> {
    const { shards, clock, users, onRound } = this.#tools;
    const map = shards.map();
    if (map === undefined || this.#jobs.isStopped || clock.monotonicMs() < this.#nextMs) return;
    if (this.#hasRun && !hasPeopleLevel(this.#tools)) return;
    const newCall = (): WriteOptions => callWithin(clock, timeoutMs);
    await users.signInOptions.publish(newCall());
    const isLeader = (await ledShards(this.#tools)).some((id) => id === map.shards[0]?.id);
    if (!isLeader || (this.#hasRun && !(await users.signInOptions.areShared(newCall())))) {
      this.#nextMs = clock.monotonicMs() + waitIntervalMs;
      return;
    }
    const isComplete = await migrateKeys(this.#tools, newCall);
    this.#hasRun = true;
    if (!isComplete) return;
    // A stopped scheduler no longer reports its round, so an earlier failure would remain a health problem.
    onRound?.('keyMigration', undefined);
    this.stop();
  }
}
