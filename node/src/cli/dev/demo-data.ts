// SPDX-License-Identifier: Apache-2.0
// The sample data of `shortlink dev --demo`, which the browser tests share. It is as untidy as a real team's: a few
// links have a problem, and many more only look as if they had one.
import type { DomainSiteChanges, ImportedLink } from '@shortlink/client/api.gen.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { desktop, historyDays, phone } from './demo-visits.ts';
import type { Traffic } from './demo-visits.ts';

export interface DemoLink {
  readonly link: ImportedLink & { readonly code: string };
  readonly traffic?: Traffic;
}

/** The console recognizes sample data by this tag. */
export const demoTag = 'sample-data';

/** Users exist only after signing in, so the sample people are creator IDs. A key with that name acts as the person. */
export const demoPeople = {
  amara: { name: 'Amara Okafor (sample)', role: 'member' },
  mei: { name: 'Mei Tanaka (sample)', role: 'member' },
  priya: { name: 'Priya Nair (sample)', role: 'member' },
  jonas: { name: 'Jonas Berg (sample)', role: 'contributor' },
  olivia: { name: 'Olivia Costa (sample)', role: 'editor' },
  tomas: { name: 'Tomas Novak (sample)', role: 'viewer' },
} as const;

const amara = demoPeople.amara.name;
const mei = demoPeople.mei.name;
const priya = demoPeople.priya.name;
const jonas = demoPeople.jonas.name;
const olivia = demoPeople.olivia.name;
const marketing = 'team:sample-marketing';
const product = 'team:sample-product';

export const demoTeams = [
  { name: 'sample-marketing', members: [amara, mei] },
  { name: 'sample-product', members: [jonas, mei] },
] as const;

const bakery = 'go.linden-bakery.example';
const bikes = 'go.harbor-bikes.example';

function brand(organization: string, accentColor: string, shape: string): DomainSiteChanges {
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" width="40" height="40" fill="${accentColor}">${shape}</svg>`;
  return { organization, accentColor, logo: `data:image/svg+xml;base64,${btoa(svg)}` };
}

/** The domains of two clients. */
export const demoDomains = {
  [bakery]: brand('Linden Bakery', '#9a4a12', '<path d="M2 32V24a18 16 0 0 1 36 0v8z"/>'),
  [bikes]: brand('Harbor Bikes', '#0b6e75', '<circle cx="10" cy="26" r="9"/><circle cx="30" cy="26" r="9"/>'),
};

const deadUrl = 'https://example.com/bikes/old-service';
export const demoDeadLink = { code: `service@${bikes}`, deadUrls: [deadUrl] };
export const demoDeletedCode = 'demo-handbook';

const notes = 'Created by shortlink dev --demo. Its past clicks are invented.';
const campaignDays = 28;

type Row = readonly [code: string, title: string, creatorId: string, tag: string];

function sample([code, title, creatorId, tag]: Row, fields: ImportedLink = {}, traffic?: Traffic): DemoLink {
  const url = `https://example.com/${code.replace(/^demo-|@.*/, '')}`;
  const link = { url, ...fields, code, creatorId, title: `Sample: ${title}`, tags: [demoTag, tag], notes };
  return { link, ...(traffic && { traffic }) };
}

function tagged(page: string, source: string, medium: string, campaign: string): string {
  return `https://example.com/${page}?utm_source=${source}&utm_medium=${medium}&utm_campaign=${campaign}`;
}

/** Returns the time that is a number of days from now. */
type InDays = (days: number) => string;

export function demoLinks(nowMs: number): readonly DemoLink[] {
  const inDays: InDays = (days) => new Date(nowMs + days * dayMs).toISOString();
  return [
    ...lastingLinks(inDays),
    ...springSales(nowMs, inDays),
    ...clientCampaigns(nowMs, inDays),
    ...linksWithProblems(inDays),
    ...linksThatEnd(inDays),
    ...linksWithoutClicks(inDays),
  ];
}

