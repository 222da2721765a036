// SPDX-License-Identifier: Apache-2.0
// The fields of a link. Storage, validation, history, API fields, CLI flags, imports and exports are derived from these
// tables. Each row's `roles` state its part in the mechanisms that handle all fields; read `field-roles.ts` next.
import { assert, defined } from '../assert.ts';
import { fitsUtf8, utf8Length } from '../bytes.ts';
import type {
  AttributeSpec,
  BooleanOptionSpec,
  FieldRoles,
  PublicAttributeSpec,
  StoredSpec,
  TextOptionSpec,
} from './attribute-specs.ts';
import { originMaxBytes } from './link-origin.ts';
import { normalizeRule, rulesBytes, rulesProblem } from './redirect-rules.ts';
import type { RedirectRule } from './redirect-rules.ts';

export type { AttributeSpec };

/** The roles of a field that only records what has happened to a link. */
const bookkeeping = {
  compared: 'never',
  rowIdentity: 'none',
  address: 'none',
  isErased: false,
  restore: 'rolledBack',
} as const;

/** The fields that every link has. They are stored outside the block of attributes. */
export const baseFields = {
  url: {
    roles: {
      compared: 'always',
      rowIdentity: 'content',
      address: 'destination',
      isErased: true,
      restore: 'rolledBack',
    },
  },
  /** Each request selects the owner, the domain and the code before it compares links. */
  creatorId: {
    roles: { compared: 'never', rowIdentity: 'content', address: 'none', isErased: true, restore: 'rolledBack' },
  },
  code: { roles: bookkeeping },
  expiresAtMs: {
    apiName: 'expiresAt',
    roles: { compared: 'always', rowIdentity: 'content', address: 'none', isErased: false, restore: 'rolledBack' },
  },
  disabled: {
    roles: { compared: 'always', rowIdentity: 'content', address: 'none', isErased: false, restore: 'rolledBack' },
  },
  createdAtMs: { roles: bookkeeping },
  updatedAtMs: { roles: bookkeeping },
  createRevision: { roles: bookkeeping },
  revision: { roles: bookkeeping },
} as const satisfies Record<string, { readonly apiName?: string; readonly roles: FieldRoles }>;

/**
 * The descriptive attributes. The APIs expose them in the same form in which they are stored. Adding an entry here adds
 * the attribute to both APIs, the CLI, the console, search, imports and exports. It also needs a field in `links.proto`.
 */
export const publicAttributes = {
  title: {
    tag: 1,
    kind: 'line',
    maxBytes: 512,
    flag: 'title',
    label: 'Title',
    description: 'A display name for the link.',
    roles: { compared: 'never', rowIdentity: 'content', address: 'none', isErased: true, restore: 'rolledBack' },
  },
  tags: {
    tag: 2,
    kind: 'labels',
    maxBytes: 64,
    flag: 'tag',
    label: 'Tags',
    description: 'Labels for filtering, stored in lower case.',
    roles: { compared: 'ifStated', rowIdentity: 'content', address: 'none', isErased: true, restore: 'rolledBack' },
  },
  notes: {
    tag: 3,
    kind: 'text',
    maxBytes: 4096,
    flag: 'notes',
    label: 'Notes',
    description: 'Free-form notes.',
    roles: { compared: 'never', rowIdentity: 'content', address: 'none', isErased: true, restore: 'rolledBack' },
  },
  externalId: {
    tag: 22,
    kind: 'line',
    maxBytes: 255,
    flag: 'external-id',
    label: 'External ID',
    description:
      'Your own case-sensitive ID, unique for each owner. A repeated create returns the link that has it, or a conflict if that link differs or has ended.',
    roles: { compared: 'ifStated', rowIdentity: 'content', address: 'none', isErased: true, restore: 'rolledBack' },
  },
  cardTitle: {
    tag: 23,
    kind: 'line',
    maxBytes: 512,
    flag: 'card-title',
    label: 'Card title',
    description: 'The title that chat and social apps show for the link.',
    roles: { compared: 'always', rowIdentity: 'variant', address: 'none', isErased: true, restore: 'rolledBack' },
  },
  cardDescription: {
    tag: 24,
    kind: 'line',
    maxBytes: 1024,
    flag: 'card-description',
    label: 'Card description',
    description: 'The description that chat and social apps show for the link.',
    roles: { compared: 'always', rowIdentity: 'variant', address: 'none', isErased: true, restore: 'rolledBack' },
  },
  cardImageUrl: {
    tag: 25,
    kind: 'line',
    maxBytes: 2048,
    flag: 'card-image-url',
    label: 'Card image URL',
    description: 'The HTTP or HTTPS URL of the image that chat and social apps show for the link.',
    roles: { compared: 'always', rowIdentity: 'variant', address: 'resource', isErased: true, restore: 'rolledBack' },
  },
} as const satisfies Record<string, PublicAttributeSpec>;

