// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { checkoutDigest, PassedStages } from './passed-stages.ts';
import { runStages } from './run-stages.ts';
import type { Stage } from './stage.ts';

const directory = mkdtempSync(join(tmpdir(), 'run-stages-'));
afterAll(() => rmSync(directory, { recursive: true }));

function stage(script: string, report: Stage['report'] = 'line', timeoutMs = 30_000): Stage {
  return { name: 'stage', command: [process.execPath, '-e', script], report, timeoutMs };
}

async function run(...stages: Stage[]): Promise<{ exitCode: number; lastLine: string; text: string }> {
  let text = '';
  const { exitCode } = await runStages(stages, directory, (chunk) => (text += chunk));
  return { exitCode, text, lastLine: text.trimEnd().split('\n').at(-1) ?? '' };
}

describe('the summary line', () => {
  test('adds up the test counts from all report formats', async () => {
    const result = await run(
      stage('console.log("conformance: 5 passed, 0 failed")'),
      stage('console.log("noise: 9 passed, 9 failed"); console.log("sim: 7 passed, 0 failed, 2 skipped")'),
      stage('', 'check'),
      stage('console.log("a.log linearizable\\nb.log not linearizable")', 'verdicts'),
      stage('console.log("seed 1: trace a\\nseed 2: trace b\\n2 seeds, 0.1 simulated hours, 0 violations")', 'seeds'),
      stage('console.log("caught a: seed 1\\ncaught b: seed 2\\n2 mutants, 2 caught")', 'mutants'),
    );
    expect(result.lastLine).toBe('tests: 18 passed, 0 failed, 2 skipped');
    expect(result.exitCode).toBe(0);
  });

  test('counts a stage that cannot run as skipped, and prints the reason', async () => {
    const result = await run(stage('console.log("1 passed, 0 failed")'), { ...stage(''), skip: 'no data' });
    expect(result.lastLine).toBe('tests: 1 passed, 0 failed, 1 skipped');
    expect(result.text).toMatch(/skipped +stage +no data/);
  });
});

test("if a stage passes, only one line is printed for it, and the stage's output is saved in a log", async () => {
  const { text } = await run(stage('console.log("noise\\n1 passed, 0 failed")'));
  expect(text).toMatch(/^ok .* stage +1 passed, 0 failed, 0 skipped\ntests: .*\n$/);
  expect(readFileSync(join(directory, 'stage.log'), 'utf8')).toContain('noise');
});

describe('with a list of allowed skips', () => {
  const maySkip = (name: string) => name === 'listed';

  test.each([
    ['skipped: listed', 0, 'ok'],
    ['skipped: needs a cgroup', 1, '    needs a cgroup\n'],
    ['', 1, '1 unnamed tests'],
  ])('a stage that prints "%s" exits with %d', async (line, exitCode, text) => {
    const result = await run({ ...stage(`console.log("${line}\\n5 passed, 0 failed, 1 skipped")`), maySkip });
    expect(result.exitCode).toBe(exitCode);
    expect(result.text).toContain(text);
  });

  test('a stage that cannot run fails', async () => {
    expect((await run({ ...stage(''), skip: 'no data', maySkip })).exitCode).toBe(1);
  });
});

describe('a test run', () => {
  test('fails and prints the failure if a runner reports a failed test', async () => {
    const result = await run(stage('console.log("failed: a.k8s.ts: it drains: Error: no\\n1 passed, 1 failed")'));
    expect(result.exitCode).toBe(1);
    expect(result.text).toContain('\n    a.k8s.ts: it drains: Error: no\n');
  });

  test.each(['VIOLATION of durability with seed 19', 'MISSED reads skip the barrier'])(
    'prints the simulator\'s failure line "%s"',
    async (line) => {
      const result = await run(stage(`console.log("${line}\\n  details\\n1 passed, 1 failed")`));
      expect(result.text).toContain(`\n    ${line}\n`);
    },
  );

  test('fails if a test fails, but still runs the later stages', async () => {
    const result = await run(stage('console.log("4 passed, 2 failed")'), stage('console.log("1 passed, 0 failed")'));
    expect(result).toMatchObject({ exitCode: 1, lastLine: 'tests: 5 passed, 2 failed, 0 skipped' });
  });

  test('fails if a runner reports no failures but exits with a nonzero code', async () => {
    const result = await run(stage('console.log("4 passed, 0 failed"); process.exit(3)'));
    expect(result).toMatchObject({ exitCode: 1, lastLine: 'tests: 4 passed, 1 failed, 0 skipped' });
    expect(result.text).toContain('exit code 3');
  });

  test('fails and prints the last lines of output if a stage crashes', async () => {
    const result = await run(stage('console.log("last words"); process.kill(process.pid, "SIGKILL")'));
    expect(result).toMatchObject({ exitCode: 1, lastLine: 'tests: 0 passed, 1 failed, 0 skipped' });
    expect(result.text).toContain('last words');
  });

  test('fails if a stage runs no tests, prints no test count, or reports an undecided linearizability check', async () => {
    expect(await run(stage('console.log("0 passed, 0 failed")'))).toMatchObject({ exitCode: 1 });
    expect(await run(stage('console.log("a undecided (limit)")', 'verdicts'))).toMatchObject({ exitCode: 1 });
    expect(await run(stage('console.log("all good")'))).toMatchObject({ exitCode: 1 });
  });

  test("fails if a simulator seed violates an invariant, or if the simulator's output is truncated", async () => {
    const broken = 'seed 1: trace a\\nVIOLATION of x\\nVIOLATION of y\\nseed 2: trace b';
    const whole = stage(`console.log("${broken}\\n2 seeds, 0.1 simulated hours, 2 violations")`, 'seeds');
    expect(await run(whole)).toMatchObject({ exitCode: 1, lastLine: 'tests: 1 passed, 1 failed, 0 skipped' });
    const cut = stage('console.log("seed 1: trace a")', 'seeds');
    expect(await run(cut)).toMatchObject({ exitCode: 1, lastLine: 'tests: 0 passed, 1 failed, 0 skipped' });
  });

  test('fails if the simulator does not catch a mutant', async () => {
    const missed = stage(
      'console.log("MISSED a: not within 2 seeds\\ncaught b: seed 1\\n2 mutants, 1 caught")',
      'mutants',
    );
    expect(await run(missed)).toMatchObject({ exitCode: 1, lastLine: 'tests: 1 passed, 1 failed, 0 skipped' });
  });

  test('fails if a check fails or if its program is missing', async () => {
    expect(await run(stage('process.exit(1)', 'check'))).toMatchObject({ exitCode: 1 });
    const missing: Stage = { ...stage(''), command: [join(directory, 'absent')], report: 'check' };
    expect(await run(missing)).toMatchObject({ exitCode: 1, lastLine: 'tests: 0 passed, 1 failed, 0 skipped' });
  });

  test('fails if a stage times out', async () => {
    const result = await run(stage('setInterval(() => {}, 1000)', 'check', 300));
    expect(result).toMatchObject({ exitCode: 1 });
    expect(result.text).toContain('timed out');
  });
});

