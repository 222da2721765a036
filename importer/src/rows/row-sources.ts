// SPDX-License-Identifier: Apache-2.0
// Adds `source` to the links that need it. The cluster sees one batch at a time, and only the fields that have a value,
// so it cannot know about earlier rows, ignored columns or empty cells.
import type { ImportedLink, RowSource } from '@shortlink/client/api.gen.ts';
import { settableOptionNames } from '@shortlink/client/boolean-options.gen.ts';
import { contentNames, publicAttributeNames, variantNames } from '@shortlink/client/link-attributes.gen.ts';
import { isHttpStatus } from '../model/cells.ts';
import { ImportError } from '../model/source.ts';
import type { RawRow, ReadOptions } from '../model/source.ts';
import type { LinkRow } from './link-rows.ts';

type Row = Extract<LinkRow, { readonly link: ImportedLink }>;

interface SourceOptions extends Pick<ReadOptions, 'columns' | 'forwardQuery'> {
  readonly onConflict: string;
  readonly reuse?: boolean | undefined;
}

const options = [...settableOptionNames.filter((name) => name !== 'password'), 'expiresAt'] as const;
const removable = [...publicAttributeNames, ...options] as const;
const behaviorNames = [...new Set([...options, ...variantNames])];
const rememberedMax = 5_000_000;

export class RowSources {
  readonly #options: SourceOptions;
  /** For each group of rows that would get the same link, the digest of the first. */
  readonly #firstRows = new Map<bigint, bigint>();
  /** The same for the rows whose derived codes start alike. */
  readonly #firstVariants = new Map<bigint, bigint>();

  constructor(given: SourceOptions) {
    this.#options = given;
  }

