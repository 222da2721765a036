// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { emptyBytes } from '@shortlink/common/bytes.ts';
import { expect, it, vi } from 'vitest';
import { changedFiles } from '../../../../sim/mutants/changed-store.ts';
import { sumOf } from '../../../core/lifecycle/row-balance.ts';
import { chunkFormat } from '../../../core/lifecycle/testing/chunk-format.ts';
import type { GenerationRecord } from '../../../core/lifecycle/types.ts';
import { chunkObject } from '../../../core/statemachine/testing/lifecycle.ts';
import { RoleReader } from '../base/node-role.ts';
import type { NodeRole } from '../base/node-role.ts';
import { ShardWatch } from '../base/shard-watch.ts';
import type { WatchedShard } from '../base/shard-watch.ts';
import { ChunkCluster } from '../testing/chunk-cluster.ts';
import { CopyDriver } from './copy-driver.ts';
import { UnreadableChunks } from './unreadable-chunks.ts';

const chunk = { firstGeneration: 1, lastGeneration: 1, level: 0, addedVersion: 1, holders: [] };
const chunks = ['a', 'b', 'c'].map((name) => ({ ...chunk, object: chunkObject(name) }));

/** Queues the downloads of `chunks`, then those of the changed shard, and checks the order in which they begin. */
async function expectOrder(order: readonly string[], change: (shard: WatchedShard, role: NodeRole) => WatchedShard) {
  const cluster = await ChunkCluster.start({ nodes: 1 });
  const { context, files } = defined(cluster.nodes[0], 'node');
  const role = defined(await new RoleReader(context, 1).read(), 'role');
  const watched = defined((await new ShardWatch(context).refresh())[0], 'shard');
  const shard = { ...watched, records: { chunks, generations: [], garbage: [] } };
  const begun: string[] = [];
  const gate = Promise.withResolvers<never>();
  const create = async (name: string) => {
    begun.push(name);
    return gate.promise;
  };
  const driver = new CopyDriver({ ...context, files: changedFiles(files, { create }) }, new UnreadableChunks(context));

  for (const one of [shard, change(shard, role)]) await driver.round([one], role);
  gate.reject(new Error('enough'));
  await vi.waitFor(() => expect(begun).toEqual(order));
}

it('first copies a chunk that a generation needs in order to retire, even if other chunks were queued earlier', async () => {
  await expectOrder(['a', 'fresh', 'b', 'c'], (shard, { placement }) => {
    const fresh: GenerationRecord = {
      id: 2,
      sealedIndex: 1,
      sealedTerm: 1,
      sealedAtMs: 1,
      format: chunkFormat,
      votes: [],
      object: chunkObject('fresh'),
      readback: undefined,
      placement,
      holders: [],
    };
    return { ...shard, records: { ...shard.records, generations: [fresh] } };
  });
});

it("first copies the outputs of a split's slice, because the split is abandoned if it waits too long", async () => {
  const pass = { firstGeneration: 1, lastGeneration: 1, sourceVersion: 1, headsAsOfMs: 0 };
  const division = { pass, place: emptyBytes, sliceEnd: undefined, taken: sumOf([]) };
  const result = { outputs: [{ object: chunkObject('slice'), holders: [] }], dropped: sumOf([]), mergedAtMs: 0 };
  await expectOrder(['a', 'slice', 'b', 'c'], ({ shard, view, records }, { self }) => {
    const merge = { id: 1, term: 1, startedAtMs: 0, headsAsOfMs: 0, node: self, inputs: [], result };
    return { shard, view: { ...view, division }, records: { ...records, merge } };
  });
});
