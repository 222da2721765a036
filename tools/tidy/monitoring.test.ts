// SPDX-License-Identifier: Apache-2.0
import { globSync } from 'node:fs';
import { basename } from 'node:path';
import type { MetricDefinition } from '@shortlink/common/admin/metric-table.ts';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { nodeMetrics } from '../../node/src/telemetry/metrics.ts';
import { operatorMetricTables } from '../../operator/src/metric-tables.ts';
import { groupedLabels, selectorsOf } from './promql.ts';
import { readSource, root } from './tree.ts';

interface Rule {
  readonly alert?: string;
  readonly record?: string;
  readonly expr: string;
  readonly for?: string;
  readonly labels?: { readonly severity?: string };
  readonly annotations?: Readonly<Record<string, string>>;
}

interface RuleTest {
  readonly name: string;
  readonly alert_rule_test: readonly { readonly alertname: string; readonly exp_alerts: readonly unknown[] }[];
}

const { groups } = parse(readSource('charts/shortlink-operator/rules/shortlink.yaml')) as {
  readonly groups: readonly { readonly name: string; readonly rules: readonly Rule[] }[];
};
const rules = groups.flatMap((group) => group.rules);
const alerts = rules.flatMap((rule) => (rule.alert === undefined ? [] : [{ ...rule, alert: rule.alert }]));
const names = alerts.map(({ alert }) => alert).toSorted();
const runbooks = 'docs/operations/runbooks';

function minutes(duration: string): number {
  expect(duration).toMatch(/^\d+[mh]$/);
  return Number(duration.slice(0, -1)) * (duration.endsWith('h') ? 60 : 1);
}