test('a background stage runs concurrently at the lowest priority, and its failure fails the run', async () => {
  const file = JSON.stringify(join(directory, 'priority'));
  const waiting = stage(`setInterval(() => fs.existsSync(${file}) && process.exit(), 10)`, 'check');
  const failing = stage(`fs.writeFileSync(${file}, String(os.getPriority())); console.log("2 passed, 1 failed")`);
  const result = await run(waiting, { ...failing, name: 'background', isBackground: true });
  expect(result).toMatchObject({ exitCode: 1, lastLine: 'tests: 2 passed, 1 failed, 0 skipped' });
  expect(Number(readFileSync(join(directory, 'priority'), 'utf8'))).toBeGreaterThanOrEqual(19);
});

test('kills the processes that a stage leaves behind', async () => {
  const leak = `const { spawn } = require('node:child_process');
    const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { stdio: 'inherit' });
    console.log('pid ' + child.pid); console.log('1 passed, 0 failed'); process.exit(0)`;
  await run(stage(leak));
  const pid = Number(/pid (\d+)/.exec(readFileSync(join(directory, 'stage.log'), 'utf8'))?.[1]);
  await expect.poll(() => isRunning(pid)).toBe(false);
});

/**
 * Returns whether a process is running. A zombie counts as exited, because a container may have no init process to reap
 * it.
 */
function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
  } catch {
    return false;
  }
  const stat = `/proc/${pid}/stat`;
  return !existsSync(stat) || !/\) Z /.test(readFileSync(stat, 'utf8'));
}

describe('a resumed run', () => {
  test('repeats only the stages that have not passed with the current sources and command', async () => {
    let sources: string | undefined = 'one';
    const passed = new PassedStages(mkdtempSync(join(directory, 'resume-')), () => sources);
    const good = { ...stage('console.log("2 passed, 0 failed")'), name: 'good' };
    const bad = { ...stage('process.exit(1)', 'check'), name: 'bad' };
    const states = async (isResumed: boolean, stages = [good, bad]) => {
      let text = '';
      const { total } = await runStages(stages, directory, (chunk) => (text += chunk), { passed, isResumed });
      expect(total).toBe('tests: 2 passed, 1 failed, 0 skipped\n');
      return text.match(/^(?:ok|FAILED|passed earlier)/gm)?.join();
    };
    expect(await states(true)).toBe('ok,FAILED');
    expect(await states(true)).toBe('passed earlier,FAILED');
    expect(await states(false)).toBe('ok,FAILED');
    expect(await states(true, [{ ...good, command: [...good.command, 'more'] }, bad])).toBe('ok,FAILED');
    for (sources of ['two', undefined, undefined]) expect(await states(true)).toBe('ok,FAILED');
  });

  test('notices commits, edits and untracked files', () => {
    const cwd = mkdtempSync(join(directory, 'checkout-'));
    const git = (...args: string[]) =>
      execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.com', ...args], { cwd });
    const steps = [
      () => git('commit', '--allow-empty', '-qm', 'one'),
      () => writeFileSync(join(cwd, 'file'), 'a'),
      () => writeFileSync(join(cwd, 'file'), 'b'),
      () => git('add', '.'),
      () => git('commit', '-qm', 'two'),
      () => writeFileSync(join(cwd, 'file'), 'c'),
    ];
    git('init', '-q');
    const digests = steps.map((step) => (step(), checkoutDigest(cwd)));
    expect([new Set(digests).size, checkoutDigest(cwd)]).toEqual([steps.length, digests.at(-1)]);
  });
});
