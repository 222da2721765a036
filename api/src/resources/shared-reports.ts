// SPDX-License-Identifier: Apache-2.0
// Operations on shared reports, which show the click statistics of some links to someone without an account.
import { limits } from '@shortlink/common/limits.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import { read, write } from '../permissions.ts';
import type { Permission } from '../permissions.ts';
import { cursor, describedEnum, filterWarnings, positive, timestamp, timestampMs } from '../schemas.ts';
import { clickStats } from './click-stats.ts';
import { selection, statsParameters } from './clicks.ts';
import { brand } from './domain-sites.ts';

/** An owner grant satisfies these for the links of that owner. */
export const sharingPermissions: readonly Permission[] = [read('links', 'all'), write('links', 'all')];

const code = z.string().trim().min(1).optional();
const campaign = z.string().trim().min(1).max(256).optional();
const tag = z.string().trim().min(1).max(256).optional();
const domain = z.string().trim().min(1).max(256).optional();
const limitedDomain = z.string().optional().describe('The name of the domain to which the report is limited.');

export const sharedReport = z
  .object({
    id: z.string(),
    code: z.string().optional(),
    tag: z.string().optional(),
    utmCampaign: z.string().optional(),
    allLinks: z.boolean().optional().describe('True if the report covers all links of its owner or domain.'),
    domain: limitedDomain,
    title: z.string().optional(),
    brandDomain: z.string().optional().describe('The domain whose brand the sender chose.'),
    creatorId: z.string().optional().describe('The owner of the links. Absent if the report covers all owners.'),
    status: describedEnum({
      active: 'the URL works',
      linkUnavailable: 'the link is deleted, blocked or transferred',
      issuerUnauthorized: 'the user, key or token that created the report can no longer change these links',
    }),
    signInBy: timestamp
      .optional()
      .describe(
        "When the report is suspended, unless the user who created it signs in again. A team's report has no such limit.",
      ),
    needsSignIn: z
      .boolean()
      .optional()
      .describe('True if that time has passed, and is why the issuer is unauthorized.'),
    createdAt: timestamp,
    createdBy: z.string().describe('The sender, who created the report or last took it over.'),
    keyId: z.string().optional().describe('The key of the sender. Revoking it stops the report.'),
    expiresAt: timestamp.optional(),
    token: z.string().optional().describe('Only with includeTokens, and only for the caller who created the report.'),
    url: z.string().optional().describe('With token, the page of the report, if api.publicUrl is set.'),
    view: z.string().optional().describe('With token, the parameters to append to the URL after a question mark.'),
  })
  .meta({ id: 'SharedReport' });

/** Lists what a report reveals, so that a new field of the statistics stays private until it is added here. */
export const sharedStats = clickStats
  .pick({
    total: true,
    importedClicks: true,
    bots: true,
    previews: true,
    period: true,
    previous: true,
    series: true,
    countries: true,
    devices: true,
    browsers: true,
    referrers: true,
    operatingSystems: true,
    apps: true,
    sources: true,
    utmSources: true,
    utmMediums: true,
    utmCampaigns: true,
    assumedClicks: true,
    omitted: true,
    topLinks: true,
    caveats: true,
    warnings: true,
    counting: true,
    partial: true,
  })
  .extend({
    code: z
      .string()
      .optional()
      .describe('The shared link. A link with a visit limit is named neither here nor in topLinks.'),
    isOfOneLink: z.boolean().optional().describe('True for the report of one link.'),
    primaryHosts: z
      .record(z.string(), z.string())
      .optional()
      .describe('The current hosts of the renamed domains in the codes of this report, by domain name.'),
    title: z.string().optional().describe('The title of the report, or else of the shared link.'),
    utmCampaign: z.string().optional().describe('The shared campaign.'),
    domain: limitedDomain,
    hidesTotals: z
      .boolean()
      .optional()
      .describe(
        'True if total, bots and previews cover only the period, because those of all time could include other campaigns.',
      ),
    omittedLinks: positive
      .optional()
      .describe('With the caveat linksOmitted, at least this many links of the report are not included.'),
    isOfOneOwner: z.boolean().optional().describe('True if the links of other owners are not included.'),
    ...brand.shape,
    tag: z.string().optional().describe('The shared tag. Its deleted and blocked links are not included.'),
  })
  .meta({ id: 'SharedStats' });

