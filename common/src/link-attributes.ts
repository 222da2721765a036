// SPDX-License-Identifier: Apache-2.0
// The optional fields of a link. Storage, validation, history, the APIs and the CLI flags all derive from this table.
import { fitsUtf8, utf8 } from './bytes.ts';
import { recordLevel } from './levels.ts';

export interface AttributeSpec {
  /** Identifies the field in stored rows. Never change or reuse a tag. */
  readonly tag: number;
  /** The feature level that introduced the tag. Nodes reject unknown tags. */
  readonly level: number;
  /** `line`: one line of text. `text`: any number of lines. `labels`: a list of short, case-insensitive names. */
  readonly kind: 'line' | 'text' | 'labels';
  /** Of the text, or of each label, in UTF-8. */
  readonly maxBytes: number;
  /** The name of the CLI flag. */
  readonly flag: string;
  readonly description: string;
}

/** The attributes that clients read and write. */
export const publicAttributes = {
  title: {
    tag: 1,
    level: recordLevel,
    kind: 'line',
    maxBytes: 512,
    flag: 'title',
    description: 'A display name for the link.',
  },
  tags: {
    tag: 2,
    level: recordLevel,
    kind: 'labels',
    maxBytes: 64,
    flag: 'tag',
    description: 'Labels for filtering, stored in lower case.',
  },
  notes: { tag: 3, level: recordLevel, kind: 'text', maxBytes: 4096, flag: 'notes', description: 'Free-form notes.' },
} as const satisfies Record<string, AttributeSpec>;

/** In tag order. */
export const linkAttributes = {
  ...publicAttributes,
  /** See `link-origin.ts`. */
  origin: { tag: 4, level: recordLevel, kind: 'line', maxBytes: 40 },
} as const satisfies Record<string, Omit<AttributeSpec, 'flag' | 'description'>>;

export const maxLabels = 20;

export type LinkAttributeName = keyof typeof linkAttributes;
export const linkAttributeNames = Object.keys(linkAttributes) as readonly LinkAttributeName[];

export type PublicAttributeName = keyof typeof publicAttributes;
export const publicAttributeNames = Object.keys(publicAttributes) as readonly PublicAttributeName[];

export type AttributeValue = string | readonly string[];

/** A stored link has no empty attributes. In a change, an empty value clears the attribute. */
export type LinkAttributes = {
  readonly [Name in LinkAttributeName]?:
    | ((typeof linkAttributes)[Name]['kind'] extends 'labels' ? readonly string[] : string)
    | undefined;
};

/** Attributes as clients send them: null is the same as an empty value. */
export type LinkAttributeChanges = { readonly [Name in LinkAttributeName]?: LinkAttributes[Name] | null };

/** Returns the attributes that are set and not empty; undefined if there are none. */
export function attributesOf(link: LinkAttributes): LinkAttributes | undefined {
  return pick(link, linkAttributeNames);
}

export function publicAttributesOf(link: LinkAttributes): Pick<LinkAttributes, PublicAttributeName> | undefined {
  return pick(link, publicAttributeNames);
}

function pick(link: LinkAttributes, names: readonly LinkAttributeName[]): LinkAttributes | undefined {
  let attributes: LinkAttributes | undefined;
  for (const name of names) {
    const value = link[name];
    if (value !== undefined && value.length > 0) attributes = Object.assign(attributes ?? {}, { [name]: value });
  }
  return attributes;
}

/** Returns an upper bound for the size of the attributes in a row or a protobuf message. */
export function attributeBytes(link: LinkAttributes): number {
  const framingBytes = 8;
  let bytes = 0;
  for (const name of linkAttributeNames) {
    const value = link[name];
    if (value !== undefined) for (const text of [value].flat()) bytes += utf8(text).length + framingBytes;
  }
  return bytes;
}

/** Returns a tag as it is stored. */
export function normalizeTag(tag: string): string {
  return tag.trim().toLowerCase().normalize('NFC');
}

/** Returns a value as it is stored. */
export function normalizeAttribute(name: LinkAttributeName, value: AttributeValue | null): AttributeValue {
  const { kind } = linkAttributes[name];
  if (value === null) return kind === 'labels' ? [] : '';
  if (typeof value !== 'string') return [...new Set(value.map(normalizeTag))].filter((label) => label !== '');
  return kind === 'line' ? value.trim() : value.replaceAll(/\r\n?/g, '\n');
}

const forbidden = {
  line: { pattern: /[^\P{Cc}\t]/u, what: 'line breaks or control characters' },
  text: { pattern: /[^\P{Cc}\t\n]/u, what: 'control characters' },
  labels: { pattern: /[\p{Cc},]/u, what: 'commas or control characters' },
};

/** Returns why a normalized value is invalid, or undefined. */
export function attributeProblem(name: LinkAttributeName, value: AttributeValue): string | undefined {
  const { kind, maxBytes } = linkAttributes[name];
  const texts = [value].flat();
  if (texts.length > maxLabels) return `a link can have at most ${maxLabels} ${name}, got ${texts.length}`;
  for (const text of texts) {
    if (!fitsUtf8(text, maxBytes))
      return `${name} must be at most ${maxBytes} bytes${kind === 'labels' ? ' each' : ''}`;
    if (!text.isWellFormed()) return `${name} must be valid Unicode`;
    if (forbidden[kind].pattern.test(text)) return `${name} must not contain ${forbidden[kind].what}`;
  }
  return undefined;
}
