// SPDX-License-Identifier: Apache-2.0
// Draws every panel with Grafana's components, from the metrics of a cluster that is idle, then busy, and then loses a
// node. The pictures are in .reports/dashboards. The operator manages simulated pods, so it reports a cluster that is
// not ready in all three.
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { buildSite } from '../../tools/grafana/site.ts';
import { startBrowser } from '../harness/browser.ts';
import { cli } from '../harness/command-line.ts';
import { callLink } from '../harness/links-api.ts';
import { startOperator } from '../harness/operator-process.ts';
import { root } from '../harness/program.ts';
import { findPrometheus } from '../harness/prometheus-programs.ts';
import type { PrometheusPrograms } from '../harness/prometheus-programs.ts';
import { PrometheusServer } from '../harness/prometheus.ts';
import type { TimeRange } from '../harness/prometheus.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';
import { drawDashboard } from './testing/draw-dashboard.ts';

const states = ['idle', 'healthy', 'failed-node'] as const;
const dashboards = ['cluster', 'node', 'operator'] as const;
const stateMs = 25_000;
/** Texts that a panel of the Cluster dashboard must show. */
const expectedTexts = {
  idle: { Redirects: /No visitors/, Readiness: /100%/ },
  healthy: { Redirects: /req\/s/, Nodes: /(?:node\d\s+Ready[^]*){3}/ },
  'failed-node': { Readiness: /66\.7%/, Nodes: /^[^]*?Uptime\s+node2\s+(?:Down|Not responding)/ },
};

const found = await findPrometheus();
const stack = new AsyncDisposableStack();
const site = stack.use(mkdtempDisposableSync(join(tmpdir(), 'shortlink-grafana-'))).path;

async function startPrometheus(cluster: TestCluster, programs: PrometheusPrograms): Promise<PrometheusServer> {
  const operator = stack.use(await startOperator());
  const targets = [
    ...cluster.nodes.map(({ name, ops }) => ({
      address: new URL(ops).host,
      labels: { namespace: 'default', shortlink_cluster: 'links', pod: name },
    })),
    { address: new URL(operator.ops).host, labels: { namespace: 'shortlink-system', pod: 'shortlink-operator-0' } },
  ];
  const rulesFile = join(root, 'charts/shortlink-operator/rules/shortlink.yaml');
  const prometheus = stack.use(await PrometheusServer.start({ programs, targets, rulesFile, interval: '2s' }));
  await eventually('all targets', async () => (await prometheus.query('up == 1')).series === targets.length, 60_000);
  return prometheus;
}

/** Creates and visits links through the first two nodes, and ignores failures. */
function sendTraffic(cluster: TestCluster): Disposable {
  let count = 0;
  const send = async (key: string): Promise<void> => {
    await callLink(cluster.node(count % 2), { f: 'create', key, value: 'https://example.com/' });
    for (const index of [0, 1, 0]) await callLink(cluster.node(index), { f: 'get', key });
  };
  return setInterval(() => void send(`${(count++ % 36).toString(36)}-${count}`), 200);
}

describe.skipIf('why' in found)(`drawn dashboards${'why' in found ? ` (${found.why})` : ''}`, () => {
  const ranges: TimeRange[] = [];
  let prometheus: PrometheusServer;

  beforeAll(async () => {
    if ('why' in found) return;
    await buildSite(site);
    await using running = new AsyncDisposableStack();
    const cluster = running.use(await TestCluster.start({ nodes: 3, shards: 2 }));
    prometheus = await startPrometheus(cluster, found.programs);
    const fromMs = Date.now();
    const recordState = async (): Promise<void> => {
      await sleep(stateMs);
      ranges.push({ fromMs, toMs: Date.now(), stepMs: 2000 });
    };
    await recordState();
    running.use(sendTraffic(cluster));
    for (const command of [
      ['shard', 'upload', '--all', '--wait'],
      ['chunk', 'scrub'],
    ]) {
      const { exitCode, err } = await cli(cluster, ...command);
      if (exitCode !== 0) throw new Error(`${command.join(' ')} failed: ${err}`);
    }
    await recordState();
    cluster.node(2).signal('SIGKILL');
    await recordState();
  }, 900_000);
  afterAll(async () => stack.disposeAsync());

  const cases = states.flatMap((state, i) => dashboards.map((dashboard) => ({ dashboard, state, i })));
  test.for(cases)(
    'the $dashboard dashboard is readable in the state $state',
    async ({ dashboard, state, i }, { skip }) => {
      await using browser = await startBrowser(skip);
      const picture = join(root, '.reports/dashboards', `${dashboard}-${state}.png`);
      const range = ranges[i] ?? expect.fail('the state was not recorded');
      const panels = await drawDashboard({ prometheus, browser, site, dashboard, range, picture });

      for (const { title, type, isEmpty, isTitleCut, text, ticks } of panels) {
        expect.soft(isTitleCut, `the title of ${title} is cut`).toBe(false);
        expect.soft(text, title).not.toMatch(/No data|NaN/);
        if (type !== 'timeseries' || isEmpty) continue;
        expect.soft(ticks[0], `the axis of ${title}`).toMatch(/^0(?![.\d])/);
        expect.soft([...new Set(ticks)], `the axis of ${title}`).toEqual(ticks);
        if (ticks[0] === '0%') expect.soft(ticks.at(-1), `the axis of ${title}`).toBe('100%');
      }
      for (const [title, text] of Object.entries(dashboard === 'cluster' ? expectedTexts[state] : {}))
        expect.soft(panels.find((panel) => panel.title === title)?.text, title).toMatch(text);
    },
  );
});
