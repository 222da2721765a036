// SPDX-License-Identifier: Apache-2.0
import { assert, expect, it } from 'vitest';
import { loadConfig } from '../../src/config/load.ts';
import { engineConfig as productionConfig } from '../../src/threads/engine/engine-settings.ts';
import { engineConfig } from '../process/engine-configs.ts';
import { SimRandom } from '../world/sim-random.ts';
import { productionProfileOf } from './production-profile.ts';
import { allowsClocks } from './profile.ts';

it("the production profile uses the same ticks and timeouts as a node's default configuration", () => {
  const argv = ['--node.name', 'n1', '--data.dir', '/data', '--cluster.initialNodes', 'n1=127.0.0.1:8083'];
  const loaded = loadConfig({ argv, env: {}, file: undefined });
  assert('config' in loaded);
  const real = productionConfig(loaded.config);
  for (let seed = 1; seed <= 50; seed++) {
    const { ring, hasProductionTicks, callTimeoutMs } = productionProfileOf(new SimRandom(seed));
    const shape = { name: 'n1', founders: ['n1'], initialShards: 1, ring, hasProductionTicks };
    const { tickMs, slowTicks, collectTicks, raft, hasLeases, ring: simulatedRing } = engineConfig(shape);
    expect({ tickMs, slowTicks, collectTicks, raft, hasLeases }).toEqual({
      tickMs: real.tickMs,
      slowTicks: real.slowTicks,
      collectTicks: real.collectTicks,
      raft: { ...real.raft, maxCommittedSizePerReadyBytes: raft.maxCommittedSizePerReadyBytes },
      hasLeases: real.hasLeases,
    });
    expect({ ...simulatedRing, outAfterMs: real.ring.outAfterMs }).toEqual(real.ring);
    expect(callTimeoutMs).toBe(loaded.config.request.timeoutMs);
  }
});

it('the production profile covers cluster sizes from one to seven nodes', () => {
  const sizes = new Set<number>();
  for (let seed = 1; seed <= 200; seed++) sizes.add(productionProfileOf(new SimRandom(seed)).founders);
  expect(Math.min(...sizes)).toBe(1);
  expect(Math.max(...sizes)).toBe(7);
});

it.each([
  { offsetsMs: [3000], isAllowed: true },
  { offsetsMs: [60_000], isAllowed: false },
  { offsetsMs: [60_000, 0], isAllowed: false },
  { offsetsMs: [60_000, 0, 0], isAllowed: true },
  { offsetsMs: [60_000, 60_000, 60_000, 0, 0], isAllowed: false },
])(
  'in a run that checks expiry, the clock offsets $offsetsMs are allowed only if most clocks are correct',
  ({ offsetsMs, isAllowed }) => {
    const timeless = {
      ...productionProfileOf(new SimRandom(1)),
      founders: offsetsMs.length,
      hasExpiringLinks: false,
      hasStreams: false,
    };
    expect(allowsClocks({ ...timeless, hasExpiringLinks: true }, offsetsMs)).toBe(isAllowed);
    expect(allowsClocks({ ...timeless, hasStreams: true }, offsetsMs)).toBe(isAllowed);
    expect(allowsClocks(timeless, offsetsMs)).toBe(true);
  },
);
