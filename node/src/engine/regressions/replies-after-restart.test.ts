// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import type { ForwardReply } from '../../ports/peers.ts';
import { CrashCluster } from './testing/crash-cluster.ts';

/** Restarts a node. Replies to the node's forwarded requests are collected and not delivered. */
async function restartWithoutReplies(cluster: CrashCluster, i: number): Promise<ForwardReply[]> {
  cluster.crash(i, Infinity);
  const engine = cluster.start(i);
  const replies: ForwardReply[] = [];
  cluster.network.attach(engine.nodeId, `n${i}:1`, {
    onFrame: (from, frame) => {
      replies.push(...frame.replies);
      engine.onFrame(from, { ...frame, replies: [] });
    },
    onDisconnect: (from) => engine.onDisconnect(from),
    onCall: async (request) => engine.onCall(request),
    onSnapshot: (from, header) => engine.onSnapshot(from, header),
  });
  await cluster.form();
  return replies;
}

it('if a request was sent before a restart, its late reply does not complete a newer request (H-I16)', async () => {
  const cluster = await new CrashCluster({ nodes: 3 }).form();
  await cluster.run(40);
  const leader = cluster.leader();
  const gateway = (leader + 1) % 3;
  const deliver = (replies: ForwardReply[]): void => {
    const frame = { raft: [], requests: [], replies, clockMs: cluster.nowMs, mapEpoch: 0 };
    cluster.engine(gateway).onFrame(cluster.engine(leader).nodeId, frame);
  };
  const late = await restartWithoutReplies(cluster, gateway);
  cluster.create(gateway, 'before');
  await cluster.until('the first reply', () => cluster.holds(leader, 'before') && late.length > 0);

  const own = await restartWithoutReplies(cluster, gateway);
  const pending = cluster.create(gateway, 'after');
  deliver(late);
  expect(pending.status).toBeUndefined();

  await cluster.until('the second reply', () => cluster.holds(leader, 'after') && own.length > 0);
  deliver(own);
  expect(pending.status).toBe('ok');
});
