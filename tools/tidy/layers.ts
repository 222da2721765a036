// SPDX-License-Identifier: Apache-2.0
import type { Import } from './imports.ts';

/**
 * For each layer, the other layers that it may import. Imports within a layer are always allowed. Layers listed under
 * `types` may be imported only with `import type`. The node's layers are named after their directories in node/src, and
 * `main` stands for the files directly in node/src.
 */
export const allowed: Readonly<
  Record<string, { readonly values: readonly string[]; readonly types?: readonly string[] }>
> = {
  // Runs in browsers.
  client: { values: [] },
  importer: { values: ['client', 'common'] },
  console: { values: ['client', 'importer', 'common'], types: ['api'] },
  common: { values: [] },
  api: { values: ['common'] },
  proto: { values: [] },
  core: { values: ['common'] },
  ports: { values: ['common'], types: ['core'] },
  engine: { values: ['core', 'ports', 'common'] },
  services: { values: ['core', 'ports', 'common'], types: ['telemetry'] },
  telemetry: { values: ['common'] },
  config: { values: ['common'] },
  servers: { values: ['api', 'services', 'ports', 'common', 'proto', 'telemetry'], types: ['core'] },
  adapters: { values: ['ports', 'common', 'proto'], types: ['core'] },
  cli: {
    values: [
      'client',
      'importer',
      'main',
      'offline',
      'servers',
      'services',
      'engine',
      'core',
      'ports',
      'telemetry',
      'config',
      'common',
      'proto',
    ],
  },
  // CLI operations on volumes, files and object stores. These operations need no running node.
  offline: {
    values: ['threads', 'adapters', 'services', 'engine', 'core', 'ports', 'config', 'common'],
  },
  // `main` and `threads` are the composition roots of the process and its threads. Only these two layers and `offline`
  // construct adapters.
  main: {
    values: [
      'threads',
      'adapters',
      'servers',
      'services',
      'engine',
      'core',
      'ports',
      'telemetry',
      'config',
      'common',
      'proto',
    ],
  },
  threads: {
    values: ['adapters', 'servers', 'services', 'engine', 'core', 'ports', 'telemetry', 'config', 'common', 'proto'],
  },
  sim: { values: ['core', 'engine', 'services', 'ports', 'config', 'checkers', 'common'] },
  // Simulated lives also run the settings, store checks and health probes of the threads.
  lives: { values: ['sim', 'cli', 'threads', 'core', 'engine', 'services', 'ports', 'telemetry', 'config', 'common'] },
  // The operator's layers are named `operator/<directory in operator/src>`, and `operator` stands for the files
  // directly in operator/src.
  'operator/ports': { values: ['common'] },
  'operator/crd': { values: ['common'], types: ['operator/ports'] },
  'operator/desired': { values: ['operator/crd', 'common'], types: ['operator/ports'] },
  'operator/plan': { values: ['operator/desired', 'operator/crd', 'common'], types: ['operator/ports'] },
  'operator/runtime': { values: ['operator/ports', 'common'] },
  'operator/reconcile': {
    values: ['operator/plan', 'operator/desired', 'operator/crd', 'operator/runtime', 'operator/ports', 'common'],
  },
  'operator/rbac': {
    values: ['operator/reconcile', 'operator/desired', 'operator/runtime'],
    types: ['operator/ports'],
  },
  'operator/adapters': { values: ['operator/ports', 'common', 'proto'] },
  'operator/cli': {
    values: [
      'operator/reconcile',
      'operator/plan',
      'operator/desired',
      'operator/crd',
      'operator/runtime',
      'operator/ports',
      'common',
    ],
  },
  operator: {
    values: [
      'operator/adapters',
      'operator/cli',
      'operator/reconcile',
      'operator/plan',
      'operator/desired',
      'operator/crd',
      'operator/runtime',
      'operator/ports',
      'common',
      'proto',
    ],
  },
  // The linearizability checker in e2e/checkers, which the simulator shares with the tests on real nodes.
  checkers: { values: ['common'] },
  e2e: { values: ['checkers', 'common', 'proto'] },
  // Tests compatibility with earlier releases from the outside, as a user would.
  compat: { values: ['e2e', 'common', 'proto'] },
  bench: {
    values: [
      'e2e',
      'compat',
      'config',
      'threads',
      'core',
      'engine',
      'services',
      'servers',
      'telemetry',
      'ports',
      'adapters',
      'common',
      'proto',
    ],
  },
  // The fuzzers call every parser directly. They count as test code, which may import any layer.
  fuzz: { values: [] },
  // The generated histories assemble servers in process, and also count as test code.
  histories: { values: [] },
  tools: {
    values: [
      'api',
      'common',
      'config',
      'cli',
      'telemetry',
      'operator/crd',
      'operator/rbac',
      'operator/reconcile',
      'operator/cli',
      'operator',
    ],
  },
};

