// SPDX-License-Identifier: Apache-2.0
// Plans and runs a query against the search index.
import type { DatabaseSync, SQLInputValue, SQLOutputValue } from 'node:sqlite';
import { compareBytes, utf8 } from '@shortlink/common/bytes.ts';
import { linkStatuses, liveStatuses } from '@shortlink/common/links/link-status.ts';
import type { LinkFilter, LinkSummary, SearchHit, SummaryFilter } from '../../ports/search-index.ts';
import { hasStatus, sampleStride, sequenceBits } from './schema.ts';
import { codesOfQuery, excludingTerms, queryTerms, statusTerm, tagTerm } from './terms.ts';
import type { QueryTerm } from './terms.ts';

/**
 * A prefix counts as common if it matches more than this many links. FTS5 reads all matches of a prefix before it
 * returns the first match. For a common prefix, it is therefore faster to test rows one by one until the page is full.
 */
const commonPrefixLinks = 30_000;
/** A count needs far more matches than a page, so it tests rows only if a prefix has this many times as many. */
const commonPrefixCounts = 3;
/** Testing a row that the postings of other terms have selected takes as long as reading this many matches of a prefix. */
const matchesPerSelectedRow = 5;
/**
 * If an index narrows a query to at most this many links, the query examines all of them. Otherwise, it follows the
 * requested order until the page is full, which takes longer the fewer links match.
 */
export const shortListLinks = 10_000;
const maxRowId = 2n ** 63n - 1n;

/** The column and index of the table `clicks` for each field by which hits can be ranked. */
const rankings = {
  clicks: { column: 'total', index: 'ranking' },
  lastClickMs: { column: 'last_ms', index: 'recency' },
} as const;

interface RankedPage {
  readonly by: keyof typeof rankings;
  readonly limit: number;
  readonly after: SearchHit | undefined;
}

function lacksClicksWith(test: string): string {
  return `NOT EXISTS (SELECT 1 FROM clicks AS own
    WHERE own.code = links.code AND own.create_revision = links.create_revision AND own.${test})`;
}

/** The terms and the SQL condition that a link must satisfy. */
interface Query {
  readonly terms: readonly QueryTerm[];
  readonly condition: string;
  /** Set if the condition limits the time at which the status changes. */
  readonly changesByMs?: number | undefined;
  readonly isOldestFirst?: boolean;
}

interface Plan {
  /** The clauses that select the matches. */
  readonly from: string;
  readonly values: readonly SQLInputValue[];
  /** The column by which the matches can be ordered without sorting. */
  readonly id: string;
  /** Returns whether the clauses examine at most `shortListLinks` links. */
  readonly isShort: () => boolean;
}

function queryOf(filter: LinkFilter): Query | undefined {
  const terms = queryTerms(filter);
  const { statuses, unusedSinceMs, createdBeforeMs, changesByMs } = filter;
  const conditions = [hasStatus(statuses)];
  if (unusedSinceMs !== undefined) conditions.push(lacksClicksWith(`last_ms >= ${unusedSinceMs}`));
  if (createdBeforeMs !== undefined) conditions.push(`id >> ${sequenceBits} < ${createdBeforeMs}`);
  if (changesByMs !== undefined) conditions.push(`until_ms <= ${changesByMs}`);
  return terms && { terms, condition: conditions.join(' AND '), changesByMs };
}

export function findHits(db: DatabaseSync, filter: LinkFilter, limit: number, after?: SearchHit): SearchHit[] {
  const query = queryOf(filter);
  return query === undefined ? [] : pageOf(db, query, limit, after);
}

export function findOldestHits(db: DatabaseSync, filter: LinkFilter, limit: number, after?: SearchHit): SearchHit[] {
  const query = queryOf(filter);
  return query === undefined ? [] : pageOf(db, { ...query, isOldestFirst: true }, limit, after);
}