/**
 * The boolean options of a link. Adding an entry here adds the option to both APIs, the CLI, the console, imports and
 * exports. A new option also needs a field in `links.proto` and an implementation in `link-gate.ts`.
 */
export const booleanOptions = {
  forwardQuery: {
    tag: 9,
    kind: 'flag',
    flag: 'forward-query',
    label: 'Forward query',
    isRestriction: false,
    description: "Appends the visitor's query parameters to the destination.",
    roles: { compared: 'always', rowIdentity: 'content', address: 'none', isErased: false, restore: 'rolledBack' },
  },
  forwardPath: {
    tag: 12,
    kind: 'flag',
    flag: 'forward-path',
    label: 'Forward path',
    isRestriction: false,
    description: 'Appends the path that follows the code to the destination.',
    roles: { compared: 'always', rowIdentity: 'variant', address: 'none', isErased: false, restore: 'rolledBack' },
  },
  confirmVisit: {
    tag: 14,
    kind: 'flag',
    flag: 'confirm-visit',
    label: 'Confirm visits',
    isRestriction: true,
    description:
      'Visitors must press a button first, so that mail scanners cannot use up a limited link. By default, it is on while the link has a visit limit.',
    roles: { compared: 'always', rowIdentity: 'variant', address: 'none', isErased: false, restore: 'newer' },
  },
  reportClicks: {
    tag: 21,
    kind: 'flag',
    flag: 'report-clicks',
    label: 'Report clicks',
    isRestriction: false,
    description: 'Clicks cause link.clicked events, which webhooks can receive.',
    roles: { compared: 'always', rowIdentity: 'variant', address: 'none', isErased: false, restore: 'rolledBack' },
  },
} as const satisfies Record<string, BooleanOptionSpec>;

/**
 * The options whose value is one line of text. Adding an entry here adds the option to both APIs and the CLI. A new
 * option also needs a field in `links.proto` and an implementation in `link-gate.ts`. If visitors are sent to its
 * value, `check-attributes.ts` and `link-destinations.ts` must treat it as a destination.
 */
export const textOptions = {
  expiredUrl: {
    tag: 6,
    kind: 'line',
    maxBytes: 8192,
    format: 'uri',
    flag: 'expired-url',
    description: 'Where visitors go instead of 410 after the expiry or the last allowed visit.',
    roles: {
      compared: 'always',
      rowIdentity: 'content',
      address: 'destination',
      isErased: true,
      restore: 'rolledBack',
    },
  },
  urlTemplate: {
    tag: 13,
    kind: 'line',
    maxBytes: 8192,
    format: undefined,
    flag: 'url-template',
    description: 'The destination if a path follows the code. {path} is that path, and {1} to {9} are its segments.',
    roles: {
      compared: 'always',
      rowIdentity: 'variant',
      address: 'destination',
      isErased: true,
      restore: 'rolledBack',
    },
  },
} as const satisfies Record<string, TextOptionSpec>;

export const redirectStatuses = [301, 302, 303, 307, 308] as const;
export type RedirectStatus = (typeof redirectStatuses)[number];
export const redirectStatusRule = `redirectStatus must be one of ${redirectStatuses.join(', ')}`;

/**
 * The attributes that change what a visit does. An attribute has an `apiName` if the APIs do not use its stored
 * name.
 */
