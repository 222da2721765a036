// SPDX-License-Identifier: Apache-2.0
import { seededRandom } from '@shortlink/common/seeded-random.ts';

const sources = ['newsletter', 'search', 'social', 'partner', 'print'];
const names = ['ref', 'q', 'page', 'lang', 'session', 'item', 'sort', 'campaign'];
const maxParameters = 6;

/**
 * Generates URLs with query strings, which are rare in the npm packages. Some of the generated URLs contain non-ASCII
 * characters.
 */
export function* generatedUrls(count: number, seed: number): Generator<string> {
  const random = seededRandom(seed);
  const pick = (from: readonly string[]): string => from[Math.floor(random() * from.length)] ?? '';
  const token = (): string => Math.floor(random() * 36 ** 6).toString(36);
  for (let i = 0; i < count; i++) {
    const query = [`utm_source=${pick(sources)}`];
    const parameters = Math.floor(random() * maxParameters);
    for (let p = 0; p < parameters; p++) query.push(`${pick(names)}${p}=${token()}%20${token()}`);
    if (random() < 0.1) query.push(`q=${token()} café&b=ü`);
    yield `https://shop-${Math.floor(random() * 5000)}.example.com/${token()}/${i}?${query.join('&')}`;
  }
}
