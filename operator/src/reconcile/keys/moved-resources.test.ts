// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { startGrpc } from '../../../../node/src/servers/grpc/testing/grpc-fixture.ts';
import { secretText } from '../certificates/secret-states.ts';
import { restoredKey } from '../resources/testing/resource-rig.ts';
import { call, startKeyRig } from './testing/key-rig.ts';
import type { KeyRig } from './testing/key-rig.ts';

const sweepMs = 10 * 60_000;
const moved = { clusterRef: restoredKey };

let rig: KeyRig;
let restored: KeyRig['node'];
beforeEach(async () => {
  restored = await startGrpc();
  rig = await startKeyRig(restored);
  Object.defineProperty(restored.shards, 'nowMs', { get: () => rig.double.clock.nowMs() });
  await rig.apply();
  const restore = await rig.backUp(restored);
  await restore();
});
afterEach(async () => {
  await rig[Symbol.asyncDispose]();
  await restored.close();
});

async function startRestored(roles = ['viewer', 'member']): Promise<void> {
  const keyResources = { namespaces: [{ name: 'web', roles }] };
  await rig.kubectl.applyCluster({ keyResources }, { clusterID: 'two' }, restoredKey);
  await rig.settle();
}

/** Returns the roles of the valid keys in the first cluster and in the restored one. */
async function validRoles(): Promise<readonly string[][]> {
  const rolesIn = async ({ apiKeys }: KeyRig['node']) =>
    (await apiKeys.listService(call)).filter((key) => apiKeys.statusOf(key) === 'active').map(({ role }) => role);
  return [await rolesIn(rig.node), await rolesIn(restored)];
}

describe('with a cluster that is restored under another name', () => {
  it('a token is valid in both clusters before and after its resource moves, until it is deleted', async () => {
    const token = rig.token();
    await startRestored();
    expect(await validRoles()).toEqual([['member'], ['member']]);
    expect(await rig.apply(moved)).toMatchObject({ reason: 'Synced' });
    await rig.settle(sweepMs);
    expect([rig.token(), await validRoles()]).toEqual([token, [['member'], ['member']]]);
    expect(secretText(rig.secret(), 'SHORTLINK_API')).toBe('https://restored-api.platform.svc');
    await rig.apply({ ...moved, role: 'viewer' });
    expect(await validRoles()).toEqual([['viewer'], ['viewer']]);
    await rig.remove();
    expect(await validRoles()).toEqual([[], []]);
  });

  it('a rotation revokes the key in both clusters', async () => {
    await startRestored();
    await rig.apply({ rotation: { counter: 1, overlap: '0s' } });
    expect(await validRoles()).toEqual([['member'], []]);
  });

  it('an outdated key is revoked, and a key that the backup lacks keeps its overlap after the move', async () => {
    await rig.apply({ rotation: { counter: 1, overlap: '0s' } });
    await rig.apply({ rotation: { counter: 2, overlap: '0s' } });
    const rotation = { counter: 2, overlap: '5m' };
    await rig.apply({ rotation });
    await startRestored();
    expect(await validRoles()).toEqual([['member'], []]);
    await rig.apply({ ...moved, rotation });
    expect(await validRoles()).toEqual([['member'], ['member']]);
    await rig.settle(sweepMs);
    expect(await validRoles()).toEqual([[], ['member']]);
  });

  it('a key never has a role that its cluster does not allow', async () => {
    await startRestored(['member']);
    await rig.apply({ role: 'viewer' });
    expect(await validRoles()).toEqual([['viewer'], ['member']]);
    await startRestored(['editor']);
    expect(await validRoles()).toEqual([['viewer'], []]);
  });

  it('a link that moves is enabled in both clusters', async () => {
    await rig.kubectl.apply('docs');
    await startRestored();
    await rig.kubectl.apply('docs', moved);
    await rig.settle(sweepMs);
    for (const { links } of [rig.node, restored])
      expect(await links.get('docs', call)).toMatchObject({ disabled: false });
  });
});
