// SPDX-License-Identifier: Apache-2.0
// Each of these mutants breaks one rule of splits and merges (docs/spec/splits.md).
import type { Mutant } from '../run/mutant.ts';
import { busyShard, popularLinks, quietChunks } from './base/profiles.ts';

const housekeeping = 'engine/machines/shard-housekeeping.ts';
const filler = 'engine/resharding/filler.ts';
const splitting = { profile: busyShard([], { hasSplits: true, compactEntries: 200 }) };
const lostRows = {
  breaks: 'linearizability',
  alsoAccepts: ['durability', 'batches', 'revisions', 'unique codes'],
} as const;

export const reshardingMutants: readonly Mutant[] = [
  {
    name: 'a target shard accepts a delayed inherit command',
    knownFrom: 'invariant SP-I2: a delayed command that copies rows has no effect',
    ...lostRows,
    source: [
      {
        file: 'core/statemachine/commands/resharding/inherit.ts',
        from: "if (fill === undefined) return { kind: 'moved' };",
        to: "if (fill === undefined) { for (const row of rows) inheritRow(context, row); return { kind: 'moved' }; }",
      },
    ],
    mutation: splitting,
  },
  {
    name: 'a target shard opens before the split is complete',
    knownFrom: 'invariant SP-I1: a target shard opens only after the meta group has recorded the split as complete',
    breaks: 'one owner',
    source: [
      { file: housekeeping, from: 'map?.shards.some(', to: 'map?.shards.concat(map.succession?.into ?? []).some(' },
    ],
    mutation: splitting,
  },
  {
    name: 'a closed shard reopens before the split is abandoned',
    knownFrom: 'invariant SP-I1: a source shard reopens only after the meta group has recorded the split as abandoned',
    breaks: 'one owner',
    source: [{ file: housekeeping, from: 'return isAbandoned ?', to: 'return closure !== undefined ?' }],
    mutation: splitting,
  },
  {
    name: 'a split does not copy the tombstones of codes',
    knownFrom: 'a deleted code must never be given to another link',
    ...lostRows,
    source: [
      {
        file: filler,
        from: 'const { namespace, value } = row;',
        to: 'const { namespace, value } = row; if (namespace === namespaces.link && ((value?.[1] ?? 0) & 1) === 1) return { ...row, value: undefined };',
      },
    ],
    mutation: splitting,
  },
  {
    name: 'a split does not copy changes behind the scan',
    knownFrom: 'vitess#6951: traffic was switched before the copy had caught up',
    ...lostRows,
    source: [{ file: filler, from: 'this.#copyChanges(wanted,', to: 'this.#copyChanges([],' }],
    mutation: splitting,
  },
  {
    name: 'read leases outlive the close of their shard',
    knownFrom: 'invariant SP-I3, and cockroach#89886: follower reads across a split',
    breaks: 'linearizability',
    source: [{ file: 'engine/machines/shard-machine.ts', from: 'return closesShard(data);', to: 'return false;' }],
    mutation: { profile: popularLinks({ hasSplits: true, compactEntries: 200, faultEveryUs: 4_000_000 }) },
  },
  {
    name: 'the map of a completed split is published before the target shards have checkpoints',
    knownFrom: 'invariant SP-I5: a rebuild must not find empty shards',
    breaks: 'durability',
    alsoAccepts: ['linearizability', 'batches', 'rebuild'],
    source: [
      {
        file: 'engine/recovery/backup/cluster-manifests.ts',
        from: '!(await this.#areTargetShardsStored(map))',
        to: 'false',
      },
    ],
    mutation: { profile: quietChunks({ hasSplits: true, isRebuilt: true, compactEntries: 200 }) },
  },
];
