// SPDX-License-Identifier: Apache-2.0
// Implements the operations on shared reports. Like a signed token, a report depends on its issuer: it works only while
// that user, key or token could create it again. A personal report also needs its user to sign in now and then, like a
// personal key, because the identity provider may have removed them. A team's report outlasts such an absence.
import type { InputOf, Json } from '@shortlink/api/operation.ts';
import { sharedStats, sharingPermissions } from '@shortlink/api/resources/shared-reports.ts';
import type { sharedReport, sharedReportOperations } from '@shortlink/api/resources/shared-reports.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { splitCode } from '@shortlink/common/links/domains.ts';
import { teamNameOf } from '@shortlink/common/people/team-names.ts';
import { userPrefix } from '@shortlink/common/people/user-ids.ts';
import type { Report } from '../../../core/access/stored-report.ts';
import type { ClickService } from '../../../services/analytics/clicks/clicks.ts';
import { withStoredNames } from '../../../services/analytics/clicks/query/filter-values.ts';
import { withCalendarDates } from '../../../services/analytics/clicks/read/calendar-period.ts';
import { noReport } from '../../../services/analytics/shared-reports/shared-reports.ts';
import type { SharedReports } from '../../../services/analytics/shared-reports/shared-reports.ts';
import type { StoredReport } from '../../../services/analytics/shared-reports/storage/report-records.ts';
import type { DomainService } from '../../../services/links/domains/domains.ts';
import type { ShortUrls } from '../../../services/links/domains/short-urls.ts';
import type { Teams } from '../../../services/people/teams.ts';
import type { Users } from '../../../services/people/users.ts';
import type { Authenticator } from '../../auth/authenticator.ts';
import { authenticationDisabled, missingPermission } from '../../auth/authorization.ts';
import { apiKeyIdOf, certificatePrincipal } from '../../auth/principal-resolver.ts';
import type { Principal } from '../../auth/principals.ts';
import { actingFor } from '../../auth/team-principals.ts';
import { brandingOf } from '../../redirect/page-design.ts';
import type { Branding } from '../../redirect/page-template.ts';
import type { Context, Handlers } from '../request/handler.ts';
import { statsJson } from './click-handlers.ts';

interface Services {
  readonly sharedReports: SharedReports;
  readonly clicks: ClickService;
  readonly authenticator: Authenticator;
  readonly teams: Teams;
  readonly users: Users;
  readonly domains: DomainService;
  /** The `redirect` options that a domain inherits. */
  readonly brand?: Branding | undefined;
  /** The `api.publicUrl` option. */
  readonly apiUrl?: string | undefined;
}

type ReportJson = Json<typeof sharedReport>;
type State = Pick<ReportJson, 'status' | 'signInBy' | 'needsSignIn'>;

export function sharedReportHandlers(
  services: Services,
  shortUrls: ShortUrls,
): Handlers<typeof sharedReportOperations> {
  const { sharedReports: reports, apiUrl } = services;
  const addressOf = ({ value: { view } }: StoredReport, token: string) => {
    const url = apiUrl ? `${apiUrl.replace(/\/+$/, '')}/console/#/shared/${token}` : undefined;
    return { token, url, view };
  };
  const stateOf = async (report: Report, { options }: Context): Promise<State> => {
    const state = await issuerState(services, report);
    if (state.status !== 'active' || report.code === undefined) return state;
    return (await reports.linkOf(report, options)) === undefined ? { status: 'linkUnavailable' } : state;
  };
  return {
    createSharedReport: async (input, context) => {
      const { report, token } = await createReport(services, input, context);
      return { ...reportJson(report), ...(await issuerState(services, report.value)), ...addressOf(report, token) };
    },
    listSharedReports: async ({ includeTokens, ...query }, context) => {
      const { reports: found, nextCursor } = await reports.list(query, context.options);
      const tokens = includeTokens ? await ownTokens(services, found, context) : undefined;
      const listed = found.map(async (one) => {
        const token = tokens?.get(one.id);
        return { ...reportJson(one), ...(await stateOf(one.value, context)), ...(token && addressOf(one, token)) };
      });
      return { reports: await Promise.all(listed), nextCursor };
    },
    listReportDomains: async (query, { options }) => ({
      ...(await reports.domainsOf(query, options)),
      canLimit: true,
    }),
    updateSharedReport: async (input, context) => {
      const report = await updateReport(services, input, context);
      return { ...reportJson(report), ...(await stateOf(report.value, context)) };
    },
    revokeSharedReport: async ({ id }, context) => {
      const report = await reports.getForRevocation(id, context.options);
      describe(context, report);
      await reports.revoke(report, context.options);
    },
    readSharedReport: async (input, context) => readReport(services, shortUrls, input, context),
  };
}

