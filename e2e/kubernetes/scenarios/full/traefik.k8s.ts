// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { eventually } from '../../../harness/wait.ts';
import { checkProxy, clientThrough, visitThrough } from '../../proxies/proxy-checks.ts';
import { startTraefik } from '../../proxies/traefik.ts';
import { Manual } from '../../world/manual.ts';
import { scenario } from '../../world/scenario.ts';
import { baseSpec, TestedCluster } from '../../world/tested-cluster.ts';
import { clusterName } from '../../world/world.ts';

const stepMs = 300_000;
const hosts = ['localhost', 'go.example.com', 'brand.example'];
const url = 'https://example.com/sale';

scenario(
  'Traefik serves links, the API and watches through the documented HTTPRoutes and Ingresses',
  { limitMs: 1_200_000, needs: ['ingress'] },
  async (world) => {
    const { provider, namespace } = world;
    await using traefik = await startTraefik(world, hosts);
    using manual = new Manual(world, 'operations/reverse-proxy.md');
    manual.values
      .set('namespace: gateways', `namespace: ${namespace}`)
      .set('api.example.com', 'localhost')
      .set('api-example-com-tls', 'localhost')
      .set('go-example-com-tls', 'go.example.com')
      .set('brand-example-tls', 'brand.example');
    const release = { namespace, name: clusterName };
    const cluster = new TestedCluster(world.objects, release, {});
    const { spec, httpRoute } = manual.yaml('Gateway API');
    const { ingress } = manual.yaml('Kubernetes Ingress');

    const serveWith = async (key: string, values: unknown, port: number) => {
      const flags = ['--set-json', `${key}=${JSON.stringify(values)}`];
      await provider.clusterChart().install(release, { ...baseSpec, ...spec }, flags);
      await cluster.untilConverged(stepMs);
      const proxy = { port, token: await cluster.token() };
      for (const host of hosts) {
        const status = async () => (await visitThrough(proxy, `https://${host}/~ready`).catch(() => undefined))?.status;
        await eventually(`a route for ${host}`, async () => (await status()) === 200, stepMs);
      }
      await checkProxy(proxy, 'go.example.com');
      return proxy;
    };

    const gateway = await serveWith('httpRoute', httpRoute, traefik.ports.gateway);
    const client = clientThrough(gateway);
    await client.api.putDomain({ domain: 'brand.example', body: {} });
    await client.links.create({ url, code: 'sale@brand.example' });
    const sale = async (proxy: typeof gateway) => visitThrough(proxy, 'https://brand.example/sale');
    await expect.poll(async () => sale(gateway), { timeout: stepMs }).toEqual({ status: 302, location: url });

    // Delete the Gateway. Otherwise, Traefik would present the Gateway's certificates on connections to the Ingresses.
    await provider.kubectl('delete', '-n', namespace, 'gateway', 'public');
    const controller = await serveWith('ingress', ingress, traefik.ports.ingress);
    expect(await sale(controller)).toEqual({ status: 302, location: url });
    expect(await visitThrough(controller, 'https://go.example.com/sale')).toEqual({ status: 404 });
  },
);
