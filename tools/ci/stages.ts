// SPDX-License-Identifier: Apache-2.0
// The stages of each test tier. docs/testing.md describes the tiers and their time budgets.
import { existsSync, globSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { conformanceData } from '@shortlink/common/testing/conformance-data.ts';
import { storageServers } from './s3-servers.ts';
import type { Stage } from './stage.ts';

const hourMs = 3_600_000;
const node = process.execPath;
const bin = (name: string): string => join('node_modules', '.bin', name);

/** A directory of scripts that provide Docker and kind on a machine without them. */
const kindLab = process.env['KIND_LAB'] ?? '';

const unitProjects = ['unit', 'unit-isolated', 'operator'];
const fast = '--tagsFilter=!slow';
const slow = '--tagsFilter=slow';
/** The slower unit tests often wait for sockets and child processes. */
const spareWorker = `--maxWorkers=${availableParallelism() + 1}`;
/** Process scenarios spend much of their time waiting. `freeBasePort` gives each of the two workers its own ports. */
const inPairs = ['--fileParallelism', '--maxWorkers=2'];

/** Process scenarios that run in separate stages. */
const files = {
  releasedData: 'compat/released-data.e2e.ts',
  releasedResults: 'compat/released-results.e2e.ts',
  releasedCommands: 'compat/released-commands.e2e.ts',
  histories: 'compat/histories.e2e.ts',
  restoredHistories: 'histories/restores.e2e.ts',
  upgradedHistories: 'compat/upgraded-histories.e2e.ts',
  threeNodes: 'e2e/scenarios/main-job.e2e.ts',
  mixedVersions: 'compat/mixed-versions.e2e.ts',
  node20: 'e2e/package/node-20.e2e.ts',
  browser: 'e2e/console/smoke.e2e.ts',
  memoryLimits: 'e2e/memory/limits.e2e.ts',
  memoryRequests: 'e2e/memory/requests.e2e.ts',
  incidents: 'e2e/monitoring/incidents.e2e.ts',
  drawnDashboards: 'e2e/monitoring/drawn-dashboards.e2e.ts',
  lockedBackups: 'e2e/scenarios/locked-backups.s3.test.ts',
  largeExport: 'e2e/scenarios/static-export-size.e2e.ts',
} as const;

const composeTests = [
  'compose.platform.ts',
  'compose-recovery.platform.ts',
  'compose-tunnel.platform.ts',
  'existing-proxy.platform.ts',
];

/** The Kubernetes scenarios of the integration tier. */
const integrationScenarios = ['install', 'upload'].map((name) => `e2e/kubernetes/scenarios/smoke/${name}.k8s.ts`);

/** The stages of `make lint`. */
export function lintStages(): Stage[] {
  return [
    stage('format', [bin('oxfmt'), '--check', '.']),
    stage('lint', [bin('oxlint'), '--type-aware', '--deny-warnings', '.']),
    stage('proto', [bin('buf'), 'lint', 'proto']),
    stage('lock-file', [node, 'tools/complete-lock.ts', '--check']),
    stage('generated-files', [node, 'tools/gen/main.ts', '--check']),
    stage('unused-code', [bin('knip')]),
  ];
}

/** The stages of `make verify`. */
export function verifyStages(): Stage[] {
  return [...lintStages(), types(), unit(), integrationUnit(), tooling()];
}

/** The stages of `make test`, which need only Node.js, npm and make. */
export function quickStages(): Stage[] {
  return [{ ...types(), isBackground: true }, unit(), vitest('three-nodes', ['processes'], files.threeNodes)];
}

/** The stages of `make test-changed`. They run the unit tests that import a file that differs from `commit`. */
export function changedStages(commit: string): Stage[] {
  const tests = vitest('changed', ['unit*', 'operator'], fast, `--changed=${commit}`, '--passWithNoTests');
  return [types(), { ...tests, mayBeEmpty: true }];
}

/**
 * The stages of `make test-integration`. The stages named `build-*` compile tools the first time that they run, so that
 * no test has to compete with a compiler. The longer scenarios run the bundles, which start faster than the sources.
 */
export function integrationStages(): Stage[] {
  const s3Tests = globSync('{node,e2e}/**/*.s3.test.ts', { exclude: ['**/node_modules/**', files.lockedBackups] });
  return [
    ...Object.keys(storageServers).map((server) => stage(`build-${server}`, [node, 'tools/ci/s3-servers.ts', server])),
    onKind(stage('build-kind', ['kind', 'version'])),
    // This stage stops at its coverage goal. Any change to the engine can alter what a seed covers, so it has spare seeds.
    {
      ...simulator('sim', '--seeds=1..25', '--seconds=30', '--broad', '--splits', '--min-marks=32'),
      isBackground: true,
    },
    { ...lives('lives', '--seeds=1..3'), isBackground: true },
    vitest('s3', ['object-store'], ...s3Tests),
    vitest('charts', ['charts']),
    tooling(),
    integrationUnit(),
    // These files run one at a time, because the mixed cluster's constant load and restarts can occupy two cores.
    vitest(
      'compatibility',
      ['bundles'],
      fast,
      files.mixedVersions,
      files.releasedData,
      files.releasedResults,
      files.histories,
      files.restoredHistories,
      files.node20,
    ),
    vitest('features', ['bundles'], ...inPairs, '--tagsFilter=smoke', ...taggedFiles('e2e/**/*.e2e.ts', 'smoke')),
    vitest('browser', ['processes'], files.browser),
    onKind(vitest('kind', ['kubernetes'], ...integrationScenarios), 'smoke'),
  ];
}

/** The stages of `make test-full`. */
export function fullStages(): Stage[] {
  const scenarios = globSync('{e2e,compat,histories}/**/*.e2e.ts', {
    exclude: ['**/node_modules/**', ...Object.values(files)],
  });
  const raft = [node, 'node/src/core/raft/testing/conformance/main.ts'];
  const etcdScripts = join(conformanceData, 'etcd-raft');
  const histories = join(conformanceData, 'linearizability');
  return [
    ...simulations().map((one) => ({ ...one, isBackground: true, timeoutMs: 5 * hourMs })),
    onKind(vitest('kind-zones', ['kubernetes'], ...zoneScenarios())),
    onKind(vitest('kind-plain', ['kubernetes-plain'])),
    stage('kind-report', [node, 'e2e/kubernetes/report/main.ts']),
    vitest('processes', ['bundles'], ...inPairs, '--tagsFilter=!smoke or prerequisite', ...scenarios),
    // E2E_PROGRAM would replace the CLI in the harness of the last release.
    vitest('processes-released', ['processes'], files.releasedCommands),
    vitest('processes-locked-backups', ['object-store'], files.lockedBackups),
    vitest('memory-limits', ['bundles'], files.memoryLimits, files.memoryRequests),
    vitest('incidents', ['bundles'], files.incidents),
    stage('costs', [node, 'bench/src/main.ts', 'costs']),
    vitest('mixed-versions-slow', ['bundles'], slow, files.mixedVersions, files.releasedData),
    vitest(
      'histories',
      ['bundles'],
      ...inPairs,
      slow,
      files.histories,
      files.restoredHistories,
      files.upgradedHistories,
    ),
    vitest('package', ['package']),
    onKind(vitest('compose', ['platforms'], ...composeTests)),
    stage('conformance-raft', [...raft, 'node/src/core/raft/testdata'], 'line'),
    requiring(etcdScripts, stage('conformance-etcd', [...raft, etcdScripts], 'line')),
    requiring(histories, stage('conformance-histories', [node, 'e2e/checkers/main.ts', histories], 'verdicts')),
    onKind(vitest('conformance-kubernetes', ['contract'])),
    vitest('slow-unit', ['unit*', 'operator'], spareWorker, slow, ...taggedFiles('**/*.test.ts', 'slow')),
  ];
}

/** The stages of `make test-extended`. */
export function extendedStages(): Stage[] {
  const bench = (name: string, ...args: readonly string[]): Stage => ({
    ...stage(name, [node, 'bench/src/main.ts', ...args]),
    timeoutMs: 5 * hourMs,
  });
  const longer = (name: string, duration: string, ...args: readonly string[]): Stage => {
    const inner = vitest(name, ['bundles'], ...args);
    return { ...inner, command: ['env', duration, ...inner.command] };
  };
  return [
    vitest('source-build', ['platforms'], 'source.platform.ts'),
    onKind(vitest('arm64', ['platforms'], 'arm64.platform.ts')),
    onKind(stage('release-build', ['make', 'release'])),
    onKind(stage('release-push', [node, 'e2e/release/main.ts'])),
    vitest('dashboards', ['processes'], files.drawnDashboards),
    vitest('large-export', ['bundles'], files.largeExport),
    bench('large-cluster', 'scale', '--links=100000000', '--load-percent=25'),
    simulator('soak-sim-dense', '--seeds=1..40'),
    simulator('soak-sim-production', '--seeds=1..70', '--production'),
    stage('soak-faults', [node, 'e2e/faults/main.ts', '--minutes=5', '--seconds=4']),
    bench('soak-memory', 'soak', '--rate=100', '--minutes=93'),
    longer('soak-memory-limits', 'MEMORY_SECONDS=180', files.memoryLimits),
    longer('soak-partition', 'REGION_PARTITION_S=300', 'e2e/scenarios/regions.e2e.ts'),
    onKind(vitest('soak-kind', ['kubernetes'], 'scenarios/soak/'), 'soak'),
  ];
}

/**
 * Checks each tsconfig.json, because pure code and browser code must also compile without the Node.js types. Parallel
 * checkers would each repeat much of the work, and nearly double the CPU time.
 */
function types(): Stage {
  const projects = globSync('**/tsconfig.json', { exclude: ['**/node_modules/**'] }).toSorted();
  const flags = '--singleThreaded --incremental --tsBuildInfoFile "node_modules/.cache/tsc/$project.tsbuildinfo"';
  return stage('types', [
    'sh',
    '-c',
    `for project; do "$0" -p "$project" ${flags} || exit; done`,
    bin('tsc'),
    ...projects,
  ]);
}

function unit(): Stage {
  const quick = filesWhere('**/*.test.ts', (source) => !/@module-tag (integration|slow)/.test(source));
  return vitest('unit', unitProjects, fast, '--tagsFilter=!integration', ...quick);
}

function integrationUnit(): Stage {
  const tagged = taggedFiles('**/*.test.ts', 'integration');
  return vitest('unit-integration', unitProjects, spareWorker, fast, '--tagsFilter=integration', ...tagged);
}

function tooling(): Stage {
  return vitest('tooling', ['unit-tooling'], spareWorker, fast);
}

/**
 * Selects the scenarios that the integration tier does not run. `make e2e` sets LEVEL and runs the whole level, so it
 * needs no filter.
 */
function zoneScenarios(): string[] {
  if (process.env['LEVEL'] !== undefined) return [];
  return globSync('e2e/kubernetes/scenarios/{smoke,full}/*.k8s.ts').filter(
    (path) => !integrationScenarios.includes(path),
  );
}

/** The longest stages come first, so that the cores finish at about the same time. */
function simulations(): Stage[] {
  const first = Number(process.env['FIRST_SEED'] ?? 1);
  const seeds = (offset: number, count: number): string => `--seeds=${first + offset}..${first + offset + count - 1}`;
  return [
    stage('mutants', [node, 'node/sim/main.ts', 'mutants'], 'mutants'),
    lives('lives-more', seeds(3, 100)),
    lives('lives-century', seeds(0, 2), '--century'),
    stage('lives-mutants', [node, 'node/sim/lives/main.ts', '--mutants'], 'mutants'),
    simulator('sim-dense', seeds(0, 270), '--seconds=10'),
    // This stage runs until every marked branch has been executed. About one seed in 30 executes the rarest branch.
    simulator('sim-production', seeds(300, 200), '--production', '--marks'),
    simulator('sim-regions', seeds(270, 20), '--seconds=30', '--regions'),
    simulator('sim-regions-splits', seeds(290, 10), '--seconds=30', '--regions', '--splits'),
  ];
}

/** Finds the files that mention a tag. Vitest filters by tag only after importing every file, which takes minutes. */
function taggedFiles(pattern: string, tag: string): string[] {
  return filesWhere(pattern, (source) => source.includes(`'${tag}'`) || source.includes(`@module-tag ${tag}`));
}

function filesWhere(pattern: string, matches: (source: string) => boolean): string[] {
  return globSync(pattern, { exclude: ['**/node_modules/**'] }).filter((path) => matches(readFileSync(path, 'utf8')));
}

/** Creates a stage. The timeout only stops a stage that hangs; it is not a time budget. */
function stage(name: string, command: readonly string[], report: Stage['report'] = 'check'): Stage {
  return { name, command, report, timeoutMs: 2 * hourMs };
}

function vitest(name: string, projects: readonly string[], ...args: readonly string[]): Stage {
  const reporters = ['--reporter=default', `--reporter=${join(import.meta.dirname, 'summary-reporter.ts')}`];
  const json = ['--reporter=json', `--outputFile.json=.reports/${name}.json`];
  const selection = projects.map((project) => `--project=${project}`);
  return stage(name, [node, bin('vitest'), 'run', ...selection, ...reporters, ...json, ...args], 'line');
}

function simulator(name: string, ...args: readonly string[]): Stage {
  return stage(name, [node, 'node/sim/main.ts', ...args], 'seeds');
}

function lives(name: string, ...args: readonly string[]): Stage {
  return stage(name, [node, 'node/sim/lives/main.ts', ...args], 'seeds');
}

function onKind(inner: Stage, level = process.env['LEVEL'] ?? 'full'): Stage {
  const lab = kindLab === '' ? [] : ['tools/ci/with-kind-lab.sh', kindLab];
  return { ...inner, command: [...lab, 'env', `LEVEL=${level}`, ...inner.command], timeoutMs: 5 * hourMs };
}

function requiring(path: string, inner: Stage): Stage {
  return existsSync(path) ? inner : { ...inner, skip: `${path} does not exist; run make conformance-data` };
}
