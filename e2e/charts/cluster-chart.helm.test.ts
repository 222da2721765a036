// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { findHelm } from '../harness/helm.ts';
import { serveCluster } from './testing/api-server.ts';
import { clusterCases } from './testing/cases.ts';
import { canonical, Chart } from './testing/chart.ts';
import type { Json } from './testing/chart.ts';
import { violations, podSpecOf } from './testing/restricted.ts';
import { schemaPaths, valuePaths } from './testing/schema-paths.ts';

const helm = await findHelm();
if ('missing' in helm) process.stderr.write(`tests of charts are skipped: ${helm.missing}\n`);
const chart = new Chart('path' in helm ? helm.path : '', 'shortlink-cluster', 'links');

describe.skipIf('missing' in helm)('the cluster chart', () => {
  it.each(Object.entries(clusterCases))(
    'with the %s values, renders manifests that match the snapshot in testdata',
    async (name, values) => {
      expect(await chart.lint(values)).toContain('0 chart(s) failed');
      const manifests = await chart.render(values);
      const file = join(import.meta.dirname, 'testdata', `cluster-${name}.yaml`);
      await expect(canonical(manifests)).toMatchFileSnapshot(file);
      expect(manifests.flatMap((one) => podSpecOf(one) ?? []).flatMap(violations)).toEqual([]);
    },
  );

  it('passes every field of the spec through unchanged', async () => {
    const { spec } = clusterCases['full'] as { readonly spec: Json };
    const [cluster] = (await chart.render({ spec })).filter(({ kind }) => kind === 'ShortLinkCluster');
    expect(cluster?.['spec']).toEqual(spec);
  });

  it('omits spec.replicas if the value is null, so that kubectl scale can manage the replica count', async () => {
    const [cluster] = (await chart.render({ spec: { replicas: null } })).filter(
      ({ kind }) => kind === 'ShortLinkCluster',
    );
    expect(cluster?.['spec']).toEqual({ storage: { size: '10Gi' } });
  });

  it('has a schema that rejects unknown fields, except in types that Kubernetes defines', () => {
    const known = schemaPaths(chart.schema());
    const open = [...known].filter(([, { isClosed }]) => !isClosed).map(([path]) => path);
    expect(open).toEqual(['spec.podTemplate.spec', 'spec.podTemplate.spec.dnsConfig']);
    expect(valuePaths(chart.valuesFile()).filter((path) => !known.has(path))).toEqual([]);
    expect(known.has('spec.objectStore.credentialsSecretRef.name')).toBe(true);
  });

  it.each<[string, Json]>([
    ['replcas', { spec: { replcas: 3 } }],
    ['/spec/replicas', { spec: { replicas: 0 } }],
    ['/spec/storage/size', { spec: { storage: { size: 'large' } } }],
    ['/spec/objectStore/url', { spec: { objectStore: { url: 'https://bucket' } } }],
    ['/name', { name: 'a'.repeat(41) }],
    ['invalid cluster name', { name: '1st' }],
  ])('rejects invalid values with an error that contains %s', async (where, values) => {
    await expect(chart.render(values)).rejects.toThrow(where);
  });

  it("if the cluster already exists, uses the cluster's node image for the test pod", async () => {
    const status = { defaultImage: 'registry.example.com/shortlink/node:dev' };
    const server = await serveCluster('shortlink-system', 'links', status);
    const imageWith = async (values: Json) => {
      const pods = (await chart.renderWith(server.url, values)).filter(({ kind }) => kind === 'Pod');
      return pods.flatMap((pod) => podSpecOf(pod)?.containers.map(({ image }) => image) ?? []);
    };
    try {
      expect(await imageWith({})).toEqual([status.defaultImage]);
      expect(await imageWith({ spec: { image: 'given' } })).toEqual(['given']);
      expect(await imageWith({ name: 'other' })).toEqual([expect.stringMatching(/^shortlink\/node:\d/)]);
    } finally {
      server.close();
    }
  });

  it('if tls.api is Required, uses TLS in the test pod and in the Helm notes', async () => {
    const spec = { tls: { api: 'Required' } };
    const of = async (values: Json) => {
      const [pod] = (await chart.render(values)).filter(({ kind }) => kind === 'Pod');
      const { containers = [], volumes } = (pod === undefined ? undefined : podSpecOf(pod)) ?? {};
      return { env: containers[0]?.['env'], volumes };
    };
    const url = 'https://links-0.links-nodes.shortlink-system.svc:8085';
    expect(await of({ spec })).toMatchObject({
      env: expect.arrayContaining([
        { name: 'SHORTLINK_API', value: url },
        { name: 'NODE_EXTRA_CA_CERTS', value: '/ca/ca.crt' },
      ]),
      volumes: [{ secret: { secretName: 'links-nodes-tls', items: [{ key: 'ca.crt', path: 'ca.crt' }] } }],
    });
    const given = await of({ spec: { tls: { ...spec.tls, mode: 'Secret', secretRef: { name: 'given' } } } });
    expect(given).toMatchObject({ volumes: [{ secret: { secretName: 'given' } }] });
    expect((await of({})).volumes).toBeUndefined();
    expect(await chart.notes({ spec })).toMatch(/8081:8085 &\n {2}curl --cacert/);
    expect(await chart.notes({ spec })).not.toContain('http://127.0.0.1:8081');
  });

  it('lets the operator choose the test image unless test.image is set', async () => {
    const labels = async (test: Json) => {
      const pods = (await chart.render({ test })).filter(({ kind }) => kind === 'Pod');
      return pods.map(({ metadata }) => metadata.labels);
    };
    const byOperator = { 'shortlink.dev/cluster': 'links', 'app.kubernetes.io/component': 'test' };
    expect(await labels({})).toEqual([expect.objectContaining(byOperator)]);
    expect(await labels({ image: 'given' })).toEqual([expect.not.objectContaining(byOperator)]);
  });

  it("if the node image's pull policy is Never, schedules the test pod on the same host as a node pod", async () => {
    const nodes = { 'shortlink.dev/cluster': 'links', 'app.kubernetes.io/component': 'node' };
    const tolerations = [{ key: 'storage', operator: 'Exists' }];
    const placed = async (values: Json) => {
      const [pod] = (await chart.render(values)).filter(({ kind }) => kind === 'Pod');
      const spec = pod === undefined ? undefined : podSpecOf(pod);
      return {
        policy: spec?.containers[0]?.['imagePullPolicy'],
        near: spec?.['affinity'],
        tolerations: spec?.['tolerations'],
      };
    };
    const term = { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: nodes } };
    const near = { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
    expect(await placed({ spec: { scheduling: { tolerations } } })).toEqual({ policy: 'Never', near, tolerations });
    const pulled = { policy: 'IfNotPresent', near: undefined, tolerations: undefined };
    expect(await placed({ spec: { image: 'registry.example.com/node:1' } })).toEqual(pulled);
    expect(await placed({ spec: { imagePullPolicy: 'IfNotPresent' } })).toEqual(pulled);
    expect(await placed({ test: { image: 'shortlink/node:1' } })).toEqual({ ...pulled, policy: 'Never' });
  });

  it('explains in the Helm notes how to create a link and which resources remain after an uninstall', async () => {
    expect(await chart.notes()).toMatch(
      /secret links-admin-token[\s\S]*links-redirect[\s\S]*\(data-links-0 …\)[^.]*are retained/,
    );
    expect(await chart.notes()).toContain('use your own Secret in spec.apiTokens.secretRef');
    const policy = { spec: { deletionPolicy: 'DeleteVolumes', apiTokens: { secretRef: { name: 'given' } } } };
    expect(await chart.notes(policy)).toMatch(/secret given [\s\S]*AND ITS VOLUMES/);
    expect(await chart.notes(policy)).not.toContain('admin token is deleted');
    expect(await chart.notes({ keep: true })).toContain('leaves the ShortLinkCluster');
  });
});
