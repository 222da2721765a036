// SPDX-License-Identifier: Apache-2.0
// Pushes the release from the `dist` directory to a local registry, and installs it from that registry into a temporary
// kind cluster.
import { deepEqual, ok } from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../harness/program.ts';
import { KindCluster } from '../kubernetes/providers/kind/kind-cluster.ts';
import { run, runWithOutput } from '../kubernetes/providers/kubectl/run.ts';
import { craneDirectory, Registry } from './registry.ts';

const name = 'shortlink-release';
const limitMs = 10 * 60_000;
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { readonly version: string };

await runWithOutput(process.execPath, ['tools/release.ts', 'check'], { limitMs });
const cluster = await KindCluster.create(name, 'plain');
try {
  await installFromRegistry();
  process.stdout.write('Kubernetes runs the pushed images and charts.\n');
} finally {
  await cluster.delete();
}

async function installFromRegistry(): Promise<void> {
  await using registry = await Registry.start(`${name}-registry`);
  const machines = (await run('kind', ['get', 'nodes', '--name', name])).trim().split('\n');
  await registry.exposeTo(machines);
  const location = `${registry.address}/example/shortlink`;
  const env = { PATH: `${craneDirectory}:${process.env['PATH'] ?? ''}` };
  await runWithOutput(process.execPath, ['tools/release.ts', 'push', location], { env, limitMs });

  const helm = async (...args: readonly string[]): Promise<void> =>
    runWithOutput('helm', ['--kubeconfig', cluster.kubeconfig, ...args], { limitMs });
  const chart = (part: string): string[] => [
    `oci://${location}/charts/shortlink-${part}`,
    '--plain-http',
    '--version',
    version,
  ];
  await helm('install', 'shortlink-operator', ...chart('operator'), '--wait', '--timeout', '5m');
  await helm('install', 'links', ...chart('cluster'), '--set', 'spec.replicas=1');
  await helm('test', 'links', '--timeout', '5m');

  const path = '{range .items[*].status.containerStatuses[*]}{.imageID}{"\\n"}{end}';
  const ids = await run('kubectl', ['--kubeconfig', cluster.kubeconfig, 'get', 'pods', '-o', `jsonpath=${path}`]);
  for (const program of ['operator', 'node']) {
    const crane = async (command: string): Promise<string> =>
      (await run(join(craneDirectory, 'crane'), [command, `${location}/${program}:${version}`])).trim();
    const { manifests } = JSON.parse(await crane('manifest')) as { manifests: { platform: unknown }[] };
    deepEqual(
      manifests.map(({ platform }) => platform),
      ['amd64', 'arm64'].map((architecture) => ({ architecture, os: 'linux' })),
    );
    const digest = await crane('digest');
    ok(ids.includes(`${location}/${program}@${digest}`), `${program} is not the pushed image: ${ids}`);
  }
}
