// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { issuedCertificate } from './certificate-secrets.ts';
import type { ClusterInput, Facts, PodInput } from './cluster-input.ts';
import { adminTokenSecret, configMap, settledInitialReplicas } from './configuration.ts';
import { desiredObjects } from './desired-objects.ts';
import { selector, selectorText } from './names.ts';
import { podHash } from './pod-hash.ts';
import { podTemplate } from './pod-template.ts';
import { mounted } from './pod-volumes.ts';
import { nodesService, redirectService } from './services.ts';
import { statefulSet } from './stateful-set.ts';
import { formedFacts, fullCluster, minimalCluster, newFacts, rebuiltCluster, withPod } from './testing/inputs.ts';

function render(cluster: ClusterInput, facts: Facts): string {
  const { present, absent } = desiredObjects(cluster, facts);
  const documents = present.map(({ object }) =>
    stringify(object, { lineWidth: 0, aliasDuplicateObjects: false, singleQuote: true }),
  );
  const absentLines = absent.map(({ resource, name }) => `# none: ${resource.kind} ${name}\n`);
  return `# SPDX-License-Identifier: Apache-2.0\n${absentLines.join('')}---\n${documents.join('---\n')}`;
}

describe('the objects of a cluster', () => {
  it.each<[string, ClusterInput, Facts]>([
    ['minimal', minimalCluster, newFacts],
    ['full', fullCluster, { ...formedFacts, replicas: 5, claimTemplate: { ...fullCluster.storage, size: '50Gi' } }],
    ['one-replica', minimalCluster, { replicas: 1, initialReplicas: 1, formed: false }],
    ['suspended', { ...minimalCluster, suspend: true }, formedFacts],
    ['tls', withPod({ tlsSecret: 'links-nodes-tls' }), formedFacts],
    ['api-tls-only', withPod({ tlsSecret: 'links-nodes-tls', requiresTls: true }), formedFacts],
    ['rebuilt', rebuiltCluster, newFacts],
  ])('match testdata/%s.yaml', async (name, cluster, facts) => {
    await expect(render(cluster, facts)).toMatchFileSnapshot(join(import.meta.dirname, 'testdata', `${name}.yaml`));
  });

  it('are all owned by the cluster', () => {
    for (const { object } of desiredObjects(fullCluster, formedFacts).present) {
      expect(object.metadata.ownerReferences).toMatchObject([{ uid: fullCluster.uid, controller: true }]);
      expect(object.metadata.labels).toMatchObject({ 'shortlink.dev/cluster': 'links' });
      expect(object.metadata.namespace).toBe('web');
    }
  });

  it('include a fallback Service that lets proxies reach unready pods', () => {
    const { publishNotReadyAddresses, ports } = nodesService(minimalCluster).spec;
    expect([publishNotReadyAddresses, ports]).toMatchObject([true, [{ targetPort: 'redirect' }, {}, {}, {}, {}, {}]]);
  });

  it('route port 443 to the plaintext redirect port if a load balancer terminates TLS', () => {
    const services = { ...minimalCluster.services, redirect: { type: 'LoadBalancer', tlsOffload: true } } as const;
    expect(redirectService({ ...minimalCluster, services }).spec['ports']).toMatchObject([
      { port: 80, targetPort: 'redirect' },
      { port: 443, targetPort: 'redirect' },
    ]);
  });

  it('have the apiVersion and kind of their resource type', () => {
    for (const { resource, object } of desiredObjects(minimalCluster, newFacts).present)
      expect([object.apiVersion, object.kind]).toEqual([resource.apiVersion, resource.kind]);
  });

  it('include a PodMonitor if it is enabled and its CRD is installed', () => {
    const monitored = { ...minimalCluster, podMonitor: { interval: '15s', labels: { release: 'prometheus' } } };
    const of = (cluster: ClusterInput, servesPodMonitors?: boolean) => {
      const { present, absent } = desiredObjects(cluster, { ...formedFacts, servesPodMonitors });
      return [present, absent].map((all) => all.filter(({ resource }) => resource.kind === 'PodMonitor'));
    };
    expect(of(monitored)).toEqual([[], []]);
    expect(of(monitored, false)).toEqual([[], []]);
    expect(of(minimalCluster, true)).toMatchObject([[], [{ name: 'links-nodes' }]]);
    const [[made] = [], absent] = of(monitored, true);
    expect(absent).toEqual([]);
    expect(made).toMatchObject({
      object: {
        metadata: { name: 'links-nodes', labels: { release: 'prometheus', 'shortlink.dev/cluster': 'links' } },
        spec: {
          selector: { matchLabels: { 'shortlink.dev/cluster': 'links' } },
          podMetricsEndpoints: [
            {
              port: 'ops',
              path: '/metrics',
              interval: '15s',
              relabelings: [
                {
                  sourceLabels: ['__meta_kubernetes_pod_label_shortlink_dev_cluster'],
                  targetLabel: 'shortlink_cluster',
                },
              ],
            },
          ],
        },
      },
    });
  });

  it('do not include the admin token Secret, which is built separately', () => {
    expect(desiredObjects(minimalCluster, newFacts).present.map(({ object }) => object.kind)).not.toContain('Secret');
    expect(adminTokenSecret(minimalCluster, 'abc')).toMatchObject({
      kind: 'Secret',
      metadata: { name: 'links-admin-token' },
      stringData: { token: 'abc' },
    });
  });
});

