// SPDX-License-Identifier: Apache-2.0
// Mutants of the reads that watches perform. A simulated watcher must detect each bug when it receives a bookmark.
import type { ReadResult } from '../../src/core/statemachine/reads/base/reads.ts';
import type { Shards } from '../../src/ports/shards.ts';
import type { Mutant } from '../run/mutant.ts';
import type { Profile } from '../run/profile.ts';

type Read = Shards['read'];

function withRead(shards: Shards, read: Read): Shards {
  return {
    map: () => shards.map(),
    write: async (...call) => shards.write(...call),
    read,
    resolve: async (...call) => shards.resolve(...call),
    admin: async (...call) => shards.admin(...call),
    localChanges: (...call) => shards.localChanges(...call),
  };
}

/**
 * Reads the list of changes before it reads the rows. It therefore misses any change that is made between the two
 * reads.
 */
function changesFirst(shards: Shards): Shards {
  return withRead(shards, async (shard, operations, options) => {
    const last = operations.at(-1);
    if (last?.type !== 'changes' || operations.length === 1) return shards.read(shard, operations, options);
    const changes = await shards.read(shard, [last], options);
    return [...(await shards.read(shard, operations.slice(0, -1), options)), ...changes];
  });
}

/** If a list of changed links and keys has several entries, omits one of those entries. */
function forgetsOne(shards: Shards): Shards {
  const shortened = (result: ReadResult): ReadResult =>
    result.kind === 'changes' && (result.points?.length ?? 0) > 1
      ? { ...result, points: result.points?.slice(1) }
      : result;
  return withRead(shards, async (...call) => (await shards.read(...call)).map(shortened));
}

const watched = (profile: Profile): Profile => ({ ...profile, watchers: 4 });

export const watchMutants: readonly Mutant[] = [
  {
    name: 'a bookmark is sent without a second read',
    likelySeed: 4,
    knownFrom: 'invariant W-I1: rows that changed during a read are sent before the bookmark',
    breaks: 'watches',
    mutation: { watchedShards: changesFirst, profile: watched },
  },
  {
    name: 'a change is reported before its rows are in the store',
    likelySeed: 2,
    knownFrom:
      'invariant W-I1: after a change notification, a watch reads rows that are at least as recent as the notification',
    breaks: 'watches',
    source: [
      {
        file: 'engine/storage/replica-changes.ts',
        from: 'const { appliedIndex, revision, generations } = decodeShardState(row);',
        to: `
          const { appliedIndex: stored, revision, generations } = decodeShardState(row);
          const ahead = appliedCommands(this.#reader, { shard, replicaId }, stored + 1, stored + 1);
          const appliedIndex = stored + (ahead?.commands.length ?? 0);`,
      },
    ],
    mutation: { profile: watched },
  },
  {
    name: 'a watch forgets one of several changes',
    knownFrom: 'invariant W-I1: a watch reports every link or key that has changed',
    breaks: 'watches',
    mutation: { watchedShards: forgetsOne, profile: watched },
  },
];
