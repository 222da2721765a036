// SPDX-License-Identifier: Apache-2.0
// Uses promtool to test the health tiles in the first row of each dashboard. In every scenario, all series are healthy
// for ten minutes, and then some of them change. The tiles are evaluated three minutes later, when the healthy samples
// are still within the window of range queries.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { stringify } from 'yaml';
import { root } from '../harness/program.ts';
import { findPrometheus } from '../harness/prometheus-programs.ts';

interface Tile {
  readonly title: string;
  readonly type: string;
  readonly targets: readonly [{ readonly expr: string }];
  readonly fieldConfig: {
    readonly defaults: {
      readonly thresholds: { readonly steps: readonly { readonly value: number | null; readonly color: string }[] };
      readonly mappings: readonly [{ readonly options: Readonly<Record<string, { readonly color: string }>> }];
    };
  };
}

/** A gauge's value, or a counter's increase per minute. */
type Series = readonly [name: string, value: number];
/**
 * A new value for all series that match a pattern. If several changes match a series, only the first change applies.
 */
type Change = readonly [series: RegExp, value: number | 'gone'];
type Scenario = readonly [
  dashboard: string,
  situation: string,
  changes: readonly Change[],
  red: readonly string[] | 'all',
];

function nodeSeries(index: number): Series[] {
  const pod = `namespace="web",shortlink_cluster="links",pod="links-${index}"`;
  const metric = (name: string, value: number, label = ''): Series => [
    `shortlink_node_${name}{${pod},${label}}`,
    value,
  ];
  const leads = `shard="${index}"`;
  return [
    [`up{${pod}}`, 1],
    [`process_start_time_seconds{${pod}}`, 0],
    metric('ready', 1),
    metric('writable', 1),
    metric('heartbeats_withheld', 0),
    metric('disk_free_bytes', 50),
    metric('disk_size_bytes', 100),
    metric('redirects_total', 600, 'result="found"'),
    metric('redirects_total', 0, 'result="stale"'),
    metric('redirects_total', 0, 'result="unavailable"'),
    ...[0, 1, 2].map((shard) => metric('raft_leader', Number(shard === index), `shard="${shard}"`)),
    metric('raft_voters', 3, leads),
    metric('raft_voters_connected', 3, leads),
    metric('checkpoint_age_seconds', 18, leads),
    metric('hot_bytes', 1000, leads),
    metric('replica_healthy', 1, leads),
  ];
}

const operator = 'namespace="web",pod="operator-0"';
const cluster = `${operator},cluster_namespace="web",shortlink_cluster="links"`;
const healthy: readonly Series[] = [
  ...[0, 1, 2].flatMap((index) => nodeSeries(index)),
  [`leader_election_master_status{${operator}}`, 1],
  [`controller_runtime_reconcile_errors_total{${operator},controller="shortlinkcluster"}`, 0],
  [`shortlink_operator_informer_objects{${operator}}`, 3],
  [`shortlink_operator_informer_stale_seconds{${operator}}`, 30],
  [`shortlink_operator_cluster_pods{${cluster},pods="wanted"}`, 3],
  [`shortlink_operator_cluster_step_seconds{${cluster}}`, 0],
  [`shortlink_operator_cluster_condition{${cluster},type="Ready"}`, 1],
  [`shortlink_operator_cluster_condition{${cluster},type="Degraded"}`, 0],
  [`shortlink_operator_cluster_condition{${cluster},type="Suspended"}`, 0],
];

const gone = (series: RegExp): Change => [series, 'gone'];
const set = (series: RegExp, value: number): Change => [series, value];
const quorumLost = [gone(/links-[12]|voters|checkpoint/), set(/ready|writable|raft_leader|found/, 0)];

