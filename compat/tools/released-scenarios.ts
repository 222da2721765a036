// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const launcher = join(import.meta.dirname, 'released-shortlink');
const maxOutputBytes = 16 * 1024 * 1024;

/** Scenario titles, keyed by file name in e2e/scenarios. */
export type Scenarios = Readonly<Record<string, readonly string[]>>;

export interface ScenariosToRun {
  /** An installed checkout of the release. */
  readonly tree: string;
  /** The `shortlink` program that runs the nodes. */
  readonly program: string;
  readonly scenarios: Scenarios;
  readonly timeoutMs: number;
}

export interface ScenarioResult {
  readonly title: string;
  readonly status: string;
  readonly failures: readonly string[];
}

/** A report of Vitest's JSON reporter. */
interface Report {
  readonly testResults: readonly {
    readonly assertionResults: readonly {
      readonly title: string;
      readonly status: string;
      readonly failureMessages: readonly string[] | null;
    }[];
  }[];
}

/** Runs a release's unmodified scenarios with that release's Vitest. The nodes under test run `program`. */
export async function runReleasedScenarios(run: ScenariosToRun): Promise<readonly ScenarioResult[]> {
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-released-'));
  try {
    layOut(run.tree, directory);
    const output = await runVitest(run, directory);
    return resultsOf(join(directory, 'report.json'), output);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/**
 * Copies the released tests into a separate project, in which `node/bin/shortlink` is replaced by the
 * `released-shortlink` script. The copy is needed because the test harness locates the program by a relative path. The
 * released tree must stay unchanged, so Vitest gets a separate directory for its caches.
 */
function layOut(tree: string, directory: string): void {
  for (const name of ['package.json', 'vitest.config.ts', 'e2e'])
    cpSync(join(tree, name), join(directory, name), { recursive: true });
  for (const name of ['client', 'tools']) symlinkSync(join(tree, name), join(directory, name));
  const modules = join(directory, 'node_modules');
  mkdirSync(modules);
  for (const name of readdirSync(join(tree, 'node_modules')))
    if (!name.startsWith('.')) symlinkSync(join(tree, 'node_modules', name), join(modules, name));
  mkdirSync(join(directory, 'node', 'bin'), { recursive: true });
  cpSync(launcher, join(directory, 'node', 'bin', 'shortlink'));
}

/** Runs Vitest and returns its output. Scenario failures appear in the JSON report instead of being thrown. */
async function runVitest({ tree, program, scenarios, timeoutMs }: ScenariosToRun, cwd: string): Promise<string> {
  const files = Object.keys(scenarios).map((name) => join('e2e', 'scenarios', name));
  const titles = Object.values(scenarios).flat().map(escapePattern).join('|');
  const args = ['run', '--project=processes', `--testNamePattern=^(?:${titles})$`, ...files];
  const reporters = ['--reporter=default', '--reporter=json', '--outputFile.json=report.json'];
  const env = {
    ...process.env,
    TODAYS_PROGRAM: program,
    RELEASED_PROGRAM: join(tree, 'node', 'bin', 'shortlink'),
  };
  const vitest = join(tree, 'node_modules', 'vitest', 'vitest.mjs');
  const options = { cwd, env, timeout: timeoutMs, maxBuffer: maxOutputBytes };
  return new Promise((resolve) => {
    execFile(process.execPath, [vitest, ...args, ...reporters], options, (_, out, err) => resolve(`${out}\n${err}`));
  });
}

function escapePattern(text: string): string {
  return text.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`);
}

/**
 * Reads the report.
 * @throws Error if a file could not be run. The message contains the output of Vitest.
 */
function resultsOf(path: string, output: string): readonly ScenarioResult[] {
  const { testResults } = existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as Report) : { testResults: [] };
  if (testResults.length === 0 || testResults.some(({ assertionResults }) => assertionResults.length === 0))
    throw new Error(`the released scenarios did not run:\n${output}`);
  return testResults
    .flatMap(({ assertionResults }) => assertionResults)
    .filter(({ status }) => status !== 'skipped' && status !== 'pending')
    .map(({ title, status, failureMessages }) => ({ title, status, failures: failureMessages ?? [] }));
}
