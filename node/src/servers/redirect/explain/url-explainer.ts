// SPDX-License-Identifier: Apache-2.0
// Explains a pasted URL. It builds the request that a browser would send, and passes it through the parser, the decision
// and the rendering of the redirect server, as a `DryVisit`. Only the reason and the link's owner are looked up
// separately. Read `dry-visit.ts` next.
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { defaultDomain, hostsOf, splitCode } from '@shortlink/common/links/domains.ts';
import { hostNameOf } from '@shortlink/common/links/host-names.ts';
import type { RedirectStatus } from '@shortlink/common/links/link-attributes.ts';
import { codeOfShortUrl, hasHttpScheme } from '@shortlink/common/links/short-urls.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { remainingMs } from '../../../ports/deadline.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { VisitorClassifier } from '../../../services/analytics/visitors/visitors.ts';
import { servedMap } from '../../../services/links/bans/domain-destinations.ts';
import { isCodePath } from '../../../services/links/fields/link-codes.ts';
import { goLinkDomainSet } from '../../../services/links/fields/link-domains.ts';
import type { Match } from '../../../services/links/visit/find-link.ts';
import { LinkGate } from '../../../services/links/visit/link-gate.ts';
import { isBlockedLink, newRedirectService } from '../../../services/links/visit/redirect.ts';
import { readHolders } from '../../../services/shared/code-holders.ts';
import type { ServiceDependencies } from '../../../services/shared/dependencies.ts';
import { currentMap } from '../../../services/shared/find-shard.ts';
import { configuredHosts } from '../../served-hosts.ts';
import type { HostOptions } from '../../served-hosts.ts';
import type { SharedReadiness } from '../../shared/ready-route.ts';
import { matchOf } from '../decide-visit.ts';
import { DomainTable, noDomain } from '../domain-table.ts';
import { GoLinks } from '../go-link-pages.ts';
import { parseHead } from '../head-parser.ts';
import { render } from '../responder.ts';
import { Responses } from '../responses.ts';
import { VisitorPages } from '../visitor-pages.ts';
import { DryVisit } from './dry-visit.ts';
import type { DryContext } from './dry-visit.ts';
import { reasonOf, reasonTexts, stopOf, stopTexts } from './visit-reasons.ts';
import type { ExplainedVisit } from './visit-reasons.ts';

/** The node options that decide the status and the location of a response. */
export interface ExplainerSettings {
  readonly links: HostOptions;
  readonly redirect: {
    readonly status: RedirectStatus;
    readonly statusWithQuery: boolean;
    readonly goLinkDomains: readonly string[];
  };
}

interface Explanation extends ExplainedVisit {
  readonly target?: ExplainedVisit | undefined;
  readonly warnings?: readonly string[] | undefined;
}

interface Call extends CallOptions {
  readonly map: ClusterMap;
  readonly context: DryContext;
  readonly warnings: Set<string>;
}

const noMatch: Match = { code: '', resolution: { kind: 'notFound' } };

export class UrlExplainer {
  readonly #dependencies: ServiceDependencies;
  readonly #settings: ExplainerSettings;

  constructor(dependencies: ServiceDependencies, settings: ExplainerSettings) {
    this.#dependencies = dependencies;
    this.#settings = settings;
  }

