// SPDX-License-Identifier: Apache-2.0
// Starts three nodes with light traffic, an S3 server and Prometheus, as docs/operations/monitoring.md describes for
// hosts. The rules are the supplied ones, except that all of their durations are shortened by the same factor.
import { mkdtempDisposableSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { callLink } from '../harness/links-api.ts';
import { root } from '../harness/program.ts';
import type { PrometheusPrograms } from '../harness/prometheus-programs.ts';
import { PrometheusServer } from '../harness/prometheus.ts';
import { startS3Server } from '../harness/s3-server.ts';
import type { S3Server } from '../harness/s3-server.ts';
import { smallVolume } from '../harness/small-volume.ts';
import { TestCluster } from '../harness/test-cluster.ts';

/** How long one minute of the rules lasts. */
export const minuteMs = 5000;

export interface MonitoredCluster {
  readonly cluster: TestCluster;
  readonly store: S3Server;
  readonly prometheus: PrometheusServer;
}

export async function monitoredCluster(
  stack: AsyncDisposableStack,
  programs: PrometheusPrograms,
): Promise<MonitoredCluster> {
  const store = stack.adopt(await startS3Server('versitygw'), async (server) => server.stop());
  const { bucket, prefix, endpoint, credentialsFile } = store.place('shortlink');
  const data = stack.use(mkdtempDisposableSync(join(tmpdir(), 'shortlink-incidents-'))).path;
  for (const name of ['node0', 'node1', 'node2']) {
    symlinkSync(stack.use(await smallVolume()).path, join(data, name));
    // As with journald or Docker, the log is not on the data volume.
    symlinkSync(join(data, `${name}.log`), join(data, name, 'log'));
  }
  const set = [
    `objectStore.url=s3://${bucket}/${prefix}`,
    `objectStore.endpoint=${endpoint}`,
    `objectStore.credentialsFile=${credentialsFile}`,
    `chunks.checkpointEveryMs=${minuteMs}`,
  ];
  const cluster = stack.use(await TestCluster.start({ nodes: 3, shards: 1, data, set }));
  stack.use(sendTraffic(cluster));
  const rulesFile = join(data, 'rules.yaml');
  writeFileSync(rulesFile, shortenedRules());
  const targets = cluster.nodes.map(({ name, ops }) => ({
    address: new URL(ops).host,
    labels: { namespace: 'production', shortlink_cluster: 'links', pod: name },
  }));
  const prometheus = stack.use(await PrometheusServer.start({ programs, targets, rulesFile, interval: '2s' }));
  return { cluster, store, prometheus };
}

function shortenedRules(): string {
  const minutes = { m: 1, h: 60, d: 1440 };
  return readFileSync(join(root, 'charts/shortlink-operator/rules/shortlink-nodes.yaml'), 'utf8').replaceAll(
    /(?<=for: |offset |\[)(\d+)([mhd])\b/g,
    (_duration, count: string, unit: keyof typeof minutes) => `${Number(count) * minutes[unit] * minuteMs}ms`,
  );
}

/** Creates and visits one link per second through the first node, and ignores failures. */
function sendTraffic(cluster: TestCluster): Disposable {
  let count = 0;
  const send = async (key: string): Promise<void> => {
    await callLink(cluster.node(0), { f: 'create', key, value: 'https://example.com/' });
    await callLink(cluster.node(0), { f: 'get', key });
  };
  return setInterval(() => void send(`link${count++}`), 1000);
}