  /** Receives the rows in the order in which they are sent. @throws ImportError */
  add(given: LinkRow): LinkRow {
    const { onConflict } = this.#options;
    const isUpdate = onConflict === 'update';
    const row = withSourceConfirmation(given, isUpdate);
    // An alias can be sent twice, and does not repeat itself.
    if (row.link === undefined || row.link.source !== undefined) return row;
    const { link, raw, formerCreatorIds, formerTags } = row;
    if (link.code !== undefined && !isUpdate && onConflict !== 'rename') return row;
    const key = link.code === undefined && isExclusive(link) && raw !== undefined ? keyOf(raw) : undefined;
    const emptyFields = isUpdate ? this.#emptyFields(row) : [];
    const source: RowSource = {
      ...(key && { key }),
      ...(this.#isRepeat(link, key) && { isRepeat: true }),
      ...this.#sharing(link, raw, key),
      ...(formerCreatorIds && { formerCreatorIds }),
      ...(formerTags && (link.code === undefined || onConflict === 'rename') && { formerTags: [...formerTags] }),
      ...(emptyFields.length > 0 && { emptyFields }),
      ...(isUpdate && this.#identity(row)),
    };
    return Object.keys(source).length === 0 && !isUpdate ? row : { ...row, link: { ...link, source } };
  }

  #identity({ link, isOwnExport = false, isFromProduct = false, guesses }: Row): RowSource {
    const uncertainFields = guesses?.isCodeUncertain === true ? (['code'] as const) : [];
    // An unknown table may be an export from which columns were removed, whose totals include the clicks counted here.
    const mayCountTwice = isOwnExport || (!isFromProduct && link.clicks !== undefined);
    return {
      ...(isOwnExport && { isExport: true }),
      ...((isOwnExport || uncertainFields.length > 0) && { uncertainFields }),
      ...(mayCountTwice && !this.#options.columns?.clicks && { keepsCounts: true }),
    };
  }

  #isRepeat(link: ImportedLink, key: string | undefined): boolean {
    const group = this.#groupOf(link);
    if (group === undefined) return false;
    const own = digestOf(link.code === undefined && link.externalId === undefined ? [descriptionsOf(link), key] : link);
    return firstOf(this.#firstRows, [link.domain, group], own) !== own;
  }

  /**
   * Marks a row whose derived codes an earlier row has too. Another variant, such as another card, gets its own link.
   * A row that differs only in other cells, such as a recipient's address, also gets a key, and the cluster rejects it.
   */
  #sharing(link: ImportedLink, raw: RawRow | undefined, key: string | undefined): RowSource {
    if ((link.code ?? link.externalId) !== undefined || this.#options.reuse === true) return {};
    if (raw === undefined || raw.cells.length === 1) return {};
    const normalized = { ...link, url: normalizedUrl(link) };
    const content = [link.domain, link.hasPassword, key, contentNames.map((name) => normalized[name])];
    const variant = digestOf(variantNames.map((name) => link[name] || undefined));
    const rest = isExclusive(link) ? 0n : digestOf([keyOf(raw), link.clicks, link.createdAt]);
    // One entry holds both digests, because nearly every row is the only one with its content.
    const own = (variant << 64n) | rest;
    const first = firstOf(this.#firstVariants, content, own);
    if (first === own) return {};
    const isOwnVariant = first >> 64n !== variant && firstOf(this.#firstVariants, [content, `${variant}`], own) === own;
    return isOwnVariant ? { isRepeat: true } : { isRepeat: true, key: rest.toString(36) };
  }

  #groupOf(link: ImportedLink): unknown {
    const { onConflict, reuse } = this.#options;
    if (link.code !== undefined) return onConflict === 'update' ? link.code.normalize() : undefined;
    if (link.externalId !== undefined) return onConflict === 'update' ? [link.creatorId, link.externalId] : undefined;
    if (isExclusive(link)) return [behaviorOf(link), link.creatorId, descriptionsOf(link)];
    return reuse === true ? [behaviorOf(link), link.creatorId] : undefined;
  }

  #emptyFields({ link, raw }: Row): NonNullable<RowSource['emptyFields']> {
    const cellOf = (field: keyof RawRow['mapping']): string | undefined => raw?.cells[raw.mapping[field] ?? -1];
    const isStated = (field: (typeof removable)[number]): boolean =>
      cellOf(field) !== undefined || (field === 'forwardQuery' && this.#options.forwardQuery === false);
    const empty = removable.filter((field) => link[field] === undefined && isStated(field));
    // An empty cell is not enough to enable a link.
    const hasState = [cellOf('status'), cellOf('enabled'), cellOf('disabled')].some(
      (cell) => cell && !isHttpStatus(cell),
    );
    return hasState && link.disabled === undefined ? [...empty, 'disabled'] : empty;
  }
}

/**
 * A shortener's limited link stays without a confirmation. The cluster itself recognizes one that has a creation time,
 * and an export in an update.
 */
function withSourceConfirmation(row: LinkRow, isUpdate: boolean): LinkRow {
  if (row.link === undefined || (isUpdate && row.isOwnExport === true)) return row;
  const { code, maxVisits, createdAt, confirmVisit = false } = row.link;
  if (maxVisits === undefined || code === undefined || createdAt !== undefined) return row;
  const isFromShortener = row.isFromProduct === true || row.isOwnExport === true;
  return isFromShortener ? { ...row, link: { ...row.link, confirmVisit } } : row;
}

/** Returns the digest of the first row of a group, which is `own` for a new group. @throws ImportError */
function firstOf(firstRows: Map<bigint, bigint>, group: unknown, own: bigint): bigint {
  const id = digestOf(group);
  const first = firstRows.get(id);
  if (first === undefined && firstRows.set(id, own).size > rememberedMax)
    throw new ImportError(`this import can compare at most ${rememberedMax} rows with each other; split the file`);
  return first ?? own;
}

function normalizedUrl({ url = '' }: ImportedLink): string {
  return URL.canParse(url) ? new URL(url).href : url;
}

function descriptionsOf(link: ImportedLink): readonly unknown[] {
  return publicAttributeNames.map((name) => link[name]);
}

function isExclusive({ hasPassword, passwordHash, maxVisits }: ImportedLink): boolean {
  return hasPassword === true || (passwordHash ?? maxVisits) !== undefined;
}

/** Returns a text that is equal for rows whose visitors would get the same responses. */
export function behaviorOf(link: ImportedLink): string {
  const { disabled, blocked, hasPassword, passwordHash } = link;
  const state = [normalizedUrl(link), disabled, blocked, hasPassword, passwordHash];
  return JSON.stringify([...state, ...behaviorNames.map((name) => link[name])].map((value) => value || 0));
}

/** Identifies the cells that the link does not store. Derived codes depend on it, so it must never change. */
function keyOf({ cells, mapping }: RawRow): string | undefined {
  const { password: _password, passwordHash: _passwordHash, ...stored } = mapping;
  const used = new Set(Object.values(stored));
  const others = cells.map((cell, i) => (used.has(i) ? '' : cell.trim().normalize())).filter(Boolean);
  return others.length === 0 ? undefined : digestOf(others).toString(36);
}

/** 64-bit FNV-1a over code points. Browsers offer SHA-256 only to pages that are served over HTTPS. */
function digestOf(value: unknown): bigint {
  const text = JSON.stringify(value);
  // BigInt arithmetic allocates, so the hash is kept in two halves. The prime is 2^40 + 0x1b3.
  let high = 0xcb_f2_9c_e4;
  let low = 0x84_22_23_25;
  for (let i = 0; i < text.length; i++) {
    const point = text.codePointAt(i) ?? 0;
    if (point > 0xff_ff) i++;
    const mixed = (low ^ point) >>> 0;
    const product = mixed * 0x1_b3;
    high = (Math.imul(high, 0x1_b3) + (mixed << 8) + Math.floor(product / 2 ** 32)) >>> 0;
    low = product >>> 0;
  }
  return (BigInt(high) << 32n) | BigInt(low);
}
