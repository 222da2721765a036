// SPDX-License-Identifier: Apache-2.0
// Defines which links are interchangeable, and derives the codes at which identical requests meet
// (docs/spec/derived-codes.md).
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { concatBytes, equalBytes, toHex } from '@shortlink/common/bytes.ts';
import { defaultDomain, joinCode, splitCode } from '@shortlink/common/links/domains.ts';
import { apiNameOf, optionNamesIn, optionsOf } from '@shortlink/common/links/link-attributes.ts';
import type { LinkOptions } from '@shortlink/common/links/link-attributes.ts';
import type { Alphabet } from '../../../core/links/codes/code-space.ts';
import { encodeAttributes } from '../../../core/links/rows/attribute-block.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { Sha256 } from '../../shared/dependencies.ts';
import { writeOptionalNumber } from '../../shared/idempotency-keys.ts';
import { inAlphabet } from '../fields/code-alphabets.ts';

export interface WantedLink {
  readonly link: Pick<Link, 'url' | 'creatorId' | 'expiresAtMs'> & LinkOptions;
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

type Behavior = Pick<Link, 'url' | 'expiresAtMs'> & Partial<Pick<Link, 'disabled' | 'block'>> & LinkOptions;

/** Returns the API names of the fields that make visitors of two links get different responses. */
export function visibleDifferences(a: Behavior, b: Behavior): readonly string[] {
  const first = optionsOf(a);
  const second = optionsOf(b);
  const options = optionNamesIn({ ...first, ...second }).filter(
    (name) =>
      name !== 'importedVisits' &&
      first?.[name] !== second?.[name] &&
      // Equal rules can list their fields in different orders, but have one encoding.
      !equalBytes(encodeAttributes({ [name]: first?.[name] }), encodeAttributes({ [name]: second?.[name] })),
  );
  const differences: string[] = [];
  if (a.url !== b.url) differences.push('url');
  if (a.expiresAtMs !== b.expiresAtMs) differences.push('expiresAt');
  if (Boolean(a.disabled) !== Boolean(b.disabled)) differences.push('disabled');
  if (Boolean(a.block) !== Boolean(b.block)) differences.push('blocked');
  for (const name of options) differences.push(apiNameOf(name));
  return differences;
}

/** A link with an external ID belongs to one record of its application, and is erased with it. */
export function isReusable(link: Link, wanted: WantedLink): boolean {
  return (
    link.externalId === undefined &&
    hasWantedPlace(link, wanted) &&
    hasWantedTags(link, wanted.tags) &&
    visibleDifferences(link, wanted.link).length === 0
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
  const { prefix = '', codeLength, domain, tags = [], alphabet = 'full' } = wanted;
  const input = new ByteWriter().raw(identityOf(wanted)).text(prefix).uint8(codeLength);
  // All sets of tags share the first code, where requests without tags meet them. Sharing more would exhaust the sequence.
  if (position > 0) for (const tag of tags.toSorted()) input.text(tag);
  const digest = sha256(input.finish());
  // The longest code needs more bits than one hash has.
  const halves = [0, 1].map((half) => toHex(sha256(concatBytes(key, digest, Uint8Array.of(position, half)))));
  const digits = BigInt(`0x${halves.join('')}`).toString(36);
  return joinCode(prefix + inAlphabet(sha256, digits.padStart(codeLength, '0').slice(-codeLength), alphabet), domain);
}
