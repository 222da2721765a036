// SPDX-License-Identifier: Apache-2.0
// Truncates the descriptive attributes of an imported link to their limits. Other products have different limits, and an
// oversized description must not prevent a published link from being imported.
import {
  attributeLister,
  attributeProblem,
  maxLabels,
  normalizeLabels,
  publicAttributeNames,
  publicAttributes,
} from '@shortlink/common/links/link-attributes.ts';
import type { LinkAttributeChanges, PublicAttributeName } from '@shortlink/common/links/link-attributes.ts';

type Descriptions = Pick<LinkAttributeChanges, PublicAttributeName>;

const isList = (name: PublicAttributeName): number => Number(publicAttributes[name].kind === 'labels');
/** The order of the warnings. */
const textsFirstIn = attributeLister(publicAttributeNames.toSorted((a, b) => isList(a) - isList(b)));

const controlCharacters = /[^\P{Cc}\t\r\n]/gu;

/** Adds a warning for each value that loses content. */
export function fitDescriptions(row: Descriptions, warnings: string[]): Descriptions {
  const fitted: Record<string, Descriptions[PublicAttributeName]> = {};
  for (const name of textsFirstIn(row)) {
    const value = row[name];
    fitted[name] =
      value && (typeof value === 'string' ? fitText(name, value, warnings) : fitLabels(name, value, warnings));
  }
  return fitted;
}

function fitText(name: PublicAttributeName, text: string, warnings: string[]): string | undefined {
  // A part of an ID or a URL could name something else, so the row fails instead.
  if (name === 'externalId' || name === 'cardImageUrl') return text;
  const fitted = truncated(text.toWellFormed(), publicAttributes[name].maxBytes);
  if (fitted.length < text.length) warnings.push(`the ${name} ${name.endsWith('s') ? 'were' : 'was'} shortened`);
  return fitted.replace(controlCharacters, ' ');
}

function fitLabels(name: PublicAttributeName, given: readonly string[], warnings: string[]): readonly string[] {
  const all = normalizeLabels(given);
  const labels = all.filter((label) => attributeProblem(name, [label]) === undefined).slice(0, maxLabels);
  const ignored = all.length - labels.length;
  // The flag takes one label, so its name is the singular.
  const { flag, maxBytes } = publicAttributes[name];
  if (ignored > 0)
    warnings.push(
      `${ignored === 1 ? `a ${flag} was` : `${ignored} ${name} were`} ignored; a link can have at most ${maxLabels} ${name} of up to ${maxBytes} bytes each`,
    );
  return labels;
}

export function truncated(text: string, maxBytes: number): string {
  if (text.length * 3 <= maxBytes) return text;
  return text.slice(0, new TextEncoder().encodeInto(text, new Uint8Array(maxBytes)).read);
}
