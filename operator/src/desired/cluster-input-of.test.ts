// SPDX-License-Identifier: Apache-2.0
import { dirname } from 'node:path';
import { expect, it } from 'vitest';
import { readCluster } from '../crd/read-cluster.ts';
import { readFixture } from '../crd/testing/rule-cases.ts';
import { clusterInputOf } from './cluster-input-of.ts';
import type { ClusterInput } from './cluster-input.ts';
import { podTemplate } from './pod-template.ts';
import { minimalCluster, withPod } from './testing/inputs.ts';

const root = dirname(dirname(dirname(import.meta.dirname)));

function inputOf(written: unknown): ClusterInput {
  const read = readCluster(written);
  if ('problems' in read) throw new Error(JSON.stringify(read.problems));
  return clusterInputOf(read.cluster, 'shortlink/node:1.0.0');
}

/** The smallest valid object, with some changes. */
function minimal(spec: object = {}): object {
  const written = readFixture(root, 'minimal.yaml');
  const { name, namespace, uid } = minimalCluster;
  return { ...written, metadata: { name, namespace, uid }, spec: { ...(written['spec'] as object), ...spec } };
}

it('mounts the OIDC client secret as an optional volume, and passes the OIDC options as environment variables', () => {
  const oidc = {
    issuer: 'https://id.example.com',
    clientId: 'a',
    clientSecretRef: { name: 's' },
    roles: ['a=admin', 'b=viewer'],
  };
  const input = inputOf(minimal({ api: { publicUrl: 'https://a.example' }, oidc }));
  expect(podTemplate(input, { formed: true }).spec).toMatchObject({
    volumes: expect.arrayContaining([
      { name: 'oidc', secret: expect.objectContaining({ secretName: 's', optional: true }) },
    ]),
    containers: [
      {
        volumeMounts: expect.arrayContaining([{ name: 'oidc', mountPath: '/etc/shortlink/oidc', readOnly: true }]),
        env: expect.arrayContaining([
          { name: 'SHORTLINK_OIDC_CLIENT_SECRET_FILE', value: '/etc/shortlink/oidc/client-secret' },
          { name: 'SHORTLINK_OIDC_ROLES', value: 'a=admin,b=viewer' },
        ]),
      },
    ],
  });
});

it('mounts the directory of the blocklist, so that the node sees a replaced file', () => {
  const volume = { persistentVolumeClaim: { claimName: 'feeds' } };
  const input = inputOf(
    minimal({ links: { blocklist: { volume, file: 'hosts.txt' }, blocklistExemptions: ['a.test'] } }),
  );
  expect(podTemplate(input, { formed: true }).spec).toMatchObject({
    volumes: expect.arrayContaining([{ name: 'blocklist', ...volume }]),
    containers: [
      {
        volumeMounts: expect.arrayContaining([
          { name: 'blocklist', mountPath: '/etc/shortlink/blocklist', readOnly: true },
        ]),
        env: expect.arrayContaining([
          { name: 'SHORTLINK_LINKS_BLOCKLIST_FILE', value: '/etc/shortlink/blocklist/hosts.txt' },
          { name: 'SHORTLINK_LINKS_BLOCKLIST_EXEMPTIONS', value: 'a.test' },
        ]),
      },
    ],
  });
});

it('mounts the country database read-only, and passes the click options as environment variables', () => {
  const image = { reference: 'example.com/geoip:1' };
  const redirect = { trustedProxies: ['10.0.0.0/8', '::1'], countryDatabase: { volume: { image }, file: 'a/b.mmdb' } };
  const input = inputOf(minimal({ redirect, clicks: { enabled: false } }));
  expect(podTemplate(input, { formed: true }).spec).toMatchObject({
    volumes: expect.arrayContaining([{ name: 'countries', image }]),
    containers: [
      {
        volumeMounts: expect.arrayContaining([
          { name: 'countries', mountPath: '/etc/shortlink/countries', readOnly: true },
        ]),
        env: expect.arrayContaining([
          { name: 'SHORTLINK_CLICKS_ENABLED', value: 'false' },
          { name: 'SHORTLINK_REDIRECT_COUNTRY_FILE', value: '/etc/shortlink/countries/a/b.mmdb' },
          { name: 'SHORTLINK_REDIRECT_TRUSTED_PROXIES', value: '10.0.0.0/8,::1' },
        ]),
      },
    ],
  });
});

