// SPDX-License-Identifier: Apache-2.0
import { regionLevel } from '@shortlink/common/levels.ts';
import { expect, it, vi } from 'vitest';
import type { NodeDescription } from '../../core/cluster/cluster-map.ts';
import { admitNode } from './admit-node.ts';
import type { AdmissionParts } from './admit-node.ts';

it.each([
  { homes: undefined, own: 'us', joining: 'us', isAdmitted: false },
  { homes: ['us'], own: 'us', joining: 'us', isAdmitted: true },
  { homes: undefined, own: 'eu', joining: 'us', isAdmitted: true },
  { homes: undefined, own: undefined, joining: 'us', isAdmitted: true },
  { homes: undefined, own: undefined, joining: undefined, isAdmitted: true },
])('a node joins the first home only after a member has named it: %j', async ({ homes, own, joining, isAdmitted }) => {
  const map = { level: regionLevel, nodes: [{ id: 'a', name: 'a' }], regions: homes && { homes, readers: 2 } };
  const propose = vi.fn<() => Promise<unknown>>(async () => ({ ok: true }));
  const parts = { volume: { map, nodeId: 'a' }, driver: { propose }, config: { region: own } };
  const node = { id: 'b', name: 'b', region: joining } as NodeDescription;

  const response = await admitNode(node, regionLevel, parts as unknown as AdmissionParts);

  expect(response.kind).toBe(isAdmitted ? 'joined' : 'refused');
  expect(propose).toHaveBeenCalledTimes(isAdmitted ? 1 : 0);
});