describe('alerts', () => {
  test('every alert has a unique name, a severity, a description and a runbook URL', () => {
    expect(new Set(names).size).toBe(names.length);
    for (const { alert, labels, annotations = {} } of alerts) {
      expect(alert).toMatch(/^ShortLink[A-Z]/);
      expect(labels?.severity, alert).toMatch(/^(?:critical|warning)$/);
      expect(Object.keys(annotations), alert).toEqual(['summary', 'description', 'runbook_url']);
      expect(annotations['runbook_url']).toBe(`RUNBOOKS/${alert}.md`);
    }
  });

  test('alerts and runbooks match one to one, and the index lists every runbook', () => {
    const pages = globSync(`${runbooks}/ShortLink*.md`, { cwd: root }).map((path) => basename(path, '.md'));
    expect(pages.toSorted()).toEqual(names);
    const list = readSource(`${runbooks}/README.md`);
    expect(names.filter((name) => !list.includes(`(${name}.md)`))).toEqual([]);
  });

  test('every runbook has the standard sections and example commands', () => {
    for (const name of names) {
      const page = readSource(`${runbooks}/${name}.md`);
      const titles = [...page.matchAll(/^#+ (.*)$/gm)].map(([, title]) => title);
      expect(titles, name).toEqual([name, 'Diagnosis', 'Mitigation']);
      expect(page, name).toMatch(/```sh\n(?:kubectl |sl[ _])/);
    }
  });

  test('the index defines exactly the shell functions that the runbooks use', () => {
    const functionsIn = (page: string) => readSource(`${runbooks}/${page}.md`).match(/\bsl_\w+/g) ?? [];
    expect(new Set(names.flatMap(functionsIn))).toEqual(new Set(functionsIn('README')));
  });

  test.each(['Hosts with systemd', 'Docker Compose'])('the runbooks for nodes have commands for %s', (platform) => {
    const section = readSource(`${runbooks}/README.md`).split(`### ${platform}\n`)[1]?.split('\n#')[0];
    const defined: readonly string[] = section?.match(/^\w+(?=\(\))/gm) ?? [];
    const forNodes = groups.filter(({ name }) => name !== 'shortlink-operator').flatMap((group) => group.rules);
    for (const name of forNodes.flatMap(({ alert }) => alert ?? [])) {
      const page = readSource(`${runbooks}/${name}.md`);
      const commands = page.match(/^(?:kubectl|sl|sl_\w+)\b(?!.*# Kubernetes$)/gm) ?? [];
      expect(commands, name).not.toEqual([]);
      expect(
        commands.filter((command) => !defined.includes(command)),
        name,
      ).toEqual([]);
    }
  });

  test('an alert\'s rate window is at most half its "for" duration, so that a brief burst cannot trigger it', () => {
    const tooWide = alerts.filter(({ expr, for: pending }) => {
      // Burn-rate alerts are exempt. They are meant to fire if a burst has used much of the error budget.
      if (pending === undefined || expr.includes(':ratio_rate')) return false;
      const windows = [...expr.matchAll(/(?:rate|increase|changes)\([^[]*\[(\w+)\]/g)];
      return windows.length > 0 && windows.every(([, window = '']) => minutes(window) > minutes(pending) / 2);
    });
    expect(tooWide.map(({ alert }) => alert)).toEqual([]);
  });

  test('every alert is tested in both the firing and the non-firing state', () => {
    const files = globSync('e2e/monitoring/rules/*.yaml', { cwd: root });
    const tests = files.flatMap((file) => (parse(readSource(file)) as { readonly tests: readonly RuleTest[] }).tests);
    const cases = tests.flatMap((one) => one.alert_rule_test);
    const count = (name: string, fires: boolean): number =>
      cases.filter(({ alertname, exp_alerts: wanted }) => alertname === name && wanted.length > 0 === fires).length;
    expect(names.filter((name) => count(name, true) === 0)).toEqual([]);
    expect(names.filter((name) => count(name, false) === 0)).toEqual([]);
  });
});

const ours = new Map<string, MetricDefinition>(
  [nodeMetrics, ...Object.values(operatorMetricTables)].flatMap((table) => Object.entries(table)),
);
/**
 * Matches the metrics that every Node.js process exports (prom-client), and the `up` metric that Prometheus generates.
 */
const others = /^(?:process_|nodejs_|up$)/;
/**
 * Labels that are not declared in the metric tables. Prometheus adds `cluster`, `namespace` and `pod`. The project's monitors add
 * `shortlink_cluster`. Histograms have `le`.
 */
const targetLabels = ['cluster', 'namespace', 'pod', 'shortlink_cluster', 'le'];
const recorded = new Set(rules.flatMap(({ record }) => record ?? []));

function definitionOf(metric: string): MetricDefinition | undefined {
  return ours.get(metric) ?? ours.get(metric.replace(/_(?:bucket|sum|count)$/, ''));
}

function problemsOf(expression: string): string[] {
  const selectors = selectorsOf(expression).filter(({ metric }) => !others.test(metric) && !recorded.has(metric));
  const definitions = selectors.map(({ metric }) => definitionOf(metric));
  const known = new Set([...targetLabels, ...definitions.flatMap((one) => Object.keys(one?.labels ?? {}))]);
  return [
    ...selectors.flatMap(({ metric }, i) => (definitions[i] === undefined ? [`there is no ${metric}`] : [])),
    ...selectors.flatMap(({ metric, matchers }, i) =>
      matchers.flatMap(({ label, operator, value }) =>
        matcherProblems(definitions[i], { metric, label, operator, value }),
      ),
    ),
    ...groupedLabels(expression).flatMap((label) =>
      known.has(label) ? [] : [`no metric in the query has the label ${label}`],
    ),
  ];
}

function matcherProblems(
  definition: MetricDefinition | undefined,
  { metric, label, operator, value }: Readonly<Record<'metric' | 'label' | 'operator' | 'value', string>>,
): string[] {
  if (targetLabels.includes(label)) return [];
  const values = definition?.labels?.[label];
  if (values === undefined) return [`${metric} has no label ${label}`];
  if (typeof values === 'string') return [];
  const matchedValues = operator.includes('~') ? value.split('|') : [value];
  return matchedValues.filter((one) => !values.includes(one)).map((one) => `${label} of ${metric} is never ${one}`);
}

const dashboards = globSync('charts/shortlink-operator/dashboards/*.json', { cwd: root });

describe('Prometheus queries', () => {
  const expressions = [
    ...rules.map(({ expr }) => expr),
    ...dashboards.flatMap((path) =>
      [...readSource(path).matchAll(/"expr": ("(?:[^"\\]|\\.)*")/g)].map(([, text = '""']) => String(JSON.parse(text))),
    ),
  ];

  test('rules and dashboards use only existing metrics, labels and label values', () => {
    expect(expressions.length).toBeGreaterThan(150);
    expect(expressions.flatMap((text) => problemsOf(text).map((problem) => `${problem}: ${text}`))).toEqual([]);
  });

  test('the check reports an unknown metric, label or label value', () => {
    expect(problemsOf('rate(shortlink_node_redirect_total[5m])')).toEqual([
      'there is no shortlink_node_redirect_total',
    ]);
    expect(problemsOf('sum by (shards) (shortlink_node_raft_leader{kind="x"})')).toEqual([
      'shortlink_node_raft_leader has no label kind',
      'no metric in the query has the label shards',
    ]);
    expect(problemsOf('shortlink_node_ring_nodes{state=~"DOWN|LOST"}')).toEqual([
      'state of shortlink_node_ring_nodes is never LOST',
    ]);
  });
});

interface Panel {
  readonly title: string;
  readonly type: string;
  readonly collapsed?: boolean;
  readonly gridPos: { readonly y: number; readonly h: number };
  readonly panels?: readonly Panel[];
  readonly targets?: readonly { readonly expr: string }[];
}

/**
 * Returns an upper bound on the number of series that a query returns at one instant. The bound holds for a cluster of
 * any size.
 */
function maxSeries(expression: string): number {
  const limit = /^(?:topk|bottomk)\((\d+),/.exec(expression)?.[1];
  if (limit !== undefined) return Number(limit);
  if (!/\b(?:sum|min|max|avg|count)\b/.test(expression)) return Infinity;
  const labels = new Map(
    selectorsOf(expression).flatMap(({ metric }) => Object.entries(definitionOf(metric)?.labels ?? {})),
  );
  return [...new Set(groupedLabels(expression))]
    .filter((label) => label !== 'le')
    .map((label) => labels.get(label))
    .reduce((product, values) => product * (typeof values === 'object' ? values.length : Infinity), 1);
}

test.each([
  ['sum by (transport, outcome) (shortlink_node_api_requests_total)', 6],
  ['sum by (pod) (shortlink_node_ready)', Infinity],
  ['max by (shard) (shortlink_node_hot_bytes)', Infinity],
  ['shortlink_node_ready', Infinity],
  ['topk(3, shortlink_node_ready)', 3],
])('the upper bound on the series count of %s is %d', (expression, bound) => {
  expect(maxSeries(expression)).toBe(bound);
});

function panelsOf(path: string): readonly Panel[] {
  return (JSON.parse(readSource(path)) as { readonly panels: readonly Panel[] }).panels;
}

test('the open rows of the Cluster dashboard fit on a laptop screen, at 38 pixels per grid unit', () => {
  const panels = panelsOf('charts/shortlink-operator/dashboards/shortlink-cluster.json');
  const bottoms = panels.filter(({ collapsed }) => collapsed !== true).map(({ gridPos: { y, h } }) => y + h);
  expect(Math.max(...bottoms) * 38).toBeLessThan(700);
});

describe.each(dashboards)('the dashboard %s', (path) => {
  const [, ...panels] = panelsOf(path).flatMap((panel) => [panel, ...(panel.panels ?? [])]);

  test('starts with a row of tiles that have instant queries and thresholds', () => {
    const tiles = panels.slice(
      0,
      panels.findIndex(({ type }) => type === 'row'),
    );
    expect(tiles).not.toEqual([]);
    for (const tile of tiles) {
      expect(tile).toMatchObject({ type: 'stat', targets: [{ instant: true }], options: { colorMode: 'background' } });
      expect(tile).toHaveProperty('fieldConfig.defaults.thresholds.steps.0.color', 'red');
      expect(tile).toHaveProperty('fieldConfig.defaults.thresholds.steps.1.color', 'green');
    }
  });

  test.each(['$kubernetes', '$namespace'])('applies the variable %s to every query', (variable) => {
    const selectors = panels.flatMap(({ targets = [] }) => targets.flatMap(({ expr }) => selectorsOf(expr)));
    expect(selectors.filter(({ matchers }) => !matchers.some(({ value }) => value === variable))).toEqual([]);
  });

  test('draws at most ten lines at a time in each graph', () => {
    const crowded = panels.filter(
      ({ type, targets = [] }) =>
        type === 'timeseries' && targets.reduce((sum, { expr }) => sum + maxSeries(expr), 0) > 10,
    );
    expect(crowded.map(({ title }) => title)).toEqual([]);
  });
});
