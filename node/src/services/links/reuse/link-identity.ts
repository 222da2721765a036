// SPDX-License-Identifier: Apache-2.0
// Defines which links are interchangeable, and derives the codes at which identical requests meet
// (docs/spec/derived-codes.md).
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { concatBytes, equalBytes, toHex } from '@shortlink/common/bytes.ts';
import { defaultDomain, joinCode, splitCode } from '@shortlink/common/domains.ts';
import { apiNameOf, optionNames, optionsOf } from '@shortlink/common/link-attributes.ts';
import type { LinkOptions } from '@shortlink/common/link-attributes.ts';
import { encodeAttributes } from '../../../core/statemachine/rows/attribute-block.ts';
import type { Link } from '../../../core/statemachine/rows/link.ts';
import type { Sha256 } from '../../shared/dependencies.ts';
import { writeOptionalNumber } from '../../shared/idempotency-keys.ts';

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
  const options = optionNames.filter(
    (name) =>
      name !== 'importedVisits' &&
      first?.[name] !== second?.[name] &&
      // Equal rules can list their fields in different orders, but have one encoding.
      !equalBytes(encodeAttributes({ [name]: first?.[name] }), encodeAttributes({ [name]: second?.[name] })),
  );
  return [
    ...(a.url === b.url ? [] : ['url']),
    ...(a.expiresAtMs === b.expiresAtMs ? [] : ['expiresAt']),
    ...(Boolean(a.disabled) === Boolean(b.disabled) ? [] : ['disabled']),
    ...(Boolean(a.block) === Boolean(b.block) ? [] : ['blocked']),
    ...options.map(apiNameOf),
  ];
}

export function isReusable(link: Link, wanted: WantedLink): boolean {
  return hasWantedPlace(link, wanted) && visibleDifferences(link, wanted.link).length === 0;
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
  wanted: WantedLink & { readonly codeLength: number },
  position: number,
): string {
  const { prefix = '', codeLength, domain } = wanted;
  const digest = sha256(new ByteWriter().raw(identityOf(wanted)).text(prefix).uint8(codeLength).finish());
  // The longest code needs more bits than one hash has.
  const halves = [0, 1].map((half) => toHex(sha256(concatBytes(key, digest, Uint8Array.of(position, half)))));
  const digits = BigInt(`0x${halves.join('')}`).toString(36);
  return joinCode(prefix + digits.padStart(codeLength, '0').slice(-codeLength), domain);
}
