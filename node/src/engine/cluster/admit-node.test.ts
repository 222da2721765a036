// SPDX-License-Identifier: Apache-2.0
import { minimumLevel } from '@shortlink/common/levels.ts';
import { expect, it, vi } from 'vitest';
import { formed, mapOf, nodeInfo } from '../../core/cluster/testing/maps.ts';
import { admitNode } from './admit-node.ts';
import type { AdmissionDeps } from './admit-node.ts';

it.each([
  { homes: undefined, own: 'us', joining: 'us', isAdmitted: false },
  { homes: ['us'], own: 'us', joining: 'us', isAdmitted: true },
  { homes: undefined, own: 'eu', joining: 'us', isAdmitted: true },
  { homes: undefined, own: undefined, joining: 'us', isAdmitted: true },
  { homes: undefined, own: undefined, joining: undefined, isAdmitted: true },
])(
  'a member rejects a joining node from its own region until that region is in the cluster map: %j',
  async ({ homes, own, joining, isAdmitted }) => {
    const founded = mapOf(formed({ nodes: 1, shards: 1 }));
    const map = { ...founded, level: minimumLevel, ...(homes && { regions: { homes, readers: 2 } }) };
    const propose = vi.fn<AdmissionDeps['driver']['propose']>(async () => ({ ok: true, epoch: 1 }));
    const peers = { isConnected: () => true };
    const parts = { volume: { map, nodeId: 'n0' }, peers, driver: { propose }, config: { region: own } };
    const node = { ...nodeInfo('b'), ...(joining && { region: joining }) };

    const response = await admitNode(node, minimumLevel, parts);

    expect(response.kind).toBe(isAdmitted ? 'joined' : 'refused');
    expect(propose).toHaveBeenCalledTimes(isAdmitted ? 1 : 0);
  },
);
