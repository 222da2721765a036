// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { beforeEach, describe, expect, it } from 'vitest';
import type { NodeReport } from '../ports/cluster-api.ts';
import { Scene } from './testing/scene.ts';

let scene: Scene;
/** The pods that respond as members of another cluster. That cluster's map has a higher epoch. */
let foreignPods: readonly string[];
let hasQuorum: boolean;

beforeEach(async () => {
  scene = new Scene();
  foreignPods = [];
  hasQuorum = false;
  const realReport = scene.nodes.report.bind(scene.nodes);
  scene.nodes.report = async (address): Promise<NodeReport> => {
    const report = await realReport(address);
    if (report.map === undefined || !foreignPods.includes(report.name)) return report;
    const nodes = report.map.nodes.map((node) => ({ ...node, id: `old-${node.id}` }));
    const map = { ...report.map, clusterId: 'old', epoch: 40, nodes };
    return { ...report, nodeId: `old-${report.nodeId ?? ''}`, map, ring: hasQuorum ? report.ring : undefined };
  };
  await scene.want({});
  await scene.settle();
});

async function statusSoon() {
  for (let i = 0; i < 5; i++) await scene.round();
  const { status } = await scene.cluster();
  return { id: status?.clusterID, degraded: status?.conditions?.find(({ type }) => type === 'Degraded') };
}

const whole = { id: 'cluster', degraded: { reason: 'Whole' } };

describe('pods that are members of another cluster', () => {
  it.each([false, true])(
    'are reported, and their cluster map is ignored (the other cluster has a quorum: %s)',
    async (quorum) => {
      foreignPods = ['links-2'];
      hasQuorum = quorum;
      const message = 'Pods that belong to a cluster other than cluster: links-2 (old).';
      expect(await statusSoon()).toMatchObject({ id: 'cluster', degraded: { reason: 'OtherCluster', message } });
      foreignPods = [];
      expect(await statusSoon()).toMatchObject(whole);
    },
  );

  it("do not make this cluster's map look stale once they have rejoined this cluster", async () => {
    foreignPods = ['links-0', 'links-1', 'links-2'];
    hasQuorum = true;
    expect(await statusSoon()).toMatchObject({ id: 'old' });
    foreignPods = [];
    expect(await statusSoon()).toMatchObject(whole);
  });
});
