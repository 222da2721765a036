// SPDX-License-Identifier: Apache-2.0
// Network faults between nodes: dropped packets, broken connections and latency.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Fault } from './fault.ts';
import { between, victimOf } from './fault.ts';

/**
 * Partitions one node from its peers, by stalling traffic or by breaking connections. Clients can still reach the node.
 */
const partition: Fault = {
  name: 'partition',
  inflict: async (stage) => {
    const victim = await victimOf(stage);
    const isSilent = stage.random() < 0.7;
    const proxies = stage.cluster.proxiesOf([victim]);
    for (const proxy of proxies) {
      if (isSilent) proxy.hold();
      else proxy.cut();
    }
    await sleep(stage.lastsMs);
    for (const proxy of proxies) proxy.heal();
    return `${victim.name}, ${isSilent ? 'packets lost' : 'connections broken'}`;
  },
};

const slowNetwork: Fault = {
  name: 'slow-network',
  inflict: async (stage) => {
    const victim = await victimOf(stage);
    const delayMs = between(20, 300, stage.random);
    const proxies = stage.cluster.proxiesOf([victim]);
    for (const proxy of proxies) proxy.delay(delayMs);
    await sleep(stage.lastsMs);
    for (const proxy of proxies) proxy.delay(0);
    return `${victim.name}, ${delayMs} ms of added latency in each direction`;
  },
};

export const networkFaults: readonly Fault[] = [partition, slowNetwork];
