// SPDX-License-Identifier: Apache-2.0
// Turns creator IDs and actors into names. The names of users are fetched in batches, once per page load.
import { parseOwner } from '@shortlink/client/owner-names.gen.ts';
import { userPrefix } from '@shortlink/client/user-ids.gen.ts';
import { api } from './api.ts';
import { Store, useStore } from './store.ts';

const idsPerRequest = 100;
const retryMs = 5000;

/** Names by `user:ID`. */
export const userNames = new Store<ReadonlyMap<string, string>>(new Map());
/** The creator IDs that differ from `user:ID`, by `user:ID`. */
export const ownerIds = new Map<string, string>();
const requested = new Set<string>();
const queue: string[] = [];

/** Returns a function that names a person, a team or a free-text creator ID. The component updates as names arrive. */
export function useOwnerNames(): (creatorId: string) => string {
  const names = useStore(userNames);
  return (creatorId) => {
    const owner = parseOwner(creatorId);
    if (owner.kind === 'team') return `Team ${owner.name}`;
    if (owner.kind !== 'user') return creatorId;
    if (!requested.has(creatorId) && queue.push(creatorId) === 1) queueMicrotask(() => void fetchNames());
    requested.add(creatorId);
    const name = names.get(creatorId) ?? '…';
    return name === creatorId ? `Deleted person (${shortIdOf(creatorId)})` : name;
  };
}

/** Enough of `user:ID` to tell namesakes and deleted people apart. */
export function shortIdOf(creatorId: string): string {
  return creatorId.slice(userPrefix.length).slice(0, 8);
}

/** Replaces the IDs in a message of the node with names, or removes those that follow a name in parentheses. */
export function withNames(message: string, nameOf: (creatorId: string) => string): string {
  return message.replaceAll(/ \(user:[0-9a-f]{24}\)/g, '').replaceAll(/\buser:[0-9a-f]{24}\b/g, (id) => nameOf(id));
}

async function fetchNames(): Promise<void> {
  const batch = queue.slice(0, idsPerRequest);
  try {
    const { users } = await api.getUserNames({ id: batch.map((creatorId) => creatorId.slice(userPrefix.length)) });
    const names = new Map(userNames.value);
    // An unknown ID is a deleted user, or an application's own creator ID that has the same form.
    for (const creatorId of batch) names.set(creatorId, creatorId);
    for (const { id, name } of users) names.set(`${userPrefix}${id}`, name);
    for (const { id, creatorId } of users) if (creatorId !== undefined) ownerIds.set(`${userPrefix}${id}`, creatorId);
    queue.splice(0, batch.length);
    if (queue.length > 0) void fetchNames();
    userNames.set(names);
  } catch {
    // The screen's own queries report an outage or an expired session.
    setTimeout(() => void fetchNames(), retryMs);
  }
}
