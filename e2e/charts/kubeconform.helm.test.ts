// SPDX-License-Identifier: Apache-2.0
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { findHelm } from '../harness/helm.ts';
import { clusterCases, example, operatorCases } from './testing/cases.ts';
import { Chart } from './testing/chart.ts';
import type { Json, Manifest } from './testing/chart.ts';
import { findKubeconform } from './testing/kubeconform.ts';
import { crdSchema, kubernetesSchema, schemaFile } from './testing/kubernetes-schemas.ts';
import { thirdPartyCrds } from './testing/neighbour-crds.ts';

const helm = await findHelm();
const kubeconform = await findKubeconform();
const thirdParty = await thirdPartyCrds({
  'sigs.k8s.io/gateway-api@v1.2.1': ['config/crd/standard/gateway.networking.k8s.io_httproutes.yaml'],
});
const crds = 'crds' in thirdParty ? thirdParty.crds : [];
const missing = [helm, kubeconform, thirdParty].flatMap((one) => ('missing' in one ? [one.missing] : []));
if (missing.length > 0) process.stderr.write(`kubeconform is skipped: ${missing.join('; ')}\n`);
const directory = mkdtempSync(join(tmpdir(), 'shortlink-conform-'));
afterAll(() => rmSync(directory, { recursive: true }));

const helmPath = 'path' in helm ? helm.path : '';
const operator = new Chart(helmPath, 'shortlink-operator', 'shortlink-operator');
const cluster = new Chart(helmPath, 'shortlink-cluster', 'links');
/**
 * Returns the schema of a ShortLinkCluster. The schema of `spec` comes from the chart's values schema, which is
 * generated from the CRD.
 */
function ownSchema(): Json {
  const { spec } = cluster.schema()['properties'] as { readonly spec: Json };
  const kind = { const: 'ShortLinkCluster' };
  return { type: 'object', required: ['spec'], properties: { kind, spec } };
}

/** Runs kubeconform. For each manifest, returns the validation status, the manifest's name and any error message. */
function validate(manifests: readonly Manifest[]): string[] {
  if ('missing' in kubeconform) return [];
  for (const { apiVersion, kind } of manifests) {
    const schema =
      kind === 'ShortLinkCluster'
        ? ownSchema()
        : (kubernetesSchema(kubeconform.definitions, apiVersion, kind) ?? crdSchema(crds, apiVersion, kind));
    if (schema !== undefined) writeFileSync(join(directory, schemaFile(apiVersion, kind)), JSON.stringify(schema));
  }
  const location = join(directory, '{{ .ResourceKind }}{{ .KindSuffix }}.json');
  const args = ['-schema-location', location, '-output', 'json', '-verbose'];
  const input = manifests.map((one) => stringify(one, { version: '1.1' })).join('---\n');
  const { stdout, stderr } = spawnSync(kubeconform.path, args, { input, encoding: 'utf8' });
  if (stdout === '') throw new Error(stderr);
  const { resources } = JSON.parse(stdout) as {
    readonly resources: readonly { readonly name: string; readonly status: string; readonly msg: string }[];
  };
  return resources.map(({ name, status, msg }) => `${status} ${name}${msg === '' ? '' : `: ${msg}`}`);
}

describe.skipIf(missing.length > 0)('kubeconform', () => {
  const rules = { monitoring: { rules: { enabled: true } } };
  it.each([...Object.entries(operatorCases), ['rules', rules] as const])(
    'accepts the operator chart with the %s values',
    async (_name, values) => {
      const manifests = await operator.render(values);
      const results = validate(manifests);
      expect(results).toHaveLength(manifests.length);
      expect(results.filter((one) => !one.startsWith('statusValid '))).toEqual([]);
    },
  );

  const examples = (['aws-alb', 'aws-nlb', 'gke'] as const).map((name) => [name, example(name)] as const);
  it.each([...Object.entries(clusterCases), ...examples])(
    'accepts the cluster chart with the %s values',
    async (_name, values) => {
      // No schemas are available for the GKE policies.
      const manifests = (await cluster.render(values)).filter(
        ({ apiVersion }) => apiVersion !== 'networking.gke.io/v1',
      );
      const results = validate(manifests);
      expect(results).toHaveLength(manifests.length);
      expect(results.filter((one) => !one.startsWith('statusValid '))).toEqual([]);
    },
  );

  it('rejects an unknown field and a value of the wrong type', async () => {
    const [deployment] = (await operator.render()).filter(({ kind }) => kind === 'Deployment');
    const spec = deployment?.['spec'] as Json;
    const wrong = [
      { ...deployment, spec: { ...spec, replcas: 1 } },
      { ...deployment, spec: { ...spec, replicas: 'one' } },
    ] as readonly Manifest[];
    const results = validate(wrong).toSorted();
    expect(results).toHaveLength(2);
    expect(results.filter((one) => one.startsWith('statusInvalid shortlink-operator: '))).toHaveLength(2);
    expect(results.join()).toMatch(/replcas/);
    expect(results.join()).toMatch(/spec\/replicas/);
  });
});