/** Individual imports that are exempt from the rules above, each with its reason. */
const exceptions: readonly { readonly from: string; readonly to: string; readonly reason: string }[] = [
  {
    from: 'node/src/cli/commands/cluster/dev.ts',
    to: 'node/src/threads/engine/formation-guard.ts',
    reason:
      'the dev command runs the same check as the nodes, so that it can fail immediately instead of leaving the nodes waiting',
  },
  {
    from: 'node/src/adapters/peers/raft-message-codec.ts',
    to: 'node/src/core/raft/model/message.ts',
    reason: 'newMessage creates every message, including decoded ones, because a single object shape keeps access fast',
  },
  {
    from: 'bench/src/shortlink/metered-shard.ts',
    to: 'node/src/services/testing/fake-shards.ts',
    reason: 'the benchmark needs a cluster map and a simulated clock, but no Raft',
  },
  {
    from: 'bench/src/planners/chunk-rounds.ts',
    to: 'node/src/engine/cold/testing/chunk-cluster.ts',
    reason: 'the benchmark runs the chunk driver on in-memory ports, because its chunks do not exist',
  },
  {
    from: 'bench/src/age/aging-node.ts',
    to: 'node/src/engine/cold/testing/chunk-cluster.ts',
    reason: 'the benchmark runs the engine and its chunk work in simulated time, because it covers ten years',
  },
  {
    from: 'bench/src/age/chunk-bucket.ts',
    to: 'node/sim/object-store/memory-bucket.ts',
    reason: 'the benchmark counts the bytes in the stores of that simulated node',
  },
  {
    from: 'bench/src/workloads/planners.ts',
    to: 'node/src/core/cluster/testing/fake-groups.ts',
    reason: 'the benchmark carries out membership plans without Raft',
  },
  {
    from: 'bench/src/workloads/planners.ts',
    to: 'node/src/threads/testing/config.ts',
    reason: 'the benchmark needs the default options, but starts no node',
  },
  {
    from: 'e2e/harness/cloud-emulators.ts',
    to: 'tools/ci/s3-servers.ts',
    reason: 'the tests start the emulators, and must first install them unless a build stage already has',
  },
  {
    from: 'e2e/harness/download.ts',
    to: 'tools/ci/retries.ts',
    reason: 'the tests repeat a failed download in the same way as the build stages',
  },
  {
    from: 'e2e/harness/s3-server.ts',
    to: 'tools/ci/s3-servers.ts',
    reason: 'the tests start the S3 servers, and must first compile them unless a build stage already has',
  },
  {
    from: 'tools/ci/stages.ts',
    to: 'common/src/testing/conformance-data.ts',
    reason: 'the conformance stages read the same third-party data as the unit tests',
  },
  {
    from: 'tools/gen/card-fetchers.ts',
    to: 'common/src/testing/conformance-data.ts',
    reason: 'the card fetchers come from the same third-party list as their tests',
  },
  {
    from: 'node/sim/process/sim-codec.ts',
    to: 'node/src/adapters/system/zlib-chunk-codec.ts',
    reason: 'compression and digests are pure functions, and a different codec would produce a different chunk format',
  },
];

/** Returns a file's layer, or undefined for a file outside every layer, such as a tool's configuration file. */
export function layerOf(path: string): string | undefined {
  const parts = path.split('/');
  if (parts[0] === 'operator')
    return parts[1] === 'src' && parts.length > 3 ? `operator/${parts[2] ?? ''}` : 'operator';
  if (path.startsWith('e2e/checkers/')) return 'checkers';
  if (parts[0] !== 'node') return parts.length > 1 ? parts[0] : undefined;
  if (parts[1] === 'sim') return parts[2] === 'lives' ? 'lives' : 'sim';
  return parts[1] === 'src' && parts.length > 3 ? parts[2] : 'main';
}

/** Returns the reason why an import is forbidden, or undefined if the import is allowed. */
export function layerProblem(file: string, target: Import): string | undefined {
  const from = layerOf(file);
  if (from === undefined || !target.isInside) return undefined;
  const to = layerOf(target.target);
  if (exceptions.some((one) => one.from === file && one.to === target.target)) return undefined;
  if (/\.test\.ts$|\/testing\//.test(target.target)) return `imports ${target.target}, which only tests may import`;
  const rules = allowed[from];
  if (rules === undefined) return `is in ${from}, which is not a layer in tools/tidy/layers.ts`;
  if (to === from || (to !== undefined && rules.values.includes(to))) return undefined;
  if (to !== undefined && target.isTypeOnly && rules.types?.includes(to) === true) return undefined;
  const only = to !== undefined && rules.types?.includes(to) === true ? ' except with "import type"' : '';
  return `imports ${target.target}: ${from} must not import ${to ?? 'that'}${only}`;
}
