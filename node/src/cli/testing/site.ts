// SPDX-License-Identifier: Apache-2.0
// The API and the redirect listener of one node, on in-memory shards that survive its restarts.
import { connect } from 'node:net';
import { systemClock } from '../../adapters/system/system-clock.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { DomainTable } from '../../servers/redirect/domain-table.ts';
import { RedirectServer } from '../../servers/redirect/redirect-server.ts';
import { configuredHosts, ServedHosts } from '../../servers/served-hosts.ts';
import { adminToken, servicesOver, startApi } from '../../servers/testing/api-fixture.ts';
import { DomainService } from '../../services/links/domains/domains.ts';
import { recordPublicHost } from '../../services/links/domains/public-url.ts';
import { newImportExportService } from '../../services/links/import-export/import-export.ts';
import { newLinksService } from '../../services/links/links.ts';
import { newRedirectService } from '../../services/links/visit/redirect.ts';
import { currentMap } from '../../services/shared/find-shard.ts';
import { fakeDependencies } from '../../services/testing/fake-shards.ts';
import type { FakeShards } from '../../services/testing/fake-shards.ts';
import { noMetrics } from '../../telemetry/sink.ts';
import { linkPolicy } from '../../threads/gateway/link-policy.ts';
import { configWith } from '../../threads/testing/config.ts';
import { runCli } from './fake-io.ts';

export async function startSite(shards: FakeShards, publicUrl: string, ownHosts = '') {
  const config = configWith({ 'links.publicUrl': publicUrl, 'links.ownHosts': ownHosts });
  const table = new DomainTable(configuredHosts(config.links));
  const hosts = new ServedHosts(config.links);
  const listeners = [
    (map: ClusterMap) => table.update(map),
    (map: ClusterMap) => hosts.update(map.domains, map.sharedHosts),
  ];
  const policy = linkPolicy(config, shards, (listener) => listeners.push(listener));
  const services = servicesOver(fakeDependencies(shards));
  const dependencies = { ...fakeDependencies(shards), search: services.search };
  const domains = new DomainService(dependencies, policy.destinations, publicUrl);
  const api = await startApi({
    ...services,
    domains,
    links: newLinksService(dependencies, policy),
    importExport: newImportExportService(dependencies, policy),
    linksUrl: publicUrl,
    shortUrlBase: publicUrl,
  });
  const redirects = new RedirectServer({
    resolver: newRedirectService(shards, { consistency: 'linearizable', clock: systemClock, timeoutMs: 60_000 }),
    domains: table,
    clock: dependencies.clock,
    metrics: noMetrics,
    status: 302,
    maxAgeSeconds: 0,
    maxConnections: 200,
    onError: (error) => api.errors.push(error),
  });
  const { port } = await redirects.listen({ host: '127.0.0.1', port: 0 });
  const publishMap = async (): Promise<void> => {
    await recordPublicHost(shards, publicUrl, { deadlineMs: Infinity });
    for (const listener of listeners) listener(currentMap(shards));
  };
  await publishMap();
  return {
    api,
    hasCertificate: (url: string) => hosts.has(new URL(url).host),
    visit: async (urls: readonly string[]) => visit(port, urls),
    cli: async (...args: string[]) => {
      const result = await runCli(args, { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken });
      await publishMap();
      return result;
    },
    close: async () => Promise.all([api.server.close(), redirects.close()]),
  };
}

/** Returns what the node receives for a URL, if every host has the manual's route for links under the path /go. */
function proxied(url: string): { readonly host: string; readonly path: string } {
  const { host, pathname } = new URL(url);
  return pathname.startsWith('/go/')
    ? { host: 'default', path: pathname.slice('/go/'.length) }
    : { host, path: pathname.slice(1) };
}

/** Returns the redirect of each URL, if it has one. All requests go to the loopback port, on one connection. */
async function visit(port: number, urls: readonly string[]): Promise<readonly (string | undefined)[]> {
  if (urls.length === 0) return [];
  const requests = urls.map(proxied).map(({ host, path }) => `GET /${path} HTTP/1.1\r\nHost: ${host}\r\n\r\n`);
  const output = await connect({ port, host: '127.0.0.1' }).end(requests.join('')).toArray();
  const responses = Buffer.concat(output).toString().split('HTTP/1.1 ').slice(1);
  return responses.map((response) => /^Location: (.*)$/m.exec(response)?.[1]);
}