const scenarios: readonly Scenario[] = [
  ...['cluster', 'node', 'operator'].flatMap((dashboard): Scenario[] => [
    [dashboard, 'everything is healthy', [], []],
    [dashboard, 'all pods are gone', [gone(/./)], 'all'],
  ]),
  ['cluster', 'there is no object store', [gone(/checkpoint|hot_bytes/)], []],
  ['cluster', 'the operator is not scraped', [gone(/operator/)], []],
  ['cluster', 'quorum is lost and no request arrives', quorumLost, 'all'],
  [
    'cluster',
    'quorum is lost and stale redirects are served',
    [...quorumLost, set(/"stale"/, 600)],
    ['Ready nodes', 'Shards without a leader', 'Meta group has a leader', 'Unreachable voters', 'Oldest checkpoint'],
  ],
  [
    'cluster',
    'a pod is deleted',
    [gone(/links-2/), set(/raft_leader.*links-1.*shard="2"/, 1), set(/connected/, 2)],
    ['Ready nodes', 'Unreachable voters'],
  ],
  [
    'cluster',
    'one shard has no metrics from any replica',
    [gone(/shard="2"/), set(/writable/, 0)],
    ['Shards without a leader', 'Unreachable voters', 'Oldest checkpoint'],
  ],
  ['cluster', 'a shard was split or has moved to another region', [gone(/shard="2"/)], []],
  ['cluster', 'only the meta group has no leader', [set(/raft_leader.*shard="0"/, 0)], ['Meta group has a leader']],
  ['cluster', 'redirects fail', [set(/unavailable/, 6)], ['Redirect errors']],
  ['cluster', 'checkpoints are old', [set(/checkpoint/, 1000)], ['Oldest checkpoint']],
  ['cluster', 'checkpoints are not reported', [gone(/checkpoint/)], ['Oldest checkpoint']],
  ['node', 'a pod does not respond', [set(/^up.*links-2/, 0), gone(/links-2/)], ['Ready', 'Writable']],
  ['node', 'a pod has restarted', [set(/start_time.*links-2/, 660)], ['Uptime']],
  ['node', 'a disk is full and stalled', [set(/(?:free|withheld).*links-2/, 1)], ['Free disk space', 'Stalled nodes']],
  ['node', 'a replica has diverged', [set(/healthy.*links-2/, 0)], ['Diverged replicas']],
  ['operator', 'there are no clusters', [gone(/operator_cluster/)], []],
  ['operator', 'a cluster is suspended', [set(/Ready/, 0), set(/Suspended/, 1)], []],
  ['operator', 'a cluster is down', [set(/Ready/, 0), set(/Degraded/, 1)], ['Clusters not ready', 'Degraded clusters']],
  [
    'operator',
    'a step keeps failing',
    [set(/step/, 4000), set(/errors/, 1)],
    ['Longest running step', 'Reconcile errors'],
  ],
  ['operator', 'the API server is unreachable', [set(/master/, 0), set(/stale_seconds/, 400)], 'all'],
];

/** Returns the samples of a series in promtool's expanding notation. */
function samples([name, before]: Series, changes: readonly Change[]): string {
  const after = changes.find(([series]) => series.test(name))?.[1] ?? before;
  const [past, present] = name.includes('_total')
    ? [`0+${before}x9`, `${before * 10}+${after}x3`]
    : [`${before}+0x9`, `${after}+0x3`];
  return `${past} ${after === 'gone' ? 'stale' : present}`;
}

/**
 * Returns a query that counts how many of the tile's values are displayed in the `wanted` colour. As in Grafana, value
 * mappings override thresholds.
 */
function colorQuery({ targets: [{ expr }], fieldConfig: { defaults } }: Tile, wanted: string): string {
  const query = `(${expr.replaceAll('$namespace', 'web').replaceAll('$cluster', 'links').replaceAll('$pod', '.*')})`;
  const mappings = Object.entries(defaults.mappings[0].options);
  const unmapped = [query, ...mappings.map(([value]) => value)].join(' != ');
  const byMapping = mappings.filter(([, { color }]) => color === wanted).map(([value]) => `${query} == ${value}`);
  const byThreshold = defaults.thresholds.steps.flatMap(({ value, color }, i, steps) =>
    color === wanted ? [`${unmapped} >= ${value ?? '-Inf'} < ${steps[i + 1]?.value ?? 'Inf'}`] : [],
  );
  return `count(${[...byMapping, ...byThreshold].join(' or ')})`;
}

const found = await findPrometheus();
const promtool = 'programs' in found ? found.programs.promtool : '';

describe.skipIf('why' in found)(`health tiles${'why' in found ? ` (${found.why})` : ''}`, () => {
  it.each(scenarios)('the %s dashboard shows the right colours when %s', (dashboard, _situation, changes, red) => {
    const path = join(root, `charts/shortlink-operator/dashboards/shortlink-${dashboard}.json`);
    const { panels } = JSON.parse(readFileSync(path, 'utf8')) as { readonly panels: readonly Tile[] };
    const tiles = panels.filter(({ type }) => type === 'stat');
    const redTiles = tiles.filter(({ title }) => red === 'all' || red.includes(title));
    expect(redTiles).toHaveLength(red === 'all' ? 6 : red.length);
    const test = {
      interval: '1m',
      input_series: healthy.map((series) => ({ series: series[0], values: samples(series, changes) })),
      promql_expr_test: tiles.map((tile) => ({
        expr: `# ${tile.title}\n${colorQuery(tile, redTiles.includes(tile) ? 'red' : 'green')}`,
        eval_time: '13m',
        exp_samples: [{ labels: '{}', value: 1 }],
      })),
    };
    const directory = mkdtempSync(join(tmpdir(), 'health-tiles-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    writeFileSync(join(directory, 'test.yaml'), stringify({ tests: [test] }));
    const { status, stdout, stderr } = spawnSync(promtool, ['test', 'rules', join(directory, 'test.yaml')], {
      encoding: 'utf8',
    });
    expect(status, stdout + stderr).toBe(0);
  });
});
