// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { expect, test } from 'vitest';
import { waitingGenerationsMax } from '../../../core/lifecycle/when-to-seal.ts';
import { newKvService } from '../../data/kv/kv.ts';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { availabilityOf, fullShardFinder } from './availability.ts';
import { newChunkService } from './chunks.ts';
import { newAdminService } from './nodes.ts';

/** Builds a Raft group with one replica per letter. The letter names the node, and a capital letter marks a learner. */
function group(nodes: string) {
  return nodes.split('').map((name, id) => {
    const nodeId = name.toLowerCase();
    return { id, nodeId, role: name === nodeId ? ('voter' as const) : ('learner' as const) };
  });
}

test.each([
  ['all nodes are reachable', 'abc', ['abc'], '', 'a', 'available available 1'],
  ['one of five replicas is unreachable', 'abcde', ['abcde'], 'e', 'a', 'available available 1'],
  ['the meta group has fewer replicas than the shard', 'abc', ['abcde'], '', 'a', 'available available 1'],
  ['one of three replicas is unreachable', 'abc', ['abc'], 'c', 'c', 'available available 0'],
  ['only one voter and a learner are reachable', 'abc', ['abcD'], 'bc', '', 'unavailable stale 0'],
  ['the local leader has lost its quorum but has not stepped down', 'abc', ['abc'], 'bc', 'a', 'unavailable stale 0'],
  ['a remote leader is reachable but its followers are not', 'bcd', ['bcd'], 'cd', 'b', 'available available 0'],
  ['one of two shards has lost its quorum', 'abc', ['abc', 'cde'], 'de', '', 'partial stale 0'],
])('reports the availability of a cluster when %s', (_, meta, shards, unreachable, leader, expected) => {
  const status = {
    nodeId: 'a',
    map: { meta: group(meta), shards: shards.map((nodes, i) => ({ id: i + 1, replicas: group(nodes) })) },
    unreachable: unreachable.split(''),
    leaders: leader === '' ? [] : [{ shard: 1, nodeId: leader }],
  };
  const { changes, redirects, failuresTolerated } = availabilityOf({ ...status, servesStale: true });
  expect(`${changes} ${redirects} ${failuresTolerated}`).toBe(expected);
  expect(availabilityOf(status).redirects).toBe(changes);
});

test('a full shard makes changes unavailable, but not redirects', () => {
  const map = { meta: group('a'), shards: [1, 2].map((id) => ({ id, replicas: group('a') })) };
  const status = { nodeId: 'a', map, leaders: [] };
  expect(availabilityOf(status, [1])).toMatchObject({ changes: 'partial', redirects: 'available', fullShards: 1 });
  expect(availabilityOf(status, [1, 2])).toMatchObject({ changes: 'unavailable', redirects: 'available' });
});

test('a superseded cluster has no changes, but redirects', () => {
  const status = { nodeId: 'a', map: { meta: group('a'), shards: [{ id: 1, replicas: group('a') }] }, leaders: [] };
  const availability = (reason: 'Superseded' | 'HistoryDiverged') =>
    availabilityOf(status, [], [{ reason, message: '' }]);
  expect(availability('Superseded')).toMatchObject({
    changes: 'unavailable',
    redirects: 'available',
    superseded: true,
  });
  expect(availability('HistoryDiverged')).toMatchObject({ changes: 'available', superseded: undefined });
});

test('a shard is full if its disks are, or if its upload backlog exceeds the limit', async () => {
  const options = { deadlineMs: Infinity };
  const shards = new FakeShards(['m']);
  const kv = newKvService(fakeDependencies(shards));
  const chunks = newChunkService(shards, { published: async () => [] });
  for (let i = 0; i < waitingGenerationsMax; i++) {
    await kv.put({ key: utf8('a'), value: utf8(`${i}`) }, options);
    await chunks.upload(1, options);
  }
  const status = await newAdminService(fakeDependencies(shards)).status(options);
  const find = fullShardFinder(fakeDependencies(shards));
  expect(await find({ ...status, maxHotBytes: 2 ** 20 })).toEqual([]);
  expect(await find({ ...status, maxHotBytes: 1 })).toEqual([1]);
  expect(await find({ ...status, fullDiskShards: [2] })).toEqual([2]);
});
