// SPDX-License-Identifier: Apache-2.0
// Derives the codes of a row that has none, or that must be renamed (docs/spec/derived-codes.md). Repeated imports find
// their links by these codes, so the hashes must never change.
import { concatBytes, utf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { joinCode, splitCode } from '@shortlink/common/links/domains.ts';
import { fieldsWith } from '@shortlink/common/links/field-roles.ts';
import type { Alphabet } from '../../../core/links/codes/code-space.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { inAlphabet } from '../fields/code-alphabets.ts';
import { anonymousCreatorId } from '../fields/link-fields.ts';
import { derivedCodesMax } from '../reuse/link-finder.ts';
import { derivedCode, exclusiveOption } from '../reuse/link-identity.ts';
import type { WantedLink } from '../reuse/link-identity.ts';
import type { CreateContext } from '../write/new-links.ts';
import { fitDescriptions, truncated } from './fit-descriptions.ts';
import type { ImportOptions, LiveRow } from './import-plan.ts';
import { lacksHash } from './imported-link.ts';

/** These fields have fixed places in the hash. Any other field with the same role follows them if it is set. */
const hashedContent = ['url', 'title', 'tags', 'notes', 'creatorId', 'expiredUrl', 'forwardQuery', 'rules'] as const;
const hashedRestrictions = ['disabled', 'expiresAtMs', 'validFromMs', 'passwordHash', 'maxVisits'] as const;
const hashedVariants = ['forwardPath', 'urlTemplate', 'redirectStatus', 'confirmVisit'] as const;
const placed = new Set<string>([...hashedContent, ...hashedRestrictions, ...hashedVariants, 'externalId']);
const furtherContent = fieldsWith('rowIdentity', 'content').filter((name) => !placed.has(name));
const furtherVariants = fieldsWith('rowIdentity', 'variant').filter((name) => !placed.has(name));
/** The number of characters after the hyphen that a renamed code gets. */
const suffixLength = 6;

/** Whether the row has a password or a visit limit, which its recipients must not share with those of other rows. */
export function isExclusive({ link, given }: LiveRow): boolean {
  return given.hasPassword === true || exclusiveOption(link) !== undefined;
}

/**
 * Returns the owners with which an import may have derived the row's code. New codes use the first, which ignores
 * `defaultCreatorId`, so that a later import can correct that choice.
 */
export function ownersOf({ link, given }: LiveRow, { actor, ifCreator }: ImportOptions): readonly string[] {
  // A confined caller must not probe the codes of other owners.
  const former = ifCreator === undefined ? (given.source?.formerCreatorIds ?? []) : [];
  return [...new Set([given.creatorId ?? actor?.creatorId ?? anonymousCreatorId, link.creatorId, ...former])];
}

/** Returns the row, and then the row with the tags from which an earlier import may have derived its code. */
export function formsOf(row: LiveRow): readonly LiveRow[] {
  const formerTags = row.given.source?.formerTags;
  if (formerTags === undefined) return [row];
  const tags = fitDescriptions({ tags: formerTags }, []).tags ?? [];
  return [row, { ...row, link: { ...row.link, tags: tags.length === 0 ? undefined : tags } }];
}

export function wantedOf({ code, domain, link }: LiveRow): WantedLink {
  if (code === undefined) return { link, domain };
  const stem = truncated(splitCode(code).path, limits.codeMaxBytes - joinCode('-', domain).length - suffixLength);
  return { link, domain, prefix: `${stem}-`, codeLength: suffixLength };
}

/** Yields the codes of the row's content. With `key`, they are unguessable, and also depend on `source.key`. */
export function* contentCodes(
  { sha256, policy }: CreateContext,
  row: LiveRow,
  creatorId: string,
  { key, alphabet }: { readonly key?: Uint8Array | undefined; readonly alphabet: Alphabet },
): Generator<string> {
  const { link, domain, given } = row;
  const { prefix = '', codeLength = policy.codeLength } = wantedOf(row);
  const passwordHash = lacksHash(given) ? undefined : link.passwordHash;
  const stated: Link = { ...link, creatorId, passwordHash, confirmVisit: given.confirmVisit || undefined };
  const valuesOf = (names: readonly (keyof Link)[]): readonly unknown[] => names.map((name) => stated[name]);
  const entriesOf = (names: readonly (keyof Link)[]): readonly unknown[] =>
    names.filter((name) => stated[name] !== undefined).map((name) => [name, stated[name]]);
  const id = link.externalId === undefined ? [] : [link.externalId];
  const content = [...valuesOf(hashedContent), valuesOf(hashedRestrictions), ...id, ...entriesOf(furtherContent)];
  // Other variants of the row may have taken the numbered codes, so the last ones depend on the variant.
  const variant = valuesOf(hashedVariants);
  const further = entriesOf(furtherVariants);
  for (const salt of [0, 1, 2, 3, variant, ...(further.length === 0 ? [] : [[...variant, ...further]])]) {
    let hash = sha256(utf8(JSON.stringify([salt, content])));
    if (key !== undefined)
      hash = sha256(concatBytes(key, hash, sha256(utf8(JSON.stringify([domain, prefix, given.source?.key])))));
    const letters = Array.from(hash.subarray(0, codeLength), (byte) => (byte % 36).toString(36)).join('');
    yield joinCode(prefix + inAlphabet(sha256, letters, alphabet), domain);
  }
}

/** Yields the codes that a create with `reuse` tries. */
export function* reuseCodes(
  { sha256, policy }: CreateContext,
  row: LiveRow,
  creatorId: string,
  { key, alphabet }: { readonly key: Uint8Array; readonly alphabet: Alphabet },
): Generator<string> {
  const { codeLength = policy.codeLength, ...wanted } = wantedOf({ ...row, link: { ...row.link, creatorId } });
  for (let position = 0; position < derivedCodesMax; position++)
    yield derivedCode(sha256, key, { ...wanted, codeLength, alphabet }, position);
}
