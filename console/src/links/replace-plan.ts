// SPDX-License-Identifier: Apache-2.0
// The preview of a replacement in destinations.
import type { Api } from '@shortlink/client';
import { examplesMax } from '@shortlink/client/link-examples.ts';
import { planReplacement, replacementOf, similarHosts, withoutWww } from '@shortlink/client/replace-destinations.ts';
import type { DestinationEdit } from '@shortlink/client/replace-destinations.ts';
import { formatNumber, plural } from '../text/format.ts';

interface Plan {
  readonly edits: readonly DestinationEdit[];
  readonly summary: string;
  /** The old host with `www` added or removed, if a link leads there. The list of links shows both alike. */
  readonly wwwVariant?: string | undefined;
}

export function planOf(links: readonly Api.Link[], from: string, to: string, includesVariant: boolean): Plan {
  if (from.trim() === '' || to.trim() === '') return { edits: [], summary: 'Enter both addresses to see a preview.' };
  try {
    const replacement = replacementOf(from, to);
    const similar = similarHosts(links, replacement);
    const wwwVariant = similar.find((host) => withoutWww(host) === withoutWww(replacement.from.host));
    const otherHost = includesVariant ? wwwVariant : undefined;
    const edits = planReplacement(links, { ...replacement, otherHost });
    const unchanged = similar.filter((host) => host !== otherHost).slice(0, examplesMax);
    const others = unchanged.length === 0 ? '' : ` Links to ${unchanged.join(', ')} are not changed.`;
    const count = `${formatNumber(edits.length)} of ${plural(links.length, 'link')}`;
    return {
      edits,
      wwwVariant,
      summary: `This changes ${count}, including rules, templates, fallbacks and card images.${others}`,
    };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return { edits: [], summary: `${error.message}.` };
  }
}
