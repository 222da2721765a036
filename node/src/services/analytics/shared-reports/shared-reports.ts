// SPDX-License-Identifier: Apache-2.0
// A shared report lets the holder of its token read the click statistics of some links. The token is no credential
// for any other operation. Every read checks the report's record and its links again, so a revocation, transfer,
// deletion or block takes effect at once, without changing the report.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { DomainSite } from '@shortlink/common/links/domain-site.ts';
import { teamNameOf } from '@shortlink/common/people/team-names.ts';
import { RateLimiter } from '@shortlink/common/throttling/rate-limiter.ts';
import type { Report, Subject } from '../../../core/access/stored-report.ts';
import { retentionNowMs } from '../../../core/cluster/retention-hold.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { normalizeUtm } from '../../../ports/utm-values.ts';
import { targetCodeOf } from '../../links/aliases/alias-targets.ts';
import { checkCreatorId, checkExpiry } from '../../links/fields/link-fields.ts';
import type { OwnerRestriction } from '../../links/fields/link-fields.ts';
import { ownerFilter } from '../../links/fields/owner-filter.ts';
import type { LinksService } from '../../links/links.ts';
import type { RecordStore } from '../../records/records.ts';
import type { WriteOptions } from '../../shared/dependencies.ts';
import { foreignLink } from '../../shared/result-errors.ts';
import { hashOf, idOfToken, newToken } from '../../shared/secrets.ts';
import type { ClickQuery, ClickService, ClickStats } from '../clicks/clicks.ts';
import { checkBrand, siteOfReport, withDomain } from './report-brand.ts';
import type { BrandDependencies } from './report-brand.ts';
import {
  covers,
  defaultLimit,
  isAlike,
  isOwnedBy,
  knownDomains,
  linksByDomain,
  normalized,
  selectorOf,
} from './report-selection.ts';
import type { DomainLinks, Selection } from './report-selection.ts';
import { ReportTokens } from './report-tokens.ts';
import type { TokenDependencies } from './report-tokens.ts';
import { findReports, newReportId, reportStore } from './storage/report-records.ts';
import type { StoredReport } from './storage/report-records.ts';

interface NewReport extends Selection, Pick<Report, 'issuerId' | 'title' | 'brandDomain' | 'view'> {
  /** Who can get the token again. */
  readonly identity?: string | undefined;
  readonly allLinks?: boolean | undefined;
  readonly allDomains?: boolean | undefined;
  readonly expiresAtMs?: number | undefined;
}

interface ReportChanges {
  readonly tag?: string | undefined;
  readonly creatorId?: string | undefined;
  /** Null removes the limit. */
  readonly domain?: string | null | undefined;
  /** The caller's principal, if it takes over the report. */
  readonly issuerId?: string | undefined;
}

interface Dependencies extends TokenDependencies, Pick<BrandDependencies, 'search'> {
  readonly links: Pick<LinksService, 'get' | 'getWithExpired' | 'history'>;
  readonly clicks: ClickService;
}

type Options = WriteOptions & OwnerRestriction;

/** For each link, and for each combination of tag, campaign, owner and domain. */
export const reportsPerSubjectMax = 20;
export const readsPerMinute = 60;
const idPattern = /^[0-9a-f]{16}$/;
const limitedReportsMax = 100_000;

