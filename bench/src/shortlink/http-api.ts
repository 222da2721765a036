// SPDX-License-Identifier: Apache-2.0
import type { TestNode } from '../../../e2e/harness/test-node.ts';

/** Sends a request to the HTTP API of a node, and returns whether it succeeded. */
export async function sendJson(node: TestNode, method: string, path: string, body: object): Promise<boolean> {
  const response = await fetch(`${node.api}/api/v1/${path}`, {
    method,
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
  await response.body?.cancel();
  return response.ok;
}
