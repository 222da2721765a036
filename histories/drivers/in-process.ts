// SPDX-License-Identifier: Apache-2.0
// Three HTTP APIs and a redirect listener on one set of in-memory shards. Each API has its own services and caches.
import { defined } from '@shortlink/common/assert.ts';
import { newestLevel } from '@shortlink/common/levels.ts';
import { runCli } from '../../node/src/cli/testing/fake-io.ts';
import type { Config } from '../../node/src/config/options.ts';
import type { ClusterMap } from '../../node/src/core/cluster/cluster-map.ts';
import { ApiServer } from '../../node/src/servers/http/api-server.ts';
import { DomainTable } from '../../node/src/servers/redirect/domain-table.ts';
import { RedirectServer } from '../../node/src/servers/redirect/redirect-server.ts';
import { ServedHosts } from '../../node/src/servers/served-hosts.ts';
import { servicesOver, testKeys } from '../../node/src/servers/testing/api-fixture.ts';
import { VisitorClassifier } from '../../node/src/services/analytics/visitors/visitors.ts';
import type { DomainService } from '../../node/src/services/links/domains/domains.ts';
import { recordPublicHost, takeDroppedHost } from '../../node/src/services/links/domains/public-url.ts';
import { LinkGate } from '../../node/src/services/links/visit/link-gate.ts';
import { newRedirectService } from '../../node/src/services/links/visit/redirect.ts';
import { currentMap } from '../../node/src/services/shared/find-shard.ts';
import { fakeDependencies, FakeShards } from '../../node/src/services/testing/fake-shards.ts';
import { noMetrics } from '../../node/src/telemetry/sink.ts';
import { linkPolicy } from '../../node/src/threads/gateway/link-policy.ts';
import { singleSignOnOf } from '../../node/src/threads/gateway/single-sign-on.ts';
import { newWebhookServices } from '../../node/src/threads/gateway/webhook-services.ts';
import { configWith } from '../../node/src/threads/testing/config.ts';
import { firstSettings, nodeOptions } from './driver.ts';
import type { Driver, Settings } from './driver.ts';
import type { IdentityProvider } from './identity-provider.ts';

const apiCount = 3;
const timeoutMs = 60_000;

export class InProcess implements Driver {
  readonly provider: IdentityProvider;
  readonly runCli = runCli;
  apis: string[] = [];
  redirects = '';
  readonly #shards = new FakeShards(['i']);
  readonly #dependencies = fakeDependencies(this.#shards);
  readonly #keys = testKeys();
  readonly #servers: (ApiServer | RedirectServer)[] = [];
  readonly #errors: unknown[] = [];
  #mapListeners: ((map: ClusterMap) => void)[] = [];
  #hosts: ServedHosts | undefined;
  #domains: DomainService | undefined;
  #publicUrl = '';

  private constructor(provider: IdentityProvider, level: number) {
    this.provider = provider;
    this.#shards.level = level;
    this.#shards.nowMs = Date.now();
    this.#shards.eventsKeepMs = 30 * 86_400_000;
  }

  static async start(provider: IdentityProvider, level = newestLevel, { recordsRuns = true } = {}): Promise<InProcess> {
    const driver = new InProcess(provider, level);
    driver.#shards.recordsRuns = recordsRuns;
    await driver.restart(firstSettings);
    return driver;
  }

  get level(): number {
    return this.#shards.level;
  }

  get upgrade(): Driver['upgrade'] {
    if (this.level === newestLevel) return undefined;
    return async () => {
      this.#shards.level = newestLevel;
      await this.advance(0);
    };
  }

  nowMs(): number {
    return this.#shards.nowMs;
  }

  async recordPublicHost(): Promise<string> {
    const options = { deadlineMs: Infinity };
    const released = (await takeDroppedHost(this.#shards, this.#publicUrl, options)) ?? '';
    const host = await recordPublicHost(this.#shards, this.#publicUrl, options);
    return host === undefined
      ? released
      : `${released} ${String(await this.#domains?.destinationWarnings(host, options))}`;
  }

  /** Also distributes the cluster map, as a node does in the background. */
  async advance(durationMs: number): Promise<void> {
    if (this.#errors.length > 0) throw new AggregateError(this.#errors, 'a server failed');
    this.#shards.nowMs += durationMs;
    for (const listener of this.#mapListeners) listener(currentMap(this.#shards));
    const ids = this.#shards.adminRequests.flatMap((request) => (request.type === 'denyTokens' ? request.ids : []));
    this.#keys.useRevocations([{ issuer: '', issuedUpToMs: 0, endsAtMs: Infinity, ids }]);
  }

  async hasCertificate(host: string): Promise<boolean> {
    return this.#hosts?.has(host) === true;
  }

  async restart(settings: Settings): Promise<void> {
    await this[Symbol.asyncDispose]();
    const config = configWith(nodeOptions(settings, this.provider));
    this.#publicUrl = settings.publicUrl;
    this.#hosts = new ServedHosts(config.links);
    this.#mapListeners = [(map) => this.#hosts?.update(map.domains, map.sharedHosts)];
    this.redirects = await this.#listen(this.#newRedirectServer());
    this.apis = await Promise.all(Array.from({ length: apiCount }, async () => this.#listen(this.#newApi(config))));
    await this.advance(0);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#servers.splice(0).map(async (server) => server.close()));
  }

  async #listen(server: ApiServer | RedirectServer): Promise<string> {
    this.#servers.push(server);
    const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
    return `http://127.0.0.1:${port}`;
  }

  #newApi(config: Config): ApiServer {
    const { publicUrl } = config.links;
    const services = servicesOver(this.#dependencies, undefined, this.#shards.eventsKeepMs, {
      keys: this.#keys,
      linkPolicy: linkPolicy(config, this.#shards, (listener) => this.#mapListeners.push(listener)),
      policy: { issuer: config.oidc.issuer, invitations: config.auth.invitations },
      publicUrl,
    });
    this.#domains = services.domains;
    const { webhooks } = newWebhookServices(
      config.webhooks,
      { ...this.#dependencies, events: services.events },
      noMetrics,
    );
    return new ApiServer({
      ...services,
      webhooks,
      singleSignOn: singleSignOnOf(config, { error: (error: unknown) => this.#errors.push(error) }),
      linksUrl: publicUrl,
      shortUrlBase: publicUrl,
      metrics: noMetrics,
      timeoutMs,
      idleTimeoutMs: timeoutMs,
      onError: (error) => this.#errors.push(error),
    });
  }

  #newRedirectServer(): RedirectServer {
    const { clock, scrypt } = this.#dependencies;
    const domains = new DomainTable();
    this.#mapListeners.push((map) => domains.update(map));
    const visitors = new VisitorClassifier({ countryOf: () => undefined });
    return new RedirectServer({
      resolver: newRedirectService(this.#shards, { consistency: 'linearizable', clock, timeoutMs }),
      gate: new LinkGate({
        ...this.#dependencies,
        scrypt: defined(scrypt, 'scrypt'),
        visitors,
        clientAddress: () => '127.0.0.1',
        timeoutMs,
      }),
      domains,
      clock,
      metrics: noMetrics,
      status: 302,
      maxAgeSeconds: 0,
      maxConnections: 200,
      // A step can advance the clock by a minute, which would close a connection just as the client reuses it.
      limits: { idleTimeoutMs: Infinity },
      onError: (error) => this.#errors.push(error),
    });
  }
}