/** Methods throw ServiceError. */
export class SharedReports {
  readonly tokens: ReportTokens;
  readonly #dependencies: Dependencies;
  readonly #store: RecordStore<Report>;
  readonly #limiter = new RateLimiter(limitedReportsMax);

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies;
    this.tokens = new ReportTokens(dependencies);
    this.#store = reportStore(dependencies);
  }

  async create(
    { expiresAtMs, issuerId, identity, title, brandDomain, view, allDomains = false, ...request }: NewReport,
    options: Options,
  ): Promise<{ readonly report: StoredReport; readonly token: string }> {
    const dependencies = this.#dependencies;
    const call = { deadlineMs: options.deadlineMs, actor: options.actor };
    const createdAtMs = dependencies.clock.nowMs();
    if (expiresAtMs !== undefined) checkExpiry(expiresAtMs, createdAtMs);
    if (allDomains && request.domain !== undefined)
      throw new ServiceError('invalid', 'specify either domain or allDomains, not both', { field: 'allDomains' });
    const requested = await this.#selectionOf(request, options);
    const isBounded = allDomains || (requested.code ?? requested.domain) !== undefined;
    const selection = isBounded ? requested : { ...requested, domain: await this.#defaultLimit(requested, call) };
    if (brandDomain !== undefined) await checkBrand(dependencies, selection, brandDomain, call);
    const id = newReportId(dependencies, selection);
    const isDerived = identity !== undefined;
    const token = isDerived ? await this.tokens.create(id, identity, call) : newToken(dependencies, 'slr', id);
    const page = { title, brandDomain, view: isDerived ? view : undefined };
    const createdBy = options.actor?.name ?? '';
    const value = { ...selection, ...page, hash: hashOf(dependencies, token), issuerId, createdBy, createdAtMs };
    const revision = await this.#store.put(id, value, { ...call, ifRevision: 0, expiresAtMs });
    // The reports are counted after the write, so that concurrent requests cannot exceed the limit.
    if ((await this.#countAlike(value, call)) <= reportsPerSubjectMax)
      return { report: { id, value, revision, expiresAtMs }, token };
    await this.#store.delete(id, call);
    throw tooManyReports(value);
  }

  /** The caller must be permitted to share the links of the report's owner, and those of a new one. */
  async update(report: StoredReport, changes: ReportChanges, options: WriteOptions): Promise<StoredReport> {
    const call = { deadlineMs: options.deadlineMs, actor: options.actor };
    const { issuerId, creatorId, domain } = changes;
    const { tag } = normalized(changes);
    if ((tag ?? creatorId ?? issuerId) === undefined && domain === undefined)
      throw new ServiceError('invalid', 'nothing to change; specify tag, creatorId, domain or takeOver', {
        field: 'tag',
      });
    const { value: old } = report;
    if (tag !== undefined && old.tag === undefined)
      throw new ServiceError('preconditionFailed', 'this report has no tag to replace', { field: 'tag' });
    if (creatorId !== undefined) await this.#checkMove(old, creatorId, call);
    if (domain !== undefined) this.#checkLimit(old, domain);
    const changed = (stored: Report): Report => ({
      ...(domain === undefined ? stored : withDomain(stored, domain ?? undefined)),
      tag: tag ?? stored.tag,
      creatorId: creatorId ?? stored.creatorId,
    });
    const wanted = changed(old);
    if (!isAlike(wanted, old) && (await this.#countAlike(wanted, call)) >= reportsPerSubjectMax)
      throw tooManyReports(wanted);
    const sender = issuerId === undefined ? {} : { issuerId, createdBy: call.actor?.name ?? '', heirId: undefined };
    const { value, revision } = await this.#store.update(
      report.id,
      (current) => {
        if (current !== undefined && current.value.creatorId !== old.creatorId)
          throw new ServiceError('conflict', 'this shared report has just been moved to another owner');
        return current && { ...changed(current.value), ...sender };
      },
      { ...call, expiryOf: () => report.expiresAtMs },
    );
    if (value === undefined) throw new ServiceError('notFound', 'this shared report has just been revoked');
    return { ...report, value, revision };
  }

  /** The cursor is the ID of a listed report, so it reveals nothing about those of other owners. */
  async list(
    {
      cursor,
      limit,
      creatorId,
      ...subject
    }: Subject & Pick<Selection, 'creatorId'> & { readonly cursor?: string | undefined; readonly limit: number },
    { deadlineMs, ifCreator }: Options,
  ): Promise<{ readonly reports: readonly StoredReport[]; readonly nextCursor?: string | undefined }> {
    if (cursor !== undefined && !idPattern.test(cursor))
      throw new ServiceError('invalid', 'cursor must be the nextCursor of the previous page', { field: 'cursor' });
    const owner = ownerFilter(creatorId, { ifCreator });
    const reports: StoredReport[] = [];
    for await (const report of findReports(
      this.#dependencies,
      { ...normalized(subject), after: cursor },
      { deadlineMs },
    )) {
      if (!isOwnedBy(report.value, owner) || this.#isExpired(report)) continue;
      if (reports.length === limit) return { reports, nextCursor: reports.at(-1)?.id };
      reports.push(report);
    }
    return { reports };
  }

  async get(id: string, { deadlineMs, ifCreator }: Options): Promise<StoredReport> {
    const report = await this.#store.get(id, { deadlineMs, consistency: 'linearizable' });
    if (report !== undefined && isOwnedBy(report.value, ifCreator)) return report;
    throw new ServiceError('notFound', 'this shared report does not exist, or is not yours to change');
  }

  /** An expired report is not found, but is deleted, so that a correction of the time cannot bring it back. */
  async getForRevocation(id: string, options: Options): Promise<StoredReport> {
    try {
      return await this.get(id, options);
    } catch (error) {
      if (!(error instanceof ServiceError) || error.kind !== 'notFound' || !idPattern.test(id)) throw error;
      const query = { after: id.slice(0, -1), before: `${id}0`, limit: Infinity, includesExpired: true };
      const { records } = await this.#store.list(query, {
        deadlineMs: options.deadlineMs,
        consistency: 'linearizable',
      });
      const expired = records.find((report) => report.id === id && isOwnedBy(report.value, options.ifCreator));
      if (expired !== undefined) await this.revoke(expired, options);
      throw error;
    }
  }

  async revoke({ id }: StoredReport, { deadlineMs, actor }: WriteOptions): Promise<void> {
    await this.#store.delete(id, { deadlineMs, actor });
  }

  /**
   * Returns the reports that a person created or inherited, and those of these issuers. It reads all reports. Those that
   * expired during a retention hold are included, because a correction of the time would bring them back.
   */
  async createdBy(
    names: readonly string[],
    options: CallOptions,
    issuerIds?: readonly string[],
  ): Promise<readonly StoredReport[]> {
    const { shards, clock } = this.#dependencies;
    const nowMs = retentionNowMs(shards.map(), clock.nowMs());
    return (await this.#storedBy(names, options, issuerIds)).filter(
      ({ expiresAtMs = Infinity }) => expiresAtMs > nowMs,
    );
  }

  /** Shards return expired records while retention is held. */
  #isExpired({ expiresAtMs = Infinity }: StoredReport): boolean {
    return expiresAtMs <= this.#dependencies.clock.nowMs();
  }

  async #storedBy(
    names: readonly string[],
    options: CallOptions,
    issuerIds: readonly string[] = [],
  ): Promise<readonly StoredReport[]> {
    const reports: StoredReport[] = [];
    for await (const report of findReports(this.#dependencies, { includesExpired: true }, options)) {
      const { createdBy, heirId, issuerId } = report.value;
      if (names.some((name) => createdBy === name || heirId === name) || issuerIds.includes(issuerId))
        reports.push(report);
    }
    return reports;
  }

  /** Lets the reports of these issuers work for as long as a person has access. */
  async inherit(heirId: string, issuerIds: readonly string[], options: WriteOptions): Promise<void> {
    if (issuerIds.length === 0) return;
    const reports = await this.#storedBy([], options, issuerIds);
    const updates = reports
      .filter(({ value }) => issuerIds.includes(value.issuerId) && value.heirId === undefined)
      .map(async ({ id, expiresAtMs }) =>
        this.#store.update(id, (report) => report && { ...report.value, heirId }, {
          ...options,
          expiryOf: () => expiresAtMs,
        }),
      );
    await Promise.all(updates);
  }

  /** Revokes the reports that a person created, except those of a team's links, on which the team may rely. */
  async revokePersonal(names: readonly string[], options: WriteOptions): Promise<void> {
    const reports = await this.#storedBy(names, options);
    const personal = reports.filter(({ value: { creatorId = '' } }) => teamNameOf(creatorId) === undefined);
    await Promise.all(personal.map(async (report) => this.revoke(report, options)));
  }

  /** Returns the report of a token. Only a valid token counts towards the rate limit, so an ID cannot exhaust it. */
  async open(token: string, { deadlineMs }: CallOptions): Promise<Report> {
    const id = idOfToken('slr', token);
    const report = id === undefined ? id : await this.#store.get(id, { deadlineMs, consistency: 'linearizable' });
    if (report?.value.hash !== hashOf(this.#dependencies, token)) throw noReport();
    if (this.#isExpired(report)) throw noReport();
    const rate = { perSecond: readsPerMinute / 60, burst: readsPerMinute };
    const retryAfterMs = this.#limiter.take(report.id, rate, this.#dependencies.clock.monotonicMs());
    if (retryAfterMs === 0) return report.value;
    const message = `this report is limited to ${readsPerMinute} requests per minute; retry in ${Math.ceil(retryAfterMs / 1000)} s`;
    throw new ServiceError('rateLimited', message, { retryAfterMs });
  }

  /** Returns the link of a report, unless it is no longer covered. */
  async linkOf(report: Report, options: CallOptions): Promise<Link | undefined> {
    if (report.code === undefined) return undefined;
    const link = await this.#link(report.code, { deadlineMs: options.deadlineMs }).catch(ignoreMissing);
    return link && covers(report, link) ? link : undefined;
  }

  /** Whether readers may learn a link's code. With that of a limited link or its alias, they could use up its visits. */
  async mayName(link: Link, { deadlineMs }: CallOptions): Promise<boolean> {
    const code = targetCodeOf(link);
    const target = code === undefined ? code : await this.#link(code, { deadlineMs }).catch(ignoreMissing);
    return (link.maxVisits ?? target?.maxVisits) === undefined;
  }

  /** Returns the visitor pages whose brand the report has. */
  async siteOf(report: Report, { deadlineMs }: CallOptions): Promise<DomainSite | undefined> {
    return siteOfReport(this.#dependencies, report, { deadlineMs });
  }

  /** Returns the domains of the links that a report without a limit would cover. */
  async domainsOf(
    { creatorId, ...subject }: Omit<Selection, 'code' | 'domain'>,
    { deadlineMs, ifCreator }: Options,
  ): Promise<{
    readonly domains: readonly DomainLinks[];
    readonly defaultLimit: string | undefined;
    readonly complete: boolean;
  }> {
    const selection = { ...normalized(subject), creatorId };
    const { domains, complete } = await linksByDomain(this.#dependencies, selection, { deadlineMs, ifCreator });
    return { domains, defaultLimit: defaultLimit(this.#dependencies, domains), complete };
  }

  /** A report also covers links that match later, which on another domain may be those of another client. */
  async #defaultLimit(selection: Selection, options: CallOptions): Promise<string> {
    const dependencies = this.#dependencies;
    // With one domain, the result does not depend on search.
    const found =
      knownDomains(dependencies).size === 1 ? [] : (await linksByDomain(dependencies, selection, options)).domains;
    const limit = defaultLimit(dependencies, found);
    if (limit !== undefined) return limit;
    const names = found.map(({ name }) => name).join(', ');
    const cause = found.length === 0 ? 'no link matches yet' : `the links are on several domains (${names})`;
    const message = `${cause}; choose the domain that readers may see, or share all domains`;
    throw new ServiceError('preconditionFailed', message, { field: 'domain' });
  }

  /** `query` can only narrow the report, because the click service sees no link that the report does not cover. */
  async stats(
    report: Report,
    query: ClickQuery,
    { deadlineMs }: CallOptions,
  ): Promise<ClickStats & { readonly hidesTotals?: true }> {
    const { code, utmCampaign = query.utmCampaign } = report;
    if (report.utmCampaign !== undefined && normalizeUtm(query.utmCampaign ?? report.utmCampaign) !== utmCampaign)
      throw new ServiceError('notFound', 'this campaign is not in the report', { field: 'utmCampaign' });
    const codes = query.codes ?? (code === undefined ? undefined : [code]);
    const clicks = this.#dependencies.clicks.within((link) => covers(report, link));
    // An owner's own series also has the clicks of deleted, blocked and transferred links.
    const selector = codes === undefined ? { ...selectorOf(report), currentLinks: true } : { codes };
    const all = await clicks.stats({ ...query, ...selector, utmCampaign }, { deadlineMs }).catch(ignoreMissing);
    if (all === undefined) throw new ServiceError('notFound', 'this link is not in the report', { field: 'codes' });
    const isNamed = await Promise.all((all.topLinks ?? []).map(async ({ link }) => this.mayName(link, { deadlineMs })));
    const stats = { ...all, topLinks: all.topLinks?.filter((_, i) => isNamed[i]) };
    if (report.utmCampaign === undefined || !stats.caveats.includes('totalsUnfiltered')) return stats;
    // The links may have served other campaigns, whose clicks the all-time totals would reveal.
    return { ...stats, allTime: stats.period, imported: 0, hidesTotals: true };
  }

  async #checkMove(report: Report, creatorId: string, options: CallOptions): Promise<void> {
    checkCreatorId(creatorId);
    if (report.creatorId === undefined)
      throw new ServiceError('preconditionFailed', 'this report has no owner to replace', { field: 'creatorId' });
    if (report.code !== undefined && (await this.linkOf({ ...report, creatorId }, options)) === undefined)
      throw new ServiceError(
        'preconditionFailed',
        `the link of this report is deleted, blocked or not owned by ${creatorId}`,
        { field: 'creatorId' },
      );
  }

  #checkLimit(report: Report, domain: string | null): void {
    const { code, tag, utmCampaign, creatorId } = report;
    if (code !== undefined) throw limitOfLink();
    if (domain === null && (tag ?? utmCampaign ?? creatorId) === undefined)
      throw new ServiceError('preconditionFailed', 'without its domain, this report would cover every link', {
        field: 'domain',
      });
  }

  async #countAlike(report: Report, options: WriteOptions): Promise<number> {
    const { reports } = await this.list({ code: report.code, limit: Infinity }, options);
    return reports.filter(({ value }) => isAlike(value, report)).length;
  }

  async #selectionOf(
    request: Selection & Pick<NewReport, 'allLinks'>,
    { deadlineMs, ifCreator, actor }: Options,
  ): Promise<Omit<Report, 'hash' | 'issuerId' | 'createdBy' | 'createdAtMs'>> {
    const { code, tag, utmCampaign } = normalized(request);
    const { creatorId = ifCreator, domain } = request;
    if (creatorId !== undefined) checkCreatorId(creatorId);
    if (!isOwnedBy({ creatorId }, ifCreator))
      throw new ServiceError('forbidden', `you can share only the links of ${ifCreator}`, { field: 'creatorId' });
    if (request.allLinks === true) {
      if ((code ?? tag ?? utmCampaign) !== undefined)
        throw new ServiceError('invalid', 'a report of all links cannot have a code, tag or campaign', {
          field: 'allLinks',
        });
      if ((creatorId ?? domain) === undefined)
        throw new ServiceError('invalid', 'a report of all links needs a creator ID, such as team:NAME, or a domain', {
          field: 'creatorId',
        });
      return { creatorId, domain };
    }
    if ((tag ?? utmCampaign) !== undefined) return { tag, utmCampaign, creatorId, domain };
    if (code === undefined)
      throw new ServiceError('invalid', 'specify a code, a tag, a UTM campaign or all links of an owner or domain', {
        field: 'code',
      });
    if (domain !== undefined) throw limitOfLink();
    const link = await this.#link(code, { deadlineMs, ifCreator: actor?.owner });
    if (!isOwnedBy(link, ifCreator)) throw foreignLink();
    if (!isOwnedBy(link, creatorId))
      throw new ServiceError('preconditionFailed', `the link is not owned by ${creatorId}`, { field: 'creatorId' });
    if (link.block !== undefined)
      throw new ServiceError('preconditionFailed', 'the link is blocked, so it cannot be shared');
    return { code: link.code, createRevision: link.createRevision, creatorId: link.creatorId };
  }

  async #link(code: string, options: CallOptions & OwnerRestriction): Promise<Link> {
    return (await this.#dependencies.links.getWithExpired(code, { ...options, consistency: 'linearizable' })).link;
  }
}

/** The same error for every cause, because the holder of a token must not learn what became of a link or a person. */
export function noReport(): ServiceError {
  return new ServiceError('notFound', 'this report does not exist, or is no longer shared', { field: 'token' });
}

function limitOfLink(): ServiceError {
  return new ServiceError('invalid', 'the report of one link cannot be limited to a domain', { field: 'domain' });
}

function tooManyReports({ code, tag, utmCampaign }: Subject): ServiceError {
  const group = (tag ?? utmCampaign) === undefined ? 'owner or domain' : 'tag or campaign';
  const message = `this ${code === undefined ? group : 'link'} already has ${reportsPerSubjectMax} shared reports; revoke one first`;
  return new ServiceError('preconditionFailed', message);
}

function ignoreMissing(error: unknown): undefined {
  if (error instanceof ServiceError && (error.kind === 'notFound' || error.kind === 'gone')) return undefined;
  throw error;
}
