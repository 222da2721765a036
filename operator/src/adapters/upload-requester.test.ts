// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { Metadata } from '@grpc/grpc-js';
import { UploadResponseSchema } from '@shortlink/proto/admin.ts';
import { expect, it } from 'vitest';
import { UploadRequester } from './upload-requester.ts';

const error = { kind: 'unavailable', code: 14, message: 'no leader' };
const options = { metadata: new Metadata(), deadline: 0 };

function newRig(shards: readonly number[]) {
  const clock = { nowMs: 0 };
  const failing = new Set(shards);
  const requests: (number | 'all')[] = [];
  const upload = async ({ shardId }: { readonly shardId?: number | undefined }) => {
    requests.push(shardId ?? 'all');
    if (shardId !== undefined && failing.has(shardId)) throw new Error('still no leader');
    const all = shardId === undefined ? [1, 2, 3, 4, 5, 6] : [shardId];
    const results = all.map((shard) => ({ shardId: shard, ...(failing.has(shard) ? { error } : {}) }));
    return create(UploadResponseSchema, { results });
  };
  const requester = new UploadRequester(() => clock.nowMs);
  return { clock, failing, requests, requestUpload: async () => requester.request({ upload }, options) };
}

it('retries the upload only for the shards that failed', async () => {
  const rig = newRig([2, 4]);
  await expect(rig.requestUpload()).rejects.toThrow('failed for 2 shards: shard 2: no leader; shard 4: no leader');
  rig.failing.delete(2);
  await expect(rig.requestUpload()).rejects.toThrow('failed for 1 shard: shard 4: still no leader');
  rig.failing.delete(4);
  await rig.requestUpload();
  expect(rig.requests).toEqual(['all', 2, 4, 4]);
  await rig.requestUpload();
  expect(rig.requests.at(-1)).toBe('all');
});

it('requests an upload from all shards again after a minute', async () => {
  const rig = newRig([2]);
  await expect(rig.requestUpload()).rejects.toThrow('shard 2');
  rig.clock.nowMs = 59_999;
  await expect(rig.requestUpload()).rejects.toThrow('shard 2');
  rig.clock.nowMs = 60_000;
  await expect(rig.requestUpload()).rejects.toThrow('shard 2');
  expect(rig.requests).toEqual(['all', 2, 'all']);
});

it('names only the first three failed shards in the error', async () => {
  const rig = newRig([1, 2, 3, 4, 5]);
  await expect(rig.requestUpload()).rejects.toThrow(
    /shard 1: no leader; shard 2: no leader; shard 3: no leader; and 2 more$/,
  );
});
