// SPDX-License-Identifier: Apache-2.0
// Lets a search for a short URL find the corresponding link. The index contains the link's code, but not the host of
// the short URL.
import { codeOfShortUrl } from '@shortlink/common/links/short-urls.ts';
import type { Domain } from '../../../core/cluster/cluster-map.ts';

/** Where the default domain is served. */
export interface ShortUrlBases {
  /** The `links.publicUrl` option, which may have a path. */
  readonly publicUrl: string;
  /** Normalized hosts, with or without a port. */
  readonly ownHosts: ReadonlySet<string>;
}

/** Replaces each short URL in the text with its code. The scheme is optional. */
export function withCodes(text: string, bases: ShortUrlBases, domains: readonly Domain[]): string {
  return text.replaceAll(/\S+/g, (word) => codeOfShortUrl(word, { ...bases, domains }) ?? word);
}
