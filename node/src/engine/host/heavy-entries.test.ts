// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it, vi } from 'vitest';
import { encodeCommand } from '../../core/statemachine/command-codec.ts';
import { actorsOf } from '../../core/statemachine/commands/base/actors.ts';
import { namespaces } from '../../core/statemachine/rows/keys.ts';
import { appendStream, changeStream } from '../../core/statemachine/testing/stream-commands.ts';
import type { Engine } from '../engine.ts';
import { formedCluster, write } from '../testing/engine-client.ts';
import type { TestCluster } from '../testing/test-cluster.ts';
import { encodeList } from '../wire/shard-payload.ts';
import type { Replica } from './replica.ts';

const messages = 20;
const batchBytes = messages * 1000;

const replicaOf = ({ host }: Engine): Replica => defined(host.replicasByShard.get(1), 'replica');

async function clusterWithBatch(): Promise<{ cluster: TestCluster; leader: Engine; follower: Engine }> {
  const cluster = await formedCluster(3);
  const withRole = (isLeader: boolean): Engine =>
    defined(
      cluster.engines.find((engine) => replicaOf(engine).isLeader === isLeader),
      'engine',
    );
  const texts = Array.from({ length: messages }, () => 'x'.repeat(1000));
  await write(cluster, withRole(true), appendStream('log', texts));
  await cluster.run(2);
  return { cluster, leader: withRole(true), follower: withRole(false) };
}

/** Records how many bytes of stream rows a node writes in each turn. */
function bytesOfTurns(engine: Engine): readonly number[] {
  const turns: number[] = [];
  const { machine } = replicaOf(engine);
  const apply = machine.apply.bind(machine);
  vi.spyOn(machine, 'apply').mockImplementation((entries, batch) => {
    const put = vi.spyOn(batch, 'put');
    const results = apply(entries, batch);
    const rows = put.mock.calls.filter(([, key]) => key[0] === namespaces.stream);
    turns.push(rows.reduce((sum, [, , value]) => sum + value.length, 0));
    put.mockRestore();
    return results;
  });
  return turns;
}

it('a turn rewrites at most one message batch, even on a follower that is catching up', async () => {
  const { cluster, leader, follower } = await clusterWithBatch();
  const turns = [leader, follower].map(bytesOfTurns);
  cluster.network.cut(follower.nodeId);
  let completed = 0;
  for (let number = 1; number <= messages; number++) {
    const actors = actorsOf([number % 2 === 0 ? { name: 'token', credential: 'key:1' } : undefined]);
    const payload = encodeList([{ ...changeStream('log', 'erase', { number, batch: 1 }), actors }], encodeCommand);
    leader.submit({ kind: 'write', shard: 1, payload, timeoutMs: 20_000 }, (status) => {
      if (status === 'ok') completed++;
    });
  }
  await cluster.until('the deletions', () => completed === messages);
  cluster.network.heal(follower.nodeId);
  const applied = (engine: Engine): number => replicaOf(engine).machine.appliedIndex;
  await cluster.until('the follower catches up', () => applied(follower) === applied(leader));
  for (const bytes of turns) {
    expect(Math.max(...bytes)).toBeLessThan(batchBytes);
    expect(bytes.filter((count) => count > 0)).toHaveLength(messages);
  }
});
