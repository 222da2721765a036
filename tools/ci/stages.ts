// SPDX-License-Identifier: Apache-2.0
import { existsSync, globSync } from 'node:fs';
import { join } from 'node:path';
import { KindLab } from './kind-lab.ts';
import { vitestReporters } from './report.ts';
import type { Stage } from './stage.ts';

const minuteMs = 60_000;
const node = process.execPath;
const bin = (name: string): string => join('node_modules', '.bin', name);
const reports = '.reports';

/**
 * Each tsconfig.json is a project that must compile: the whole repository, and the pure folders without Node.js types.
 */
function typeStages(): Stage[] {
  const projects = globSync('**/tsconfig.json', { exclude: ['**/node_modules/**'] }).toSorted();
  return projects.map((project) => check(`types ${project}`, [node, bin('tsc'), '-p', project]));
}

function check(name: string, command: readonly string[]): Stage {
  return { name, command, report: { kind: 'check' }, timeoutMs: 5 * minuteMs };
}

function vitest(project: string, timeoutMs: number): Stage {
  const file = join(reports, `${project}.json`);
  const command = [node, bin('vitest'), 'run', '--project', project];
  return {
    name: `vitest ${project}`,
    command: [...command, ...vitestReporters(file)],
    report: { kind: 'vitest', file },
    timeoutMs,
  };
}

function runner(
  name: string,
  command: readonly string[],
  kind: 'line' | 'verdicts' | 'seeds' | 'mutants' = 'line',
): Stage {
  return { name, command: [node, ...command], report: { kind }, timeoutMs: 10 * minuteMs };
}

/** Vitest leaves one core free. It goes to stages that start no nodes, and so do not mind what runs beside them. */
function ahead(stage: Stage): Stage {
  return { ...stage, runsAhead: true };
}

function simulator(name: string, args: readonly string[], kind: 'seeds' | 'mutants'): Stage {
  return ahead({ ...runner(name, ['node/sim/main.ts', ...args], kind), timeoutMs: 20 * minuteMs });
}

/** The stages of `make verify`. They start no nodes, and do not change the repository. */
export function verifyStages(): Stage[] {
  return [
    check('format', [bin('oxfmt'), '--check', '.']),
    check('lint', [bin('oxlint'), '--type-aware', '--deny-warnings', '.']),
    ...typeStages(),
    check('proto lint', [bin('buf'), 'lint', 'proto']),
    check('lock file', [node, 'tools/complete-lock.ts', '--check']),
    check('generated files', [node, 'tools/gen/main.ts', '--check']),
    check('unused code', [node, bin('knip')]),
    // CI may compile a Kubernetes at the same time.
    vitest('unit', 35 * minuteMs),
    ahead(vitest('operator', 25 * minuteMs)),
  ];
}

const raftRunner = 'node/src/core/raft/conformance/main.ts';
/** Folder with test data of other projects. It is optional. */
const published = process.env['CONFORMANCE_DATA'] ?? join('..', 'shared', 'data');

/** Folder with real S3 servers. It is optional. */
const s3Servers = process.env['S3_SERVERS'] ?? join('..', 'shared', 's3');

/** Folder with Docker and kind for machines that have neither. It is optional. */
const kindFolder = process.env['KIND_LAB'] ?? join('..', 'shared', 'kind');

/** The scenarios on Kubernetes. LEVEL is smoke by default, or full or soak. */
export function kubernetesStages(): Stage[] {
  const report: Stage = check('report', [node, 'e2e/kubernetes/report/main.ts']);
  return [vitest('kubernetes', 4 * 60 * minuteMs), vitest('kubernetes-plain', 2 * 60 * minuteMs), report];
}

function kindStage(project: 'kubernetes' | 'kubernetes-plain'): Stage {
  const stage = runner(`${project} smoke`, ['tools/ci/kind-smoke.ts', kindFolder, project]);
  return whenPresent(kindFolder, { ...stage, timeoutMs: 60 * minuteMs });
}

/** CI ends after 90 minutes, and some machines take twice as long as others. On those, the last stages give way. */
function whileThereIsTime(stage: Stage): Stage {
  return { ...stage, latestStartMs: 70 * minuteMs };
}

/** The stages of CI. */
export function testStages(): Stage[] {
  const etcdScripts = join(published, 'etcd-raft');
  const histories = join(published, 'linearizability');
  return [
    ...verifyStages(),
    runner('conformance raft', [raftRunner, 'node/src/core/raft/testdata']),
    whenPresent(etcdScripts, runner('conformance etcd-raft', [raftRunner, etcdScripts])),
    whenPresent(histories, runner('conformance histories', ['e2e/checkers/main.ts', histories], 'verdicts')),
    // The first run builds the servers.
    whenPresent(s3Servers, vitest('object-store', 45 * minuteMs)),
    vitest('charts', 25 * minuteMs),
    simulator('sim', ['--seeds', '1..40', '--seconds', '60'], 'seeds'),
    // Long runs reach every branch that matters, the rarest with one seed in thirty. One that none took any more fails the stage.
    simulator('sim production', ['--seeds', '1..70', '--production', '--marks'], 'seeds'),
    simulator('sim mutants', ['mutants'], 'mutants'),
    vitest('processes', 70 * minuteMs),
    // The first start compiles Kubernetes, while the other stages run.
    whileThereIsTime({ ...kindStage('kubernetes'), begin: () => new KindLab(kindFolder).begin() }),
    whileThereIsTime(vitest('package', 20 * minuteMs)),
    whileThereIsTime(kindStage('kubernetes-plain')),
    whileThereIsTime(vitest('operator-processes', 30 * minuteMs)),
  ];
}

function whenPresent(path: string, stage: Stage): Stage {
  return existsSync(path) ? stage : { ...stage, skip: `${path} is not there` };
}
