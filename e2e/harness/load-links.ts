// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { createLink } from './links-api.ts';
import type { TestCluster } from './test-cluster.ts';

/** Creates links with the codes `PREFIX0`, `PREFIX1` and so on, with one client per node. */
export async function loadLinks(cluster: TestCluster, prefix: string, count: number): Promise<void> {
  const clients = cluster.nodes.map(async (node) => {
    for (let i = node.index; i < count; i += cluster.nodes.length) {
      const response = await createLink(node, {
        url: `https://example.com/${prefix}/${i}`,
        code: `${prefix}${i}`,
      });
      expect(response.status).toBe(201);
      await response.arrayBuffer();
    }
  });
  await Promise.all(clients);
}
