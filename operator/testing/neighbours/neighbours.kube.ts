// SPDX-License-Identifier: Apache-2.0
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Chart } from '../../../e2e/charts/testing/chart.ts';
import { thirdPartyCrds } from '../../../e2e/charts/testing/neighbour-crds.ts';
import type { Crd } from '../../../e2e/charts/testing/neighbour-crds.ts';
import { findHelm } from '../../../e2e/harness/helm.ts';
import { issuedCertificate } from '../../src/desired/certificate-secrets.ts';
import { podMonitor } from '../../src/desired/monitoring.ts';
import { fullCluster, minimalCluster } from '../../src/desired/testing/inputs.ts';
import type { KubeObject } from '../../src/ports/kube-api.ts';
import { connectTestKube } from '../connect-test-kube.ts';
import { namespacesOf } from '../kinds/infrastructure.ts';
import { addDefinitions, resourceOf } from './definitions.ts';

const found = await thirdPartyCrds();
const helm = await findHelm();
const missing = [found, helm].flatMap((one) => ('missing' in one ? [one.missing] : []));
if (process.env['KUBECONFIG'] === undefined) missing.push('KUBECONFIG is not set');
const crds = 'crds' in found ? found.crds : [];
if (missing.length > 0) process.stderr.write(`skipping validation against third-party CRDs: ${missing.join('; ')}\n`);

const namespace = `neighbours-${Date.now().toString(36)}`;
const { signal } = new AbortController();

function definitionOf({ kind }: KubeObject): Crd {
  const crd = crds.find(({ spec }) => spec.names.kind === kind);
  if (crd === undefined) throw new Error(`no definition of ${kind} was fetched`);
  return crd;
}

describe.skipIf(missing.length > 0)('the API server validates objects against third-party CRDs', () => {
  let removeDefinitions: (() => Promise<void>) | undefined;
  let kube: ReturnType<typeof connectTestKube>;

  /** Applies an object as a dry run and returns the server's error, if any. */
  async function dryRunError(object: KubeObject): Promise<string | undefined> {
    const placed = { ...object, metadata: { ...object.metadata, namespace } };
    const options = { fieldManager: 'neighbours', force: true, dryRun: true };
    return kube.api.apply(resourceOf(definitionOf(object)), placed, options, signal).then(() => undefined, String);
  }

  beforeAll(async () => {
    kube = connectTestKube();
    await kube.api.create(namespacesOf, { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } }, signal);
    removeDefinitions = await addDefinitions(kube.api, crds);
  });

  afterAll(async () => {
    await removeDefinitions?.();
    await kube.api.delete(namespacesOf, { namespace: undefined, name: namespace }, {}, signal);
    kube.close();
  });

  const issuerRef = { name: 'ours', kind: 'ClusterIssuer', group: 'cert-manager.io' };
  const tls = { certManager: { issuerRef }, duration: '2160h', renewBefore: '720h' };
  const monitor = { interval: '15s', labels: { release: 'prometheus' } };
  const objects: readonly KubeObject[] = [
    issuedCertificate(minimalCluster, tls),
    issuedCertificate(fullCluster, { ...tls, certManager: { issuerRef: { ...issuerRef, kind: 'Issuer' } } }),
    podMonitor(minimalCluster, monitor),
    podMonitor(fullCluster, { interval: '1m' }),
  ];

  test("a cluster's Certificate and PodMonitor are accepted", async () => {
    expect(await Promise.all(objects.map(dryRunError))).toEqual(objects.map(() => undefined));
  });

  test("the chart's ServiceMonitor and PrometheusRule are accepted", async () => {
    const chart = new Chart('path' in helm ? helm.path : '', 'shortlink-operator', 'shortlink-operator');
    const values = { metrics: { serviceMonitor: { enabled: true } }, monitoring: { rules: { enabled: true } } };
    const manifests = (await chart.render(values)).filter(({ apiVersion }) => apiVersion.startsWith('monitoring.'));
    expect(manifests.map(({ kind }) => kind).toSorted()).toEqual(['PrometheusRule', 'ServiceMonitor']);
    expect(await Promise.all(manifests.map(dryRunError))).toEqual([undefined, undefined]);
  });

  test('an unknown field and a value of the wrong type are rejected', async () => {
    for (const object of objects) {
      const { spec } = object as KubeObject & { readonly spec: object };
      const [field = ''] = Object.keys(spec);
      expect(await dryRunError({ ...object, spec: { ...spec, noSuchField: 1 } } as KubeObject)).toMatch(/noSuchField/);
      expect(await dryRunError({ ...object, spec: { ...spec, [field]: 7 } } as KubeObject)).toMatch(field);
    }
  });
});
