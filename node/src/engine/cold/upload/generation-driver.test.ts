// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { ringMembers } from '../../../core/cluster/cluster-map.ts';
import { formed, mapOf } from '../../../core/cluster/testing/maps.ts';
import { chunkFormat } from '../../../core/lifecycle/testing/chunk-format.ts';
import type { GenerationSummary, LifecycleRecords, LifecycleView } from '../../../core/lifecycle/view.ts';
import { buildRing } from '../../../core/placement/ring.ts';
import type { Shards } from '../../../ports/shards.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import type { NodeRole } from '../base/node-role.ts';
import { GenerationDriver } from './generation-driver.ts';

const sealAfterMs = 60_000;

const map = mapOf(formed({ nodes: 1, shards: 1 }));
const role: NodeRole = {
  self: 'n1',
  clusterId: map.clusterId,
  map,
  terms: new Map(),
  leads: new Set([1]),
  isClockTrusted: true,
  lowDiskShards: new Set<number>(),
  appliedIndexes: new Map(),
  wantedCheckpoints: [],
  replicas: new Map(),
  ring: buildRing(1, ringMembers(map.nodes)),
  placement: { ringEpoch: 1, nodes: ['n1'], redundancy: 1 },
  reportedPlacement: { ringEpoch: 1, nodes: ['n1'], redundancy: 1 },
};
const records: LifecycleRecords = { generations: [], chunks: [], garbage: [] };

function viewOf(active: GenerationSummary): LifecycleView {
  const versions = { lifecycleVersion: 1, chunkSetVersion: 0, timeMs: active.startedAtMs };
  return { ...versions, voters: [1], votersOutgoing: [], generations: [active], records };
}

/**
 * Runs driver rounds for one shard. The shard's time is far ahead of the wall clock, so the driver must measure a
 * generation's age with the monotonic clock.
 */
function startDriver(): { sealsAt(second: number, active: Partial<GenerationSummary>): Promise<boolean> } {
  let second = 0;
  let seals = 0;
  const write: Shards['write'] = async (_, commands) => {
    seals += commands.length;
    return [];
  };
  const clock = { nowMs: () => 0, monotonicMs: () => second * 1000 };
  const context = { clock, shards: { write } as Shards } as ChunkContext;
  const driver = new GenerationDriver(context, { sealAfterBytes: 1000, sealAfterMs, format: chunkFormat });
  return {
    sealsAt: async (now, fields) => {
      second = now;
      const active = { id: 1, state: 'active', rows: 1, bytes: 10, startedAtMs: 3_600_000, ...fields } as const;
      const before = seals;
      await driver.round([{ shard: 1, view: viewOf(active), records }], role);
      return seals > before;
    },
  };
}

it('seals a generation sealAfterMs after this node first sees rows in the generation', async () => {
  const driver = startDriver();
  expect(await driver.sealsAt(0, {})).toBe(false);
  expect(await driver.sealsAt(59, {})).toBe(false);
  expect(await driver.sealsAt(60, {})).toBe(true);
});

it('restarts the timer after all rows of the generation are deleted', async () => {
  const driver = startDriver();
  expect(await driver.sealsAt(0, {})).toBe(false);
  expect(await driver.sealsAt(50, { rows: 0, startedAtMs: 0 })).toBe(false);
  expect(await driver.sealsAt(55, {})).toBe(false);
  expect(await driver.sealsAt(60, {})).toBe(false);
  expect(await driver.sealsAt(115, {})).toBe(true);
});

it('restarts the timer if all rows are replaced between two rounds', async () => {
  const driver = startDriver();
  expect(await driver.sealsAt(0, {})).toBe(false);
  expect(await driver.sealsAt(60, { startedAtMs: 3_650_000 })).toBe(false);
  expect(await driver.sealsAt(120, { startedAtMs: 3_650_000 })).toBe(true);
});
