// SPDX-License-Identifier: Apache-2.0
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { cli } from '../harness/command-line.ts';
import { createLink, visit } from '../harness/links-api.ts';
import { startOperator } from '../harness/operator-process.ts';
import type { OperatorProcess } from '../harness/operator-process.ts';
import { root } from '../harness/program.ts';
import { findPrometheus } from '../harness/prometheus-programs.ts';
import { PrometheusServer } from '../harness/prometheus.ts';
import type { ScrapeTarget } from '../harness/prometheus.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

/** Metrics that have no series in this test, with the reason for each. */
const absent = new Map([
  ['shortlink_node_tls_certificate_expiry_timestamp_seconds', 'the test cluster does not use TLS between nodes'],
  ['shortlink_node_webhook_lag_seconds', 'the test cluster has no webhook'],
  ['shortlink_node_connections_dropped_total', 'no connection is dropped'],
  ...['last_seconds', 'verified_seconds', 'bytes', 'problem', 'damaged_objects'].map(
    (name) => [`shortlink_node_backup_${name}`, 'the test cluster has no backup bucket'] as const,
  ),
]);

/** Alerts that may fire during the test. */
const expectedAlerts: readonly string[] = [
  // The pods in the Kubernetes test double are not real nodes, so the operator cannot fetch the cluster's status.
  'ShortLinkClusterNotReady',
  // The machine may be busy with other work.
  'ShortLinkDiskAlmostFull',
  'ShortLinkDiskFilling',
  'ShortLinkSlowDisk',
  'ShortLinkThreadBlocked',
];

interface Dashboard {
  readonly templating: { readonly list: readonly { readonly query: string }[] };
  readonly panels: readonly Panel[];
}

interface Panel {
  readonly title: string;
  readonly targets?: readonly { readonly expr: string }[];
  /** The panels of a collapsed row. */
  readonly panels?: readonly Panel[];
}

const directory = 'charts/shortlink-operator/dashboards';
const dashboards = globSync(`${directory}/*.json`, { cwd: root }).toSorted();
const rulesFile = join(root, 'charts/shortlink-operator/rules/shortlink.yaml');

const variables: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'shortlink-cluster': { namespace: 'default', cluster: 'links' },
  'shortlink-node': { namespace: 'default', cluster: 'links', pod: '.*' },
  'shortlink-operator': { namespace: 'shortlink-system' },
};

/** Returns a dashboard's panel titles and queries, with its variables substituted. */
function queriesOf(path: string): (readonly [title: string, query: string])[] {
  const { panels, templating } = JSON.parse(readFileSync(join(root, path), 'utf8')) as Dashboard;
  const chosen = { __rate_interval: '20s', kubernetes: '', ...variables[basename(path, '.json')] };
  const fill = (text: string): string =>
    Object.entries(chosen).reduce((filled, [name, value]) => filled.replaceAll(`$${name}`, value), text);
  const choices = templating.list.flatMap(({ query }) => {
    const [, metric, label] = /^label_values\((.*), (\w+)\)$/.exec(query) ?? [];
    return metric === undefined ? [] : [[`choice of ${label}`, fill(`count by (${label}) (${metric})`)] as const];
  });
  // Remove each tile's fallback value for missing data, because the fallback would hide a query that matches no series.
  // Also remove the filter from the list of problems, which is empty in a healthy cluster, and those that
  // hide series without recent activity.
  const shown = panels
    .flatMap((panel) => panel.panels ?? panel)
    .flatMap(({ title, targets = [] }) =>
      targets.map(({ expr }) => [title, fill(expr.replace(/ or vector\(-1\)$| > 0(?=\)?$)| >= 0/g, ''))] as const),
    );
  return [...choices, ...shown];
}

function recordedRules(): (readonly [string, string])[] {
  const { groups } = parse(readFileSync(rulesFile, 'utf8')) as {
    readonly groups: readonly { readonly rules: readonly { readonly record?: string }[] }[];
  };
  return groups.flatMap(({ rules }) => rules.flatMap(({ record }) => (record === undefined ? [] : [[record, record]])));
}

function targetsOf(cluster: TestCluster, operator: OperatorProcess): ScrapeTarget[] {
  // The fourth node is in another region, and so belongs to another ShortLinkCluster.
  const nodes = cluster.nodes.map(({ index, ops }) => ({
    address: new URL(ops).host,
    labels: { namespace: 'default', shortlink_cluster: index < 3 ? 'links' : 'links-us', pod: `links-${index}` },
  }));
  const labels = { namespace: 'shortlink-system', pod: 'shortlink-operator-0' };
  return [...nodes, { address: new URL(operator.ops).host, labels }];
}

/** Creates and follows links, because many metrics have no series before the first request. */
async function createAndVisitLinks(cluster: TestCluster, codes: readonly string[]): Promise<void> {
  for (const [i, code] of codes.entries()) {
    const node = cluster.node(i % cluster.nodes.length);
    await (await createLink(node, { url: `https://example.com/${code}`, code })).arrayBuffer();
    await visit(cluster.node((i + 1) % cluster.nodes.length), code);
  }
}