export function summarizeHits(db: DatabaseSync, filter: LinkFilter & SummaryFilter, withClicks: boolean): LinkSummary {
  const { tags = [], anyTags = [] } = filter;
  const clicks = withClicks ? '(SELECT total FROM clicks WHERE clicks.code = links.code)' : '0';
  const choices = anyTags.length === 0 ? [tags] : anyTags.map((tag) => [...tags, tag]);
  const rows = choices.flatMap((chosen, i) => {
    const query = queryOf({ ...filter, tags: chosen });
    if (query === undefined) return [];
    const { from, values } = plan(db, query);
    // A link with several of the tags counts only for the first.
    const excluded = [...excludingTerms(filter), ...anyTags.slice(0, i).map(tagTerm)].map((term) => ` ${term} `);
    const sql = `SELECT count(*) AS links, total(imported) AS imported, total(${clicks}) AS clicks
      ${from} ${" AND NOT instr(links.terms || ' ', ?)".repeat(excluded.length)}`;
    return db.prepare(sql).all(...values, ...excluded);
  });
  const sum = (column: string): number => toCount(rows.reduce((all, row) => all + Number(row[column]), 0));
  return { links: sum('links'), imported: sum('imported'), clicks: withClicks ? sum('clicks') : undefined };
}

/** Imported totals can be arbitrarily large, so their sum may be inexact. */
export function toCount(sum: number): number {
  return Math.max(0, Math.min(sum, Number.MAX_SAFE_INTEGER));
}

export function countHits(db: DatabaseSync, filter: LinkFilter, limit: number): number {
  const query = queryOf(filter);
  if (query === undefined) return 0;
  const { from, values } = withoutRows(db, query, filter, limit) ?? plan(db, query);
  return Number(db.prepare(`SELECT count(*) AS n FROM (SELECT 1 ${from} LIMIT ?)`).get(...values, limit)?.['n']);
}

/** Returns the clauses that count matches in the postings alone, if that is possible and faster than reading rows. */
function withoutRows(
  db: DatabaseSync,
  { terms, condition }: Query,
  { statuses = liveStatuses }: LinkFilter,
  limit: number,
): Pick<Plan, 'from' | 'values'> | undefined {
  if (terms.length === 0 || condition !== hasStatus(statuses)) return undefined;
  if (countsFasterByRows(db, terms, limit)) return undefined;
  const excluded = linkStatuses.filter((status) => !statuses.includes(status));
  const match = [`(${matchOf(terms)})`, ...excluded.map((status) => `"${statusTerm(status)}"`)].join(' NOT ');
  return { from: 'FROM postings(?)', values: [match] };
}

/** Compares the matches of the common prefixes, which FTS5 reads in full, with the rows that the count would test. */
function countsFasterByRows(db: DatabaseSync, terms: readonly QueryTerm[], limit: number): boolean {
  const common = commonPrefixes(db, terms, commonPrefixCounts * limit);
  if (common.length === 0) return false;
  const others = matchOf(terms.filter((term) => !common.includes(term)));
  if (others === '') return true;
  const estimates = common.map(({ term }) => estimateLinks(db, term));
  const affordableRows = Math.ceil(estimates.reduce((sum, links) => sum + links) / matchesPerSelectedRow);
  const rowsUntilLimit = (limit * estimateLinks(db, '')) / Math.min(...estimates);
  return (
    rowsUntilLimit <= affordableRows ||
    db.prepare('SELECT 1 FROM postings(?) LIMIT 1 OFFSET ?').get(others, affordableRows) === undefined
  );
}

/** Returns the matching links whose code is the text, in any domain, followed by the other matches, newest first. */
export function findHitsByRelevance(
  db: DatabaseSync,
  filter: LinkFilter,
  limit: number,
  after?: SearchHit,
): SearchHit[] {
  const query = queryOf(filter);
  if (query === undefined) return [];
  const exact = exactHits(db, query, codesOfQuery(filter.text));
  const afterOther = after?.isExact === true ? undefined : after;
  const first =
    afterOther === undefined ? exact.filter((hit) => after === undefined || newestFirst(after, hit) < 0) : [];
  const others = pageOf(db, query, limit + exact.length, afterOther);
  return [...first, ...others.filter(({ code }) => !exact.some((hit) => hit.code === code))].slice(0, limit);
}