  /** With `ifCreator`, the link of another owner fails in the same way as a URL without a link. @throws ServiceError */
  async explain(
    text: string,
    options: CallOptions & { readonly ifCreator: string | undefined },
    readiness?: SharedReadiness,
  ): Promise<Explanation> {
    const { ifCreator, deadlineMs } = options;
    const { shards, blocklist } = this.#dependencies;
    const url = urlOf(text);
    const map = servedMap(currentMap(shards), blocklist);
    const call = { deadlineMs, map, context: { ...this.#contextFor(options), readiness }, warnings: new Set<string>() };
    const isReadable = ({ creatorId }: ExplainedVisit): boolean => ifCreator === undefined || creatorId === ifCreator;
    const first = await this.#visit(url, call);
    if (!isReadable(first)) throw new ServiceError('notFound', 'the URL names none of your links');
    if (first.reason !== 'alias') return { ...first, warnings: listOf(call.warnings) };
    const warnings = new Set(call.warnings);
    const target = await this.#visit(new URL(defined(first.location, 'the target'), url), { ...call, warnings });
    return isReadable(target)
      ? { ...first, target, warnings: listOf(warnings) }
      : { ...first, warnings: listOf(call.warnings) };
  }

  async #visit(url: URL, call: Call): Promise<ExplainedVisit> {
    const { map, context, warnings } = call;
    const bytes = Buffer.from(this.#requestOf(url, call));
    const parsed = parseHead(bytes, 0, bytes.length);
    if (parsed.kind !== 'request')
      return {
        status: parsed.kind === 'refused' ? parsed.status : 400,
        reason: 'malformed',
        message: reasonTexts.malformed,
      };
    const domains = new DomainTable(configuredHosts(this.#settings.links));
    domains.update(map);
    const domain = domains.find(bytes, parsed.host, parsed.hostEnd);
    const head = { bytes, start: 0, end: bytes.length };
    const request = { path: parsed.code, head, domain, isHead: true, close: false, response: undefined };
    const visit = new DryVisit(request, context);
    const outcome = await visit.decide();
    const response = render(visit, outcome);
    const match = domain === noDomain ? retiredMatch(url, map) : await namedLink(visit);
    const { resolution } = match;
    if (resolution.kind === 'conditional' && resolution.options.rules !== undefined)
      warnings.add(`${match.code} has rules, so some visitors get another destination`);
    const reason = reasonOf(outcome, match, request);
    const status = Number(response.split(' ', 2)[1]);
    const location = /\r\nLocation: (\S+)/.exec(response)?.[1];
    return this.#withLink({ status, location, reason, message: reasonTexts[reason] }, match, call);
  }

  async #withLink(visit: ExplainedVisit, match: Match, call: Call): Promise<ExplainedVisit> {
    const { code } = match.removedPrefix ?? match;
    const holder = code === '' ? undefined : (await readHolders(this.#dependencies, [code], call)).get(code);
    if (holder === undefined) return visit;
    const named = { ...visit, code, creatorId: holder.link?.creatorId, destination: holder.link?.url };
    if (!isBlockedLink(match.resolution)) return named;
    const stop = stopOf(holder, call.map, this.#dependencies.blocklist);
    const causes = stopTexts(stop, holder.isBlocked);
    if (visit.reason !== 'blocked') return { ...named, ...stop, message: [visit.message, ...causes].join('; ') };
    const reason = stop.ban ? 'banned' : stop.blocklistEntry ? 'blocklisted' : 'blocked';
    return { ...named, ...stop, reason, message: causes.join('; ') || visit.message };
  }

  /** Returns the request as it reaches the node. The proxy removes the path of the public URL, and replaces its host. */
  #requestOf(url: URL, { map, warnings }: Call): string {
    const { links } = this.#settings;
    const host = hostNameOf(url.hostname);
    const base = URL.parse(links.publicUrl);
    const prefix = base?.hostname === host ? base.pathname.replace(/\/+$/, '') : '';
    const isUnderPrefix = prefix !== '' && `${url.pathname}/`.startsWith(`${prefix}/`);
    const path = isUnderPrefix ? url.pathname.slice(prefix.length) || '/' : url.pathname;
    const ofDomains = [...(map.domains ?? []).flatMap(hostsOf), ...(map.retiredHosts ?? []).map((one) => one.host)];
    const ofNodes = map.nodes.map(({ addresses }) => hostNameOf(addresses.redirect));
    const ofDefault = prefix === '' ? [...configuredHosts(links), ...(map.sharedHosts ?? []), ...ofNodes] : [];
    if (!isUnderPrefix && ![...ofDomains, ...ofDefault].includes(host))
      warnings.add(
        `the cluster is not set up for this URL on ${host}, so this applies only if visitors reach it there`,
      );
    return `GET ${path}${url.search} HTTP/1.1\r\nHost: ${isUnderPrefix ? defaultDomain : url.host}\r\nAccept: text/html\r\n\r\n`;
  }

  #contextFor(options: CallOptions): DryContext {
    const { shards, clock, blocklist, scrypt } = this.#dependencies;
    const { status, statusWithQuery, goLinkDomains } = this.#settings.redirect;
    const timeoutMs = remainingMs(clock, options);
    return {
      resolver: newRedirectService(shards, { consistency: 'linearizable', clock, timeoutMs, blocklist }),
      gate: new LinkGate({
        ...this.#dependencies,
        scrypt: defined(scrypt, 'scrypt'),
        visitors: new VisitorClassifier({ countryOf: () => undefined }),
        clientAddress: () => undefined,
        timeoutMs,
      }),
      responses: new Responses({ status, maxAgeSeconds: 0, clock }),
      queryStatus: statusWithQuery ? status : undefined,
      pages: new VisitorPages(),
      goLinks: new GoLinks({ domains: goLinkDomainSet(goLinkDomains), apiUrl: '', linksUrl: '' }),
      count: () => {},
    };
  }
}

/** @throws ServiceError invalid */
function urlOf(given: string): URL {
  const text = given
    .trim()
    .replace(/^[<(["'](.*)[>)\]"']$/, '$1')
    // The API writes the code of a link on a domain as CODE@DOMAIN.
    .replace(/^([^/:@]+)@([^/@]+)$/, '$2/$1');
  // The URL parser would take the first segment of a path, or another scheme, for the host.
  const isComplete = hasHttpScheme(text) || !/^(?:\/|[a-z]+:\/\/)/i.test(text);
  const url = isComplete ? URL.parse(hasHttpScheme(text) ? text : `https://${text}`) : null;
  if (url !== null) return url;
  throw new ServiceError('invalid', 'url must be a whole short URL, such as go.example.com/sale', { field: 'url' });
}

/** The URL of a preview page names the link whose code precedes the plus sign. */
async function namedLink(visit: DryVisit): Promise<Match> {
  const { request, settings } = visit;
  const match = await visit.settle(() => matchOf(visit));
  if (request.domain?.previewPage !== true || !request.path.endsWith('+')) return match;
  const plain = new DryVisit({ ...request, path: request.path.slice(0, -1) }, settings);
  const previewed = await plain.settle(() => matchOf(plain));
  return previewed.code === '' ? match : previewed;
}

/** Names the link that a retired host used to serve. */
function retiredMatch(url: URL, map: ClusterMap): Match {
  const code = codeOfShortUrl(url.href, { ...map, publicUrl: '' }) ?? '';
  return isCodePath(splitCode(code).path) ? { ...noMatch, code } : noMatch;
}

function listOf(warnings: ReadonlySet<string>): readonly string[] | undefined {
  return warnings.size === 0 ? undefined : [...warnings];
}