export const optionAttributes = {
  validFromMs: {
    tag: 5,
    kind: 'number',
    /** 9999-12-31T23:59:59.999Z, the latest time that RFC 3339 can express. */
    max: 253_402_300_799_999,
    apiName: 'validFrom',
    description: 'Visitors get 404 until this time.',
    roles: { compared: 'always', rowIdentity: 'content', address: 'none', isErased: false, restore: 'higher' },
  },
  /** The hash may be revealed only in an administrator's export. */
  passwordHash: {
    tag: 7,
    kind: 'line',
    maxBytes: 160,
    apiName: 'password',
    roles: { compared: 'always', rowIdentity: 'content', address: 'none', isErased: true, restore: 'newer' },
  },
  maxVisits: {
    tag: 8,
    kind: 'number',
    max: 1_000_000_000,
    description: 'The exact number of visits that are redirected; 1 makes a one-time link.',
    roles: { compared: 'always', rowIdentity: 'content', address: 'none', isErased: false, restore: 'lower' },
  },
  rules: {
    tag: 10,
    kind: 'rules',
    roles: {
      compared: 'always',
      rowIdentity: 'content',
      address: 'destination',
      isErased: true,
      restore: 'rolledBack',
    },
  },
  /** The visits that counted towards `maxVisits` before the link was imported. */
  importedVisits: {
    tag: 11,
    kind: 'number',
    max: 1_000_000_000,
    apiName: 'usedVisits',
    roles: { ...bookkeeping, restore: 'higher' },
  },
  redirectStatus: {
    tag: 17,
    kind: 'number',
    max: 308,
    description:
      'The HTTP status of the redirect: 301, 302, 303, 307 or 308. Of the other options, it allows only forwardQuery.',
    roles: { compared: 'always', rowIdentity: 'variant', address: 'none', isErased: false, restore: 'derived' },
  },
  ...textOptions,
  ...booleanOptions,
} as const satisfies Record<string, StoredSpec>;

export const linkAttributes = {
  ...publicAttributes,
  /** See `link-origin.ts`. */
  origin: { tag: 4, kind: 'line', maxBytes: originMaxBytes, roles: bookkeeping },
  /** See `import-mark.ts`. */
  importMark: { tag: 19, kind: 'number', max: 3, roles: bookkeeping },
  /** The revision at which the link's clicks were last reset. See `reset-clicks.ts`. */
  resetRevision: {
    tag: 20,
    kind: 'number',
    max: 9_007_199_254_740_991,
    apiName: 'clicksReset',
    roles: bookkeeping,
  },
  ...optionAttributes,
  /** See `confirmation.ts`. */
  confirmChoice: { tag: 26, kind: 'number', max: 2, roles: { ...bookkeeping, restore: 'derived' } },
  /** See `blocked-link.ts`. */
  block: {
    tag: 15,
    kind: 'number',
    max: 2,
    apiName: 'blocked',
    roles: { compared: 'byPresence', rowIdentity: 'none', address: 'none', isErased: false, restore: 'block' },
  },
  blockCause: {
    tag: 18,
    kind: 'line',
    maxBytes: 320,
    apiName: 'blocked',
    roles: { compared: 'never', rowIdentity: 'none', address: 'none', isErased: true, restore: 'block' },
  },
} as const satisfies Record<string, StoredSpec>;

/** Stores `rules` instead of their own tag if any rule has a percentage. */
export const percentRulesTag = 16;

export const maxLabels = 20;

export type LinkAttributeName = keyof typeof linkAttributes;
/** The attribute names, sorted by tag. Attributes are stored in this order. */
export const linkAttributeNames = (Object.keys(linkAttributes) as readonly LinkAttributeName[]).toSorted(
  (a, b) => linkAttributes[a].tag - linkAttributes[b].tag,
);

export type PublicAttributeName = keyof typeof publicAttributes;
export const publicAttributeNames = Object.keys(publicAttributes) as readonly PublicAttributeName[];

export type OptionName = keyof typeof optionAttributes;
export const optionNames = Object.keys(optionAttributes) as readonly OptionName[];

/** The options that can change the response to a visit. */
const responseOptionNames = optionNames.filter((name) => name !== 'reportClicks');

export type BooleanOptionName = keyof typeof booleanOptions;
export const booleanOptionNames = Object.keys(booleanOptions) as readonly BooleanOptionName[];

export type TextOptionName = keyof typeof textOptions;
const textOptionNames = Object.keys(textOptions) as readonly TextOptionName[];

/** The options that a request can set or remove, by their API names. */
export const settableOptionNames = [
  'validFrom',
  ...textOptionNames,
  'password',
  'maxVisits',
  ...booleanOptionNames,
  'rules',
  'redirectStatus',
] as const;

/** Returns an object with one property for each descriptive attribute. */
export function mapPublicAttributes<T>(valueOf: (name: PublicAttributeName) => T): Record<PublicAttributeName, T> {
  const values = {} as Record<PublicAttributeName, T>;
  for (const name of publicAttributeNames) values[name] = valueOf(name);
  return values;
}

/** Returns an object with one property for each boolean option. */
export function mapBooleanOptions<T>(valueOf: (name: BooleanOptionName) => T): Record<BooleanOptionName, T> {
  return Object.fromEntries(booleanOptionNames.map((name) => [name, valueOf(name)])) as Record<BooleanOptionName, T>;
}

