// SPDX-License-Identifier: Apache-2.0
// Finds the start of a link's A/B test in its history. Changing a variant or a share starts a new test.
import type { Api } from '@shortlink/client';
import { minuteMs } from '@shortlink/common/durations.ts';
import { variantsOf } from '../link/variants.ts';

type Tested = Pick<Api.Link, 'url' | 'rules'>;
type Version = Pick<Api.LinkVersion, 'at'> & { readonly link: Tested };

export interface TestStart {
  readonly atMs: number;
  /** `earliestKnown` means that the history does not reach the start. */
  readonly kind: 'exact' | 'nextQuarter' | 'earliestKnown';
}

const quarterMs = 15 * minuteMs;

/** `versions` are newest first. Without them, the test has run at least since the link's last change. */
export function testStartOf(
  link: Tested & Pick<Api.Link, 'createdAt' | 'updatedAt'>,
  versions: readonly Version[],
): TestStart {
  const variants = variantsOf(link);
  const changed = versions.findIndex((one) => JSON.stringify(variantsOf(one.link)) !== JSON.stringify(variants));
  const { at = link.updatedAt } = versions[(changed === -1 ? versions.length : changed) - 1] ?? {};
  const atMs = Date.parse(at);
  if (changed === -1) return { atMs, kind: at === link.createdAt ? 'exact' : 'earliestKnown' };
  // Clicks are stored by quarter hour, within which the API cannot separate two versions that both have rules.
  const quarterStartMs = atMs - (atMs % quarterMs);
  const urls = new Set(variants.map(({ url }) => url));
  const isAmbiguous = versions.some(({ link: earlier }, i) => {
    const endsInQuarter = i >= changed && Date.parse(versions[i - 1]?.at ?? at) > quarterStartMs;
    return endsInQuarter && earlier.rules !== undefined && [earlier, ...earlier.rules].some(({ url }) => urls.has(url));
  });
  return isAmbiguous ? { atMs: quarterStartMs + quarterMs, kind: 'nextQuarter' } : { atMs, kind: 'exact' };
}
