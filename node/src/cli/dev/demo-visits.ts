// SPDX-License-Identifier: Apache-2.0
// Invents the past visits of a sample link.
import type { ImportedVisits } from '@shortlink/client/api.gen.ts';
import { defined } from '@shortlink/common/assert.ts';
import { dayMs, hourMs } from '@shortlink/common/durations.ts';

export interface Traffic {
  /** Visits on an ordinary weekday. */
  readonly perDay: number;
  /** The number of days since the link was announced. Its visits peak on the day of the announcement. */
  readonly peakDaysAgo: number;
  /** Set for a campaign that began with its announcement, and lasts this many days. */
  readonly lastsDays?: number;
  /** When the printer's proof was scanned, before the announcement. */
  readonly proofDaysAgo?: number;
  /** The user agents of a link that only programs fetch. */
  readonly programs?: readonly string[];
}

export const historyDays = 760;
/** Before these days, one entry stands for several visits, which keeps the import short. */
const detailedDays = 60;
const oldVisitsPerEntry = 20;
const yearlyGrowth = 1.3;

type Weighted<T> = readonly (readonly [T, number])[];

const webKit = 'AppleWebKit/605.1.15 (KHTML, like Gecko) Version/18.0';
const blink = 'AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0';
export const phone = `Mozilla/5.0 (iPhone; CPU iPhone OS 18_0 like Mac OS X) ${webKit} Mobile/15E148 Safari/604.1`;
export const desktop = `Mozilla/5.0 (Windows NT 10.0; Win64; x64) ${blink} Safari/537.36`;
const userAgents: Weighted<string> = [
  [desktop, 28],
  [phone, 22],
  [`Mozilla/5.0 (Linux; Android 10; K) ${blink} Mobile Safari/537.36`, 18],
  [`Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) ${webKit} Safari/605.1.15`, 11],
  ['Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0', 9],
  [`Mozilla/5.0 (Windows NT 10.0; Win64; x64) ${blink} Safari/537.36 Edg/140.0.0.0`, 6],
  [`Mozilla/5.0 (iPad; CPU OS 18_0 like Mac OS X) ${webKit} Mobile/15E148 Safari/604.1`, 5],
  ['Mozilla/5.0 (compatible; Googlebot/2.1)', 8],
  ['Slackbot-LinkExpanding 1.0', 4],
];
const countries: Weighted<string> = Object.entries({
  US: 30,
  DE: 16,
  IN: 13,
  GB: 10,
  BR: 8,
  JP: 7,
  FR: 6,
  NG: 4,
  CA: 4,
});
const referrers: Weighted<string> = [
  ['', 34],
  ...Object.entries({
    'linkedin.com': 18,
    'google.com': 15,
    'facebook.com': 7,
    'l.facebook.com': 4,
    'mail.google.com': 8,
    't.co': 6,
    'news.example': 5,
    'blog.example': 3,
  }).map(([host, weight]) => [`https://${host}/`, weight] as const),
];
/** Traffic peaks in the afternoon. */
const hours: Weighted<number> = Array.from({ length: 24 }, (_, hour) => [
  hour,
  1.3 + Math.cos(((hour - 15) * Math.PI) / 12),
]);

export function demoVisits(traffic: Traffic, nowMs: number, random: () => number): readonly ImportedVisits[] {
  const { perDay, peakDaysAgo, lastsDays, proofDaysAgo, programs } = traffic;
  const pick = <T>(choices: Weighted<T>): T => {
    let rest = random() * choices.reduce((sum, [, weight]) => sum + weight, 0);
    return defined(choices.find(([, weight]) => (rest -= weight) <= 0) ?? choices[0], 'a choice')[0];
  };
  const visits: ImportedVisits[] = [];
  if (proofDaysAgo !== undefined)
    visits.push({ at: new Date(nowMs - proofDaysAgo * dayMs).toISOString(), userAgent: phone, scan: true });
  const firstDaysAgo = lastsDays === undefined ? historyDays - 1 : peakDaysAgo;
  for (let day = 0; day < (lastsDays ?? historyDays); day++) {
    const daysAgo = firstDaysAgo - day;
    const startMs = (Math.floor(nowMs / dayMs) - daysAgo) * dayMs;
    const weekday = new Date(startMs).getUTCDay() % 6 === 0 ? 0.55 : 1;
    const peak = daysAgo > peakDaysAgo ? 0 : 3 * 0.6 ** (peakDaysAgo - daysAgo);
    const usual = perDay / yearlyGrowth ** (daysAgo / 365);
    const perEntry = lastsDays === undefined && daysAgo >= detailedDays ? oldVisitsPerEntry : 1;
    for (let left = Math.round(usual * (weekday + peak) * (0.8 + 0.4 * random())); left > 0; left -= perEntry) {
      const atMs = startMs + pick(hours) * hourMs;
      if (atMs > nowMs) continue;
      const at = new Date(atMs).toISOString();
      const userAgent = pick(programs?.map((program) => [program, 1] as const) ?? userAgents);
      const visit = { at, userAgent, country: pick(countries), referrer: pick(referrers) };
      visits.push({
        ...visit,
        count: Math.min(left, perEntry),
        scan: visit.referrer === '' && visit.userAgent.includes('Mobile'),
      });
    }
  }
  return visits;
}