async function readReport(
  services: Services,
  shortUrls: ShortUrls,
  { body: { token }, ...query }: InputOf<typeof sharedReportOperations.readSharedReport>,
  { options }: Context,
): Promise<Json<typeof sharedStats>> {
  const { sharedReports: reports, clicks, brand = {} } = services;
  const report = await reports.open(token, options);
  const { tag, utmCampaign, domain } = report;
  const link = await reports.linkOf(report, options);
  const isOfOneLink = report.code !== undefined;
  if ((isOfOneLink && link === undefined) || (await issuerState(services, report)).status !== 'active')
    throw noReport();
  const code = link !== undefined && (await reports.mayName(link, options)) ? link.code : undefined;
  const site = await reports.siteOf(report, options);
  const dated = withCalendarDates(query, clicks.nowMs());
  const stats = await reports.stats(report, await withStoredNames(dated), options);
  const json = statsJson(stats);
  const codes = [code, ...(query.codes ?? []), ...(json.topLinks ?? []).map((one) => one.code)];
  // Parsing drops the fields that the schema does not list.
  return sharedStats.parse({
    ...json,
    primaryHosts: primaryHostsOf(codes, shortUrls),
    omittedLinks: stats.coverage.overLimit?.links || undefined,
    hidesTotals: stats.hidesTotals,
    code,
    isOfOneLink: isOfOneLink || undefined,
    tag,
    utmCampaign,
    domain,
    title: report.title ?? link?.title,
    isOfOneOwner: report.creatorId !== undefined,
    ...brandingOf(brand, site),
  });
}

async function createReport(
  { sharedReports: reports, authenticator, domains }: Services,
  {
    body: { expiresAt, title, domain, brandDomain, ...rest },
  }: InputOf<typeof sharedReportOperations.createSharedReport>,
  context: Context,
): ReturnType<SharedReports['create']> {
  const request = {
    ...rest,
    issuerId: issuerIdOf(authenticator, context),
    identity: context.principal && identityOf(context.principal),
    title: title || undefined,
    domain: domain && (await domains.nameOf(domain, context.options)),
    brandDomain: brandDomain && (await domains.find(brandDomain, context.options)).name,
    expiresAtMs: expiresAt ?? undefined,
  };
  const created = await reports.create(request, context.options);
  describe(context, created.report);
  return created;
}

/**
 * Names the person behind a session or a personal key, or else the key or token. Returns undefined if others have the same ID: a signed token has that of
 * its issuer, and all client certificates have one.
 */
export function identityOf({ id, user, isHeld, signedId, tokenHash }: Principal): string | undefined {
  if (signedId !== undefined || id === certificatePrincipal.id) return undefined;
  if (user !== undefined && !isHeld) return `${userPrefix}${user.id}`;
  return tokenHash?.toString('hex') ?? id;
}

/** Returns the tokens of the reports that the caller created, and could create again. */
async function ownTokens(
  services: Services,
  reports: readonly StoredReport[],
  { principal, options }: Context,
): Promise<ReadonlyMap<string, string>> {
  const identity = principal && identityOf(principal);
  if (principal === undefined || identity === undefined) return new Map();
  const states = await Promise.all(
    reports.map(async ({ value: { creatorId } }) => issuerState(services, { issuerId: principal.id, creatorId })),
  );
  const sharable = reports.filter((_, i) => states[i]?.status === 'active');
  return services.sharedReports.tokens.recover(sharable, identity, options);
}

