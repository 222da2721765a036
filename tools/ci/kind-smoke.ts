// SPDX-License-Identifier: Apache-2.0
// Runs the scenarios of level smoke on kind, as CI does. Usage: kind-smoke.ts FOLDER PROJECT
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { KindLab } from './kind-lab.ts';
import { noCounts, parseVitestReport, vitestReporters } from './report.ts';
import type { Counts } from './report.ts';

const patienceMs = 55 * 60_000;
const scenariosLimitMs = 25 * 60_000;

const [folder = '', name = 'kubernetes'] = process.argv.slice(2);
const lab = new KindLab(folder);
const why = await lab.untilUp(patienceMs);
if (why !== undefined) console.log(`kind is not there: ${why}`);
const { passed, failed, skipped } = why === undefined ? runScenarios(lab.enter, name) : { ...noCounts, skipped: 1 };
console.log(`${name}: ${passed} passed, ${failed} failed, ${skipped} skipped`);

function runScenarios(enter: string, project: string): Counts {
  const reportFile = join('.reports', `${project}.json`);
  rmSync(reportFile, { force: true });
  const command = [process.execPath, join('node_modules', '.bin', 'vitest'), 'run', '--project', project];
  const { status } = spawnSync(enter, [...command, ...vitestReporters(reportFile)], {
    stdio: 'inherit',
    timeout: scenariosLimitMs,
    env: { ...process.env, LEVEL: 'smoke' },
  });
  const text = existsSync(reportFile) ? readFileSync(reportFile, 'utf8') : '';
  if (status !== 0) process.exitCode = 1;
  return parseVitestReport(text) ?? { ...noCounts, failed: 1 };
}