function lastingLinks(inDays: InDays): DemoLink[] {
  const urls: Readonly<Record<string, string>> = {
    launch: tagged('launch', 'linkedin', 'social', 'launch'),
    newsletter: tagged('newsletter', 'newsletter', 'email', 'launch'),
    jobs: tagged('jobs', 'linkedin', 'social', 'hiring'),
    meetup: tagged('meetup', 'poster', 'print', 'community'),
  };
  return (
    [
      ['launch', 'Product launch', 'marketing', 42, 9, marketing],
      ['docs', 'Documentation', 'product', 30, 47, product],
      ['newsletter', 'Monthly newsletter', 'marketing', 16, 3, amara],
      ['pricing', 'Pricing', 'product', 12, 21, product],
      ['jobs', 'Open positions', 'hiring', 7, 16, jonas],
      ['meetup', 'Community meetup', 'events', 4, 26, mei],
    ] as const
  ).map(([name, title, tag, perDay, peakDaysAgo, owner]) =>
    sample(
      [`demo-${name}`, title, owner, tag],
      { url: urls[name] ?? `https://example.com/${name}`, createdAt: inDays(-historyDays) },
      { perDay, peakDaysAgo },
    ),
  );
}

/** The last two spring sales began on different dates. */
function springSales(nowMs: number, inDays: InDays): DemoLink[] {
  const now = new Date(nowMs);
  const lastYear = now.getUTCFullYear() - (now.getUTCMonth() < 5 ? 1 : 0);
  return [
    { year: lastYear - 1, start: '03-24', source: 'newsletter', medium: 'email', perDay: 36 },
    { year: lastYear - 1, start: '03-26', source: 'instagram', medium: 'social', perDay: 12 },
    { year: lastYear, start: '03-09', source: 'newsletter', medium: 'email', perDay: 20 },
    { year: lastYear, start: '03-13', source: 'instagram', medium: 'social', perDay: 38 },
  ].map(({ year, start, source, medium, perDay }) => {
    const peakDaysAgo = Math.floor((nowMs - Date.parse(`${year}-${start}`)) / dayMs);
    return sample(
      [`demo-spring-${year}-${medium}`, `Spring sale ${year}, ${medium}`, marketing, 'marketing'],
      { url: tagged('sale', source, medium, `spring-sale-${year}`), createdAt: inDays(-peakDaysAgo - 14) },
      { perDay, peakDaysAgo, lastsDays: campaignDays, proofDaysAgo: peakDaysAgo + 10 },
    );
  });
}

/**
 * The bakery's tasting weeks are on their eighth day. They are ahead of last year's at that point, but not of its
 * total. Both clients have a campaign named `open-day`.
 */
function clientCampaigns(nowMs: number, inDays: InDays): DemoLink[] {
  const year = new Date(nowMs - 7 * dayMs).getUTCFullYear();
  return (
    [
      [bakery, 'Tasting weeks', `tasting-${year - 1}`, 'poster', 9, 377, 20],
      [bakery, 'Tasting weeks', `tasting-${year - 1}`, 'flyer', 6, 377, 6],
      [bakery, 'Tasting weeks', `tasting-${year}`, 'poster', 11, 7, 12],
      [bakery, 'Tasting weeks', `tasting-${year}`, 'flyer', 7, 7, 4],
      [bakery, 'Bakery open day', 'open-day', 'poster', 8, 70, 15],
      [bikes, 'Workshop open day', 'open-day', 'flyer', 6, 45, 9],
    ] as const
  ).map(([domain, title, campaign, source, perDay, peakDaysAgo, proofLeadDays]) => {
    const proofDaysAgo = peakDaysAgo + proofLeadDays;
    return sample(
      [`${campaign}-${source}@${domain}`, `${title}, ${source}`, domain === bakery ? marketing : product, 'clients'],
      { url: tagged('events', source, 'print', campaign), createdAt: inDays(-proofDaysAgo - 1) },
      { perDay, peakDaysAgo, lastsDays: campaignDays, proofDaysAgo },
    );
  });
}

/** With `demoRequests` and `demoDeadLink`, each of these needs its owner's attention, as does `demo-meetup`. */
function linksWithProblems(inDays: InDays): DemoLink[] {
  const createdAt = inDays(-60);
  const recent = { perDay: 2, peakDaysAgo: 20, lastsDays: campaignDays };
  return [
    sample([`promo10@${bakery}`, 'Ten percent off', amara, 'clients'], { createdAt: inDays(-10) }),
    sample(['demo-flyer', 'Open day flyer', mei, 'events'], {
      createdAt,
      removalReason: 'expired',
      removedAt: inDays(-3),
    }),
    sample([`menu@${bakery}`, 'Menu on the tables', marketing, 'clients'], { createdAt, disabled: true }),
    sample([demoDeletedCode, 'Handbook', jonas, 'hiring'], { createdAt }),
    sample([demoDeadLink.code, 'Book a service', product, 'clients'], { createdAt, url: deadUrl }, recent),
    sample(['demo-webinar', 'Webinar recording', olivia, 'events'], { createdAt, expiresAt: inDays(4) }, recent),
  ];
}

