// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { root } from '../harness/program.ts';
import { findPrometheus } from '../harness/prometheus-programs.ts';

const found = await findPrometheus();
const promtool = 'programs' in found ? found.programs.promtool : '';
const files = globSync('e2e/monitoring/rules/*.yaml', { cwd: root }).toSorted();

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
    expect(await run('check', 'rules', 'charts/shortlink-operator/rules/shortlink.yaml')).toMatchObject({
      exitCode: 0,
    });
  });

  it.concurrent.each(files)('fire exactly as specified in the promtool test file %s', async (file) => {
    expect(await run('test', 'rules', join(root, file))).toMatchObject({ exitCode: 0 });
  });
});
