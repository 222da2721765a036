// SPDX-License-Identifier: Apache-2.0
// Selects the rows that a scan of all links returns. The cold thread applies the same test as the read itself, so that
// most rows never leave that thread (docs/spec/chunk-lifecycle.md).
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import { defaultDomain, splitCode } from '@shortlink/common/links/domains.ts';
import { hostNameOf, hostnameOf } from '@shortlink/common/links/host-names.ts';
import { canonicalPattern, matchesPattern } from '@shortlink/common/links/host-patterns.ts';
import { isAliasUrl } from '@shortlink/common/links/link-aliases.ts';
import { destinationsOf } from '@shortlink/common/links/link-destinations.ts';
import type { LinkSieve } from '../../statemachine/reads/base/cold-overlay.ts';
import type { StateRow } from '../../statemachine/state/state-reader.ts';
import { decodeLinkRow } from '../rows/link-row.ts';
import type { Link } from '../rows/link.ts';

/** Every tombstone passes unless its code rules it out, because the link's last state is in its history. */
export function rowTest({ kind, values }: LinkSieve): (row: StateRow) => boolean {
  if (kind === 'domain') return ({ key }) => values.includes(splitCode(fromUtf8(key)).domain ?? defaultDomain);
  const passes = linkTest(kind, values);
  return ({ value }) => {
    const row = decodeLinkRow('', value);
    return row.kind === 'dead' || passes(row.link);
  };
}

function linkTest(kind: Exclude<LinkSieve['kind'], 'domain'>, values: readonly string[]): (link: Link) => boolean {
  if (kind === 'tag') return ({ tags }) => tags?.some((tag) => values.includes(tag)) === true;
  if (kind === 'recorded') return ({ url, externalId }) => isAliasUrl(url) || externalId !== undefined;
  const patterns = new Set(values.map(canonicalPattern));
  return (link) => destinationsOf(link).some(({ url }) => matchesPattern(patterns, hostNameOf(hostnameOf(url))));
}
