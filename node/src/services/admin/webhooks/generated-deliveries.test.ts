// SPDX-License-Identifier: Apache-2.0
// @module-tag slow
// Delivers random changes to a receiver that fails and responds out of order, while leaders and settings change.
import { expect, test } from 'vitest';
import { SimRandom } from '../../../../sim/world/sim-random.ts';
import { options, startFixture, summary } from './testing/delivery-fixture.ts';
import { settle, startDeliverer } from './testing/start-deliverer.ts';

const seeds = [1, 2, 3, 4];
const rounds = 60;

test.each(seeds)(
  'every event arrives, and each link’s first deliveries are in order: seed %i (WH-I1)',
  async (seed) => {
    const random = new SimRandom(seed);
    const hook = await startFixture();
    hook.shards.level = seed % 4 === 0 ? 12 : 13;
    // With an even seed, more links fail than can be held.
    const codes = Array.from({ length: seed % 2 === 0 ? 200 : 12 }, (_, i) => `${'az'[i % 2]}${i}`);
    let pending: ((status: number) => void)[] = [];
    hook.respond = async () => new Promise((resolve) => void pending.push(resolve));
    let node = startDeliverer(hook.tools, hook.shards);
    const changed: string[] = [];
    for (let round = 0; round < rounds; round++) {
      const some = Array.from({ length: random.pick([0, 1, 5, 60]) }, () => random.pick(codes));
      changed.push(...some);
      await hook.change(...some);
      await node.poll(random.pick([0, 500, 4000]));
      const [failing, all] = [random.pick([0, 0.2, 1]), random.shuffle(pending)];
      pending = [];
      for (const respond of all) {
        if (random.chance(0.2)) pending.push(respond);
        else respond(random.chance(failing) ? random.pick([404, 503]) : 204);
        if (random.chance(0.1)) await settle();
      }
      if (random.chance(0.1)) await hook.webhooks.update(hook.id, { paused: random.chance(0.3) }, options);
      if (random.chance(0.05)) {
        const former = node;
        node = startDeliverer(hook.tools, hook.shards);
        await node.poll();
        former.isLeader = false;
        await former.poll();
      }
    }
    hook.respond = () => 204;
    for (const respond of pending) respond(204);
    await hook.webhooks.update(hook.id, { paused: false }, options);
    for (let i = 0; i < 3; i++) await node.poll(1000);

    const firsts = Map.groupBy(new Set(hook.accepted.map(summary)), (text) => text.split('/')[0]);
    for (const [code, changes] of Map.groupBy(changed, (one) => one))
      expect(firsts.get(code)).toEqual(changes.map((_, i) => `${code}/${i + 1}`));
    expect(await hook.webhooks.get(hook.id, options)).toMatchObject({ lagMs: 0, failingLinks: 0 });
  },
);
