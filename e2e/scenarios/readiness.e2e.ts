// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { create } from '@bufbuild/protobuf';
import { Client, credentials } from '@grpc/grpc-js';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { Health, HealthCheckRequestSchema, HealthCheckResponse_ServingStatus } from '@shortlink/proto/health.ts';
import { expect, it } from 'vitest';
import { createLink, visit, visitWithRetry } from '../harness/links-api.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';

/**
 * Checks readiness through /readyz, /~ready on each port, the gRPC health service and the `shortlink_node_ready` gauge.
 * Returns the distinct results.
 */
async function verdicts(node: TestNode): Promise<readonly boolean[]> {
  const client = new Client(node.grpc, credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 });
  try {
    const { status } = await serviceClient(Health, client).check(create(HealthCheckRequestSchema));
    const metrics = await (await fetch(`${node.ops}/metrics`)).text();
    const isServing = status === HealthCheckResponse_ServingStatus.SERVING;
    const probes = [`${node.ops}/readyz`, ...[node.redirect, node.api, node.live].map((url) => `${url}/~ready`)];
    const probed: boolean[] = [];
    for (const url of probes) probed.push((await fetch(url)).ok);
    return [...new Set([...probed, isServing, !metrics.includes('\nshortlink_node_ready 0\n')])];
  } finally {
    client.close();
  }
}

it('as soon as a node receives SIGTERM, every probe reports that it is not ready', async () => {
  await using cluster = await TestCluster.start({ nodes: 1, set: ['shutdown.lameDuckMs=5m'] });
  const node = cluster.node(0);
  expect(await verdicts(node)).toEqual([true]);
  node.signal('SIGTERM');
  await eventually('the readiness probe to fail', async () => !(await node.isReady()));
  expect(await verdicts(node)).toEqual([false]);
});

it('while its storage engine is stalled, a node returns 503 and is not ready; afterwards, it recovers', async () => {
  const set = ['node.zone=z', 'node.zoneFile=zone', 'request.timeoutMs=1s'];
  await using cluster = await TestCluster.start({ nodes: 1, set });
  const node = cluster.node(0);
  await (await createLink(node, { url: 'https://example.com/', code: 'hello' })).arrayBuffer();

  // The engine reads the zone file synchronously, so putting a FIFO at that path simulates a hung disk.
  const [zone, pipe] = [join(node.folder, 'zone'), join(node.folder, 'pipe')];
  execFileSync('mkfifo', [zone]);
  await eventually(
    'the node to report the stalled storage engine',
    async () => (await node.health())?.waitingFor?.includes('stalled storage engine') === true,
    60_000,
  );
  expect(await verdicts(node)).toEqual([false]);
  for (const code of ['hello', 'unknown']) expect(await visit(node, code)).toMatchObject({ status: 503 });

  renameSync(zone, pipe);
  writeFileSync(pipe, '');
  await cluster.ready();
  expect(await visitWithRetry(node, 'hello')).toMatchObject({ status: 302 });
  expect(await verdicts(node)).toEqual([true]);
});
