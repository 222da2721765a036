// SPDX-License-Identifier: Apache-2.0
// Runs the scenarios of level smoke on kind, as CI does. Usage: kind-smoke.ts FOLDER
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { KindLab } from './kind-lab.ts';
import { addCounts, failedTests, noCounts, parseVitestReport } from './report.ts';
import type { Counts } from './report.ts';

const patienceMs = 55 * 60_000;
const scenariosLimitMs = 25 * 60_000;
/** Each has a kind cluster of its own, one after the other. */
const projects = ['kubernetes', 'kubernetes-plain'] as const;

const lab = new KindLab(process.argv[2] ?? '');
const why = await lab.untilUp(patienceMs);
if (why === undefined) runAll(lab.enter);
else console.log(`kind is not there: ${why}\nkubernetes: 0 passed, 0 failed, 1 skipped`);
lab.end();

function runAll(enter: string): void {
  const { passed, failed, skipped } = projects.map((project) => runScenarios(enter, project)).reduce(addCounts);
  console.log(`kubernetes: ${passed} passed, ${failed} failed, ${skipped} skipped`);
}

function runScenarios(enter: string, project: string): Counts {
  const reportFile = join('.reports', `${project}.json`);
  rmSync(reportFile, { force: true });
  const command = [process.execPath, join('node_modules', '.bin', 'vitest'), 'run', '--project', project];
  const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${reportFile}`];
  const { status } = spawnSync(enter, [...command, ...reporters], {
    stdio: 'inherit',
    timeout: scenariosLimitMs,
    env: { ...process.env, LEVEL: 'smoke' },
  });
  const text = existsSync(reportFile) ? readFileSync(reportFile, 'utf8') : '';
  for (const test of failedTests(text)) console.log(`failed: ${test}`);
  if (status !== 0) process.exitCode = 1;
  return parseVitestReport(text) ?? { ...noCounts, failed: 1 };
}
