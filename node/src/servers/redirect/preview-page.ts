// SPDX-License-Identifier: Apache-2.0
// The page at `/CODE+`, which shows where a link leads. It shows only destinations that anyone may visit now, and never
// the title or notes, which are written for colleagues.
import { splitCode } from '@shortlink/common/links/domains.ts';
import type { Match } from '../../services/links/visit/find-link.ts';
import { acceptsForm } from '../../services/links/visit/link-gate.ts';
import type { Resolution } from '../../services/links/visit/redirect.ts';
import { escapeMarkup } from './page-template.ts';
import type { Page } from './page-template.ts';
import { relativeUrlOf } from './target.ts';

/** Returns undefined unless the link is active and unrestricted. */
export function previewPage({ code, resolution }: Match, head: string): Page | undefined {
  const urls = publicDestinations(resolution);
  if (urls.length === 0) return undefined;
  return destinationsPage(urls, relativeUrlOf(encodeURI(splitCode(code).path), head));
}

export function destinationsPage(urls: readonly string[], shortUrl: string): Page {
  const href = escapeMarkup(shortUrl);
  return {
    icon: 'arrow',
    title: 'previewTitle',
    content: (text) =>
      `<p>${text(urls.length === 1 ? 'preview' : 'previewSeveral')}</p>${urls.map(destinationMarkup).join('')}` +
      `<a class="button primary" href="${href}" rel="nofollow noreferrer">${text('continue')}</a>`,
  };
}

function publicDestinations(link: Resolution): readonly string[] {
  if (link.kind === 'found' || link.kind === 'stale') return [link.url];
  if (link.kind !== 'conditional' || link.isEarly || acceptsForm(link)) return [];
  const { rules = [], urlTemplate = link.url } = link.options;
  return [...new Set([link.url, ...rules.map(({ url }) => url), urlTemplate])];
}

/** Emphasizes the host. It stays in Punycode, so that it cannot imitate another name. */
function destinationMarkup(url: string): string {
  const [, start = '', host = '', rest = url] = /^([^:]+:\/\/(?:[^/?#]*@)?)([^/?#]*)(.*)$/.exec(url) ?? [];
  return `<p class="url" translate="no">${escapeMarkup(start)}<strong>${escapeMarkup(host)}</strong>${escapeMarkup(rest)}</p>`;
}
