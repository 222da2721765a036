// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { RingFleet } from '../../engine/testing/ring-fleet.ts';
import { LocalMetrics } from '../../telemetry/local-metrics.ts';
import { MemberMonitor } from './member-monitor.ts';

it('names failed nodes in metrics and logs each change once, with and without a quorum', async () => {
  const fleet = await RingFleet.of(3);
  const { leader } = fleet;
  const metrics = new LocalMetrics();
  const lines: string[] = [];
  const monitor = new MemberMonitor(leader, metrics, { log: (level, text) => void lines.push(`${level} ${text}`) });
  const namesWith = (metric: string, wanted: number) =>
    (metrics.snapshot().find(({ name }) => name === metric)?.values ?? [])
      .filter(({ value }) => value === wanted)
      .map(({ labels }) => String(labels['name']))
      .toSorted();
  const killOne = async (): Promise<string> => {
    const victim = fleet.other;
    await fleet.kill(victim);
    for (let i = 0; i < 20; i++) {
      await fleet.cluster.run(5);
      monitor.sample();
    }
    return fleet.node(victim)?.name ?? expect.fail('the node is not listed');
  };

  monitor.sample();
  const first = await killOne();
  expect(lines).toEqual([
    `warn node ${first} is SUSPECT`,
    `warn node ${first} is DOWN`,
    `warn cannot reach ${first}`,
    `warn node ${first} is OUT`,
  ]);
  expect(namesWith('shortlink_node_member_down', 1)).toEqual([first]);

  const both = [first, await killOne()].toSorted();
  expect(lines.at(-1)).toBe(`warn cannot reach ${both.join(', ')}`);
  expect(namesWith('shortlink_node_member_reachable', 0)).toEqual(both);
  expect(namesWith('shortlink_node_member_down', 1)).toEqual([]);
});
