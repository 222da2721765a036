// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import { create } from '@bufbuild/protobuf';
import { ChannelCredentials, Client } from '@grpc/grpc-js';
import { AdminService, GetStatusRequestSchema, TransferLeadershipRequestSchema } from '@shortlink/proto/admin.ts';
import type { GetStatusResponse } from '@shortlink/proto/admin.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';

/** The only shard of the clusters that the benchmarks start. */
const shardId = 1;
const timeoutMs = 20_000;
const pollMs = 200;

/** Returns the leader of the shard and the other nodes. */
export async function rolesOf(cluster: TestCluster): Promise<{ leader: TestNode; followers: TestNode[] }> {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const found = await Promise.all(cluster.nodes.map(leadsShard));
    const leader = cluster.nodes.find((_, i) => found[i] === true);
    if (leader !== undefined) return { leader, followers: cluster.nodes.filter((node) => node !== leader) };
    if (performance.now() > deadlineMs) throw new Error(`shard ${shardId} has no leader`);
    await sleep(pollMs);
  }
}

/** Transfers the shard's leadership to a node and waits until the transfer completes. */
export async function makeLeader(node: TestNode): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs;
  while (!(await leadsShard(node))) {
    if (performance.now() > deadlineMs) throw new Error(`${node.name} did not become the leader of shard ${shardId}`);
    await withAdmin(node, async (admin) => {
      const { nodeId } = await admin.getStatus(create(GetStatusRequestSchema));
      await admin.transferLeadership(create(TransferLeadershipRequestSchema, { shardId, toNodeId: nodeId }));
    }).catch(() => undefined);
    await sleep(pollMs);
  }
}

async function leadsShard(node: TestNode): Promise<boolean> {
  try {
    const status = await withAdmin(node, (admin) => admin.getStatus(create(GetStatusRequestSchema)));
    return leads(status);
  } catch {
    return false;
  }
}

function leads(status: GetStatusResponse): boolean {
  return status.leaders.some((leader) => leader.shardId === shardId && leader.nodeId === status.nodeId);
}

type Admin = ReturnType<typeof serviceClient<typeof AdminService>>;

async function withAdmin<T>(node: TestNode, use: (admin: Admin) => Promise<T>): Promise<T> {
  const client = new Client(node.grpc, ChannelCredentials.createInsecure());
  try {
    return await use(serviceClient(AdminService, client));
  } finally {
    client.close();
  }
}

/**
 * Moves the leader to the front of `cluster.nodes`, so that a run with only one client connects to the leader. Returns
 * the leader.
 */
export async function putLeaderFirst(cluster: TestCluster): Promise<TestNode> {
  const { leader, followers } = await rolesOf(cluster);
  cluster.nodes.splice(0, Infinity, leader, ...followers);
  return leader;
}
