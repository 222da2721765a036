// SPDX-License-Identifier: Apache-2.0
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createLink, visit } from '../harness/links-api.ts';
import { freeBasePort } from '../harness/ports.ts';
import { TestCluster, clusterStatus } from '../harness/test-cluster.ts';
import { TestNode } from '../harness/test-node.ts';

const url = 'https://example.com/kept';

async function clusterWithLink(): Promise<TestCluster> {
  const cluster = await TestCluster.start({ nodes: 3 });
  expect((await createLink(cluster.node(0), { url, code: 'kept' })).status).toBe(201);
  return cluster;
}

/** Assigns new ports to the `moved` nodes, and writes those ports to the configuration of the `informed` nodes. */
async function move(cluster: TestCluster, moved: readonly number[], informed: readonly number[]): Promise<void> {
  const basePort = await freeBasePort(3);
  const newPorts = new Map<string, string>();
  for (const i of moved) {
    const before = Number(new URL(cluster.node(i).redirect).port);
    for (const offset of [0, 100, 200, 300, 400]) newPorts.set(String(before + offset), String(basePort + i + offset));
    cluster.nodes[i] = new TestNode(cluster.data, i, basePort);
  }
  for (const i of informed) {
    const file = join(cluster.node(i).folder, 'config.yaml');
    const text = readFileSync(file, 'utf8');
    writeFileSync(
      file,
      text.replaceAll(/(?<=127\.0\.0\.1:)\d+/g, (port) => newPorts.get(port) ?? port),
    );
  }
}

/** Creates a new link, and checks that every node serves both the new link and the original link. */
async function expectHealthy(cluster: TestCluster, code: string): Promise<void> {
  await cluster.ready();
  expect((await createLink(cluster.node(1), { url, code })).status).toBe(201);
  for (const node of cluster.nodes) {
    for (const known of ['kept', code]) expect(await visit(node, known)).toEqual({ status: 302, location: url });
  }
}

it('a three-node cluster still serves its links after two or three nodes restart with new ports', async () => {
  await using cluster = await clusterWithLink();
  const all = [0, 1, 2];
  for (const [round, moved] of [all, [0, 1]].entries()) {
    await Promise.all(cluster.nodes.map(async (node) => node.terminate()));
    await move(cluster, moved, all);
    for (const node of cluster.nodes) node.start();
    await expectHealthy(cluster, `round${round}`);
  }
});

it('a node rejoins with new ports while the others keep running', async () => {
  await using cluster = await clusterWithLink();
  const status = await clusterStatus(cluster.node(0));
  // Move the node with the largest ID. It never opens peer streams itself, so the other nodes must learn its new
  // address.
  const last = status?.nodes.toSorted((a, b) => (a.id < b.id ? 1 : -1))[0];
  const mover = cluster.nodes.findIndex((node) => `node${node.index}` === last?.name);
  await cluster.node(mover).terminate();
  await move(cluster, [mover], [mover]);
  cluster.node(mover).start();
  await expectHealthy(cluster, 'later');
});
