// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { applyMetaCommand } from '../../core/cluster/apply-meta.ts';
import { emptyMetaState } from '../../core/cluster/meta-state.ts';
import { DiskSpaceGuard } from './disk-space-guard.ts';

const downAfterMs = 1000;

it('if a node crashes with a full disk, its disk counts as full until the node is back and has free space', () => {
  const node = (id: string) => {
    const addresses = { peer: id, redirect: id, api: id, grpc: id };
    return { id, name: id, zone: '', weight: 100, addresses };
  };
  const policy = { shardReplicas: 3, reuseDeadCodes: false };
  const record = { clusterId: 'x', founders: ['a', 'b', 'c'].map(node), initialShards: 1, policy };
  const { map } = applyMetaCommand(emptyMetaState, { type: 'initialize', record }).state;
  let nowMs = 0;
  const room = new DiskSpaceGuard({
    nodeId: 'a',
    clock: { nowMs: () => nowMs, monotonicMs: () => nowMs },
    map: () => map,
    diskShortage: () => 'rows',
    diskFreeBytes: () => undefined,
    config: { ring: { downAfterMs } },
    ring: { isSilent: () => false },
  });
  expect(room.of(1)).toBe('streams');
  room.onHeartbeat('b', 'rows');
  expect(room.of(1)).toBe('rows');
  nowMs += 100 * downAfterMs;
  expect(room.of(1)).toBe('rows');
  room.onHeartbeat('b', 'rows');
  nowMs += downAfterMs;
  room.onContact('b');
  expect(room.of(1)).toBe('rows');
  nowMs++;
  room.onContact('b');
  expect(room.of(1)).toBe('streams');
  expect(room.wasFull('b'), 'the node still counts as full for replica placement').toBe(true);
  nowMs += 600_000;
  expect(room.wasFull('b'), 'the node no longer counts as full after ten minutes').toBe(false);
});
