// SPDX-License-Identifier: Apache-2.0
import { globSync } from 'node:fs';
import { basename } from 'node:path';
import { exitCodes } from '@shortlink/common/cli/exit-codes.ts';
import { errorKinds } from '@shortlink/common/errors.ts';
import { parse, parseAllDocuments } from 'yaml';
import { shortlink } from '../../../node/src/cli/commands.ts';
import { variableOf } from '../../../node/src/config/load.ts';
import { options } from '../../../node/src/config/options.ts';
import { nodeMetrics } from '../../../node/src/telemetry/metrics.ts';
import { shortlinkPlan } from '../../../operator/src/cli/commands/plan.ts';
import { pluginProgram } from '../../../operator/src/cli/program.ts';
import { operatorMetricTables } from '../../../operator/src/metric-tables.ts';
import { operatorOptions, variableOf as operatorVariableOf } from '../../../operator/src/options.ts';
import { conditionTable } from '../../../operator/src/reconcile/status/condition-table.ts';
import { eventTable } from '../../../operator/src/reconcile/status/event-table.ts';
import { crdPath, keyCrdPath, linkCrdPath } from '../../gen/crd-source.ts';
import { readSource, root } from '../../tidy/tree.ts';
import { listOf, namesOf } from '../entry.ts';
import type { Entry } from '../entry.ts';
import type { JsonSchema } from '../schema-entry.ts';
import { valuesEntry } from './charts.ts';
import { clientEntry } from './client.ts';
import { clusterObjects } from './cluster-objects.ts';
import { programEntry } from './commands.ts';
import { conditionsEntry } from './conditions.ts';
import { errorsEntry, exitCodesEntry } from './errors.ts';
import { featureOutputsEntry } from './feature-outputs.ts';
import { healthEntry } from './health.ts';
import { apiDocument, httpEntry } from './http.ts';
import { liveEntry } from './live.ts';
import { alertsEntry, metricsEntry } from './monitoring.ts';
import { objectsEntry } from './objects.ts';
import type { NamedObject } from './objects.ts';
import { optionsEntry } from './options.ts';
import { outputsEntry } from './outputs.ts';
import { resourceEntry } from './resource.ts';
import type { Definition } from './resource.ts';

const plugin = pluginProgram(() => {
  throw new Error('listing the plugin commands must not connect to Kubernetes');
});

/**
 * Each function describes one public interface of the current code. When a release is recorded, each function's result
 * is saved as `<key>.json`.
 */
export const interfaces: Readonly<Record<string, () => Entry | Promise<Entry>>> = {
  http: () => httpEntry(apiDocument()),
  live: liveEntry,
  client: clientEntry,
  health: healthEntry,
  errors: () => errorsEntry(errorKinds),
  options: () => ({
    parts: { node: optionsEntry(options, variableOf), operator: optionsEntry(operatorOptions, operatorVariableOf) },
  }),
  commands: () => ({
    parts: {
      'exit codes': exitCodesEntry(exitCodes),
      shortlink: programEntry({ ...shortlink, commands: [...shortlink.commands, ...shortlinkPlan.commands] }, options),
      'kubectl shortlink': programEntry(plugin),
    },
  }),
  outputs: outputsEntry,
  'feature-outputs': featureOutputsEntry,
  resource: () => resourceEntry(parse(readSource(crdPath)) as Definition),
  'link-resource': () => resourceEntry(parse(readSource(linkCrdPath)) as Definition),
  'key-resource': () => resourceEntry(parse(readSource(keyCrdPath)) as Definition),
  conditions: () => conditionsEntry(conditionTable, eventTable),
  objects: clusterObjects,
  charts: () => listOf(chartFiles(), ({ schema, values }) => valuesEntry(schema, values)),
  'chart-objects': () => listOf(renderedCharts(), objectsEntry),
  metrics: () => metricsEntry({ ...nodeMetrics, ...Object.assign({}, ...Object.values(operatorMetricTables)) }),
  monitoring: () => ({
    parts: {
      rules: alertsEntry(parse(readSource('charts/shortlink-operator/rules/shortlink.yaml'))),
      dashboards: namesOf(dashboardIds()),
    },
  }),
};

function chartFiles(): Readonly<Record<string, { readonly schema: JsonSchema; readonly values: unknown }>> {
  const charts = globSync('charts/*/values.yaml', { cwd: root }).map((path) => path.replace('/values.yaml', ''));
  return Object.fromEntries(
    charts.toSorted().map((chart) => {
      const schema = JSON.parse(readSource(`${chart}/values.schema.json`)) as JsonSchema;
      return [basename(chart), { schema, values: parse(readSource(`${chart}/values.yaml`)) }];
    }),
  );
}

/**
 * Returns the Kubernetes objects in the charts' golden files. The chart tests keep these files in sync with the charts.
 */
function renderedCharts(): Readonly<Record<string, readonly NamedObject[]>> {
  const files = globSync('e2e/charts/testdata/*.yaml', { cwd: root }).toSorted();
  return Object.fromEntries(
    files.map((file) => {
      const objects = parseAllDocuments(readSource(file)).map((one) => one.toJS() as NamedObject | null);
      return [basename(file, '.yaml'), objects.filter((one) => one !== null)];
    }),
  );
}

function dashboardIds(): string[] {
  const files = globSync('charts/*/dashboards/*.json', { cwd: root }).toSorted();
  return files.map((file) => (JSON.parse(readSource(file)) as { readonly uid: string }).uid);
}
