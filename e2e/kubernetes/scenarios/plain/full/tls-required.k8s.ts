// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { ports } from '../../../../../operator/src/desired/names.ts';
import { scenario } from '../../../world/scenario.ts';
import { baseSpec, TestedCluster } from '../../../world/tested-cluster.ts';
import { clusterName } from '../../../world/world.ts';

const authority = '/etc/shortlink/tls/ca.crt';
/** A script that fetches a URL and prints the response status or the connection error code. */
const fetchScript =
  'fetch(process.argv[1]).then((got) => console.log(got.status), (error) => console.log(error.cause.code))';

scenario(
  'if spec.tls.api is Required, the plaintext ports are closed, but the kubectl plugin and helm test still work',
  { limitMs: 600_000 },
  async (world) => {
    const { namespace, provider } = world;
    const release = { namespace, name: clusterName };
    const chart = provider.clusterChart();
    const cluster = new TestedCluster(world.objects, release, {});
    await chart.install(release, { ...baseSpec, tls: { api: 'Required' } });
    await cluster.untilConverged(240_000);

    const fetchFromPod = async (url: string): Promise<string> => {
      const command = ['env', `NODE_EXTRA_CA_CERTS=${authority}`, 'node', '--eval', fetchScript, url];
      return (await provider.kubectl('-n', namespace, 'exec', `${clusterName}-0`, '--', ...command)).trim();
    };
    const other = (await cluster.pod(1))?.status?.podIP;
    for (const port of [ports.api, ports.grpc])
      expect(await fetchFromPod(`http://${other}:${port}/`)).toBe('ECONNREFUSED');
    // A 401 shows that the API is reachable and requires a token.
    expect(await fetchFromPod(`https://${clusterName}-api.${namespace}.svc/api/v1/cluster`)).toBe('401');

    const ring = await provider.kubectl('shortlink', 'ring', clusterName, '-n', namespace, '-o', 'json');
    expect(JSON.parse(ring)).toMatchObject({ nodes: Array.from({ length: 3 }, () => ({ liveness: 'alive' })) });
    await world.timed('helm test', async () => chart.test(release));
  },
);
