// SPDX-License-Identifier: Apache-2.0
// Defines which links are interchangeable, and derives the codes at which identical requests meet
// (docs/spec/derived-codes.md).
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { concatBytes, equalBytes, toHex } from '@shortlink/common/bytes.ts';
import { defaultDomain, joinCode, splitCode } from '@shortlink/common/links/domains.ts';
import { apiNameOfField, fieldsWith, rolesOf } from '@shortlink/common/links/field-roles.ts';
import { optionsOf, publicAttributeNames } from '@shortlink/common/links/link-attributes.ts';
import type { LinkAttributes, LinkOptions } from '@shortlink/common/links/link-attributes.ts';
import type { Alphabet } from '../../../core/links/codes/code-space.ts';
import { encodeAttributes } from '../../../core/links/rows/attribute-block.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { Sha256 } from '../../shared/dependencies.ts';
import { writeOptionalNumber } from '../../shared/idempotency-keys.ts';
import { inAlphabet } from '../fields/code-alphabets.ts';

export interface WantedLink {
  readonly link: Pick<Link, 'url' | 'creatorId' | 'expiresAtMs'> & LinkAttributes;
  /** Undefined for the default domain. */
  readonly domain: string | undefined;
  /** If set, no other code is considered. */
  readonly code?: string | undefined;
  /** The text with which the code must start. */
  readonly prefix?: string | undefined;
  /** If set, the code must have this many characters after the prefix. */
  readonly codeLength?: number | undefined;
  /** If there are any, the link must have exactly these tags. */
  readonly tags?: readonly string[] | undefined;
  /** Only derived codes are considered. */
  readonly skipsSearch?: boolean | undefined;
}

/** Returns the option that prevents reuse: the recipients of such links must not share a secret or a quota. */
export function exclusiveOption({ passwordHash, maxVisits }: LinkOptions): string | undefined {
  if (passwordHash) return 'a password';
  return maxVisits ? 'maxVisits' : undefined;
}

type ComparedLink = Partial<Link>;

const visibleFields = fieldsWith('compared', 'always', 'byPresence');
const visibleDescriptions = publicAttributeNames.filter((name) => rolesOf(name).compared === 'always');
const statedFields = fieldsWith('compared', 'ifStated');

/** Returns the API names of the fields that make visitors of two links get different responses. */
export function visibleDifferences(a: ComparedLink, b: ComparedLink): readonly string[] {
  return visibleFields.filter((name) => !isEqual(name, a, b)).map(apiNameOfField);
}

/** A field of `Link` that has no roles does not compile here. */
function isEqual(name: keyof Link, a: ComparedLink, b: ComparedLink): boolean {
  if (a[name] === b[name]) return true;
  if (rolesOf(name).compared === 'byPresence') return Boolean(a[name]) === Boolean(b[name]);
  // Equal rules can list their fields in different orders, but have one encoding.
  if (typeof a[name] === 'object' && typeof b[name] === 'object')
    return equalBytes(encodeAttributes({ [name]: a[name] }), encodeAttributes({ [name]: b[name] }));
  return !a[name] && !b[name];
}

/**
 * Returns the API names of the fields in which an existing link does not do what was asked. External IDs, reuse and
 * imports all decide with this function.
 */
export function unmetFields(link: ComparedLink, wanted: ComparedLink): readonly string[] {
  const lacking = statedFields.filter((name) => !hasStated(link[name], wanted[name]));
  return [...visibleDifferences(link, wanted), ...lacking.map(apiNameOfField)];
}

/** A list may have more items than those that were stated. */
function hasStated(present: unknown, stated: unknown): boolean {
  if (!Array.isArray(stated)) return stated === undefined || stated === present;
  return stated.every((item) => Array.isArray(present) && present.includes(item));
}

/** A link with an external ID belongs to one record of its application, and is erased with it. */
export function isReusable(link: Link, wanted: WantedLink): boolean {
  return (
    link.externalId === undefined &&
    hasWantedPlace(link, wanted) &&
    hasWantedTags(link, wanted.tags) &&
    unmetFields(link, wanted.link).length === 0
  );
}

/** A request without tags matches any link. */
export function hasWantedTags({ tags = [] }: Pick<WantedLink, 'tags'>, wanted: readonly string[] = []): boolean {
  return wanted.length === 0 || (new Set(wanted).size === tags.length && tags.every((tag) => wanted.includes(tag)));
}

/** Whether the link has the wanted owner, domain and form of code. */
export function hasWantedPlace(link: Link, wanted: WantedLink): boolean {
  const { path, domain } = splitCode(link.code);
  const { prefix = '', codeLength } = wanted;
  if (!path.startsWith(prefix)) return false;
  if (codeLength !== undefined && path.length !== prefix.length + codeLength) return false;
  return link.creatorId === wanted.link.creatorId && (domain ?? defaultDomain) === (wanted.domain ?? defaultDomain);
}

/** Imported visits are a count, which has no effect without `maxVisits`. */
function identityOf({ link, domain = defaultDomain }: WantedLink): Uint8Array {
  const writer = new ByteWriter().text(link.creatorId).text(domain).text(link.url);
  writeOptionalNumber(writer, link.expiresAtMs);
  return writer.bytes(encodeAttributes({ ...optionsOf(link), importedVisits: undefined })).finish();
}

/**
 * Returns one code of a link's sequence. The keyed hash has an input of fixed length, which rules out length extension.
 * Changing this function would hide the links that exist.
 */
export function derivedCode(
  sha256: Sha256,
  key: Uint8Array,
  wanted: WantedLink & { readonly codeLength: number; readonly alphabet?: Alphabet },
  position: number,
): string {
  const { link, prefix = '', codeLength, domain, alphabet = 'full' } = wanted;
  const input = new ByteWriter().raw(identityOf(wanted)).text(prefix).uint8(codeLength);
  // All tags and cards share the first code, where requests without tags meet them. Sharing more would exhaust the sequence.
  if (position > 0) {
    for (const tag of link.tags?.toSorted() ?? []) input.text(tag);
    input.raw(encodeAttributes(Object.fromEntries(visibleDescriptions.map((name) => [name, link[name]]))));
  }
  const digest = sha256(input.finish());
  // The longest code needs more bits than one hash has.
  const halves = [0, 1].map((half) => toHex(sha256(concatBytes(key, digest, Uint8Array.of(position, half)))));
  const digits = BigInt(`0x${halves.join('')}`).toString(36);
  return joinCode(prefix + inAlphabet(sha256, digits.padStart(codeLength, '0').slice(-codeLength), alphabet), domain);
}
