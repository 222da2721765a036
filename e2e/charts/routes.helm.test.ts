// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { livePort, objectNames, tlsPorts } from '../../operator/src/desired/names.ts';
import { findHelm } from '../harness/helm.ts';
import { example } from './testing/cases.ts';
import { Chart } from './testing/chart.ts';
import type { Json, Manifest } from './testing/chart.ts';

const helm = await findHelm();
const chart = new Chart('path' in helm ? helm.path : '', 'shortlink-cluster', 'links');
const { apiService, redirectService } = objectNames('links');
const host = 'a.example.com';
const parentRefs = [{ name: 'public' }];

async function routes(values: Json): Promise<readonly Manifest[]> {
  return (await chart.render(values)).filter(({ kind }) => kind === 'Ingress' || kind === 'HTTPRoute');
}

function backend(path: string, name: string, number: number): Json {
  return { path, backend: { service: { name, port: { number } } } };
}

describe.skipIf('missing' in helm)('Ingress and HTTPRoute rendering', () => {
  it('exposes only the configured hosts, and renders no routes if the values are null', async () => {
    expect(await routes({})).toEqual([]);
    expect(await routes({ ingress: null, httpRoute: null })).toEqual([]);
    expect(await routes({ keep: true, ingress: { redirect: { host } } })).toMatchObject([
      {
        metadata: { annotations: { 'helm.sh/resource-policy': 'keep' } },
        spec: { rules: [{ host, http: { paths: [backend('/', redirectService, 80)] } }] },
      },
    ]);
  });

  it.each([
    ['Offered', 80, livePort],
    ['Required', 443, tlsPorts['tls-live']],
  ])('uses the ports of the API Service when tls.api is %s', async (api, apiPort, live) => {
    const paths = ['/api/v1/watch', '/api/v1/rooms', '/api/v1/tokens', '/streams'].map((path) =>
      backend(path, apiService, live),
    );
    expect(await routes({ spec: { tls: { api } }, ingress: { api: { host } } })).toMatchObject([
      {
        spec: { tls: [{ hosts: [host] }], rules: [{ http: { paths: [...paths, backend('/', apiService, apiPort)] } }] },
      },
    ]);
  });

  it('routes extra hosts to the redirect Service, and supports a separate certificate for each host', async () => {
    const extraHosts = [{ host: 'b.example.com', tlsSecretName: 'b' }, { host: '*.example.org' }];
    const rules = [host, 'b.example.com', '*.example.org'].map((one) => ({
      host: one,
      http: { paths: [backend('/', redirectService, 80)] },
    }));
    expect(await routes({ ingress: { redirect: { host, extraHosts } } })).toMatchObject([
      { spec: { tls: [{ hosts: ['b.example.com'], secretName: 'b' }], rules } },
    ]);
  });

  it('creates several HTTPRoutes if there are more than 16 hosts', async () => {
    const extraHosts = Array.from({ length: 17 }, (_, i) => `${i}.example.com`);
    const rules = [{ backendRefs: [{ name: redirectService }] }];
    expect(await routes({ httpRoute: { redirect: { host, extraHosts, parentRefs } } })).toMatchObject([
      { metadata: { name: 'links-redirect' }, spec: { hostnames: [host, ...extraHosts.slice(0, 15)], rules } },
      { metadata: { name: 'links-redirect-2' }, spec: { hostnames: extraHosts.slice(15), rules } },
    ]);
  });

  it('on GKE, configures timeouts and health checks through GKE policies', async () => {
    const manifests = await chart.render(example('gke'));
    const specsOf = (wanted: string): unknown[] =>
      manifests.filter(({ kind }) => kind === wanted).map(({ spec }) => spec);
    const check = (name: string, requestPath: string): Json => ({
      targetRef: { name },
      default: { config: { httpHealthCheck: { requestPath } } },
    });
    expect(specsOf('HealthCheckPolicy')).toMatchObject([
      check(apiService, '/~ready'),
      check(redirectService, '/~ready?allow=stale'),
    ]);
    expect(specsOf('GCPBackendPolicy')[0]).toMatchObject({ default: { timeoutSec: 86_400 } });
    expect(JSON.stringify(specsOf('HTTPRoute'))).not.toContain('timeouts');
  });

  it.each<[string, Json]>([
    ['requires ingress.redirect.host', { ingress: { redirect: { extraHosts: [{ host }] } } }],
    ['repeats the host', { httpRoute: { redirect: { host, extraHosts: [host], parentRefs } } }],
    ['repeats the host', { ingress: { api: { host }, redirect: { host: 'b.example.com', extraHosts: [{ host }] } } }],
    ['extraHosts/0', { ingress: { redirect: { host, extraHosts: ['b.example.com'] } } }],
    ['spec.tls.api=Required', { ...example('gke'), spec: { tls: { api: 'Required' } } }],
    ['must differ', { ingress: { api: { host }, redirect: { host } } }],
    ['sectionName', { httpRoute: { api: { host, parentRefs: [{ name: 'a', sectionName: 'https' }, ...parentRefs] } } }],
    ['at least one Gateway', { httpRoute: { redirect: { host } } }],
    [
      'publishPlainText',
      { ingress: { api: { host } }, spec: { services: { api: { type: 'NodePort' }, publishLivePort: true } } },
    ],
    ['publishLivePort', { ingress: { api: { host } }, spec: { services: { publishLivePort: false } } }],
    ['pattern', { ingress: { api: { host: `https://${host}` } } }],
  ])('rejects invalid values with an error that contains "%s"', async (message, values) => {
    await expect(routes(values)).rejects.toThrow(message);
  });
});
