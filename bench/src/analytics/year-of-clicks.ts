// SPDX-License-Identifier: Apache-2.0
// Generates a company's year of clicks. Links, countries, browsers and referrers each have a Zipf distribution.
import { defined } from '@shortlink/common/assert.ts';
import { seededRandom } from '@shortlink/common/seeded-random.ts';

export interface Year {
  readonly links: number;
  readonly visits: number;
  /** The UTC midnight before which all visits happened. */
  readonly endMs: number;
}

interface Visit {
  readonly at: string;
  readonly link: number;
  readonly country: string;
  /** An index into `browsers`. */
  readonly browser: number;
  readonly referrer: string;
}

export const dayMs = 86_400_000;
const countries = ['US', 'DE', 'GB', 'FR', 'IN', 'BR', 'JP', 'CA', 'ES', 'IT', 'NL', 'PL'];
const referrers = 40;

export const browsers = [
  {
    system: 'iOS',
    userAgent:
      'Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/17.5 Mobile/15E148 Safari/604.1',
  },
  {
    system: 'Windows',
    userAgent:
      'Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36',
  },
  {
    system: 'Android',
    userAgent:
      'Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Mobile Safari/537.36',
  },
  { system: 'Linux', userAgent: 'Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0' },
] as const;

export function linkOf(id: number): Readonly<Record<'code' | 'team' | 'tag' | 'campaign', string>> {
  return { code: `link${id}`, team: `team${id % 5}`, tag: `t${id % 10}`, campaign: `c${id % 50}` };
}

/** Returns a function that returns each visit by its number. They are in time order, and the same in every run. */
export function visitsOf({ links, visits, endMs }: Year): (number: number) => Visit {
  const random = seededRandom(1);
  const zipf = (count: number): ((number: number) => number) => {
    const column = Uint32Array.from({ length: visits }, () => Math.floor((count + 1) ** random()) - 1);
    return (number) => defined(column[number], 'a visit');
  };
  const link = zipf(links);
  const country = zipf(countries.length);
  const browser = zipf(browsers.length);
  const referrer = zipf(referrers);
  return (number) => ({
    at: new Date(endMs - Math.ceil(365 * dayMs * (1 - number / visits))).toISOString(),
    link: link(number),
    country: defined(countries[country(number)], 'a country'),
    browser: browser(number),
    referrer: `r${referrer(number)}.example`,
  });
}