/** Returns an object with one property for each text option. */
export function mapTextOptions<T>(valueOf: (name: TextOptionName) => T): Record<TextOptionName, T> {
  return Object.fromEntries(textOptionNames.map((name) => [name, valueOf(name)])) as Record<TextOptionName, T>;
}

export interface AttributeValues {
  readonly line: string;
  readonly text: string;
  readonly labels: readonly string[];
  readonly number: number;
  readonly flag: boolean;
  readonly rules: readonly RedirectRule[];
}
export type AttributeValue = AttributeValues[keyof AttributeValues];

const emptyValues: AttributeValues = { line: '', text: '', labels: [], number: 0, flag: false, rules: [] };

export function isEmptyValue(value: AttributeValue): boolean {
  return typeof value === 'object' ? value.length === 0 : value === '' || value === 0 || value === false;
}

/** A stored link has no empty attributes. In an update, an empty value clears the attribute. */
export type LinkAttributes = {
  readonly [Name in LinkAttributeName]?: AttributeValues[(typeof linkAttributes)[Name]['kind']] | undefined;
};

export type LinkOptions = Pick<LinkAttributes, OptionName>;

/** Attributes as clients send them: null is the same as an empty value. */
export type LinkAttributeChanges = { readonly [Name in LinkAttributeName]?: LinkAttributes[Name] | null };

/** Returns an attribute's name in the APIs. */
export function apiNameOf(name: LinkAttributeName): string {
  const spec: StoredSpec = linkAttributes[name];
  return spec.apiName ?? name;
}

/** Lists the attributes that are not undefined in a link. */
export type AttributeLister<Name> = (link: LinkAttributeChanges) => readonly Name[];

/**
 * Returns a function that lists those of `names` that a link defines, in the order of `names`. A link has few of all
 * attributes, so enumerating its fields is several times faster than looking up every name.
 */
export function attributeLister<Name extends LinkAttributeName>(names: readonly Name[]): AttributeLister<Name> {
  assert(names.length <= 32, 'each attribute needs one bit of an integer');
  const bits = new Map<string, number>(names.map((name, i) => [name, 1 << (31 - i)]));
  return (link) => {
    let found = 0;
    for (const name in link) if (link[name as Name] !== undefined) found |= bits.get(name) ?? 0;
    const listed: Name[] = [];
    while (found !== 0) {
      const i = Math.clz32(found);
      listed.push(defined(names[i], 'attribute'));
      found ^= 1 << (31 - i);
    }
    return listed;
  };
}

export const attributeNamesIn = attributeLister(linkAttributeNames);
export const publicAttributeNamesIn = attributeLister(publicAttributeNames);
export const optionNamesIn = attributeLister(optionNames);
const responseOptionNamesIn = attributeLister(responseOptionNames);

/**
 * Returns the API name of an option that the link combines with a redirect status. Options need 302 and 303: browsers
 * would cache a 301 and skip them, and a 307 after a form would send the password to the destination.
 */
export function statusConflictOf(link: LinkOptions, allowsQuery = true): string | undefined {
  const name = link.redirectStatus ? uncachedOptionOf(link, allowsQuery) : undefined;
  return name && apiNameOf(name);
}

/** Returns an option that prevents caching. Forwarding the query does not, because the query is part of a cache's key. */
export function uncachedOptionOf(link: LinkOptions, allowsQuery = true): keyof LinkOptions | undefined {
  return responseOptionNames.find((name) => {
    const isHarmless =
      name === 'redirectStatus' || name === 'importedVisits' || (allowsQuery && name === 'forwardQuery');
    return !isHarmless && !isEmptyValue(link[name] ?? '');
  });
}

/** Returns whether a redirect status is combined with `forwardQuery`. */
export function hasQueryStatus({ redirectStatus, forwardQuery }: LinkOptions = {}): boolean {
  return Boolean(redirectStatus) && forwardQuery === true;
}

export function isRedirectStatus(value: unknown): value is RedirectStatus {
  return redirectStatuses.includes(value as RedirectStatus);
}

/** Returns the attributes that are set and not empty; undefined if there are none. */
export function attributesOf(link: LinkAttributes): LinkAttributes | undefined {
  return pick(link, attributeNamesIn(link));
}

export function publicAttributesOf(
  link: Pick<LinkAttributes, PublicAttributeName>,
): Pick<LinkAttributes, PublicAttributeName> | undefined {
  return pick(link, publicAttributeNamesIn(link));
}

