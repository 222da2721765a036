// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { describe, expect, it, vi } from 'vitest';
import { encodeCommand } from '../../core/statemachine/command-codec.ts';
import type { Engine } from '../engine.ts';
import { create, formedCluster, write } from '../testing/engine-client.ts';
import type { TestCluster } from '../testing/test-cluster.ts';
import { encodeList } from '../wire/shard-payload.ts';
import type { Replica } from './replica.ts';

const shard = 1;

function replicas(cluster: TestCluster): Replica[] {
  return cluster.engines.map((engine) => defined(engine.host.replicasByShard.get(shard), 'replica'));
}

function leaderOf(cluster: TestCluster) {
  return defined(
    cluster.engines.find((engine) => engine.host.replicasByShard.get(shard)?.isLeader),
    'leader',
  );
}

/** Sends writes and counts the responses without waiting for them. */
function send(cluster: TestCluster, codes: readonly string[]): { completed: number } {
  const seen = { completed: 0 };
  for (const code of codes) {
    const payload = encodeList([create(code, 'https://a.example/')], encodeCommand);
    leaderOf(cluster).submit({ kind: 'write', shard, payload, timeoutMs: 20_000 }, (status) => {
      if (status === 'ok') seen.completed++;
    });
  }
  return seen;
}

describe('group commit', () => {
  it('an idle follower receives a commit notice after 5 ms, without waiting for a tick (ADR 0027)', async () => {
    const cluster = await formedCluster(3);
    await write(cluster, leaderOf(cluster), create('before', 'https://a.example/'));
    await cluster.run(2);
    const seen = send(cluster, ['a']);
    await cluster.pass(0);
    expect(seen.completed).toBe(1);
    const leader = leaderOf(cluster).host.replicasByShard.get(shard)?.machine.appliedIndex;
    const notified = (): number => replicas(cluster).filter((one) => one.status().hardState.commit === leader).length;
    expect(notified()).toBe(1);
    await cluster.pass(4);
    expect(notified()).toBe(1);
    await cluster.pass(1);
    expect(notified()).toBe(3);
  });

  it('a new commit index needs no separate disk write, and is saved with the next entry (ADR 0026)', async () => {
    const cluster = await formedCluster(3);
    const leader = leaderOf(cluster);
    const { log } = defined(leader.host.replicasByShard.get(shard), 'replica');
    await cluster.run(2);
    send(cluster, ['first']);
    await cluster.pass(20);
    const writes = vi.spyOn(leader.deps.kv, 'write');
    const seen = send(cluster, ['a']);
    await cluster.pass(20);
    expect(seen.completed).toBe(1);
    // There is one disk write for the log entry, and one for the result of applying it.
    expect(writes.mock.calls.map(([, { sync }]) => sync)).toEqual([true, false]);
    const committed = log.lastIndex();
    send(cluster, ['b']);
    await cluster.pass(0);
    expect(log.hardState?.commit).toBe(committed);
  });

  it('while requests overlap, a batch of several writes delays the next by 5 ms rather than a whole tick (ADR 0028)', async () => {
    const cluster = await formedCluster(3);
    // Requests overlap while they wait for a throttled leader.
    defined(leaderOf(cluster).host.replicasByShard.get(shard), 'replica').pace.throttle(cluster.nowMs - 1990, 10);
    for (let i = 0; i < 10; i++) {
      send(cluster, [`early${i}`]);
      await cluster.pass(0);
    }
    // The leader then tries the long interval once.
    await cluster.pass(10);
    send(cluster, ['probe']);
    await cluster.pass(10);
    const first = send(cluster, ['a', 'b', 'c', 'd']);
    await cluster.pass(0);
    expect(first.completed).toBe(4);
    const second = send(cluster, ['e', 'f']);
    await cluster.pass(4);
    expect(second.completed).toBe(0);
    await cluster.pass(1);
    expect(second.completed).toBe(2);
    // The last batch had only two writes, so the next write is proposed immediately.
    const third = send(cluster, ['g']);
    await cluster.pass(0);
    expect(third.completed).toBe(1);
  });
});

describe('log entries proposed in quick succession (ADR 0040)', () => {
  const lastIndexOf = (engine: Engine) => defined(engine.host.replicasByShard.get(shard), 'replica').log.lastIndex();
  const withAll = (cluster: TestCluster) =>
    cluster.engines.filter((engine) => lastIndexOf(engine) === lastIndexOf(leaderOf(cluster)));

  async function sendNow(cluster: TestCluster, code: string) {
    const seen = send(cluster, [code]);
    await cluster.pass(0);
    return seen;
  }

  it.each([
    { nodes: 2, quorum: 2 },
    { nodes: 3, quorum: 2 },
    { nodes: 5, quorum: 3 },
  ])(
    'are sent to $quorum of $nodes replicas immediately, and to the others within 25 ms',
    async ({ nodes, quorum }) => {
      const cluster = await formedCluster(nodes, { shardReplicas: nodes });
      await cluster.pass(20);
      await sendNow(cluster, 'alone');
      expect(withAll(cluster)).toHaveLength(nodes);
      for (const code of ['a', 'b', 'c']) expect(await sendNow(cluster, code)).toEqual({ completed: 1 });
      await cluster.pass(24);
      expect(withAll(cluster)).toHaveLength(quorum);
      await cluster.pass(1);
      expect(withAll(cluster)).toHaveLength(nodes);
    },
  );

  it('are delayed by 5 ms, only once, if the follower chosen for the quorum is unresponsive', async () => {
    const cluster = await formedCluster(3);
    for (const code of ['a', 'b']) await sendNow(cluster, code);
    // Waits for the 5 ms timer to expire, so that only the 25 ms timer for committed entries is still running.
    await cluster.pass(6);
    const needed = withAll(cluster).find((engine) => engine !== leaderOf(cluster));
    cluster.network.cut(defined(needed, 'follower').nodeId);
    const first = await sendNow(cluster, 'c');
    expect(first.completed).toBe(0);
    await cluster.pass(5);
    expect(first.completed).toBe(1);
    for (const code of ['d', 'e', 'f']) expect(await sendNow(cluster, code)).toEqual({ completed: 1 });
  });

  it('reach all replicas immediately if they change a link, because every lease holder must acknowledge the change', async () => {
    const cluster = await formedCluster(3);
    for (const code of ['a', 'b']) await sendNow(cluster, code);
    const dedup = { key: new Uint8Array(16).fill(7), fingerprint: new Uint8Array(8) };
    const payload = encodeList(
      [{ type: 'deleteLink', dedup, code: 'a', ifRevision: undefined }] as const,
      encodeCommand,
    );
    const responses: string[] = [];
    leaderOf(cluster).submit({ kind: 'write', shard, payload, timeoutMs: 1000 }, (status) => responses.push(status));
    await cluster.pass(0);
    expect(responses).toEqual(['ok']);
    expect(withAll(cluster)).toHaveLength(3);
  });
});
