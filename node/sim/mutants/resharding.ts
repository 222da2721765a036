// SPDX-License-Identifier: Apache-2.0
// Each of these mutants breaks one rule of splits and merges (docs/spec/splits.md).
import { defined } from '@shortlink/common/assert.ts';
import type { MergePolicy } from '../../src/core/lifecycle/choose-merge.ts';
import { dividedChunks } from '../run/chunk-profile.ts';
import type { Mutant, Mutation } from '../run/mutant.ts';
import { busyShard, popularLinks, quietChunks } from './base/profiles.ts';

const housekeeping = 'engine/machines/shard-housekeeping.ts';
const filler = 'engine/resharding/filler.ts';
const splitting = { profile: busyShard([], { hasSplits: true, compactEntries: 200 }) };
const dividing = (policy?: MergePolicy): Mutation => ({
  profile(profile) {
    const quiet = quietChunks({ hasSplits: true, compactEntries: 200, thinkMs: 200, hasLinkOwners: true })(profile);
    const { settings, ...chunks } = dividedChunks(defined(quiet.chunks, 'chunks'));
    const merges = { ...settings.merges, policy: policy ?? settings.merges.policy };
    return {
      ...quiet,
      chunks: { ...chunks, maxHotBytes: 2 ** 30, settings: { ...settings, merges, bytesPerSecond: 1e6 } },
    };
  },
});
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
    source: [{ file: housekeeping, from: 'one !== undefined && isAbandoned(one)', to: 'one !== undefined' }],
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
    likelySeed: 7,
    knownFrom: 'invariant SP-I3, and cockroach#89886: follower reads across a split',
    breaks: 'linearizability',
    source: [{ file: 'engine/machines/shard-machine.ts', from: 'return closesShard(data);', to: 'return false;' }],
    mutation: { profile: popularLinks({ hasSplits: true, compactEntries: 200, faultEveryUs: 4_000_000 }) },
  },
  {
    name: 'the map of a completed split is published before the target shards have checkpoints',
    likelySeed: 4,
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
  {
    name: 'a division ends after its first pass',
    knownFrom: 'invariant SP-I7: every row is either in a divided chunk or hot until the switch',
    ...lostRows,
    source: [
      {
        file: 'engine/resharding/chunk-division.ts',
        from: 'if (pin.holdsHotRows && rest.length === 0) {',
        to: 'if (previous !== undefined || (pin.holdsHotRows && rest.length === 0)) {',
      },
    ],
    mutation: dividing(),
  },
  {
    name: 'a division does not copy hot tombstones',
    likelySeed: 4,
    knownFrom: 'a row that was deleted in the hot tier must stay hidden in the adopted chunks',
    ...lostRows,
    source: [
      {
        file: filler,
        from: '? owned.map(withoutTombstone)',
        to: '? owned.map(withoutTombstone).filter(({ value }) => value !== undefined)',
      },
    ],
    mutation: dividing(),
  },
  {
    name: 'a later pass of a division drops tombstones',
    likelySeed: 9,
    knownFrom: 'invariant CL-I12: the chunks of an earlier pass may still hold the key',
    ...lostRows,
    source: [
      {
        file: 'engine/cold/merge/slice-sources.ts',
        from: '    chunks,\n    inputs,',
        to: '    chunks: inputs,\n    inputs,',
      },
    ],
    mutation: dividing(),
  },
  {
    name: 'the search for purged links skips adopted and merged chunks',
    knownFrom: 'a link that is purged during a split is still in the chunks that the target adopts',
    breaks: 'erasure',
    source: [
      {
        file: 'engine/links/find-purged-links.ts',
        from: 'return marks.filter(',
        to: 'return level > 0 ? [] : marks.filter(',
      },
      {
        file: 'engine/links/find-purged-links.ts',
        from: '{ erasedRevision = 0 }',
        to: '{ erasedRevision = 0, level }',
      },
    ],
    // Ordinary merges would erase the link too.
    mutation: dividing({ maxCandidates: 100, targetBytes: 20_000 }),
  },
];
