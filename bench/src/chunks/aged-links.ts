// SPDX-License-Identifier: Apache-2.0
import { seededRandom } from '@shortlink/common/seeded-random.ts';
import type { Link } from '../../../node/src/core/links/rows/link.ts';

const seed = 20_261_128;
const creators = 10_000;
const firstMs = Date.UTC(2026, 0, 1);
const yearMs = 365 * 86_400_000;
const digits = '0123456789abcdefghijklmnopqrstuvwxyz';
const codeLength = 8;

/**
 * Returns one link per URL, to model a year-old shard. The links have random codes, 10,000 creators and random creation
 * times. The result is deterministic. It is sorted by creation time, which is also the order of the revisions.
 */
export function linksOf(urls: readonly string[]): Link[] {
  const random = seededRandom(seed);
  const times = Float64Array.from(urls, () => firstMs + Math.floor(random() * yearMs)).sort();
  return urls.map((url, i) => {
    const createdAtMs = times[i] ?? firstMs;
    return {
      code: Array.from({ length: codeLength }, () => digits[Math.floor(random() * digits.length)]).join(''),
      url,
      creatorId: `creator-${Math.floor(random() * creators)}`,
      createdAtMs,
      updatedAtMs: createdAtMs,
      expiresAtMs: undefined,
      disabled: false,
      createRevision: i + 1,
      revision: i + 1,
    };
  });
}
