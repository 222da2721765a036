// SPDX-License-Identifier: Apache-2.0
import { expect, it, vi } from 'vitest';
import { FakeDisk, FakePlatter } from '../../../../sim/disk/disk.ts';
import { MemoryChunkFiles } from '../../../../sim/disk/memory-chunk-files.ts';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { SimObjectStore } from '../../../../sim/object-store/sim-object-store.ts';
import { codec } from '../../../core/chunk/testing/chunks.ts';
import { encodeChunkRecord } from '../../../core/lifecycle/records-codec.ts';
import { namespaces, objectKey, shardStateKey } from '../../../core/statemachine/rows/keys.ts';
import { encodeShardState, initialShardState } from '../../../core/statemachine/state/shard-state.ts';
import { chunkObject } from '../../../core/statemachine/testing/lifecycle.ts';
import { ObjectMissingError } from '../object-store/object-source.ts';
import { ChunkLibrary } from './chunk-library.ts';
import { ColdService } from './cold-service.ts';

const scope = { shard: 1, slot: 1 };
const firstKey = Uint8Array.of(namespaces.link, 1);

/** Looks up a row in a chunk whose read fails with `error`. The query's timeout passes once it has reported a bug. */
async function queryFailingWith(failure: Error) {
  const reader = new FakeDisk(new FakePlatter());
  const object = { ...chunkObject('a'), firstKey, lastKey: firstKey };
  const chunk = { object, firstGeneration: 1, lastGeneration: 1, level: 0, addedVersion: 1, holders: [] };
  const batch = reader.batch();
  batch.put('state', shardStateKey(scope), encodeShardState({ ...initialShardState(), chunkSetVersion: 1 }));
  batch.put('state', objectKey(namespaces.chunk, scope, 'a'), encodeChunkRecord(chunk));
  reader.write(batch, { sync: true });
  const timeout = Promise.withResolvers<void>();
  const after = (_delayMs: number, run: () => void) => {
    void timeout.promise.then(run);
    return () => {};
  };
  const onMissing = vi.fn<(message: string) => void>();
  const onFatal = vi.fn<(error: unknown) => void>(() => timeout.resolve());
  const clock = { nowMs: () => 0, monotonicMs: () => 0 };
  const library = new ChunkLibrary({
    files: new MemoryChunkFiles(),
    peers: { read: async () => undefined },
    self: 'self',
    objects: new SimObjectStore({ bucket: new MemoryBucket(), clock, timers: { after } }),
    codec,
    clock,
    tailCacheBytes: 0,
    blockCacheBytes: 0,
    onRead: () => {},
    onCorruptCopy: () => {},
  });
  vi.spyOn(library, 'with').mockRejectedValue(failure);
  const cold = new ColdService({ reader, library, clock, timers: { after }, onMissing, onFatal });
  const needs = [{ kind: 'row', namespace: namespaces.link, suffix: firstKey.subarray(1) }] as const;
  return { response: await cold.query({ ...scope, version: 1, needs }, 1000), onMissing, onFatal };
}

it('reports a missing chunk, and keeps running', async () => {
  const { response, onMissing, onFatal } = await queryFailingWith(new ObjectMissingError('a'));
  expect(response).toEqual({ kind: 'unavailable', message: expect.stringContaining('no copy of it can be read') });
  expect(onMissing).toHaveBeenCalledOnce();
  expect(onFatal).not.toHaveBeenCalled();
});

it('treats an unexpected error as a bug, not as a missing chunk', async () => {
  const bug = new TypeError('a bug');
  const { onMissing, onFatal } = await queryFailingWith(bug);
  expect(onFatal).toHaveBeenCalledExactlyOnceWith(bug);
  expect(onMissing).not.toHaveBeenCalled();
});
