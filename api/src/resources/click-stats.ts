// SPDX-License-Identifier: Apache-2.0
// The response that contains click statistics.
import { caveatTexts } from '@shortlink/common/analytics/click-caveats.ts';
import type { Caveat } from '@shortlink/common/analytics/click-caveats.ts';
import { z } from 'zod';
import { filterWarnings, natural, positive, timestamp } from '../schemas.ts';

const caveat = z.enum(Object.keys(caveatTexts) as [Caveat, ...Caveat[]]);
const caveatList = Object.entries(caveatTexts).map(([name, text]) => `${name}: ${text}.`);
export const interval = z.enum(['hour', 'day']);
const shares = z.array(z.object({ name: z.string(), clicks: positive }).meta({ id: 'ClickShare' }));

const points = z.array(z.object({ start: timestamp, clicks: natural }).meta({ id: 'ClickPoint' }));

export const caveats = z
  .array(caveat)
  .optional()
  .describe(`Why the statistics are not exact. ${caveatList.join(' ')}`);
const utmShares = (name: string) =>
  shares
    .optional()
    .describe(
      `Clicks in the period by the ${name} that their destination had, none, or (unknown) if its URL is no longer kept. If coverage.basis is history, it needs top, and covers the current links.`,
    );

const ruleShare = z
  .object({
    name: z
      .string()
      .describe("The rule's destination. It is an ID such as rule-0a1b2c3d if that URL is no longer known."),
    clicks: positive,
    former: z.boolean().optional().describe('True if none of the examined links has this rule now.'),
  })
  .meta({ id: 'RuleShare' });

const destinationShare = z
  .object({
    name: z
      .string()
      .describe(
        'The configured URL, without a forwarded path or query. It is an ID such as destination-0a1b2c3d if the URL is no longer known, or if the caller may not read the history of links.',
      ),
    clicks: positive,
    former: z.boolean().optional().describe('True if none of the examined links has this destination now.'),
  })
  .meta({ id: 'DestinationShare' });

const excludedLinks = z
  .object({
    links: natural,
    total: natural.describe('Their all-time clicks.'),
    clicks: natural.optional().describe('Their clicks in the period. Only for deleted links.'),
    complete: z.boolean().describe('If false, not all links could be examined, and the numbers are lower bounds.'),
  })
  .meta({ id: 'ExcludedLinks' });

const coverage = z
  .object({
    basis: z
      .enum(['links', 'history'])
      .describe(
        'With links, every figure is the sum of the selected links. With history, the figures count the clicks that links received while they belonged to the creator or the cluster, but topLinks lists current links.',
      ),
    links: natural.optional().describe('The number of links that were summed or ranked.'),
    linkClicks: natural
      .optional()
      .describe(
        'Their clicks in the period. With history, deletions and transfers make this differ from period.clicks.',
      ),
    complete: z.boolean().optional().describe('Whether those are all matching links.'),
    deleted: excludedLinks.optional().describe('Matching links in the trash, which are not included.'),
    overLimit: excludedLinks
      .optional()
      .describe('Matching links that are not included because of the limits of a query.'),
  })
  .meta({ id: 'ClickCoverage' });

export const clickStats = z
  .object({
    total: natural.describe(
      'All-time clicks, without bots and link previews. Filters do not apply to all-time totals.',
    ),
    importedClicks: positive
      .optional()
      .describe(
        'The click totals that were imported with the current links. They belong to no period, and are part of total. If coverage.basis is history, includeImported=false leaves it out of total, and omits it unless top is set.',
      ),
    bots: natural.describe('All-time visits by crawlers and monitors, and HEAD requests.'),
    previews: natural.describe('All-time link previews, and prefetches that were redirected.'),
    period: z
      .object({
        from: timestamp,
        to: timestamp.describe('Exclusive.'),
        interval,
        timeZone: z.string().optional(),
        clicks: natural,
        scans: natural.optional().describe('The clicks that came from a QR code.'),
        bots: natural,
        previews: natural,
        fallbacks: positive
          .optional()
          .describe(
            'Visits by people who were sent to the expiredUrl of an expired or used-up link. They are not clicks.',
          ),
      })
      .meta({ id: 'ClickPeriod' }),
    previous: z
      .object({ from: timestamp, to: timestamp.describe('Exclusive.'), clicks: natural, series: points.optional() })
      .meta({ id: 'PreviousClicks' })
      .optional()
      .describe(
        'The period that previousBy selects, up to the same hour if the period has not ended. Absent unless requested and retained.',
      ),
    series: points.describe('Clicks in each interval of the period.'),
    countries: shares.describe('Clicks in the period by ISO 3166-1 code, or unknown.'),
    devices: shares.describe('Clicks in the period by desktop, mobile, tablet, tv or unknown.'),
    browsers: shares.describe('Clicks in the period by browser name, or unknown.'),
    referrers: shares.describe('Clicks in the period by referrer host, direct or other.'),
    operatingSystems: shares
      .optional()
      .describe('Clicks in the period by ios, android, windows, macos, linux or unknown.'),
    apps: shares.optional().describe('Clicks in the period by the app whose built-in browser was used, or none.'),
    sources: shares
      .optional()
      .describe('Like referrers, but the hosts and apps of a known service, such as Facebook, form one entry.'),
    rules: z
      .array(ruleShare)
      .optional()
      .describe('Clicks in the period by the matched rule, or other. none counts those that matched no rule.'),
    destinations: z
      .array(destinationShare)
      .optional()
      .describe(
        'Clicks in the period by the destination that the link had for each visit, or other. If coverage.basis is history, it needs top, and covers the current links.',
      ),
    assumedClicks: positive
      .optional()
      .describe(
        'Clicks in the period on edited links that did not record their destination or the UTM values that it inherits, so they count towards the current URL and its UTM values.',
      ),
    utmSources: utmShares('utm_source'),
    utmMediums: utmShares('utm_medium'),
    utmCampaigns: utmShares('utm_campaign'),
    omitted: shares
      .optional()
      .describe(
        'Clicks in the period whose referrer, browser, os or rule was not stored, normally because their quarter hour had too many combinations. Breakdowns count them as other or unknown.',
      ),
    topLinks: z
      .array(z.object({ code: z.string(), title: z.string().optional(), clicks: positive }).meta({ id: 'TopLink' }))
      .optional()
      .describe('The most clicked links of the period, if requested.'),
    topTags: shares
      .optional()
      .describe(
        'As many of the most clicked tags. A link counts towards each of its current tags. The counts are lower bounds unless coverage.complete is true.',
      ),
    coverage: coverage.optional().describe('Which clicks the statistics describe.'),
    caveats,
    warnings: filterWarnings,
    counting: z.boolean().describe('Whether this node counts clicks; see the clicks.enabled option.'),
    partial: z
      .boolean()
      .describe('True if a node is unreachable or holds clicks, so that recent clicks may be missing.'),
    clicksHeld: z.string().optional().describe('Why a node holds clicks in memory instead of committing them.'),
  })
  .meta({ id: 'ClickStats' });