export function optionsOf(link: LinkOptions): LinkOptions | undefined {
  return pick(link, optionNamesIn(link));
}

export function responseOptionsOf(link: LinkOptions): LinkOptions | undefined {
  return pick(link, responseOptionNamesIn(link));
}

export type LinkCard = Pick<LinkAttributes, 'cardTitle' | 'cardDescription' | 'cardImageUrl'>;

/** Returns what chat and social apps show for the link, or undefined if it has no card. */
export function cardOf(link: LinkCard): LinkCard | undefined {
  return pick(link, ['cardTitle', 'cardDescription', 'cardImageUrl']);
}

function pick(link: LinkAttributes, names: readonly LinkAttributeName[]): LinkAttributes | undefined {
  let attributes: Record<string, AttributeValue> | undefined;
  for (const name of names) {
    const value = link[name];
    if (value === undefined || isEmptyValue(value)) continue;
    attributes ??= {};
    attributes[name] = value;
  }
  return attributes;
}

/** Returns an upper bound for the size of the attributes in a row or a protobuf message. */
export function attributeBytes(link: LinkAttributes): number {
  const framingBytes = 8;
  let bytes = link.rules === undefined ? 0 : rulesBytes(link.rules);
  for (const name of attributeNamesIn(link)) {
    const value = name === 'rules' ? undefined : link[name];
    if (value === undefined) continue;
    if (typeof value !== 'object') bytes += utf8Length(String(value)) + framingBytes;
    else for (const label of value) bytes += utf8Length(label) + framingBytes;
  }
  return bytes;
}

/** Returns the stored form of a tag. */
export function normalizeTag(tag: string): string {
  return tag.trim().toLowerCase().normalize('NFC');
}

/** Returns the stored form of a list of labels, which has no repeated or empty ones. */
export function normalizeLabels(given: readonly string[]): readonly string[] {
  const labels = new Set<string>();
  for (const label of given) labels.add(normalizeTag(label));
  labels.delete('');
  return [...labels];
}

/** Returns the stored form of a value. */
export function normalizeAttribute(name: LinkAttributeName, value: AttributeValue | null): AttributeValue {
  const { kind } = linkAttributes[name];
  if (value === null) return emptyValues[kind];
  if (typeof value === 'string') return kind === 'line' ? value.trim() : value.replaceAll(/\r\n?/g, '\n');
  if (kind === 'rules') return (value as AttributeValues['rules']).map(normalizeRule);
  if (kind !== 'labels') return value;
  return normalizeLabels(value as AttributeValues['labels']);
}

const forbidden = {
  line: { pattern: /[^\P{Cc}\t]/u, what: 'line breaks or control characters' },
  text: { pattern: /[^\P{Cc}\t\n]/u, what: 'control characters' },
  labels: { pattern: /[\p{Cc},]/u, what: 'commas or control characters' },
};

/** Returns why a normalized value is invalid, or undefined. */
export function attributeProblem(name: LinkAttributeName, value: AttributeValue): string | undefined {
  if (name === 'redirectStatus') return value === 0 || isRedirectStatus(value) ? undefined : redirectStatusRule;
  const spec = linkAttributes[name];
  if (spec.kind === 'flag') return undefined;
  if (spec.kind === 'rules') return rulesProblem(value as AttributeValues['rules']);
  if (spec.kind === 'number') {
    if (typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= spec.max) return undefined;
    return name === 'validFromMs'
      ? 'validFrom must be between the years 1970 and 9999'
      : `${apiNameOf(name)} must be between 1 and ${spec.max}`;
  }
  if (typeof value === 'string') return textProblem(name, spec, value);
  const texts = value as AttributeValues['labels'];
  if (texts.length > maxLabels) return `a link can have at most ${maxLabels} ${name}, got ${texts.length}`;
  for (const text of texts) {
    const problem = textProblem(name, spec, text);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function textProblem(
  name: LinkAttributeName,
  { kind, maxBytes }: { readonly kind: keyof typeof forbidden; readonly maxBytes: number },
  text: string,
): string | undefined {
  if (!fitsUtf8(text, maxBytes)) return `${name} must be at most ${maxBytes} bytes${kind === 'labels' ? ' each' : ''}`;
  if (!text.isWellFormed()) return `${name} must be valid Unicode`;
  const { pattern, what } = forbidden[kind];
  return pattern.test(text) ? `${name} must not contain ${what}` : undefined;
}