it('the minimal object gets the defaults, including TLS', () => {
  const input = inputOf(minimal());
  expect(input).toMatchObject({
    suspend: false,
    networkPolicy: true,
    services: { redirect: { type: 'ClusterIP' }, api: { type: 'ClusterIP' } },
    pod: {
      image: 'shortlink/node:1.0.0',
      lameDuckMs: 10_000,
      stopTimeoutMs: 20_000,
      tlsSecret: 'links-nodes-tls',
      tokensSecret: 'links-admin-token',
      zoneSpread: 'Preferred',
      zoneLabel: 'topology.kubernetes.io/zone',
      hostSpread: 'Preferred',
    },
  });
  expect(input.pod.podTemplate).toBeUndefined();
});

it('uses the Secrets named in the spec', () => {
  const input = inputOf(
    minimal({ tls: { mode: 'Secret', secretRef: { name: 'mine' } }, apiTokens: { secretRef: { name: 'tokens' } } }),
  );
  expect(input.pod).toMatchObject({ tlsSecret: 'mine', tokensSecret: 'tokens' });
  expect(inputOf(minimal({ tls: { mode: 'Disabled' } })).pod.tlsSecret).toBeUndefined();
});

it('if the cluster object sets every field, every optional field of the pod input is populated', () => {
  const input = inputOf(readFixture(root, 'full.yaml'));
  const wanted: readonly (keyof ClusterInput['pod'])[] = [
    'credentialsSecret',
    'tlsSecret',
    'nodeSelector',
    'tolerations',
    'affinity',
    'priorityClassName',
    'podTemplate',
  ];
  for (const field of wanted) expect(input.pod[field], field).toBeDefined();
  expect(input.pod.imagePullSecrets).not.toEqual([]);
  expect(input.pod.options).not.toEqual({});
});

it("restoring in Adopt mode uses the cluster's own object store", () => {
  const input = inputOf(minimal({ bootstrap: { fromObjectStore: { mode: 'Adopt', clusterID: 'ab-1' } } }));
  expect(input.rebuild).toEqual({ clusterId: 'ab-1', adopt: true, skipDamaged: false, again: false });
  expect(inputOf(minimal()).rebuild).toBeUndefined();
});

it.each([true, false])('the init container gets --exact only if exact is true (%s)', (exact) => {
  const { spec } = podTemplate(inputOf(minimal({ bootstrap: { fromObjectStore: { exact } } })), { formed: false });
  expect(JSON.stringify(spec['initContainers']).includes('--exact')).toBe(exact);
});

it.each([true, false])('the init container gets --take-over only if takeOver is true (%s)', (takeOver) => {
  const { spec } = podTemplate(inputOf(minimal({ bootstrap: { fromObjectStore: { takeOver } } })), { formed: false });
  expect(JSON.stringify(spec['initContainers']).includes('--take-over')).toBe(takeOver);
});

it('to restore a backup, the init container uses the options and credentials in spec.backup', () => {
  const backup = { url: 's3://backups/links', pathStyle: 'Never', credentialsSecretRef: { name: 'keys' } };
  const fromObjectStore = { url: backup.url, backup: 'latest', copy: true };
  const { spec } = podTemplate(inputOf(minimal({ backup, bootstrap: { fromObjectStore } })), { formed: false });
  expect(spec['initContainers']).toMatchObject([
    {
      args: expect.arrayContaining(['--from=s3://backups/links', '--backup=latest', '--copy']) as unknown,
      env: expect.arrayContaining([
        { name: 'SHORTLINK_BACKUP_PATH_STYLE', value: 'false' },
        { name: 'SHORTLINK_BACKUP_CREDENTIALS_FILE', value: '/etc/shortlink/backup' },
      ]) as unknown,
      volumeMounts: expect.arrayContaining([
        { name: 'backup', mountPath: '/etc/shortlink/backup', readOnly: true },
      ]) as unknown,
    },
  ]);
});

it('setting a field to its default value does not change the input', () => {
  const written = { shutdown: { lameDuck: '10000ms' }, redirect: { status: 302 }, tls: { mode: 'Managed' } };
  expect(inputOf(minimal(written))).toEqual(inputOf(minimal()));
  expect(inputOf(minimal({ redirect: { status: 307 } }))).not.toEqual(inputOf(minimal()));
});

it('spec.podTemplate affects only the pod section of the input', () => {
  const one = inputOf(minimal({ podTemplate: { metadata: { labels: { a: 'b' } } } }));
  expect(one.pod.podTemplate?.labels).toEqual({ a: 'b' });
  expect({ ...one, pod: undefined }).toEqual({ ...inputOf(minimal()), pod: undefined });
  expect(withPod({}).pod.podTemplate).toBeUndefined();
});