async function updateReport(
  services: Services,
  { id, body: { tag, creatorId, domain: host, takeOver } }: InputOf<typeof sharedReportOperations.updateSharedReport>,
  context: Context,
): Promise<StoredReport> {
  const { sharedReports: reports, authenticator, domains } = services;
  const issuerId = issuerIdOf(authenticator, context);
  const previous = await reports.get(id, context.options);
  if (creatorId !== undefined && (await issuerState(services, { issuerId, creatorId })).status !== 'active')
    throw new ServiceError('forbidden', `you cannot share the links of ${creatorId}`, { field: 'creatorId' });
  const domain = host && (await domains.nameOf(host, context.options));
  const report = await reports.update(
    previous,
    { tag, creatorId, domain, issuerId: takeOver ? issuerId : undefined },
    context.options,
  );
  describe(context, report);
  context.describeChange(`report:${id}`, {
    previousTag: tag && previous.value.tag,
    previousDomain: domain === undefined ? undefined : previous.value.domain,
    previousSender: takeOver ? previous.value.createdBy : undefined,
  });
  return report;
}

/** Omits the domains of other links, because the report is public. */
function primaryHostsOf(
  codes: readonly (string | undefined)[],
  { primaryHosts }: ShortUrls,
): Record<string, string> | undefined {
  const names = new Set(codes.map((code) => code && splitCode(code).domain));
  const hosts = [...primaryHosts].filter(([name]) => names.has(name));
  return hosts.length === 0 ? undefined : Object.fromEntries(hosts);
}

/** @throws ServiceError if the caller cannot be the issuer of a report */
function issuerIdOf(authenticator: Authenticator, { principal }: Context): string {
  // A caller who could open the report could also administer the cluster.
  if (!authenticator.isConfigured) throw authenticationDisabled('shared reports');
  const { id, signedId } = defined(principal, 'the caller');
  // A report would outlive the short-lived token that created it.
  if (signedId !== undefined) throw new ServiceError('forbidden', 'a signed token cannot share a report');
  return id;
}

async function issuerState(
  { authenticator, teams, users }: Services,
  { issuerId, heirId, creatorId }: Pick<Report, 'issuerId' | 'heirId' | 'creatorId'>,
): Promise<State> {
  const team = teamNameOf(creatorId ?? '');
  const [issuers, heirs] = await Promise.all([
    authenticator.issuersOf(issuerId),
    heirId === undefined ? [] : authenticator.issuersOf(heirId),
    team && teams.load(team),
  ]);
  const authorized = [...issuers, ...heirs].find((issuer) => {
    const acting = (team === undefined ? undefined : actingFor(teams, team, issuer)) ?? issuer;
    return (
      (acting.writeOwner ?? creatorId) === creatorId && missingPermission(acting, sharingPermissions) === undefined
    );
  });
  if (authorized === undefined) return { status: 'issuerUnauthorized' };
  if (team !== undefined || authorized.user === undefined) return { status: 'active' };
  const user = users.peek(authorized.user.id);
  const untilMs = user && users.keysValidUntilMs(user);
  if (untilMs === Infinity) return { status: 'active' };
  return untilMs === undefined
    ? { status: 'issuerUnauthorized', needsSignIn: true }
    : { status: 'active', signInBy: formatTimestamp(untilMs) };
}

export function reportJson({ id, value, expiresAtMs }: StoredReport): Omit<ReportJson, keyof State> {
  const { code, tag, utmCampaign, domain, title, brandDomain, creatorId, createdBy, createdAtMs } = value;
  const expiresAt = expiresAtMs === undefined ? undefined : formatTimestamp(expiresAtMs);
  return {
    id,
    code,
    tag,
    utmCampaign,
    allLinks: (code ?? tag ?? utmCampaign) === undefined || undefined,
    domain,
    title,
    brandDomain,
    creatorId,
    createdAt: formatTimestamp(createdAtMs),
    createdBy,
    keyId: apiKeyIdOf(value.heirId ?? value.issuerId),
    expiresAt,
  };
}

/** Omits the title and the owner of a link, because a purge could not erase them from this event. */
function describe({ describeChange }: Context, report: StoredReport): void {
  const { id, code, tag, utmCampaign, domain, creatorId, expiresAt } = reportJson(report);
  describeChange(`report:${id}`, {
    code,
    tag,
    utmCampaign,
    domain,
    creatorId: code === undefined ? creatorId : undefined,
    expiresAt,
  });
}