/** Creates a stream, appends to it, and reads a nonexistent stream. */
async function useStream(cluster: TestCluster): Promise<void> {
  const url = `${cluster.node(0).live}/streams/news`;
  for (const method of ['PUT', 'POST']) await (await fetch(url, { method, body: 'hello' })).arrayBuffer();
  await (await fetch(`${url}-missing`)).arrayBuffer();
}

const found = await findPrometheus();

describe.skipIf('why' in found)(`real metrics${'why' in found ? ` (${found.why})` : ''}`, () => {
  const stack = new AsyncDisposableStack();
  let prometheus: PrometheusServer;
  let time: Date;

  beforeAll(async () => {
    if ('why' in found) return;
    const cluster = stack.use(
      await TestCluster.start({ nodes: 3, shards: 2, set: ['node.region=eu', 'node.memoryBytes=2GiB'] }),
    );
    (await cluster.addNode()).start({ SHORTLINK_NODE_REGION: 'us', SHORTLINK_CHUNKS_REDUNDANCY: '1' });
    await cluster.ready();
    const operator = stack.use(await startOperator());
    const targets = targetsOf(cluster, operator);
    prometheus = stack.use(await PrometheusServer.start({ programs: found.programs, targets, rulesFile }));
    await createAndVisitLinks(
      cluster,
      Array.from({ length: 30 }, (_, i) => `a${i}`),
    );
    await useStream(cluster);
    for (const command of [['ping'], ['shard', 'upload', '--all', '--wait'], ['chunk', 'scrub']]) {
      const { exitCode, err } = await cli(cluster, ...command);
      if (exitCode !== 0) throw new Error(`${command.join(' ')} exited with code ${exitCode}: ${err}`);
    }
    await createAndVisitLinks(
      cluster,
      Array.from({ length: 30 }, (_, i) => `b${i}`),
    );
    await eventually('several scrapes of every target', async () => {
      const { series } = await prometheus.query('count_over_time(up[20s]) > 5 and up == 1');
      return series === targets.length;
    });
    // The scrapes awaited above may all have happened before the scrub.
    await eventually('a scrape that shows the scrub', async () => {
      const { series } = await prometheus.query('shortlink_node_chunk_scrub_seconds > 0');
      return series > 0;
    });
    await eventually('all copies of the uploaded chunks', async () => {
      const { series } = await prometheus.query('max(max_over_time(shortlink_node_chunks_under_replicated[10s])) == 0');
      return series > 0;
    });
    // Keep visiting links, because ratio metrics have no series without recent visits. Keep the total below 100 visits,
    // above which slow redirects can trigger alerts.
    let count = 0;
    time = await prometheus.wellScrapedInstant(targets.length, async () => {
      await createAndVisitLinks(cluster, [`c${count++}`]);
      await sleep(2000);
    });
  }, 240_000);
  afterAll(async () => stack.disposeAsync());

  it.each([...dashboards, 'recorded rules'])('%s: every query returns series', async (path) => {
    const queries = path.endsWith('.json') ? queriesOf(path) : recordedRules();
    expect(queries.length).toBeGreaterThan(5);
    const wrong: string[] = [];
    for (const [title, query] of queries) {
      if ([...absent.keys()].some((metric) => query.includes(metric))) continue;
      const { series, error } = await prometheus.query(query, time);
      if (error !== undefined || series === 0) wrong.push(`${title}: ${query}: ${error ?? 'no series'}`);
    }
    expect(wrong).toEqual([]);
  });

  it.each([
    'shortlink_node_stream_requests_total{operation="manage", outcome="ok"} == 1',
    'shortlink_node_stream_requests_total{operation="append", outcome="ok"} == 1',
    'shortlink_node_stream_requests_total{operation="read", outcome="clientError"} == 1',
    'sum(shortlink_node_stream_requests_open) == 0',
  ])('records stream request metrics: %s', async (query) => {
    expect(await prometheus.query(query, time)).toEqual({ series: 1, error: undefined });
  });

  it('the health tiles of a read-only region refer the viewer to the home region', async () => {
    const tiles = queriesOf(`${directory}/shortlink-cluster.json`).filter(([, query]) => query.includes('vector(-3)'));
    expect(tiles).toHaveLength(5);
    for (const [title, query] of tiles) {
      const far = `(${query.replaceAll('"links"', '"links-us"')}) == -3`;
      expect(await prometheus.query(far, time), title).toEqual({ series: 1, error: undefined });
    }
    expect(await prometheus.query('shortlink_node_raft_leader{shortlink_cluster="links-us"}', time)).toMatchObject({
      series: 0,
    });
  });

  it('none of the metrics in the `absent` list has a series', async () => {
    for (const metric of absent.keys())
      expect(await prometheus.query(metric, time)).toEqual({ series: 0, error: undefined });
  });

  it('no alert is pending or firing in a healthy cluster', async () => {
    expect((await prometheus.alerts(time)).filter((name) => !expectedAlerts.includes(name))).toEqual([]);
  });
});
