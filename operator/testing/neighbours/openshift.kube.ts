// SPDX-License-Identifier: Apache-2.0
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { Chart } from '../../../e2e/charts/testing/chart.ts';
import type { Manifest } from '../../../e2e/charts/testing/chart.ts';
import { podSpecOf } from '../../../e2e/charts/testing/restricted.ts';
import { findHelm } from '../../../e2e/harness/helm.ts';
import { podTemplate } from '../../src/desired/pod-template.ts';
import { newFacts, rebuiltCluster, withPod } from '../../src/desired/testing/inputs.ts';
import { connectTestKube } from '../connect-test-kube.ts';
import { namespacesOf } from '../kinds/infrastructure.ts';
import { pods } from '../kinds/workloads.ts';
import { openShiftRule } from './openshift-rule.ts';

const helm = await findHelm();
const missing = 'missing' in helm ? [helm.missing] : [];
if (process.env['KUBECONFIG'] === undefined) missing.push('KUBECONFIG is not set');
if (missing.length > 0) process.stderr.write(`skipping the OpenShift admission tests: ${missing.join('; ')}\n`);
const helmPath = 'path' in helm ? helm.path : '';

const namespace = `openshift-${Date.now().toString(36)}`;
const { signal } = new AbortController();
const rule = openShiftRule(namespace);

describe.skipIf(missing.length > 0)("OpenShift's restrictions on user and group IDs", () => {
  let kube: ReturnType<typeof connectTestKube>;

  /** Applies a pod as a dry run and returns the server's error, if any. */
  async function rejection(spec: { readonly volumes?: unknown } = {}): Promise<string | undefined> {
    // Use the default service account, because the pod's own account does not exist here. Add the data volume, which
    // the StatefulSet normally provides.
    const volumes = [...(Array.isArray(spec.volumes) ? spec.volumes : []), { name: 'data', emptyDir: {} }];
    const placed = { ...spec, serviceAccountName: 'default', volumes };
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'tried', namespace }, spec: placed };
    const options = { fieldManager: 'openshift', force: true, dryRun: true };
    return kube.api.apply(pods, pod, options, signal).then(() => undefined, String);
  }

  const ofNodes = (hasNamespaceIds?: true) =>
    [{}, rebuiltCluster].map((more) => podTemplate(withPod({ hasNamespaceIds }, more), newFacts).spec);

  beforeAll(async () => {
    kube = connectTestKube();
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    const metadata = { name: namespace, labels };
    await kube.api.create(namespacesOf, { apiVersion: 'v1', kind: 'Namespace', metadata }, signal);
    for (const [resource, object] of rule) await kube.api.create(resource, object, signal);
    // A new policy takes a moment to become effective.
    await vi.waitUntil(async () => (await rejection(ofNodes()[0]))?.includes('must be in the ranges'), {
      timeout: 30_000,
    });
  });

  afterAll(async () => {
    for (const [resource, { metadata }] of rule)
      await kube.api.delete(resource, { namespace: undefined, name: metadata.name }, {}, signal);
    await kube.api.delete(namespacesOf, { namespace: undefined, name: namespace }, {}, signal);
    kube.close();
  });

  test('node pods are accepted only if userIDs is set to Namespace', async () => {
    expect(await Promise.all(ofNodes(true).map(rejection))).toEqual([undefined, undefined]);
    for (const response of await Promise.all(ofNodes().map(rejection)))
      expect(response).toContain('runAsUser: Invalid value: must be in the ranges');
  });

  test('the pods of both charts are accepted with the Helm values that are documented for OpenShift', async () => {
    const render = async (chart: string, values: object): Promise<readonly Manifest[]> =>
      new Chart(helmPath, chart, 'links').render({ ...values });
    const manifests = [
      ...(await render('shortlink-operator', { podSecurityContext: { runAsUser: null, runAsGroup: null } })),
      ...(await render('shortlink-cluster', { spec: { storage: { size: '10Gi' }, userIDs: 'Namespace' } })),
    ];
    const specs = manifests.filter(({ kind }) => kind === 'Pod' || kind === 'Deployment').map(podSpecOf);
    expect(specs).toHaveLength(3);
    expect(await Promise.all(specs.map(rejection))).toEqual([undefined, undefined, undefined]);
  });
});
