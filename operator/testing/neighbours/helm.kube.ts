// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import type { Crd } from '../../../e2e/charts/testing/neighbour-crds.ts';
import { findHelm } from '../../../e2e/harness/helm.ts';
import { root } from '../../../e2e/harness/program.ts';
import type { ShortLinkCluster } from '../../src/crd/shortlink-cluster.gen.ts';
import { clusters } from '../../src/reconcile/kube/watched.ts';
import { connectTestKube } from '../connect-test-kube.ts';
import { namespacesOf } from '../kinds/infrastructure.ts';
import { addDefinitions } from './definitions.ts';

const run = promisify(execFile);
const helm = await findHelm();
const missing = 'missing' in helm ? [helm.missing] : [];
if (process.env['KUBECONFIG'] === undefined) missing.push('KUBECONFIG is not set');
await run('kubectl', ['version', '--client']).catch(() => missing.push('kubectl is not on the PATH'));
if (missing.length > 0) process.stderr.write(`skipping the test of Helm with kubectl scale: ${missing.join('; ')}\n`);
const helmPath = 'path' in helm ? helm.path : '';

const namespace = `helm-${Date.now().toString(36)}`;
const { signal } = new AbortController();
const crd = parse(readFileSync(join(root, 'crds', 'shortlink.dev_shortlinkclusters.yaml'), 'utf8')) as Crd;

describe.skipIf(missing.length > 0)('a Helm release that was scaled with kubectl', () => {
  let removeDefinitions: (() => Promise<void>) | undefined;
  let kube: ReturnType<typeof connectTestKube>;

  beforeAll(async () => {
    kube = connectTestKube();
    await kube.api.create(namespacesOf, { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } }, signal);
    removeDefinitions = await addDefinitions(kube.api, [crd]);
  });

  afterAll(async () => {
    await kube.api.delete(clusters, { namespace, name: 'links' }, {}, signal);
    await removeDefinitions?.();
    await kube.api.delete(namespacesOf, { namespace: undefined, name: namespace }, {}, signal);
    kube.close();
  });

  const upgrade = async (...flags: readonly string[]): Promise<unknown> =>
    run(helmPath, [
      'upgrade',
      '--install',
      'links',
      join(root, 'charts', 'shortlink-cluster'),
      '-n',
      namespace,
      // A release that omits the field has no conflict.
      '--set=spec.replicas=3',
      ...flags,
    ]);
  const replicas = async (): Promise<number | undefined> => {
    const cluster = (await kube.api.get(clusters, { namespace, name: 'links' }, signal)) as
      | ShortLinkCluster
      | undefined;
    return cluster?.spec.replicas;
  };

  test('keeps its replica count in a Helm 3 upgrade, but needs --force-conflicts for a Helm 4 upgrade', async () => {
    await upgrade();
    await run('kubectl', ['-n', namespace, 'scale', 'slc/links', '--replicas=5']);
    expect(await replicas()).toBe(5);
    const { stdout: version } = await run(helmPath, ['version', '--short']);
    if (version.startsWith('v3')) {
      await upgrade();
      expect(await replicas()).toBe(5);
      return;
    }
    await expect(upgrade()).rejects.toThrow(/conflict with "kubectl" with subresource "scale"[\s\S]*\.spec\.replicas/);
    await upgrade('--force-conflicts');
    expect(await replicas()).toBe(3);
    await upgrade();
  });
});
