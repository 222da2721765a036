// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { joinCode } from '@shortlink/client/codes.ts';
import { shortUrl } from '../addresses/short-url.ts';
import { nodeSettings } from '../state/node-settings.ts';

export function isGoLinkDomain(name: string): boolean {
  return nodeSettings.goLinkDomains.includes(name);
}

/** Whether lower-case codes match in any case on the named domain. */
export function ignoresCase(domains: readonly Api.Domain[], name: string): boolean {
  return isGoLinkDomain(name) || domains.some((domain) => domain.name === name && domain.caseInsensitive === true);
}

/** Lets the browser offer each go-link domain as a search engine. The redirect server has the descriptions. */
export function advertiseOpenSearch(): void {
  for (const name of nodeSettings.goLinkDomains) {
    const href = shortUrl(joinCode('~opensearch.xml', name));
    const title = new URL(href).hostname.slice(0, 16);
    const attributes = { rel: 'search', type: 'application/opensearchdescription+xml', title, href };
    document.head.append(Object.assign(document.createElement('link'), attributes));
  }
}
