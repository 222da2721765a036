// SPDX-License-Identifier: Apache-2.0
import { spawn, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createLink } from '../harness/links-api.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';

const creates = 500;
const hasStrace = spawnSync('strace', ['-V']).status === 0;

/** True once strace is attached to every thread of the node. */
function isTraced(node: TestNode): boolean {
  const tasks = `/proc/${node.pid()}/task`;
  return readdirSync(tasks).every((task) =>
    /^TracerPid:\t[1-9]/m.test(readFileSync(join(tasks, task, 'status'), 'utf8')),
  );
}

/** Starts counting the fsync and fdatasync calls made by all threads of a node. */
async function countSyncs(node: TestNode): Promise<{ readonly stop: () => Promise<number> }> {
  const tracer = spawn('strace', ['-f', '-q', '-e', 'trace=fsync,fdatasync', '-p', String(node.pid())], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let text = '';
  tracer.stderr.on('data', (chunk: Buffer) => {
    text += chunk.toString();
  });
  await eventually('strace to be attached', () => isTraced(node));
  return {
    stop: async () => {
      tracer.kill('SIGINT');
      await new Promise((resolve) => tracer.once('close', resolve));
      return text.match(/f(?:data)?sync\(/g)?.length ?? 0;
    },
  };
}

// This test counts fsync calls. A kill -9 cannot reveal a missing fsync, because written data survives in the page
// cache.
it.skipIf(!hasStrace)('a quorum of nodes calls fsync at least once for each link that is created', async () => {
  // strace pauses a node while attaching, and slows it afterwards. The count is valid only if the leader does not
  // change, so use a long election timeout.
  await using cluster = await TestCluster.start({ nodes: 3, set: ['raft.electionTicks=50'] });
  const counters = await Promise.all(cluster.nodes.map(countSyncs));
  const leader = await cluster.leader();
  for (let i = 0; i < creates; i++) {
    const response = await createLink(cluster.node(0), { url: 'https://example.com/', code: `sync-${i}` });
    expect(response.status).toBe(201);
    await response.arrayBuffer();
  }
  const counts = await Promise.all(counters.map(async (counter) => counter.stop()));
  const message = `syncs by node: ${counts.join(', ')}`;
  // Links are created one at a time, so each needs its own fsync on the leader and on the follower that completes the
  // quorum. The slower follower may cover several appends with one fsync. Either follower can be the slower one at any
  // time, so the counts of both followers are summed.
  const atLeader = counts[leader.index] ?? 0;
  const atFollowers = counts.reduce((sum, count) => sum + count, 0) - atLeader;
  expect(atLeader, message).toBeGreaterThanOrEqual(creates);
  expect(atFollowers, message).toBeGreaterThanOrEqual(creates);
});
