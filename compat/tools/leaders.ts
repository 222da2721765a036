// SPDX-License-Identifier: Apache-2.0
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { eventually } from '../../e2e/harness/wait.ts';
import { asAdmin } from './admin-token.ts';

/** The fields of GET /api/v1/cluster that these tools read. Every release has them. */
export interface ClusterView {
  readonly metaLeaderNodeId: string | null;
  readonly nodes: readonly { readonly id: string; readonly name: string }[];
  readonly meta: readonly { readonly nodeId: string }[];
  readonly shards: readonly {
    readonly id: number;
    readonly leaderNodeId: string | null;
    readonly replicas: readonly { readonly nodeId: string }[];
  }[];
  /** The replicas on the responding node. */
  readonly replicas: readonly { readonly shard: number; readonly appliedIndex: number; readonly healthy: boolean }[];
  /** Null while the meta group leader is unreachable. */
  readonly ring: { readonly level?: { readonly current: number } | null } | null;
}

export async function clusterOf({ api }: TestNode): Promise<ClusterView> {
  const response = await fetch(`${api}/api/v1/cluster`, { headers: asAdmin, signal: AbortSignal.timeout(10_000) });
  return (await response.json()) as ClusterView;
}

export function idOf(view: ClusterView, index: number): string | undefined {
  return view.nodes.find(({ name }) => name === `node${index}`)?.id;
}

/** Sends an admin command. */
export async function post({ api }: TestNode, path: string, body?: unknown): Promise<void> {
  const response = await fetch(`${api}/api/v1/admin/${path}`, {
    method: 'POST',
    headers: { ...asAdmin, 'content-type': 'application/json' },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`${path}: ${response.status} ${text}`);
}

/** Makes a node the leader of the meta group and of the given shards, and waits until it leads all of them. */
export async function makeLeader(node: TestNode, shards: readonly number[]): Promise<void> {
  await eventually(`node${node.index} to lead the meta group and the shards ${shards.join(', ')}`, async () => {
    const view = await clusterOf(node);
    const toNodeId = idOf(view, node.index);
    const others = view.shards.filter(({ id, leaderNodeId }) => shards.includes(id) && leaderNodeId !== toNodeId);
    const groups = [...others.map(({ id }) => id), ...(view.metaLeaderNodeId === toNodeId ? [] : [0])];
    // A group without a leader rejects the command, so the next poll retries it.
    for (const group of groups) await post(node, `shards/${group}:transfer`, { toNodeId }).catch(() => undefined);
    return groups.length === 0;
  });
}
