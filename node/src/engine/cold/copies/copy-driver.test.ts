// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it, vi } from 'vitest';
import { changedFiles } from '../../../../sim/mutants/changed-store.ts';
import { chunkFormat } from '../../../core/lifecycle/testing/chunk-format.ts';
import type { GenerationRecord } from '../../../core/lifecycle/types.ts';
import { chunkObject } from '../../../core/statemachine/testing/lifecycle.ts';
import { RoleReader } from '../base/node-role.ts';
import { ShardWatch } from '../base/shard-watch.ts';
import { ChunkCluster } from '../testing/chunk-cluster.ts';
import { CopyDriver } from './copy-driver.ts';

it('first copies a chunk that a generation needs in order to retire, even if other chunks were queued earlier', async () => {
  const cluster = await ChunkCluster.start({ nodes: 1 });
  const { context, files } = defined(cluster.nodes[0], 'node');
  const role = defined(await new RoleReader(context, 1).read(), 'role');
  const shard = defined((await new ShardWatch(context.shards).refresh())[0], 'shard');
  const begun: string[] = [];
  const gate = Promise.withResolvers<never>();
  const create = async (name: string) => {
    begun.push(name);
    return gate.promise;
  };
  const driver = new CopyDriver({ ...context, files: changedFiles(files, { create }) });
  const chunk = { firstGeneration: 1, lastGeneration: 1, level: 0, addedVersion: 1, holders: [] };
  const chunks = ['a', 'b', 'c'].map((name) => ({ ...chunk, object: chunkObject(name) }));
  const fresh: GenerationRecord = {
    id: 2,
    sealedIndex: 1,
    sealedTerm: 1,
    sealedAtMs: 1,
    format: chunkFormat,
    votes: [],
    object: chunkObject('fresh'),
    readback: undefined,
    placement: role.placement,
    holders: [],
  };

  for (const generations of [[], [fresh]])
    await driver.round([{ ...shard, records: { chunks, generations, garbage: [] } }], role);
  gate.reject(new Error('enough'));
  await vi.waitFor(() => expect(begun).toEqual(['a', 'fresh', 'b', 'c']));
});
