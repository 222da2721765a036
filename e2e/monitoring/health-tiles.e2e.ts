// SPDX-License-Identifier: Apache-2.0
// Uses promtool to test the health tiles and the node table of the dashboards. In every scenario, all series are healthy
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
type Change = readonly [series: RegExp, value: number | 'gone' | 'Inf'];
type Scenario = readonly [
  dashboard: string,
  situation: string,
  changes: readonly Change[],
  red: readonly string[] | 'all',
  amber?: readonly string[],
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
    [`process_resident_memory_bytes{${pod}}`, 100],
    [`process_start_time_seconds{${pod}}`, 0],
    metric('ready', 1),
    metric('tls_certificate_start_timestamp_seconds', 0),
    metric('tls_certificate_expiry_timestamp_seconds', 86_400),
    metric('chunk_missing_total', 0),
    metric('chunk_scrub_seconds', index),
    metric('chunk_scrub_objects', 0, 'result="corrupt"'),
    metric('health_problem', 0, 'reason="BackupsUnknown"'),
    metric('health_problem', 0, 'reason="Superseded"'),
    ...[0, 1, 2].map((member) => metric('member_reachable', 1, `name="links-${member}"`)),
    ...(index === 0 ? [metric('member_down', 0, 'name="links-2"')] : []),
    ...['0.1', '1', '+Inf'].map((le) => metric('redirect_seconds_bucket', 600, `le="${le}"`)),
    metric('proposals_total', 60, 'result="committed"'),
    metric('proposals_total', 0, 'result="timeout"'),
    metric('backup_last_seconds', 60),
    metric('backup_problem', 0, 'reason="BackupOverdue"'),
    metric('memory_used_bytes', 100),
    metric('memory_limit_bytes', 0),
    ...['0.01', '+Inf'].map((le) => metric('fsync_seconds_bucket', 60, `le="${le}"`)),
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
const quorumLost = [gone(/links-[12]|voters|checkpoint/), set(/ready|raft_leader|found/, 0), set(/health_problem/, 1)];

const scenarios: readonly Scenario[] = [
  ...['cluster', 'node', 'operator'].flatMap((dashboard): Scenario[] => [
    [dashboard, 'everything is healthy', [], []],
    [dashboard, 'all pods are gone', [gone(/./)], 'all'],
  ]),
  ['cluster', 'there is no object store', [gone(/checkpoint|hot_bytes|backup/)], [], ['Backup age', 'Checkpoint']],
  ['cluster', 'there is no backup', [set(/backup_last/, 0)], [], ['Backup age']],
  ['cluster', 'a backup is overdue', [set(/backup_problem.*links-2/, 1)], ['Backup age']],
  ['cluster', 'there is no backup store', [gone(/backup/)], [], ['Backup age']],
  ['cluster', 'the backups are unknown', [gone(/backup/), set(/BackupsUnknown/, 1)], ['Backup age', 'Problems']],
  ['cluster', 'writes time out', [set(/timeout/, 6)], ['Failed writes']],
  ['cluster', 'the operator is not scraped', [gone(/operator/)], []],
  ['cluster', 'quorum is lost and no request arrives', quorumLost, 'all'],
  [
    'cluster',
    'quorum is lost and stale redirects are served',
    [...quorumLost, set(/"stale"/, 600)],
    [
      'Readiness',
      'Failed writes',
      'Backup age',
      'Leaderless',
      'Meta leader',
      'Voters down',
      'Checkpoint',
      'Problems',
      'Corruption',
    ],
  ],
  [
    'cluster',
    'a pod is deleted',
    [gone(/links-2/), set(/raft_leader.*links-1.*shard="2"/, 1), set(/connected/, 2)],
    ['Readiness', 'Voters down'],
  ],
  [
    'cluster',
    'one shard has no metrics from any replica',
    [gone(/shard="2"/), set(/ready/, 0)],
    [
      'Readiness',
      'Redirects',
      'Failed visits',
      'p99 latency',
      'Failed writes',
      'Backup age',
      'Leaderless',
      'Voters down',
      'Checkpoint',
      'Corruption',
    ],
  ],
  ['cluster', 'a shard was split or has moved to another region', [gone(/shard="2"/)], []],
  ['cluster', 'only the meta group has no leader', [set(/raft_leader.*shard="0"/, 0)], ['Meta leader']],
  ['cluster', 'redirects fail', [set(/unavailable/, 6)], ['Failed visits']],
  ['cluster', 'checkpoints are old', [set(/checkpoint/, 1000)], ['Checkpoint']],
  ['cluster', 'checkpoints are not reported', [gone(/checkpoint/)], ['Checkpoint']],
  ['cluster', 'the age of one checkpoint is unknown', [[/checkpoint.*links-2/, 'Inf']], ['Checkpoint']],
  ['cluster', 'a chunk is missing', [set(/chunk_missing.*links-2/, 1)], ['Corruption']],
  ['cluster', 'a replica has diverged', [set(/healthy.*links-2/, 0)], ['Corruption']],
  ['cluster', 'the last scrub found damage', [set(/scrub_objects.*links-2/, 1)], ['Corruption']],
  ['cluster', 'only an earlier scrub found damage', [set(/scrub_objects.*links-1/, 1)], []],
  ['cluster', 'redirects are slow', [set(/le="0.1"/, 300)], ['p99 latency']],
  ['cluster', 'one node reports a data problem', [set(/health_problem.*links-2/, 1)], ['Problems']],
  ['cluster', 'one node does not report its health', [gone(/health_problem.*links-2/)], ['Problems']],
  ['node', 'a pod does not respond', [set(/^up.*links-2/, 0), gone(/links-2/)], ['Ready']],
  ['node', 'a pod has restarted', [set(/start_time.*links-2/, 660)], ['Uptime']],
  ['node', 'a disk is full and stalled', [set(/(?:free|withheld).*links-2/, 1)], ['Free disk', 'Stalled']],
  ['node', 'a replica has diverged', [set(/healthy.*links-2/, 0)], ['Diverged']],
  ['node', 'there is no TLS between nodes', [gone(/tls/)], [], ['Certificate expires in']],
  ['node', 'a certificate is about to expire', [set(/expiry.*links-2/, 800)], ['Certificate expires in']],
  ['node', 'a certificate has expired', [set(/expiry.*links-2/, 60)], ['Certificate expires in']],
  ['operator', 'there are no clusters', [gone(/operator_cluster/)], []],
  ['operator', 'a cluster is suspended', [set(/Ready/, 0), set(/Suspended/, 1)], []],
  ['operator', 'a cluster is down', [set(/Ready/, 0), set(/Degraded/, 1)], ['Not ready', 'Degraded']],
  ['operator', 'a step keeps failing', [set(/step/, 4000), set(/errors/, 1)], ['Step time', 'Errors']],
  ['operator', 'the API server is unreachable', [set(/master/, 0), set(/stale_seconds/, 400)], 'all'],
];

/** Returns the samples of a series in promtool's expanding notation. */
function samples([name, before]: Series, changes: readonly Change[]): string {
  const after = changes.find(([series]) => series.test(name))?.[1] ?? before;
  const [past, present] = /_total|_bucket/.test(name)
    ? [`0+${before}x9`, `${before * 10}+${after}x3`]
    : [`${before}+0x9`, `${after}+0x3`];
  if (after === 'Inf') return `${past} Inf Inf Inf Inf`;
  return `${past} ${after === 'gone' ? 'stale' : present}`;
}

/**
 * Returns a query that counts how many of the tile's values are displayed in the `wanted` colour. As in Grafana, value
 * mappings override thresholds.
 */
function colorQuery({ targets: [{ expr }], fieldConfig: { defaults } }: Tile, wanted: string): string {
  const query = `(${expr})`;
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

function panelsOf(dashboard: string): readonly Tile[] {
  const path = join(root, `charts/shortlink-operator/dashboards/shortlink-${dashboard}.json`);
  return (JSON.parse(readFileSync(path, 'utf8')) as { readonly panels: readonly Tile[] }).panels;
}

/** Returns undefined if every query yields 1 after the changes, and otherwise promtool's report. */
function failureOf(queries: readonly string[], changes: readonly Change[], before = healthy): string | undefined {
  const test = {
    interval: '1m',
    input_series: before.map((series) => ({ series: series[0], values: samples(series, changes) })),
    promql_expr_test: queries.map((query) => ({
      expr: query
        .replaceAll('$kubernetes', '')
        .replaceAll('$namespace', 'web')
        .replaceAll('$cluster', 'links')
        .replaceAll('$pod', '.*'),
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
  return status === 0 ? undefined : stdout + stderr;
}

describe.skipIf('why' in found)(`health tiles${'why' in found ? ` (${found.why})` : ''}`, () => {
  const stopped = [set(/^up.*links-2/, 0), gone(/pod="links-2/)];

  it.for(scenarios)('the %s dashboard shows the right colours when %s', ([dashboard, , changes, red, amber = []]) => {
    const tiles = panelsOf(dashboard).filter(({ type }) => type === 'stat');
    const redTiles = tiles.filter(({ title }) => red === 'all' || red.includes(title));
    expect(redTiles.length).toBeGreaterThanOrEqual(red === 'all' ? 6 : red.length);
    const otherColor = ({ title }: Tile): string => (amber.includes(title) ? 'orange' : 'green');
    const queries = tiles.map(
      (tile) => `# ${tile.title}\n${colorQuery(tile, redTiles.includes(tile) ? 'red' : otherColor(tile))}`,
    );
    expect(failureOf(queries, changes)).toBeUndefined();
  });

  it('the redirect rate is amber without visitors, even if another Kubernetes cluster has some', () => {
    const tile = panelsOf('cluster').find(({ title }) => title === 'Redirects') ?? expect.fail('no tile');
    const idle = healthy.map(([name, value]): Series => [name, name.includes('redirects_total') ? 0 : value]);
    const other = healthy.map(([name, value]): Series => [name.replace('{', '{cluster="other",'), value]);
    expect(failureOf([colorQuery(tile, 'orange')], [], [...idle, ...other])).toBeUndefined();
  });

  it('the node table fills every column without a memory limit, and has no row for a removed pod', () => {
    const { targets } = panelsOf('cluster').find(({ title }) => title === 'Nodes') ?? expect.fail('no table');
    const queries = targets.map(({ expr }) => `count(${expr}) == bool 2`);
    expect(failureOf(queries, [gone(/links-2/)])).toBeUndefined();
  });

  it('a full disk stays red after its node has exited', () => {
    const tile = panelsOf('node').find(({ title }) => title === 'Free disk') ?? expect.fail('no tile');
    const before = healthy.map(([name, value]): Series => [name, /free.*links-2/.test(name) ? 0 : value]);
    expect(failureOf([colorQuery(tile, 'red')], stopped, before)).toBeUndefined();
  });

  it.each<readonly [string, readonly Change[]]>([
    ['Ready', []],
    ['Disk almost full', [set(/free.*links-2/, 1)]],
    ['Not ready', [set(/ready.*links-2/, 0)]],
    ['Diverged', [set(/healthy.*links-2/, 0)]],
    ['Not responding', stopped],
    ['Down', [set(/member_down/, 1)]],
    ['Down', [gone(/pod="links-2|member_down/), set(/name="links-2/, 0)]],
    ['Stalled', [set(/withheld.*links-2|member_down/, 1)]],
  ])('the node table shows one node as %s, and the others as Ready', (state, changes) => {
    const { targets, fieldConfig } =
      panelsOf('cluster').find(({ title }) => title === 'Nodes') ?? expect.fail('no table');
    const valueOf = (text: string) => new RegExp(`"(\\d)":\\{"text":"${text}"`).exec(JSON.stringify(fieldConfig))?.[1];
    const queries = ['Ready', 'Ready', state].map(
      (text, i) => `count((${targets[0].expr}) == ${valueOf(text)} and on (pod) up{pod="links-${i}"} offset 10m)`,
    );
    expect(failureOf(queries, changes)).toBeUndefined();
  });
});