describe('hostSpread', () => {
  const required = 'spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution';
  const topologyKey = 'kubernetes.io/hostname';

  it("Exclusive forbids two pods on one machine, and keeps the user's anti-affinity", () => {
    const own = { topologyKey, labelSelector: { matchLabels: { app: 'database' } } };
    const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [own] } };
    expect(podTemplate(withPod({ hostSpread: 'Exclusive', affinity }), formedFacts)).toHaveProperty(required, [
      { topologyKey, labelSelector: { matchLabels: selector(minimalCluster.name) } },
      own,
    ]);
  });

  it('Required limits only the skew, so that released clusters with more pods than machines stay schedulable', () => {
    const template = podTemplate(withPod({ hostSpread: 'Required' }), formedFacts);
    expect(template).toMatchObject({ spec: { topologySpreadConstraints: [{ topologyKey, maxSkew: 1 }] } });
    expect(template).not.toHaveProperty(required);
  });
});

describe('compatibility with Kubernetes platforms', () => {
  it('if the spec says that the namespace assigns user and group IDs, the pod template omits them', () => {
    const context = (cluster: ClusterInput) => podTemplate(cluster, formedFacts).spec['securityContext'];
    expect(context(minimalCluster)).toMatchObject({ runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000 });
    expect(context(withPod({ hasNamespaceIds: true }))).toEqual({
      runAsNonRoot: true,
      fsGroupChangePolicy: 'OnRootMismatch',
      seccompProfile: { type: 'RuntimeDefault' },
    });
  });

  it('the pod hash includes the ServiceAccount annotations, so that a new IAM role causes pod replacement', () => {
    const cluster = withPod({ accountAnnotations: { 'eks.amazonaws.com/role-arn': 'arn:aws:iam::1:role/links' } });
    const account = desiredObjects(cluster, formedFacts).present.find(({ object }) => object.kind === 'ServiceAccount');
    expect(account?.object.metadata.annotations).toEqual(cluster.pod.accountAnnotations);
    expect(podHash(cluster.pod)).not.toBe(podHash(minimalCluster.pod));
  });

  it("annotations prevent Argo CD from pruning orphaned pods and cert-manager's Secret", () => {
    const kept = { 'argocd.argoproj.io/sync-options': 'Prune=false' };
    expect(podTemplate(minimalCluster, formedFacts).metadata.annotations).toMatchObject(kept);
    const tls = { certManager: { issuerRef: { name: 'ca' } }, duration: '2160h', renewBefore: '720h' };
    expect(issuedCertificate(minimalCluster, tls as never).spec['secretTemplate']).toMatchObject({
      annotations: kept,
      labels: { 'app.kubernetes.io/instance': 'links' },
    });
  });
});

/** Arbitrary pod template overlays that the CRD accepts. */
const overlays: fc.Arbitrary<PodInput['podTemplate']> = fc.record(
  {
    labels: fc.dictionary(fc.constantFrom('a', 'shortlink.dev/cluster', 'app.kubernetes.io/component'), fc.string()),
    annotations: fc.dictionary(fc.constantFrom('b', 'shortlink.dev/pod-hash'), fc.string()),
    spec: fc.record(
      {
        containers: fc.array(
          fc.record(
            {
              name: fc.constantFrom('node', 'other'),
              image: fc.string(),
              command: fc.array(fc.string()),
              args: fc.constantFrom(null, ['x']),
              env: fc.array(fc.record({ name: fc.constantFrom('POD_NAME', 'X'), value: fc.string() })),
              volumeMounts: fc.array(
                fc.record({
                  name: fc.string(),
                  mountPath: fc.constantFrom('/data', '/data/store', '//data', '/etc/shortlink/config', '/x'),
                }),
              ),
              ports: fc.array(fc.record({ containerPort: fc.constantFrom(8083, 1), name: fc.string() })),
            },
            { requiredKeys: ['name'] },
          ),
        ),
        volumes: fc.array(fc.record({ name: fc.constantFrom('config', 'pod', 'y'), hostPath: fc.object() })),
        automountServiceAccountToken: fc.boolean(),
        restartPolicy: fc.constantFrom('Never', null),
        terminationGracePeriodSeconds: fc.integer(),
        anything: fc.jsonValue(),
      },
      { requiredKeys: [] },
    ),
  },
  { requiredKeys: [] },
);

