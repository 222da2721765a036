// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { RespClient } from './resp-client.ts';
import type { TestCluster } from './test-cluster.ts';
import type { TestNode } from './test-node.ts';
import { eventually } from './wait.ts';

export interface CacheRoles {
  readonly owner: TestNode;
  /** A running node that forwards requests to the owner. */
  readonly other: TestNode;
  readonly epoch: number;
}

interface ListedCache {
  readonly database?: number;
  readonly ownerName: string;
  readonly epoch: number;
}

/** Waits until every running node serves database 0, and returns the node that owns that database. */
export async function cacheRoles({ nodes }: TestCluster): Promise<CacheRoles> {
  const running = nodes.filter((node) => node.isRunning());
  for (const node of running) {
    using client = await RespClient.connect(node.respPort);
    await eventually('the node to serve database 0', async () => (await client.call('EXISTS probe')) === ':0', 60_000);
  }
  const response = await fetch(`${running[0]?.api}/api/v1/caches`);
  const { caches } = (await response.json()) as { readonly caches: readonly ListedCache[] };
  const { ownerName, epoch } = defined(
    caches.find(({ database }) => database === 0),
    'database 0',
  );
  const owner = defined(
    running.find(({ name }) => name === ownerName),
    'the owner of database 0',
  );
  return { owner, other: running.find((node) => node !== owner) ?? owner, epoch };
}