/** `A` is the character after `@`. */
function exactHits(db: DatabaseSync, query: Query, codes: readonly string[]): SearchHit[] {
  const { from, values } = withoutPostings(query);
  const statement = db.prepare(`
    SELECT id >> ${sequenceBits} AS created_ms, create_revision, code
    ${from} AND (code = ? OR (code > ? AND code < ?))`);
  return codes
    .flatMap((one) => statement.all(...values, one, `${one}@`, `${one}A`))
    .map((row) => ({ ...hitOf(row), isExact: true }))
    .sort(newestFirst);
}

/**
 * Returns the matching links that have clicks, highest rank first, followed by the other links, newest first.
 */
export function findRankedHits(db: DatabaseSync, filter: LinkFilter, page: RankedPage): SearchHit[] {
  const { by, limit, after } = page;
  const query = queryOf(filter);
  if (query === undefined) return [];
  const afterUnclicked = after?.[by] === 0 ? after : undefined;
  const clicked = afterUnclicked === undefined ? clickedHits(db, query, page) : [];
  if (clicked.length === limit) return clicked;
  const condition = `${query.condition} AND ${lacksClicksWith(`${rankings[by].column} > 0`)}`;
  const rest = pageOf(db, { ...query, condition }, limit - clicked.length, afterUnclicked);
  return [...clicked, ...rest.map((hit) => ({ ...hit, [by]: 0 }))];
}

function clickedHits(db: DatabaseSync, query: Query, { by, limit, after }: RankedPage): SearchHit[] {
  const { column, index } = rankings[by];
  const planned = plan(db, query);
  const isShort = planned.isShort();
  const { from, values } = isShort ? planned : withoutPostings(query);
  const matches = `(SELECT id, create_revision, code ${from})`;
  // SQLite reads the left side of a CROSS JOIN first.
  const tables = isShort ? `${matches} CROSS JOIN clicks` : `clicks INDEXED BY ${index} CROSS JOIN ${matches}`;
  const statement = db.prepare(`
    SELECT id >> ${sequenceBits} AS created_ms, create_revision, code, ${column}
    FROM ${tables} USING (code, create_revision)
    WHERE ${column} > 0 AND (${column}, clicks.code) < (?, ?)
    ORDER BY ${column} DESC, clicks.code DESC LIMIT ?`);
  return statement
    .all(...values, after?.[by] ?? maxRowId, after?.code ?? '', limit)
    .map((row) => ({ ...hitOf(row), [by]: Number(row[column]) }));
}

/** Returns the clauses that select the matches by testing rows, so that another index can supply the candidates. */
function withoutPostings({ terms, condition }: Query): Pick<Plan, 'from' | 'values'> {
  return {
    from: `FROM links WHERE ${condition} ${" AND instr(terms || ' ', ?)".repeat(terms.length)}`,
    values: terms.map(({ term, isPrefix }) => ` ${term}${isPrefix ? '' : ' '}`),
  };
}

/**
 * Links created in the same millisecond have a different row ID order on each node. If a page ends within such a
 * group, which an import can make very large, SQLite sorts the whole group, so that every node returns the same page.
 */
