// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { livePort, objectNames, tlsPorts } from '../../operator/src/desired/names.ts';
import { findHelm } from '../harness/helm.ts';
import { Chart } from './testing/chart.ts';
import type { Json, Manifest } from './testing/chart.ts';

const helm = await findHelm();
const chart = new Chart('path' in helm ? helm.path : '', 'shortlink-cluster', 'links');
const { apiService, redirectService } = objectNames('links');
const host = 'a.example.com';

async function routes(values: Json): Promise<readonly Manifest[]> {
  return (await chart.render(values)).filter(({ kind }) => kind === 'Ingress' || kind === 'HTTPRoute');
}

function backend(path: string, name: string, number: number): Json {
  return { path, backend: { service: { name, port: { number } } } };
}

describe.skipIf('missing' in helm)('Ingress and HTTPRoute', () => {
  it('expose only the hosts that are set, also with the values of an older release', async () => {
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
  ])('use the ports of the API Service when TLS is %s', async (api, apiPort, live) => {
    const paths = ['/api/v1/watch', '/api/v1/rooms', '/api/v1/tokens', '/streams'].map((path) =>
      backend(path, apiService, live),
    );
    expect(await routes({ spec: { tls: { api } }, ingress: { api: { host } } })).toMatchObject([
      {
        spec: { tls: [{ hosts: [host] }], rules: [{ http: { paths: [...paths, backend('/', apiService, apiPort)] } }] },
      },
    ]);
  });

  it.each<[string, Json]>([
    ['must differ', { ingress: { api: { host }, redirect: { host } } }],
    ['at least one Gateway', { httpRoute: { redirect: { host } } }],
    ['publishLivePort', { ingress: { api: { host } }, spec: { services: { publishLivePort: false } } }],
    ['pattern', { ingress: { api: { host: `https://${host}` } } }],
  ])('reject values that cannot work: %s', async (message, values) => {
    await expect(routes(values)).rejects.toThrow(message);
  });
});
