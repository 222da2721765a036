// SPDX-License-Identifier: Apache-2.0
// A link's social card: the Open Graph and Twitter tags from which chat and social apps build their preview. The tags
// contain only the card's own fields. There is no `og:url`, so apps keep the short URL that they requested.
import type { LinkCard } from '@shortlink/common/links/link-attributes.ts';
import { escapeMarkup } from './page-template.ts';
import type { Page } from './page-template.ts';

export function cardTags({ cardTitle, cardDescription, cardImageUrl }: LinkCard): string {
  const fields = Object.entries({ title: cardTitle, description: cardDescription, image: cardImageUrl });
  const tags = fields.map(([name, value]) => {
    if (value === undefined) return '';
    const content = `content="${escapeMarkup(value)}"`;
    return `<meta property="og:${name}" ${content}><meta name="twitter:${name}" ${content}>`;
  });
  const layout = cardImageUrl === undefined ? 'summary' : 'summary_large_image';
  return `<meta property="og:type" content="website"><meta name="twitter:card" content="${layout}">${tags.join('')}`;
}

/**
 * The page that a fetcher gets instead of the redirect to `url`. Its button lets a person arrive who was mistaken for a
 * fetcher. The page does not refresh to `url`, because some fetchers would follow and show the destination's card.
 */
export function cardPage(card: LinkCard, url: string): Page {
  // Most apps show no card without a title.
  const cardTitle = card.cardTitle ?? (URL.parse(url)?.hostname || undefined);
  return {
    icon: 'arrow',
    title: 'confirmTitle',
    metadata: cardTags({ ...card, cardTitle }),
    content: (text) => `<a class="button primary" href="${escapeMarkup(url)}" rel="nofollow">${text('continue')}</a>`,
  };
}
