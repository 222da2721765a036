// SPDX-License-Identifier: Apache-2.0
// The flags that select links, visits and days for click statistics and their export.
import type { OptionTable } from '@shortlink/common/config/options.ts';

const list = (unit: string, help: string) => ({ kind: 'list', default: [], maxItems: 100, unit, help }) as const;
const utm = (name: string) =>
  ({ kind: 'string', unit: 'VALUE', help: `Only visits whose destination had this ${name}.` }) as const;

export const clickFlags = {
  tag: { kind: 'string', unit: 'TAG', help: 'Only links with this tag.' },
  tags: list('TAG,TAG', 'Only links with one of these tags.'),
  codes: list('CODE,CODE', 'Only the links with these codes or short URLs.'),
  'creator-id': { kind: 'string', verbatim: true, unit: 'ID', help: 'Only links of this creator, such as team:NAME.' },
  domain: { kind: 'string', unit: 'HOST', help: 'Only links on this domain.' },
  'current-links': {
    kind: 'bool',
    default: false,
    help: 'Only the links that the creator or the cluster has now, without deleted and transferred ones. This is the default for a creator; --current-links=false includes them.',
  },
  'utm-source': utm('utm_source'),
  'utm-medium': utm('utm_medium'),
  'utm-campaign': utm('utm_campaign'),
  country: list('CODE,CODE', 'Only visits from these countries, such as DE.'),
  device: list('KIND,KIND', 'Only visits from these kinds of device: desktop, mobile, tablet or tv.'),
  os: list('NAME,NAME', 'Only visits from these operating systems: ios, android, windows, macos or linux.'),
  browser: list('NAME,NAME', 'Only visits with these browsers.'),
  referrer: list('HOST,HOST', 'Only visits from these referrer hosts or sources, such as Facebook, or direct.'),
  source: list('NAME,NAME', 'Only visits from these sources, as the breakdown by source names them.'),
  rule: { kind: 'string', unit: 'URL', help: 'Only visits that matched the rule with this destination, or none.' },
  destination: {
    kind: 'string',
    unit: 'URL',
    help: 'Only visits that were sent to this current or former destination.',
  },
  scan: {
    kind: 'enum',
    values: ['any', 'true', 'false'],
    default: 'any',
    help: 'Only visits that came, or did not come, from a QR code.',
  },
  'time-zone': { kind: 'string', unit: 'ZONE', help: 'IANA time zone of days and hours. Defaults to UTC.' },
  from: {
    kind: 'string',
    unit: 'DATE',
    help: 'First day, as YYYY-MM-DD. Defaults to a period of 30 days, or 2 by hour.',
  },
  to: { kind: 'string', unit: 'DATE', help: 'Last day, inclusive. Defaults to today.' },
  period: {
    kind: 'string',
    unit: 'PERIOD',
    help: 'Instead of --from and --to: yesterday, last-week, or a year, quarter, month or ISO week, such as 2026, 2026-Q1, 2026-03 or 2026-W09.',
  },
} as const satisfies OptionTable;

type ClickFlags = {
  readonly [Name in keyof typeof clickFlags]: (typeof clickFlags)[Name]['kind'] extends 'list'
    ? readonly string[]
    : (typeof clickFlags)[Name]['kind'] extends 'bool'
      ? boolean
      : string | undefined;
};

export function selectionOf(flags: ClickFlags, given: ReadonlySet<string>) {
  const { tag, tags, codes, domain, country, device, os, browser, referrer, source, rule, scan, from, to } = flags;
  return {
    tag,
    tags,
    codes,
    domain,
    country,
    device,
    os,
    browser,
    referrer,
    source,
    from,
    to,
    period: flags.period,
    creatorId: flags['creator-id'],
    currentLinks: given.has('current-links') ? flags['current-links'] : undefined,
    utmSource: flags['utm-source'],
    utmMedium: flags['utm-medium'],
    utmCampaign: flags['utm-campaign'],
    rule: rule === undefined ? [] : [rule],
    destination: flags.destination === undefined ? [] : [flags.destination],
    scan: scan === 'any' ? undefined : scan === 'true',
    timeZone: flags['time-zone'],
  };
}