const clusters: fc.Arbitrary<ClusterInput> = fc
  .record({
    size: fc.constantFrom('1Gi', '2Gi'),
    suspend: fc.boolean(),
    networkPolicy: fc.boolean(),
    image: fc.constantFrom('a:1', 'a:2'),
    zoneSpread: fc.constantFrom('Preferred' as const, 'Required' as const, 'Disabled' as const),
    podTemplate: overlays,
    threads: fc.integer({ min: 1, max: 4 }),
  })
  .map(({ size, suspend, networkPolicy, image, zoneSpread, podTemplate: overlay, threads }) =>
    withPod(
      { image, zoneSpread, podTemplate: overlay, options: { 'redirect.threads': threads } },
      { storage: { size }, suspend, networkPolicy },
    ),
  );

const allFacts: fc.Arbitrary<Facts> = fc.record({
  replicas: fc.integer({ min: 1, max: 64 }),
  initialReplicas: fc.integer({ min: 1, max: 15 }),
  formed: fc.boolean(),
});

describe('for every cluster', () => {
  it('the builder is deterministic', () => {
    const text = (cluster: ClusterInput, facts: Facts): string => JSON.stringify(desiredObjects(cluster, facts));
    fc.assert(
      fc.property(clusters, allFacts, (cluster, facts) => {
        expect(text(structuredClone(cluster), structuredClone(facts))).toBe(text(cluster, facts));
      }),
    );
  });

  it('selectors and immutable StatefulSet fields never change', () => {
    fc.assert(
      fc.property(clusters, allFacts, (cluster, facts) => {
        const { spec } = statefulSet(cluster, { ...facts, claimTemplate: { size: '1Gi' } });
        const { template: _, replicas: __, ...fixed } = spec;
        const { template: ___, replicas: ____, ...expected } = statefulSet(minimalCluster, newFacts).spec;
        expect(fixed).toEqual(expected);
        expect(spec.template.metadata.labels).toMatchObject(spec.selector.matchLabels);
        for (const { object } of desiredObjects(cluster, facts).present) {
          const own = (object as { spec?: { selector?: { matchLabels?: unknown } } }).spec?.selector;
          if (own !== undefined) expect(own.matchLabels ?? own).toEqual(spec.selector.matchLabels);
        }
        expect(selectorText('links')).toBe('shortlink.dev/cluster=links,app.kubernetes.io/component=node');
      }),
    );
  });

  it("a pod template cannot override a node's identity, command or data volume", () => {
    fc.assert(
      fc.property(clusters, (cluster) => {
        const { spec, metadata } = podTemplate(cluster, newFacts);
        const plain = podTemplate(withPod({ ...cluster.pod, podTemplate: undefined }), newFacts).spec;
        const node = (pod: typeof spec) => (pod['containers'] as Record<string, unknown>[])[0] ?? {};
        for (const field of ['name', 'image', 'command', 'args']) expect(node(spec)[field]).toEqual(node(plain)[field]);
        for (const field of ['env', 'ports', 'volumeMounts'])
          expect(node(spec)[field]).toEqual(expect.arrayContaining(node(plain)[field] as unknown[]));
        const mountPaths = (node(spec)['volumeMounts'] as { mountPath: string }[]).map(({ mountPath }) => mountPath);
        expect(mountPaths.filter((path) => /^\/+data(?:\/|$)/.test(path))).toEqual(['/data']);
        expect(spec['volumes']).toEqual(expect.arrayContaining([...mounted(cluster).volumes]));
        for (const field of ['restartPolicy', 'terminationGracePeriodSeconds', 'automountServiceAccountToken'])
          expect(spec[field]).toEqual(plain[field]);
        expect(metadata.labels).toMatchObject(statefulSet(cluster, newFacts).spec.selector.matchLabels);
      }),
    );
  });
});

describe('a cluster restored from an object store', () => {
  it('starts with a single initial node, and drops the init container once the cluster has formed', () => {
    const specOf = (facts: Facts) => statefulSet(rebuiltCluster, facts).spec.template.spec;
    expect(specOf(newFacts)['initContainers']).toMatchObject([{ name: 'rebuild' }]);
    expect(specOf(formedFacts)['initContainers']).toBeUndefined();
    expect(settledInitialReplicas(configMap(rebuiltCluster, newFacts))).toBe(1);
  });
});

