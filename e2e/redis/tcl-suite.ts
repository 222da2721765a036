// SPDX-License-Identifier: Apache-2.0
// Runs Redis's own tests against a node.
import { freeBasePort } from '../harness/ports.ts';
import { outputOf } from './output-of.ts';
import type { Exclusions, TestResult } from './verdicts.ts';

const units = ['unit/type/string', 'unit/type/incr', 'unit/expire', 'unit/pubsub'];
const outcomes: Readonly<Record<string, TestResult['outcome']>> = { ok: 'passed', err: 'failed', ignore: 'skipped' };

export const tclExclusions: Exclusions = [
  [/^Very big payload in GET\/SET$/, 'its value of 4 MB exceeds the limit of 1 MiB'],
];

export async function runTclSuite(directory: string, port: number): Promise<readonly TestResult[]> {
  // The test runner accepts its worker's connection on one of the 32 ports below `basePort`.
  const basePort = (await freeBasePort(32)) + 32;
  const server = ['--host', '127.0.0.1', '--port', String(port), '--singledb', '--ignore-encoding', '--ignore-digest'];
  const runner = ['--baseport', String(basePort), '--clients', '1', '--durable', '--timeout', '120'];
  const selection = ['--tags', '-needs:repl -needs:debug', ...units.flatMap((unit) => ['--single', unit])];
  const args = ['tests/test_helper.tcl', ...server, ...runner, ...selection];
  const output = await outputOf('tclsh', args, { cwd: directory, env: { TERM: 'dumb' } });
  const [log = '', summary] = output.split(/^ +The End$/m);
  if (summary === undefined) throw new Error(`the suite did not finish:\n${output.slice(-3000)}`);
  return log.split(/^(?=\[[^\]\n]+\]: )/m).flatMap((entry): TestResult[] => {
    const [, status = '', title = '', rest = ''] = /^\[(\w+)\]: (.*)([\s\S]*)$/.exec(entry) ?? [];
    const outcome = outcomes[status];
    if (outcome === undefined) return [];
    // When a whole group of tests is skipped, the log gives a reason but no test name.
    const [name = '', reason = title] = title.split(/: (?=Tag: |Not supported)| \(\d+ ms\)$| in tests\/.*$/);
    return [{ name, outcome, detail: outcome === 'skipped' ? reason : rest.trim().slice(0, 500) }];
  });
}
