// SPDX-License-Identifier: Apache-2.0
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { ExclusiveLast } from './tools/ci/exclusive-last.ts';

// Workers and the programs that they start inherit this, so that no test uses the developer's saved login.
process.env['SHORTLINK_LOGIN_FILE'] = '';
// A cloud SDK without a region or credentials would otherwise ask the machine's metadata service for them.
process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
process.env['METADATA_SERVER_DETECTION'] = 'none';

/** The levels of the Kubernetes scenarios. Each level includes the scenarios of the levels before it. */
const levels = ['smoke', 'full', 'soak'];
const level = process.env['LEVEL'] ?? 'smoke';
function scenariosOf(last: string, folder = 'scenarios'): string[] {
  const wanted = levels.slice(0, levels.indexOf(last) + 1);
  return wanted.map((each) => `e2e/kubernetes/${folder}/${each}/*.k8s.ts`);
}

const tags = [
  { name: 'integration', description: 'Runs in `make test-integration` instead of `make test`.' },
  { name: 'slow', description: 'Runs in `make test-full` only.', timeout: 900_000 },
];
const smoke = {
  name: 'smoke',
  description: 'The scenario of a major feature that runs in `make test-integration`.',
};
const prerequisite = {
  name: 'prerequisite',
  description: 'A smoke scenario that `make test-full` repeats, because later tests in its file use its data.',
};

/** A shared machine can stall for longer than the default of one second. */
const expect = { poll: { timeout: 15_000 } };

const withoutProcesses = {
  tags,
  // Importing the source once per worker, not once per file, halves the run. Tests must restore any global state.
  isolate: false,
  unstubEnvs: true,
  unstubGlobals: true,
  // Node.js loads the sources itself. Vite would transform each file, and call a getter for every use of an import.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  // Each additional worker would load and optimize the same code again.
  maxWorkers: availableParallelism(),
  // By default, V8 runs a full garbage collection for every 64 MiB of buffers, and discards code that later files need.
  execArgv: ['--external-memory-accounted-in-global-limit', '--no-flush-bytecode'],
  exclude: ['**/node_modules/**', '**/*.s3.test.ts', '**/*.helm.test.ts'],
  setupFiles: ['tools/ci/property-seed.ts', 'tools/ci/default-heap.ts'],
  testTimeout: 30_000,
  hookTimeout: 120_000,
  expect,
};
/** Vite's module runner is not affected by the module hooks of the fuzzer and the mutants. */
const throughVite = { experimental: { viteModuleRunner: true }, fsModuleCache: true };
/** `vi.mock` needs Vitest's load hook. */
const withMocks = { experimental: { viteModuleRunner: false, nodeLoader: true } };
/** A failure with real nodes may not be reproducible, so its message must show the full values. */
const chaiConfig = { truncateThreshold: 600 };
const setupFiles = ['e2e/harness/cleanup-on-sigterm.ts'];
const alerts = 'e2e/monitoring/{rules,health-tiles}.e2e.ts';
const withProcesses = {
  include: ['{e2e,compat,histories}/**/*.e2e.ts'],
  exclude: ['**/node_modules/**', alerts],
  tags: [...tags, smoke, prerequisite],
  setupFiles,
  chaiConfig,
  expect,
  fileParallelism: false,
  testTimeout: 180_000,
  hookTimeout: 120_000,
};
const onKubernetes = {
  globalSetup: ['e2e/kubernetes/global-setup.ts'],
  // Scenarios spend most of their time waiting. They can overlap unless they share a namespace or take hours.
  maxWorkers: process.env['E2E_NAMESPACE'] === undefined && level !== 'soak' ? 2 : 1,
  // Importing the Kubernetes client takes seconds.
  isolate: false,
};
/** Tests that replace modules with `vi.mock`, or read their global state, need a module registry of their own. */
const isolated = '{client,console,node}/**/*.isolated.test.ts';
/** The tests of tools, benchmarks and harnesses, including the simulator and the fake Kubernetes. */
const tooling = ['{e2e,bench,compat,fuzz,histories,tools,node/sim,operator/testing}/**/*.test.ts'];

// `unit` and `operator` contain the tests that start no nodes. `charts` renders the charts with Helm and tests their
// alerts. `object-store` starts real S3 servers, and `processes` starts real nodes; by default both run one file at a time,
// so that tests do not compete for CPU. `kubernetes` runs its scenarios on a real Kubernetes cluster.
export default defineConfig({
  test: {
    sequence: { sequencer: ExclusiveLast },
    projects: [
      {
        test: {
          name: 'unit',
          include: ['{api,client,common,console,importer,proto,node}/**/*.test.ts'],
          ...withoutProcesses,
          exclude: [...withoutProcesses.exclude, isolated, ...tooling],
        },
      },
      {
        test: { name: 'unit-isolated', include: [isolated], ...withoutProcesses, ...withMocks, isolate: true },
      },
      {
        test: {
          name: 'operator',
          include: ['operator/**/*.test.ts'],
          ...withoutProcesses,
          exclude: [...withoutProcesses.exclude, ...tooling],
        },
      },
      {
        test: { name: 'unit-tooling', include: tooling, ...withoutProcesses, ...throughVite },
      },
      {
        test: {
          name: 'charts',
          include: ['e2e/charts/**/*.helm.test.ts', alerts],
          // Concurrent files would each download Helm.
          fileParallelism: false,
          testTimeout: 180_000,
          // The first run fetches Helm and builds kubeconform.
          hookTimeout: 15 * 60_000,
        },
      },
      {
        test: {
          name: 'object-store',
          include: ['{node,e2e}/**/*.s3.test.ts'],
          fileParallelism: false,
          testTimeout: 180_000,
          // The first start of a server builds it.
          hookTimeout: 25 * 60_000,
        },
      },
      {
        test: {
          // Checks the operator's assumptions, and its fake Kubernetes, against a real API server.
          name: 'contract',
          include: ['operator/**/*.kube.ts'],
          globalSetup: ['e2e/kubernetes/contract-setup.ts'],
          fileParallelism: false,
          testTimeout: 180_000,
          hookTimeout: 120_000,
        },
      },
      {
        test: {
          name: 'processes',
          ...withProcesses,
        },
      },
      {
        test: {
          // The process scenarios with the bundles of the npm package instead of the sources.
          name: 'bundles',
          ...withProcesses,
          globalSetup: ['e2e/harness/bundled-program.ts'],
          env: { E2E_PROGRAM: join(import.meta.dirname, '.data/bundles/bin/shortlink') },
        },
      },
      {
        test: {
          // Installs the npm and krew archives, and runs the installed programs.
          name: 'package',
          include: ['e2e/package/**/*.package.ts'],
          setupFiles,
          fileParallelism: false,
          testTimeout: 10 * 60_000,
          hookTimeout: 10 * 60_000,
        },
      },
      {
        test: {
          name: 'platforms',
          include: ['e2e/platforms/*.platform.ts'],
          setupFiles,
          chaiConfig,
          fileParallelism: false,
          testTimeout: 30 * 60_000,
          // The first run compiles RocksDB.
          hookTimeout: 120 * 60_000,
        },
      },
      {
        test: {
          name: 'kubernetes',
          include: scenariosOf(level),
          ...onKubernetes,
        },
      },
      {
        test: {
          // The global setup recognizes this name, and creates machines without zone labels.
          name: 'kubernetes-plain',
          include: scenariosOf(level, 'scenarios/plain'),
          ...onKubernetes,
        },
      },
    ],
  },
});