/** These end as intended, or turn away too few people to matter. */
function linksThatEnd(inDays: InDays): DemoLink[] {
  const expired = (createdDaysAgo: number) =>
    ({ createdAt: inDays(-createdDaysAgo), removalReason: 'expired', removedAt: inDays(-2) }) as const;
  return [
    ...[1, 2, 3].flatMap((i) => [
      sample([`demo-invite-${i}`, `One-time invitation ${i}`, priya, 'support'], { maxVisits: 1 }),
      sample([`demo-download-${i}`, `Download for a day ${i}`, priya, 'support'], { expiresAt: inDays(1) }),
    ]),
    sample(['demo-download-old', 'Download for a day', priya, 'support'], expired(3)),
    sample(['demo-survey', 'Customer survey', amara, 'marketing'], expired(90)),
    sample(
      ['demo-tickets', 'Early tickets', mei, 'events'],
      { createdAt: inDays(-30), expiresAt: inDays(2), expiredUrl: 'https://example.com/tickets' },
      { perDay: 2, peakDaysAgo: 12, lastsDays: campaignDays },
    ),
  ];
}

/** None of these may be deleted as unused. */
function linksWithoutClicks(inDays: InDays): DemoLink[] {
  const fetchedBy = (...programs: string[]): Traffic => ({ perDay: 3, peakDaysAgo: 40, lastsDays: 41, programs });
  return [
    ...['terms', 'press', 'careers'].map((name) =>
      sample([`demo-old-${name}`, `Imported ${name}`, olivia, 'imported']),
    ),
    sample(['demo-podcast', 'Podcast feed', jonas, 'product'], {}, fetchedBy(...feedReaders)),
    sample(['demo-signature', 'Logo in mail signatures', olivia, 'marketing'], {}, fetchedBy(mailProxy)),
    sample([`rentals@${bikes}`, 'Poster at the printer', jonas, 'clients']),
    sample([`summer@${bikes}`, 'Summer tours', amara, 'clients'], { validFrom: inDays(30) }),
  ];
}

const feedReaders = ['Feedly/1.0 (+http://www.feedly.com/fetcher.html)', 'Google-Calendar-Importer'];
const mailProxy = 'Mozilla/5.0 (Windows NT 5.1; rv:11.0) Gecko Firefox/11.0 (via ggpht.com GoogleImageProxy)';
const scannedPaths = ['admin', 'login', 'backup', 'index.html', 'test', 'api/v1', 'dashboard', 'old'];

type Requests = readonly [code: string, times: number, userAgent: string];

/** Visits that fail cannot be imported, so these are sent to the redirect port. */
export const demoRequests: readonly Requests[] = [
  // The problems. A misprint in a message often ends with punctuation.
  ['demo-meetpu', 25, phone],
  ...[')', '.', '/'].map((ending): Requests => [`demo-meetpu${ending}`, 3, phone]),
  [`promo1O@${bakery}`, 14, phone],
  ['demo-flyer', 21, phone],
  [`menu@${bakery}`, 9, phone],
  [demoDeletedCode, 6, desktop],
  // Links that work as intended. The scheduled one has its proofs scanned.
  ...[2, 2, 5].map((times, i): Requests => [`demo-invite-${i + 1}`, times, desktop]),
  ...[1, 1, 4].map((times, i): Requests => [`demo-download-${i + 1}`, times, desktop]),
  ['demo-download-old', 4, desktop],
  ['demo-survey', 1, desktop],
  [`summer@${bikes}`, 4, phone],
  // Unknown codes that resemble no link, scanners that pose as browsers, and a script whose path resembles a link.
  [`catering@${bakery}`, 5, phone],
  ['invite/7Kq2mXw9', 3, desktop],
  ...scannedPaths.map((path, i): Requests => [i % 3 === 2 ? `${path}@${bakery}` : path, 44 - 3 * i, desktop]),
  ['demo-doc', 8, 'python-requests/2.31.0'],
];
