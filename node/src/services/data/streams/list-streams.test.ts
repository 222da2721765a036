// SPDX-License-Identifier: Apache-2.0
import { expect, test, vi } from 'vitest';
import { fakeDependencies, FakeShards } from '../../testing/fake-shards.ts';
import { listAllStreams } from './list-streams.ts';

test('a prefix or cursor that is longer than any name is not copied to every shard', async () => {
  const shards = new FakeShards();
  const read = vi.spyOn(shards, 'read');
  const dependencies = fakeDependencies(shards);
  const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
  const long = 'x'.repeat(100_000);
  expect(await listAllStreams(dependencies, { prefix: long }, options)).toEqual({ names: [], cursor: undefined });
  const prefix = long.slice(0, 1024);
  await listAllStreams(dependencies, { prefix, cursor: long }, options);
  expect(read.mock.calls.map(([, operations]) => operations)).toMatchObject([[{ prefix, after: `${prefix}x` }]]);
});
