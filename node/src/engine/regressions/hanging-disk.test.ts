// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { turn } from '../host/turn.ts';
import type { Turn } from '../host/turn.ts';
import { CrashCluster } from './testing/crash-cluster.ts';

it("if the leader's disk hangs, heartbeats stop and a new leader is elected (cockroach#41691, cockroach#81100, etcd#15247)", async () => {
  const hanging = new Set<number>();
  /** Runs the normal turn, except that the write never returns on a node whose disk hangs. */
  const turnOf =
    (i: number): Turn =>
    async (phases) =>
      turn({
        step: () => phases.step(),
        sendEarly: (work) => {
          const sent = phases.sendEarly(work);
          return hanging.has(i) ? new Promise(() => (work.needsSync = true)) : sent;
        },
        persist: (work) => phases.persist(work),
        sendDurable: (work) => phases.sendDurable(work),
        flush: () => phases.flush(),
        apply: (work) => phases.apply(work),
        respond: (work) => phases.respond(work),
      });
  const cluster = await new CrashCluster({ nodes: 3, turn: turnOf }).form();
  await cluster.created(cluster.leader(), 'before');
  const stuck = cluster.leader();
  hanging.add(stuck);
  const pending = cluster.create(stuck, 'never acknowledged here');
  await cluster.run(2);
  let frames = 0;
  cluster.engines.forEach((engine, i) => {
    cluster.network.attach(engine.nodeId, `n${i}:1`, {
      onFrame: (from, frame) => {
        const hasContent = frame.raft.length > 0 || frame.heartbeat !== undefined;
        if (from === cluster.engine(stuck).nodeId && hasContent) frames++;
        engine.onFrame(from, frame);
      },
      onDisconnect: (from) => engine.onDisconnect(from),
      onCall: async (request) => engine.onCall(request),
      onSnapshot: (from, header) => engine.onSnapshot(from, header),
    });
  });
  const isNew = (i: number): boolean => i !== stuck && cluster.replica(i).isLeader;
  await cluster.until('another leader', () => [0, 1, 2].some(isNew), 60);
  expect(frames).toBe(0);
  await cluster.created([0, 1, 2].findIndex(isNew), 'after');
  expect(pending.status).not.toBe('ok');
});
