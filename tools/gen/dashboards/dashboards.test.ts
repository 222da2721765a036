// SPDX-License-Identifier: Apache-2.0
// The rules that keep panels readable. e2e/monitoring/drawn-dashboards.e2e.ts checks their effect in a browser.
import { describe, expect, test } from 'vitest';
import { clusterDashboard } from './cluster-dashboard.ts';
import { dashboardFile } from './dashboard.ts';
import { nodeDashboard } from './node-dashboard.ts';
import { operatorDashboard } from './operator-dashboard.ts';

interface Options {
  readonly unit?: string;
  readonly noValue?: string;
  readonly color?: { readonly fixedColor?: string };
  readonly mappings?: readonly { readonly options: Readonly<Record<string, { readonly color: string }>> }[];
}

interface Panel {
  readonly title: string;
  readonly description?: string;
  readonly type: string;
  readonly gridPos: { readonly w: number };
  readonly panels?: readonly Panel[];
  readonly targets: readonly { readonly expr: string; readonly legendFormat?: string }[];
  readonly fieldConfig: {
    readonly defaults: Options;
    readonly overrides: readonly {
      readonly matcher: { readonly options: string };
      readonly properties: readonly { readonly id: string; readonly value: unknown }[];
    }[];
  };
}

const panels = [clusterDashboard, nodeDashboard, operatorDashboard]
  .flatMap((dashboard) => (JSON.parse(dashboardFile(dashboard).text) as { readonly panels: readonly Panel[] }).panels)
  .flatMap((panel) => panel.panels ?? panel)
  .filter(({ type }) => type !== 'row');
const graphs = panels.filter(({ type }) => type === 'timeseries');

/** Returns the options of a series, after the overrides whose regular expression matches its name. */
function optionsOf(title: string, series: string): Options {
  const { defaults, overrides } = (panels.find((panel) => panel.title === title) ?? expect.fail(title)).fieldConfig;
  const properties = overrides
    .filter(({ matcher }) => new RegExp(matcher.options.slice(1, -1)).test(series))
    .flatMap((override) => override.properties.map(({ id, value }) => [id, value] as const));
  return { ...defaults, ...Object.fromEntries(properties) };
}

/** Estimates the pixels of a title in Grafana's font. */
function widthOf(title: string): number {
  return Array.from(title).reduce(
    (sum, letter) => sum + (/[filrt ,()]/.test(letter) ? 4 : /[mw]/i.test(letter) ? 11.5 : 8.4),
    0,
  );
}

test('every axis starts at 0 and has a height without data, and a share ends at 100%', () => {
  expect(graphs.length).toBeGreaterThan(100);
  for (const { title, fieldConfig } of graphs) {
    expect(fieldConfig.defaults, title).toMatchObject({ min: 0, custom: { axisSoftMax: expect.any(Number) } });
    expect('max' in fieldConfig.defaults, title).toBe(fieldConfig.defaults.unit === 'percentunit');
  }
});

test('every title fits its panel in a dashboard of 1,108 pixels', () => {
  const space = ({ gridPos, description }: Panel): number => gridPos.w * 46.5 - (description === undefined ? 68 : 100);
  const long = panels.filter((panel) => widthOf(panel.title) > space(panel));
  expect(long.map(({ title }) => title)).toEqual([]);
});

test('every panel that can be empty has a text for that', () => {
  const silent = panels.filter(
    ({ type, fieldConfig }) => type !== 'stat' && fieldConfig.defaults.noValue === undefined,
  );
  expect(silent.map(({ title }) => title)).toEqual([]);
});

test('no graph has a series of NaN, which would show a legend without a line instead of that text', () => {
  const queries = graphs.flatMap(({ targets }) => targets.map(({ expr }) => expr));
  const ofHistograms = queries.filter((expr) => /histogram_quantile|_sum\{.* \/ /.test(expr));
  expect(ofHistograms).not.toEqual([]);
  expect(ofHistograms.filter((expr) => !/ >= 0\)?$/.test(expr))).toEqual([]);
});

describe('colours', () => {
  test('no graph colours outcomes by their position', () => {
    const byOutcome = graphs.filter(({ targets }) => /\{\{(?:result|outcome)\}\}/.test(JSON.stringify(targets)));
    expect(byOutcome).not.toEqual([]);
    for (const { title } of byOutcome) expect(optionsOf(title, 'failed').color?.fixedColor, title).toBe('red');
  });

  test.each([
    ['Redirects by result', 'found', 'green'],
    ['Redirects by result', 'notFound', 'blue'],
    ['Redirects by result', 'unavailable', 'red'],
    ['Requests', 'http clientError', 'orange'],
    ['Requests', 'grpc serverError', 'red'],
    ['Nodes by state', 'ALIVE', 'green'],
    ['Nodes by state', 'DOWN', 'red'],
  ])('in %s, %s is %s', (title, series, color) => {
    expect(optionsOf(title, series).color?.fixedColor).toBe(color);
  });

  test.each([
    ['Ready', 'green', 'red'],
    ['Degraded', 'red', 'green'],
    ['PodsSpread', 'green', 'orange'],
    ['Upgrading', 'blue', 'gray'],
  ])('the condition %s is %s if true, and %s if false', (type, whenTrue, whenFalse) => {
    const [mapping] = optionsOf('Conditions', type).mappings ?? [];
    expect(mapping?.options).toMatchObject({ 1: { color: whenTrue }, 0: { color: whenFalse } });
  });
});
