// SPDX-License-Identifier: Apache-2.0
// A redirect server on in-memory shards.
import { connect } from 'node:net';
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, onTestFinished } from 'vitest';
import { newQueuedScrypt } from '../../../adapters/system/queued-scrypt.ts';
import { systemClock } from '../../../adapters/system/system-clock.ts';
import { systemTimers } from '../../../adapters/system/system-timers.ts';
import type { Domain } from '../../../core/cluster/cluster-map.ts';
import type { Shards } from '../../../ports/shards.ts';
import { VisitorClassifier } from '../../../services/analytics/visitors/visitors.ts';
import { Blocklist } from '../../../services/links/blocklist/blocklist.ts';
import type { NewLink } from '../../../services/links/fields/link-fields.ts';
import { newLinksService } from '../../../services/links/links.ts';
import { LinkGate } from '../../../services/links/visit/link-gate.ts';
import { newRedirectService } from '../../../services/links/visit/redirect.ts';
import { StaleLinks } from '../../../services/links/visit/stale-links.ts';
import { FakeShards, fakeDependencies } from '../../../services/testing/fake-shards.ts';
import { noMetrics } from '../../../telemetry/sink.ts';
import { DomainTable } from '../domain-table.ts';
import { GoLinks } from '../go-link-pages.ts';
import { MissLimiter } from '../miss-limiter.ts';
import { RedirectServer } from '../redirect-server.ts';
import type { RedirectServerOptions } from '../redirect-server.ts';

export const callOptions = { deadlineMs: Infinity };
export const browser = [
  'Accept: text/html,application/xhtml+xml,*/*;q=0.8',
  'User-Agent: Mozilla/5.0 (Windows NT 10.0; Win64; x64; rv:120.0) Gecko/20100101 Firefox/120.0',
];

interface Settings extends Pick<RedirectServerOptions, 'branding' | 'statusWithQuery'> {
  readonly isGoLinkDomain?: boolean;
  readonly apiUrl?: string;
  readonly domain?: Pick<Domain, 'rootUrl' | 'notFoundUrl' | 'caseInsensitive' | 'previewPage' | 'site'>;
  readonly missesPerMinute?: number;
}

/** Wraps the shards. The wrapper records the codes of each confirmed read, and can simulate a loss of quorum. */
function observed(shards: FakeShards) {
  const quorum = { isLost: false, reads: [] as (readonly string[])[] };
  const source: Pick<Shards, 'map' | 'resolve'> = {
    map: () => shards.map(),
    resolve: async (shard, codes, options) => {
      if (options.consistency !== 'stale') {
        if (quorum.isLost) throw new ServiceError('unavailable', 'no quorum');
        quorum.reads.push(codes);
      }
      return shards.resolve(shard, codes, options);
    },
  };
  return { quorum, source: source as Shards };
}

export async function startRedirects(settings: Settings = {}) {
  const { isGoLinkDomain = false, apiUrl = 'https://admin.example.com/s/', missesPerMinute = 1000 } = settings;
  const shards = new FakeShards();
  const dependencies = fakeDependencies(shards);
  const { clock, scrypt = newQueuedScrypt() } = dependencies;
  const destinations = { schemes: new Set(['https', 'tel']), ownHosts: new Set<string>() };
  const links = newLinksService(dependencies, { destinations, codeLength: 8 });
  const { quorum, source } = observed(shards);
  const stale = new StaleLinks({ afterMs: 3000, maxMs: 60_000, clock, timers: systemTimers });
  const visitors = new VisitorClassifier({ countryOf: () => undefined });
  const domains = new DomainTable();
  domains.update({ domains: [{ name: 'default', aliases: [], ...settings.domain }] });
  const blocklist = new Blocklist();
  const counted: string[] = [];
  const countedUrls: string[] = [];
  const ruleUrls: (string | undefined)[] = [];
  const server = new RedirectServer({
    resolver: newRedirectService(
      source,
      { consistency: 'linearizable', clock: systemClock, timeoutMs: 1000, blocklist },
      undefined,
      stale,
    ),
    gate: new LinkGate({ ...dependencies, timeoutMs: 1000, visitors, scrypt, clientAddress: (peer) => peer }),
    misses: new MissLimiter({ perMinute: missesPerMinute, clientAddress: (peer) => peer, monotonicMs: () => 1 }),
    goLinks: new GoLinks({ domains: new Set([isGoLinkDomain ? 'default' : 'other.example']), apiUrl, linksUrl: '' }),
    branding: settings.branding,
    domains,
    clock,
    metrics: noMetrics,
    status: 301,
    statusWithQuery: settings.statusWithQuery === true,
    maxAgeSeconds: 30,
    maxConnections: 200,
    onVisit: (code, { url, ruleUrl }) => {
      counted.push(code);
      countedUrls.push(url);
      ruleUrls.push(ruleUrl);
    },
    onError: (error) => expect.fail(String(error)),
  });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  onTestFinished(async () => server.close());
  const send = async (line: string, fields: readonly string[], body = ''): Promise<string> => {
    const text = [`${line} HTTP/1.1`, 'Host: go', ...fields, '', body].join('\r\n');
    return Buffer.concat(await connect({ port, host: '127.0.0.1' }).end(text).toArray()).toString();
  };
  const get = async (target: string, ...fields: string[]) => send(`GET ${target}`, fields);
  return {
    domains,
    shards,
    blocklist,
    links,
    quorum,
    counted,
    /** The destination of the rule to which each counted click was attributed. */
    ruleUrls,
    countedUrls,
    get,
    post: async (target: string, body: string, ...fields: string[]) =>
      send(`POST ${target}`, [`Content-Length: ${body.length}`, ...fields], body),
    /** Sends a GET request, and returns the response status followed by the Location header, if there is one. */
    visit: async (target: string, ...fields: string[]) => outcomeOf(await get(target, ...fields)),
    create: async (code: string, link: Partial<NewLink> = {}) =>
      links.create({ code, url: `https://example.org/${code}`, ...link }, callOptions),
  };
}

export function outcomeOf(response: string): string {
  return [response.slice(9, 12), ...(/^Location: (.*)$/m.exec(response)?.slice(1) ?? [])].join(' ');
}
