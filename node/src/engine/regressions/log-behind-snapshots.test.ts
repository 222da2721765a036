// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { CrashCluster } from './testing/crash-cluster.ts';

/**
 * Returns the first log index after many writes. If `inTransit` is given, a snapshot at that index is in flight during
 * the writes.
 */
async function firstIndexAfter(inTransit: number | undefined): Promise<number> {
  const cluster = await new CrashCluster({ config: { compactEntries: 10 } }).form();
  if (inTransit !== undefined) cluster.replica(0).snapshotsInFlight.set(2, { term: 1, index: inTransit });
  for (let i = 0; i < 80; i++) await cluster.created(0, `l${i}`);
  return cluster.replica(0).log.firstIndex();
}

it('log entries that follow an in-flight snapshot are retained (hashicorp#212, cockroach#8659, braft#423)', async () => {
  expect(await firstIndexAfter(undefined)).toBeGreaterThan(40);
  expect(await firstIndexAfter(15)).toBeLessThanOrEqual(16);
});

it('after a follower installs a snapshot, it receives entries instead of another snapshot', async () => {
  const cluster = await new CrashCluster({ nodes: 3, config: { compactEntries: 10 } }).form();
  await cluster.created(cluster.leader(), 'first');
  const leader = cluster.leader();
  const offline = (leader + 1) % 3;
  cluster.network.cut(cluster.engine(offline).nodeId);
  for (let i = 0; i < 60; i++) await cluster.created(leader, `l${i}`);
  const install = { count: 0 };
  const handler = cluster.engine(offline);
  cluster.network.attach(handler.nodeId, `n${offline}:1`, {
    onFrame: (from, frame) => handler.onFrame(from, frame),
    onDisconnect: (from) => handler.onDisconnect(from),
    onCall: async (request) => handler.onCall(request),
    onSnapshot: (from, header) => {
      install.count++;
      return handler.onSnapshot(from, header);
    },
  });
  cluster.network.heal(handler.nodeId);
  // Writes continue during and after the snapshot transfer.
  for (let i = 60; i < 120; i++) await cluster.created(leader, `l${i}`);
  await cluster.until('the follower catches up', () => cluster.holds(offline, 'l119'));
  expect(install.count).toBe(1);
});
