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
  const guard = new DiskSpaceGuard({
    nodeId: 'a',
    clock: { nowMs: () => nowMs, monotonicMs: () => nowMs },
    map: () => map,
    diskShortage: () => 'rows',
    diskFreeBytes: () => undefined,
    config: { ring: { downAfterMs } },
    ring: { isSilent: () => false },
  });
  expect(guard.of(1)).toBe('streams');
  guard.onHeartbeat('b', 'rows');
  expect(guard.of(1)).toBe('rows');
  nowMs += 100 * downAfterMs;
  expect(guard.of(1)).toBe('rows');
  guard.onHeartbeat('b', 'rows');
  nowMs += downAfterMs;
  guard.onContact('b');
  expect(guard.of(1)).toBe('rows');
  nowMs++;
  guard.onContact('b');
  expect(guard.of(1)).toBe('streams');
  expect(guard.wasFull('b'), 'the node still counts as full for replica placement').toBe(true);
  nowMs += 600_000;
  expect(guard.wasFull('b'), 'the node no longer counts as full after ten minutes').toBe(false);
});