const { timeZone, from, to, period, codes, utmSource, utmMedium, utmCampaign } = selection;
const { country, device, os, browser, referrer, source, scan } = selection;
const { interval, includePrevious, previousBy, top } = statsParameters;
const reports = { path: '/api/v1/shared-reports', tag: 'links' } as const;

export const sharedReportOperations = {
  createSharedReport: operation({
    ...reports,
    method: 'POST',
    summary: 'Share the statistics of a link, tag or campaign',
    description:
      'Only the caller can get the token again, with includeTokens in the list of reports. The report works while the caller may change its links. A signed token cannot create one. If there are several domains, and the matching links are not on exactly one, specify domain or allDomains.',
    body: z
      .strictObject({
        code: code.describe('The link to share. Specify code, allLinks, or one or both of tag and utmCampaign.'),
        tag: tag.describe('The report covers the links that have this tag when it is read.'),
        utmCampaign: campaign.describe('The report covers this utm_campaign, in any case.'),
        allLinks: z
          .boolean()
          .optional()
          .describe('The report covers all links that creatorId, domain or both select when it is read.'),
        domain: domain.describe(
          'Only links on this domain, given by any of its hosts or as default. The limit follows a rename. Defaults to the only domain that has matching links.',
        ),
        allDomains: z
          .boolean()
          .optional()
          .describe('The report covers the matching links of every domain, also of those that are added later.'),
        title: z
          .string()
          .trim()
          .max(120)
          .refine((text) => !/\p{Cc}/u.test(text), 'must not contain line breaks or control characters')
          .optional()
          .describe('The heading of the page.'),
        brandDomain: domain.describe(
          'The page has the name, logo and color of this domain, which must be default or have one of the links. Otherwise it has those of the domain that has all of the links, or else of the default domain.',
        ),
        view: z
          .string()
          .max(8192)
          .regex(/^[\w%&=+.*~/-]*$/, 'must be URL-encoded parameters, such as days=90&country=DE')
          .optional()
          .describe(
            'The period and filters that the page opens with, such as `days=90`. They are returned with the token, and restrict nothing.',
          ),
        creatorId: z
          .string()
          .max(limits.creatorIdMaxBytes)
          .optional()
          .describe('Only links of this owner. Members and contributors can share only their own.'),
        expiresAt: timestampMs.nullish(),
      })
      .meta({ id: 'NewSharedReport' }),
    response: {
      status: 201,
      description: 'The report and its token.',
      schema: sharedReport
        .extend({
          token: z.string(),
          url: z.string().optional().describe('The page of the report, if api.publicUrl is set.'),
        })
        .meta({ id: 'CreatedSharedReport' }),
    },
    errors: ['notFound', 'gone', 'preconditionFailed', 'searchDisabled'],
    access: 'api',
    permissions: () => sharingPermissions,
    isAtMostOnce: true,
    isAudited: true,
  }),
  listSharedReports: operation({
    ...reports,
    method: 'GET',
    summary: 'List shared reports',
    description: 'Members see only the reports that are limited to their own links.',
    parameters: {
      code: code.describe('Only reports of this link.'),
      tag: tag.describe('Only reports of this tag.'),
      utmCampaign: campaign.describe('Only reports of this campaign.'),
      creatorId: z
        .string()
        .max(limits.creatorIdMaxBytes)
        .optional()
        .describe('Only reports that are limited to this owner.'),
      includeTokens: z
        .boolean()
        .optional()
        .describe('Also return the tokens of the reports that the caller created and may still share.'),
      limit: positive.max(100).default(100).describe('Maximum page size.'),
      cursor,
    },
    response: {
      status: 200,
      description: 'A page of reports, in the order of their IDs.',
      schema: z
        .object({ reports: z.array(sharedReport), nextCursor: z.string().optional(), warnings: filterWarnings })
        .meta({ id: 'SharedReportPage' }),
    },
    access: 'api',
    permissions: () => [read('links', 'all')],
  }),
  listReportDomains: operation({
    ...reports,
    method: 'GET',
    path: '/api/v1/shared-reports:domains',
    summary: 'List the domains that a shared report would cover',
    description:
      'Use it to choose the domain of a new report, or to find out whether an existing one spans several. Members see only their own links.',
    parameters: {
      tag: tag.describe('Only links with this tag.'),
      utmCampaign: campaign.describe('Only links that have had this utm_campaign.'),
      creatorId: z.string().max(limits.creatorIdMaxBytes).optional().describe('Only links of this owner.'),
    },
    response: {
      status: 200,
      description: 'The domains of the matching links, except deleted and blocked ones, with the most links first.',
      schema: z
        .object({
          domains: z.array(z.object({ name: z.string(), links: positive })),
          defaultLimit: z
            .string()
            .optional()
            .describe(
              'The domain to which a new report is limited by default. Absent if it needs domain or allDomains.',
            ),
          complete: z
            .boolean()
            .optional()
            .describe('False if the search index is incomplete, so that links may be missing.'),
          canLimit: z.boolean().describe('Always true: a report can be limited to a domain.'),
        })
        .meta({ id: 'ReportDomains' }),
    },
    errors: ['preconditionFailed', 'searchDisabled'],
    access: 'api',
    permissions: () => [read('links', 'all')],
  }),
  updateSharedReport: operation({
    ...reports,
    method: 'PATCH',
    path: '/api/v1/shared-reports/{id}',
    summary: 'Change the tag, owner, domain or sender of a shared report',
    description: 'The URL and the expiry stay the same. The caller must be permitted to create the resulting report.',
    parameters: { id: z.string().describe('The report ID.') },
    body: z
      .strictObject({
        tag: tag.describe('Replaces the tag of a report that has one.'),
        creatorId: z
          .string()
          .max(limits.creatorIdMaxBytes)
          .optional()
          .describe(
            'Replaces the owner of the links, as after a transfer. A report of several links then covers all matching links of this owner.',
          ),
        domain: domain
          .nullable()
          .describe('Limits the report to this domain, and drops the chosen brand of another. Null removes the limit.'),
        takeOver: z
          .boolean()
          .optional()
          .describe(
            'Makes the caller the sender, on whose access the report depends. This resumes a suspended report.',
          ),
      })
      .meta({ id: 'SharedReportChanges' }),
    response: { status: 200, description: 'The updated report.', schema: sharedReport },
    errors: ['notFound', 'preconditionFailed'],
    access: 'api',
    permissions: () => sharingPermissions,
    isIdempotent: true,
    isAudited: true,
  }),
  revokeSharedReport: operation({
    ...reports,
    method: 'DELETE',
    path: '/api/v1/shared-reports/{id}',
    summary: 'Revoke a shared report',
    parameters: { id: z.string().describe('The report ID.') },
    response: { status: 204, description: 'The report is deleted, and every node rejects its token.' },
    errors: ['notFound'],
    access: 'api',
    permissions: () => sharingPermissions,
    isAudited: true,
  }),
  readSharedReport: operation({
    ...reports,
    method: 'POST',
    path: '/api/v1/shared-reports:read',
    summary: 'Read a shared report',
    description:
      'The token is in the body, so that proxies do not log it. Parameters can only narrow the report. Each node serves a report 60 times a minute.',
    parameters: {
      timeZone,
      from,
      to,
      period,
      interval,
      includePrevious,
      previousBy,
      top,
      codes,
      utmSource,
      utmMedium,
      utmCampaign,
      country,
      device,
      os,
      browser,
      referrer,
      source,
      scan,
    },
    body: z.strictObject({ token: z.string().trim().max(256) }).meta({ id: 'SharedReportToken' }),
    response: { status: 200, description: 'The statistics, without destinations and owners.', schema: sharedStats },
    errors: ['notFound', 'rateLimited', 'searchDisabled', 'overloaded', 'unavailable', 'timeout'],
    access: 'public',
    isIdempotent: true,
  }),
};
