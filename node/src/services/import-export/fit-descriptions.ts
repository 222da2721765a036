// SPDX-License-Identifier: Apache-2.0
// Truncates the title, notes and tags of an imported link to their limits. Other products have different limits, and an
// oversized description must not prevent a published link from being imported.
import { attributeProblem, linkAttributes, maxLabels, normalizeTag } from '@shortlink/common/link-attributes.ts';
import type { LinkAttributeChanges, PublicAttributeName } from '@shortlink/common/link-attributes.ts';

type Descriptions = Pick<LinkAttributeChanges, PublicAttributeName>;

/** Adds a warning for each value that loses content. */
export function fitDescriptions({ title, notes, tags }: Descriptions, warnings: string[]): Descriptions {
  const fit = (text: string, name: 'title' | 'notes', warning: string): string => {
    const fitted = truncated(text.toWellFormed(), linkAttributes[name].maxBytes);
    if (fitted.length < text.length) warnings.push(warning);
    return fitted.replaceAll(/[^\P{Cc}\t\r\n]/gu, ' ');
  };
  return {
    title: title && fit(title, 'title', 'the title was shortened'),
    notes: notes && fit(notes, 'notes', 'the notes were shortened'),
    tags: tags && fitTags(tags, warnings),
  };
}

function fitTags(given: readonly string[], warnings: string[]): readonly string[] {
  const all = [...new Set(given.map(normalizeTag))].filter((tag) => tag !== '');
  const tags = all.filter((tag) => attributeProblem('tags', [tag]) === undefined).slice(0, maxLabels);
  const ignored = all.length - tags.length;
  if (ignored > 0)
    warnings.push(
      `${ignored === 1 ? 'a tag was' : `${ignored} tags were`} ignored; a link can have at most ${maxLabels} tags of up to ${linkAttributes.tags.maxBytes} bytes each`,
    );
  return tags;
}

export function truncated(text: string, maxBytes: number): string {
  if (text.length * 3 <= maxBytes) return text;
  return text.slice(0, new TextEncoder().encodeInto(text, new Uint8Array(maxBytes)).read);
}
