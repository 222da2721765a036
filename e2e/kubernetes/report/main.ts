// SPDX-License-Identifier: Apache-2.0
// Summarizes the latest run of the `full` scenarios in a Markdown file under .reports.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../harness/program.ts';
import { reportText } from './report-text.ts';
import type { Measured, Scenarios } from './report-text.ts';

const reports = join(root, '.reports');

function readJson(...path: readonly string[]): unknown {
  return JSON.parse(readFileSync(join(reports, ...path), 'utf8'));
}

const level = process.env['LEVEL'] ?? 'full';
if (level === 'full') {
  const measured = readdirSync(join(reports, 'kubernetes', 'measured')).map(
    (file) => readJson('kubernetes', 'measured', file) as Measured,
  );
  const versions = readJson('kubernetes', 'versions.json') as Readonly<Record<string, string>>;
  const [zones, plain] = ['kind-zones.json', 'kind-plain.json'].map((file) => readJson(file) as Scenarios);
  if (zones === undefined || plain === undefined) throw new Error('a report is missing');
  const scenarios = { ...zones, testResults: [...zones.testResults, ...plain.testResults] };
  const provider = process.env['E2E_PROVIDER'] ?? 'kind';
  const at = new Date(scenarios.startTime).toISOString().replaceAll(':', '').slice(0, 15);
  const file = join(reports, `${provider}-${level}-${at}.md`);
  writeFileSync(file, reportText({ provider, level, versions, scenarios, measured }));
  console.log(`written: ${file}`);
}
