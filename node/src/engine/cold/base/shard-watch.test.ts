// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { expect, it, vi } from 'vitest';
import { chunkFormat } from '../../../core/lifecycle/testing/chunk-format.ts';
import { newRecordStore } from '../../../services/records/records.ts';
import { fakeDependencies, FakeShards } from '../../../services/testing/fake-shards.ts';
import { ShardWatch } from './shard-watch.ts';

const options = { deadlineMs: Infinity };

/** Watches 64 idle shards, of which the first `local` have a replica on this node. */
async function start(local: number) {
  const shards = new FakeShards(Array.from({ length: 63 }, (_, i) => `b${10 + i}`));
  const tools = fakeDependencies(shards);
  const watch = new ShardWatch(tools, 10_000);
  const applied = new Map(Array.from({ length: local }, (_, i) => [i + 1, 1]));
  const readsOfRound = async (): Promise<ShardId[]> => {
    shards.calls.length = 0;
    expect(await watch.refresh(applied)).toHaveLength(64 - shards.failures.size);
    return shards.calls.map(({ shard }) => shard);
  };
  const records = newRecordStore<Uint8Array>(tools, { kind: 'apiKey', encode: (one) => one, decode: (one) => one });
  const write = async (bytes: number) => records.put(`a${bytes}`, new Uint8Array(bytes), options);
  await readsOfRound();
  await readsOfRound();
  return { shards, watch, applied, readsOfRound, write };
}

it('reads a local replica only after it has applied an entry, and stays idle until a seal is near', async () => {
  const { watch, applied, readsOfRound, write } = await start(64);
  expect(await readsOfRound()).toEqual([]);
  applied.set(1, 1 + (await write(10)));
  expect([await readsOfRound(), watch.isIdle, await readsOfRound()]).toEqual([[1], true, []]);
  applied.set(1, 1 + (await write(3000)));
  expect([await readsOfRound(), watch.isIdle]).toEqual([[1], false]);
});

it('reads four idle remote shards per round in turn, and one with an upload in every round', async () => {
  const { shards, readsOfRound, write } = await start(0);
  await write(10);
  await shards.write(1, [{ type: 'seal', generation: 1, format: chunkFormat }], options);
  expect(await readsOfRound()).toEqual([1, 2, 3, 4]);
  expect(await readsOfRound()).toEqual([1, 5, 6, 7, 8]);
  expect(await readsOfRound()).toEqual([1, 9, 10, 11, 12]);
});

it('reads every shard after five seconds, and as soon as the cluster map changes', async () => {
  const { shards, readsOfRound } = await start(6);
  shards.nowMs += 5000;
  expect(await readsOfRound()).toHaveLength(64);
  expect(await readsOfRound()).toHaveLength(4);
  const map = defined(shards.map(), 'map');
  vi.spyOn(shards, 'map').mockReturnValue({ ...map, epoch: map.epoch + 1 });
  expect(await readsOfRound()).toHaveLength(64);
});

it('omits a shard that failed to respond, and reads it in every round until it does', async () => {
  const { shards, watch, readsOfRound } = await start(64);
  shards.failures.set(7, new ServiceError('unavailable', 'no replica'));
  watch.expire(7);
  expect([await readsOfRound(), await readsOfRound(), watch.isIdle]).toEqual([[7], [7], false]);
  shards.failures.clear();
  expect([await readsOfRound(), await readsOfRound(), watch.isIdle]).toEqual([[7], [], true]);
});