describe('the pod hash', () => {
  const hashOf = (cluster: ClusterInput): string | undefined =>
    podTemplate(cluster, newFacts).metadata.annotations['shortlink.dev/pod-hash'];

  it('changes when the image, an option, the resources or the pod template changes', () => {
    const changes: Partial<PodInput>[] = [
      { image: 'shortlink/node:2' },
      { options: { 'redirect.threads': 2 } },
      { resources: { requests: { cpu: '1' } } },
      { tlsSecret: 'another' },
      { podTemplate: { annotations: { restarted: 'now' } } },
    ];
    const hashes = [hashOf(minimalCluster), ...changes.map((change) => hashOf(withPod(change)))];
    expect(new Set(hashes).size).toBe(hashes.length);
  });

  it('ignores empty values and settings that do not affect pods', () => {
    const others = [
      { ...minimalCluster, suspend: true },
      { ...minimalCluster, storage: { size: '9Gi' } },
      { ...minimalCluster, networkPolicy: false },
      withPod({ tolerations: [], nodeSelector: {}, podTemplate: {} }),
    ];
    for (const other of others) expect(hashOf(other)).toBe(hashOf(minimalCluster));
  });

  it('stays the same across operator versions, so that an operator upgrade replaces no pods', () => {
    expect(hashOf(minimalCluster)).toMatchInlineSnapshot(`"e831af26f44640dd"`);
    expect(hashOf(fullCluster)).toMatchInlineSnapshot(`"0c1e671e14c4c73d"`);
  });
});

describe('node.yaml', () => {
  const optionsOf = (cluster: ClusterInput, facts: Facts): Record<string, unknown> =>
    parse(configMap(cluster, facts).data['node.yaml'] ?? '') as Record<string, unknown>;

  it('lists the initial nodes only until the cluster has formed', () => {
    expect(optionsOf(minimalCluster, newFacts)['cluster.initialNodes']).toEqual([
      'links-0=links-0.links-nodes.web.svc:8083',
      'links-1=links-1.links-nodes.web.svc:8083',
      'links-2=links-2.links-nodes.web.svc:8083',
    ]);
    expect(optionsOf(minimalCluster, formedFacts)['cluster.initialNodes']).toEqual([]);
  });

  it('keeps the same initial nodes if the cluster is scaled before it forms', () => {
    const options = optionsOf(minimalCluster, { ...newFacts, replicas: 5 });
    expect(options['cluster.initialNodes']).toHaveLength(3);
    expect(options['cluster.join']).toHaveLength(5);
  });

  it('limits the numbers of initial nodes and join addresses to what a node accepts', () => {
    const options = optionsOf(minimalCluster, {
      replicas: 64,
      initialReplicas: 64,
      formed: false,
    });
    expect(options['cluster.initialNodes']).toHaveLength(15);
    expect(options['cluster.join']).toHaveLength(32);
  });

  it('does not let users override file paths, ports or the data directory', () => {
    const options = optionsOf(
      withPod({ options: { 'node.zoneFile': '/elsewhere', 'ops.address': '0.0.0.0:1' } }),
      newFacts,
    );
    expect(options).toMatchObject({ 'node.zoneFile': '/etc/shortlink/pod/zone', 'ops.address': '0.0.0.0:9090' });
  });

  it('records the number of initial nodes', () => {
    expect(settledInitialReplicas(configMap(minimalCluster, { ...newFacts, replicas: 7 }))).toBe(3);
    expect(settledInitialReplicas(undefined)).toBeUndefined();
  });
});

describe('optional objects', () => {
  const objectOf = (kind: string, cluster: ClusterInput) =>
    desiredObjects(cluster, { ...formedFacts, evictions: { waitingFor: 'a quorum' } }).present.find(
      ({ resource }) => resource.kind === kind,
    )?.object;

  it('the disruption budget can be fixed or absent', () => {
    const budget = (budgetMode: ClusterInput['budgetMode']) =>
      objectOf('PodDisruptionBudget', { ...minimalCluster, budgetMode });
    expect(budget('Adaptive')).toHaveProperty('spec.maxUnavailable', 0);
    expect(budget('Fixed')).toHaveProperty('spec.maxUnavailable', 1);
    expect(budget('Disabled')).toBeUndefined();
  });

  it('an existing ServiceAccount is used instead of a generated one', () => {
    const cluster = withPod({ accountName: 'shared' });
    expect(objectOf('StatefulSet', cluster)).toHaveProperty('spec.template.spec.serviceAccountName', 'shared');
    expect(objectOf('ServiceAccount', cluster)).toBeUndefined();
  });
});
