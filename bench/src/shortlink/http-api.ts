// SPDX-License-Identifier: Apache-2.0
import type { NodeOfCluster } from './dev-cluster.ts';

/** Sends a request to the HTTP API of a node, and returns whether it succeeded. */
export async function sendJson(node: NodeOfCluster, method: string, path: string, body: object): Promise<boolean> {
  const response = await fetch(`http://${node.api}/api/v1/${path}`, {
    method,
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
  await response.body?.cancel();
  return response.ok;
}
