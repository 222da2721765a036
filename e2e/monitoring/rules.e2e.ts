// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import { globSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { healthStates } from '@shortlink/common/admin/health-states.ts';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { root } from '../harness/program.ts';
import { findPrometheus } from '../harness/prometheus-programs.ts';

const found = await findPrometheus();
const promtool = 'programs' in found ? found.programs.promtool : '';
const files = globSync('e2e/monitoring/rules/*.yaml', { cwd: root }).toSorted();
const rulesFile = 'charts/shortlink-operator/rules/shortlink.yaml';

interface RuleFile {
  readonly groups: readonly {
    readonly name: string;
    readonly rules: readonly { readonly alert?: string; readonly record?: string; readonly expr: string }[];
  }[];
}

interface TestFile {
  readonly tests: readonly { readonly alert_rule_test: readonly { readonly alertname: string }[] }[];
}

/**
 * Writes each case of a test file to `directory`, with only the alerts that it checks and the recording rules that they
 * read, because promtool evaluates every loaded rule for every simulated minute. Returns the paths of the cases.
 */
function splitCases(file: string, directory: string): string[] {
  const { groups } = parse(readFileSync(join(root, rulesFile), 'utf8')) as RuleFile;
  const suite = parse(readFileSync(join(root, file), 'utf8')) as TestFile;
  const write = (name: string, content: unknown): string => {
    const path = join(directory, name);
    writeFileSync(path, JSON.stringify(content));
    return path;
  };
  const all = groups.flatMap(({ rules }) => rules);
  return suite.tests.map((test, i) => {
    const needed = new Set(
      all.filter(({ alert }) => test.alert_rule_test.some(({ alertname }) => alertname === alert)),
    );
    for (const { expr } of needed)
      for (const rule of all) if (rule.record !== undefined && expr.includes(rule.record)) needed.add(rule);
    const kept = groups.map((group) => ({ ...group, rules: group.rules.filter((rule) => needed.has(rule)) }));
    return write(`case-${i}.json`, {
      ...suite,
      rule_files: [write(`rules-${i}.json`, { groups: kept })],
      tests: [test],
    });
  });
}

/** Runs promtool and returns its exit code and output. */
async function run(...args: readonly string[]): Promise<{ readonly exitCode: number; readonly text: string }> {
  try {
    const { stdout, stderr } = await promisify(execFile)(promtool, [...args], { cwd: root });
    return { exitCode: 0, text: stdout + stderr };
  } catch (error) {
    const { code, stdout, stderr } = error as {
      readonly code: number;
      readonly stdout: string;
      readonly stderr: string;
    };
    return { exitCode: code, text: stdout + stderr };
  }
}

describe.skipIf('why' in found)(`the alerts${'why' in found ? ` (${found.why})` : ''}`, () => {
  it('are valid Prometheus rules', async () => {
    expect(await run('check', 'rules', rulesFile)).toMatchObject({
      exitCode: 0,
    });
  });

  it('report every health state, each with exactly the alert that the table names', async () => {
    const states = Object.entries(healthStates);
    const gauges = states.map(([reason, { severity }]) => ({
      series: `shortlink_node_health_problem{shortlink_cluster="${reason}", reason="${reason}", severity="${severity}"}`,
      values: '1x65',
    }));
    // The alerts of these states derive from other metrics.
    const drops = {
      series: 'shortlink_node_visits_dropped_total{shortlink_cluster="CountsDropped"}',
      values: '0+1x65',
    };
    const peers = { series: 'shortlink_node_peer_connected{shortlink_cluster="PeersDisconnected"}', values: '0x65' };
    const lag = { series: 'shortlink_node_webhook_lag_seconds{shortlink_cluster="WebhookLagging"}', values: '901x65' };
    const check = {
      expr: 'count by (alertname, shortlink_cluster) (ALERTS{alertstate="firing", shortlink_cluster!=""})',
      eval_time: '65m',
      exp_samples: states.map(([reason, { alert }]) => ({
        labels: `{alertname="${alert}", shortlink_cluster="${reason}"}`,
        value: 1,
      })),
    };
    using folder = mkdtempDisposableSync(join(tmpdir(), 'shortlink-rules-'));
    const path = join(folder.path, 'states.json');
    const tests = [{ interval: '1m', input_series: [...gauges, drops, peers, lag], promql_expr_test: [check] }];
    writeFileSync(path, JSON.stringify({ rule_files: [join(root, rulesFile)], tests }));
    const { exitCode, text } = await run('test', 'rules', path);
    expect(exitCode, text).toBe(0);
  });

  it.concurrent.each(files)('fire exactly as specified in the promtool test file %s', async (file) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'shortlink-rules-'));
    expect(await run('test', 'rules', ...splitCases(file, folder.path))).toMatchObject({ exitCode: 0 });
  });
});
