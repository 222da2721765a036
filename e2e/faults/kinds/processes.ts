// SPDX-License-Identifier: Apache-2.0
// Process faults: kills, pauses and power failures.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Fault } from './fault.ts';
import { between, pickRandom, victimOf } from './fault.ts';

/** Longer than the cluster's request, election, lease and ring timeouts. */
const pastTimeoutsMs = 10_000;

/** Repeatedly kills a random node, and sometimes all nodes at once. Many kills hit a node during startup. */
const killStorm: Fault = {
  name: 'kill-storm',
  inflict: async ({ cluster, random, lastsMs }) => {
    const endMs = performance.now() + lastsMs;
    let kills = 0;
    while (performance.now() < endMs) {
      const victims = random() < 0.2 ? cluster.nodes : [pickRandom(cluster.nodes, random)];
      for (const node of victims) node.crash();
      kills += victims.length;
      await sleep(between(100, 2500, random));
    }
    return `all nodes, ${kills} kills`;
  },
};

const stopped: Fault = {
  name: 'stopped',
  inflict: async (stage) => {
    const victim = await victimOf(stage);
    victim.node.signal('SIGSTOP');
    await sleep(Math.max(pastTimeoutsMs, stage.lastsMs));
    victim.node.signal('SIGCONT');
    return victim.name;
  },
};

/** Cuts the power of all machines or of one machine. */
const powerCut: Fault = {
  name: 'power-cut',
  inflict: async (stage) => {
    const { cluster, random, lastsMs } = stage;
    const victims = random() < 0.7 ? cluster.nodes : [await victimOf(stage)];
    await sleep(lastsMs / 2);
    await Promise.all(victims.map(async (node) => node.stop()));
    const lost = victims.map(({ disk }) => disk.cutPower(random));
    for (const node of victims) node.start();
    const sum = (field: 'names' | 'bytes'): number => lost.reduce((total, loss) => total + loss[field], 0);
    return `${victims.map(({ name }) => name).join(' ')}, lost ${sum('bytes')} bytes and ${sum('names')} directory changes`;
  },
};

export const processFaults: readonly Fault[] = [killStorm, stopped, powerCut];