function pageOf(db: DatabaseSync, query: Query, limit: number, after: SearchHit | undefined): SearchHit[] {
  const { from, id, values } = plan(db, query);
  const { isOldestFirst = false } = query;
  const direction = isOldestFirst ? 'ASC' : 'DESC';
  const key = [`id >> ${sequenceBits}`, 'create_revision', 'code'];
  const follows = after === undefined ? '' : `AND (${key.join()}) ${isOldestFirst ? '>' : '<'} (?, ?, ?)`;
  const position = after === undefined ? [] : [after.createdAtMs, after.createRevision, after.code];
  const select = (order: readonly string[], endMs: number | undefined): SearchHit[] => {
    const times = [after?.createdAtMs, endMs];
    const [fromMs = 0, untilMs] = isOldestFirst ? times : times.toReversed();
    const sql = `SELECT id >> ${sequenceBits} AS created_ms, create_revision, code
      ${from} AND ${id} > ? AND ${id} <= ? ${follows}
      ORDER BY ${order.map((column) => `${column} ${direction}`).join()} LIMIT ?`;
    const range = [lastRowId(fromMs - 1), lastRowId(untilMs)];
    return db
      .prepare(sql)
      .all(...values, ...range, ...position, limit + 1)
      .map(hitOf);
  };
  const hits = select([id], undefined);
  const endMs = hits[limit]?.createdAtMs;
  if (endMs !== undefined && endMs === hits[limit - 1]?.createdAtMs) return select(key, endMs).slice(0, limit);
  return hits.slice(0, limit).sort((a, b) => (isOldestFirst ? newestFirst(b, a) : newestFirst(a, b)));
}

/** Chooses where the candidates come from: the links whose status changes soon, the postings, or all links. */
function plan(db: DatabaseSync, query: Query): Plan {
  const { terms, condition, changesByMs } = query;
  const changing = changesByMs === undefined ? undefined : `SELECT id FROM links WHERE until_ms <= ${changesByMs}`;
  if (changing !== undefined && isShortList(db, changing)) {
    // Combined with the postings, this list would make FTS5 search them again for each ID.
    const { from, values } = withoutPostings(query);
    return { from: `${from} AND id IN (${changing})`, values, id: 'id', isShort: () => true };
  }
  const common = commonPrefixes(db, terms, commonPrefixLinks);
  const match = matchOf(terms.filter((term) => !common.includes(term)));
  const [source, id] =
    match === '' ? ['links', 'id'] : ['postings(?) CROSS JOIN links ON id = postings.rowid', 'postings.rowid'];
  const from = `FROM ${source} WHERE ${condition} ${' AND instr(links.terms, ?)'.repeat(common.length)}`;
  const values = [...(match === '' ? [] : [match]), ...common.map(({ term }) => ` ${term}`)];
  return { from, values, id, isShort: () => match !== '' && isShortList(db, 'SELECT rowid FROM postings(?)', match) };
}

function commonPrefixes(db: DatabaseSync, terms: readonly QueryTerm[], minLinks: number): readonly QueryTerm[] {
  return terms.filter(({ term, isPrefix }) => isPrefix && estimateLinks(db, term) > minLinks);
}

function matchOf(terms: readonly QueryTerm[]): string {
  return terms.map(({ term, isPrefix }) => `"${term}"${isPrefix ? '*' : ''}`).join(' ');
}

function isShortList(db: DatabaseSync, select: string, ...values: readonly string[]): boolean {
  return db.prepare(`SELECT 1 FROM (${select}) LIMIT 1 OFFSET ${shortListLinks}`).get(...values) === undefined;
}

function hitOf(row: Record<string, SQLOutputValue>): SearchHit {
  return {
    createdAtMs: Number(row['created_ms']),
    createRevision: Number(row['create_revision']),
    code: String(row['code']),
  };
}

function estimateLinks(db: DatabaseSync, prefix: string): number {
  const sql = `SELECT count(*) AS n FROM links INDEXED BY sample WHERE create_revision % ${sampleStride} = 0 AND instr(terms, ?)`;
  return Number(db.prepare(sql).get(` ${prefix}`)?.['n']) * sampleStride;
}

function lastRowId(timeMs: number | undefined): bigint {
  const id = timeMs === undefined ? maxRowId : (BigInt(timeMs + 1) << BigInt(sequenceBits)) - 1n;
  return id < maxRowId ? id : maxRowId;
}

function newestFirst(a: SearchHit, b: SearchHit): number {
  return (
    b.createdAtMs - a.createdAtMs || b.createRevision - a.createRevision || compareBytes(utf8(b.code), utf8(a.code))
  );
}
