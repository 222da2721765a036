// SPDX-License-Identifier: Apache-2.0
// A deleted row reserves its code forever, and in an update deletes its link. The old system may have given that code, or
// the row's external ID, to a new link, whose row can be anywhere in the file. At the first deleted row, the file is
// therefore read twice more: for the names of its deleted rows, and for the live rows that have one of them.
import type { ImportedLink } from '@shortlink/client/api.gen.ts';
import { defaultDomain } from '@shortlink/client/codes.ts';
import { tooMany } from '../model/bounds.ts';
import type { LinkRow } from './link-rows.ts';

type Rows = AsyncIterable<readonly LinkRow[]>;
type DeletedRow = Extract<LinkRow, { readonly link: ImportedLink }>;

interface Names {
  /** The names that a live row has too. */
  readonly live: ReadonlySet<string>;
  /** The names of several deleted rows. */
  readonly repeated: ReadonlySet<string>;
}

/** A set holds at most 2^24 items. */
const deletedMax = 15_000_000;
const reservedWarning = 'the link is deleted, so its code is only reserved';

/** Skips the deleted rows that live ones replace. `inDomain` assigns a row to its domain. */
export async function* withDeletionsResolved(
  batches: Rows,
  reread: () => Rows,
  inDomain: (row: LinkRow) => LinkRow,
): AsyncGenerator<readonly LinkRow[]> {
  let names: Names | undefined;
  for await (const rows of batches) {
    if (!rows.some(isDeleted)) {
      yield rows;
      continue;
    }
    const known = (names ??= await namesIn(reread, inDomain));
    yield rows.map((row) => (isDeleted(row) ? resolved(row, inDomain(row).link ?? {}, known) : row));
  }
}

/** This product's export has each code once. */
function isDeleted(row: LinkRow): row is DeletedRow {
  return row.link !== undefined && row.link.removalReason === 'deleted' && row.isOwnExport !== true;
}

function resolved(row: DeletedRow, placed: ImportedLink, { live, repeated }: Names): LinkRow {
  const name = nameOf(placed);
  if (live.has(name) || live.has(unplacedNameOf(placed))) {
    const shared = placed.code === undefined ? 'external ID' : 'code';
    return { line: row.line, status: 'skipped', message: `the link is deleted, and a live row has its ${shared}` };
  }
  // The link here may come from any of these rows, so no creation time identifies it.
  const { createdAt: _, ...undated } = row.link;
  return { ...row, link: repeated.has(name) ? undated : row.link, warnings: [...row.warnings, reservedWarning] };
}

async function namesIn(reread: () => Rows, inDomain: (row: LinkRow) => LinkRow): Promise<Names> {
  const deleted = new Set<string>();
  const repeated = new Set<string>();
  for await (const rows of reread()) {
    for (const link of rows.filter(isDeleted).flatMap((row) => inDomain(row).link ?? [])) {
      const name = nameOf(link);
      (deleted.has(name) ? repeated : deleted).add(name);
    }
    if (deleted.size > deletedMax) throw tooMany(deletedMax, 'deleted rows');
  }
  const live = new Set<string>();
  for await (const rows of reread())
    for (const row of rows) {
      const placed = inDomain(row);
      if (placed.link === undefined) {
        for (const link of placed.wanted ?? []) for (const name of namesOf(link, unplacedNameOf)) live.add(name);
      } else if (placed.link.removalReason !== 'deleted') {
        for (const name of namesOf(placed.link, nameOf)) if (deleted.has(name)) live.add(name);
      }
    }
  return { live, repeated };
}

/** A live row is named by both its code and its external ID. */
function namesOf({ code, ...rest }: ImportedLink, name: (link: ImportedLink) => string): readonly string[] {
  return [...(code === undefined ? [] : [name({ ...rest, code })]), ...(rest.externalId ? [name(rest)] : [])];
}

/** A code belongs to a domain, and an external ID to an owner. */
function nameOf({ code, domain = defaultDomain, creatorId, externalId }: ImportedLink): string {
  return JSON.stringify(code === undefined ? ['id', creatorId, externalId] : ['code', domain, code]);
}

/** An invalid row has no domain or owner, so it keeps its name on all of them. */
function unplacedNameOf({ code, externalId }: ImportedLink): string {
  return JSON.stringify(code === undefined ? ['id', externalId] : ['code', code]);
}
