// SPDX-License-Identifier: Apache-2.0
// Stores the search index in SQLite.
import { DatabaseSync } from 'node:sqlite';
import type { StatementSync } from 'node:sqlite';
import type { ShardId } from '@shortlink/common/ids.ts';
import { originalCreationMs } from '@shortlink/common/links/link-origin.ts';
import { isLive } from '@shortlink/common/links/link-status.ts';
import type { LinkStatus } from '@shortlink/common/links/link-status.ts';
import type { IndexBudget } from '../../ports/index-budget.ts';
import type {
  RoutingRange,
  CreatorCount,
  IndexedLink,
  IndexLimit,
  IndexUpdate,
  LinkClicks,
  LinkFilter,
  LinkSummary,
  SearchHit,
  SearchIndex,
  ShardProgress,
  SummaryFilter,
  TagCount,
  TagFilter,
} from '../../ports/search-index.ts';
import {
  addTagSums,
  deleteClicks,
  finishTagSums,
  lastClickedCode,
  setImportedClicks,
  setLastClick,
  startTagSums,
  undatedClicks,
  upsertClicks,
} from './click-statements.ts';
import {
  countHits,
  findHits,
  findHitsByRelevance,
  findOldestHits,
  findRankedHits,
  summarizeHits,
  toCount,
} from './find-hits.ts';
import { ForeignIndexError } from './index-errors.ts';
import {
  codeOf,
  createdMsOf,
  entryOf,
  hasSameSeries,
  idOf,
  isUnchanged,
  optionalNumber,
  progressOf,
} from './index-rows.ts';
import type { Entry, Row } from './index-rows.ts';
import { addCounts } from './link-counts.ts';
import {
  cacheBytes,
  hasStatus,
  isRemoved,
  latestCreationMs,
  schema,
  schemaVersion,
  sequenceBits,
  setCacheSize,
  settings,
} from './schema.ts';
import { similarCodes } from './similar-codes.ts';
import { codesOfQuery, isLabelled, urlQueryTerm } from './terms.ts';

/** Sorts after every code. */
const afterAllCodes = '\u{10FFFF}';
/**
 * The SQL condition for a code range. The bounds need not be valid UTF-8, because SQLite compares text bytewise.
 * `coalesce` is needed because an empty byte array may be bound as NULL.
 */
const inRange = "code >= coalesce(CAST(? AS TEXT), '') AND code < CAST(? AS TEXT)";

const beforeAllTags: TagCount = { tag: '', count: Infinity, clicks: Infinity };

/** An index that lacks links scans for them once it uses less than this share of each limit. */
const rescanBelowShare = 2 / 3;
/** The rest of the disk budget is for the terms of evicted links, which FTS5 keeps until it merges their segments. */
const filledShare = 3 / 4;
const limitInIdentity = /at most (\d+) links/;

export interface IndexResources {
  readonly scanCacheBytes?: number;
  readonly budget?: () => Omit<IndexBudget, 'mustGiveWay'>;
}

export class SqliteIndex implements SearchIndex {
  linkCount: number;
  isTrashFull: boolean;
  readonly #db: DatabaseSync;
  readonly #maxLinks: number;
  readonly #scanCacheBytes: number;
  readonly #budget: NonNullable<IndexResources['budget']>;
  readonly #statements = new Map<string, StatementSync>();
  #removedCount: number;
  /** The size of an index that was not full when it was opened. A smaller budget evicts none of its links. */
  readonly #inheritedBytes: number = 0;
  /** The number of live and removed links that fit on the disk, once the index has become full. */
  #fittingLinks: number | undefined;
  #addedSinceMerge = 0;
  /** The creation time of the newest evicted link of each kind. A labelled link has a tag or a UTM value. */
  readonly #evictedMs: Record<'plain' | 'labelled', number | undefined>;

  /** @throws Error if the file is damaged, or has more than `maxLinks` links, or has another `source` or schema version */
  constructor(file: string, source: string, maxLinks: number, resources: IndexResources = {}) {
    this.#db = new DatabaseSync(file);
    this.#maxLinks = maxLinks;
    this.#scanCacheBytes = resources.scanCacheBytes ?? cacheBytes;
    this.#budget = resources.budget ?? (() => ({ maxBytes: Infinity, isLogFull: false }));
    try {
      const identity = `schema ${schemaVersion}, at most ${maxLinks} links, ${source}`;
      const meta = this.#initialize(identity);
      this.linkCount = Number(meta['link_count']);
      this.#removedCount = Number(meta['removed_count']);
      this.#evictedMs = {
        plain: optionalNumber(meta['plain_evicted_ms']),
        labelled: optionalNumber(meta['labelled_evicted_ms']),
      };
      this.isTrashFull = this.#pragma('user_version') === 1;
      if (meta['identity'] !== identity) this.#changeLimit(String(meta['identity']), identity);
      if (this.limitReached === undefined) this.#inheritedBytes = this.#usedBytes();
    } catch (error) {
      this.#db.close();
      throw error;
    }
  }

  get isTruncated(): boolean {
    return this.evictedUntilMs(false) !== undefined;
  }

  evictedUntilMs(labelledOnly: boolean): number | undefined {
    const { plain, labelled } = this.#evictedMs;
    return labelledOnly || plain === undefined ? labelled : Math.max(plain, labelled ?? 0);
  }

  get limitReached(): IndexLimit | undefined {
    if (!this.isTruncated && !this.isTrashFull) return undefined;
    const { maxLinks, disk } = this.#usedShares();
    return maxLinks >= disk ? 'maxLinks' : 'disk';
  }

  rescanIfRoom(): boolean {
    const hasRoom = this.limitReached !== undefined && this.#usedShares()[this.limitReached] < rescanBelowShare;
    if (hasRoom) this.#forgetEvictions();
    return hasRoom;
  }

  progress(shard: ShardId): ShardProgress | undefined {
    const row = this.#sql('SELECT * FROM shards WHERE id = ?').get(shard);
    return row && progressOf(row);
  }

  keepProgress(shards: readonly ShardId[]): void {
    this.#sql('DELETE FROM shards WHERE id NOT IN (SELECT value FROM json_each(?))').run(JSON.stringify(shards));
  }

  update({ shard, progress, links, removedCodes }: IndexUpdate): void {
    if (!this.#db.isTransaction) this.#db.exec('BEGIN');
    // Links are scanned by code but stored by age, so nearly every link of a scan changes a different page.
    if (progress.scanAfter !== undefined) this.#db.exec(setCacheSize(this.#scanCacheBytes));
    const entries = links.filter((link) => !this.#isEvicted(link)).map(entryOf);
    const outdated = this.#rowsOf(removedCodes);
    const unchanged = new Set<string>();
    const rows = this.#rowsOf(links.map(({ code }) => code));
    const entryByCode = new Map(rows.length === 0 ? [] : entries.map((entry) => [entry.link.code, entry]));
    for (const row of rows) {
      const code = codeOf(row);
      const entry = entryByCode.get(code);
      if (entry !== undefined && isUnchanged(row, entry)) {
        unchanged.add(code);
        continue;
      }
      outdated.push(row);
      // After a reset, or if the code now belongs to a new link, the clicks are those of another series.
      if (entry === undefined || !hasSameSeries(row, entry.link)) this.#sql(deleteClicks).run(code);
      else if (Number(row['imported']) > 0 && entry.imported === 0) this.#clearImported(entry.link);
    }
    // Delete rows in ID order, because FTS5 starts a new segment whenever a row ID is lower than the previous one.
    for (const row of outdated.sort((a, b) => Number(idOf(a) - idOf(b)))) this.#delete(row);
    const added = entries.filter(({ link }) => !unchanged.has(link.code));
    this.#insert(added);
    for (const code of removedCodes) this.#sql(deleteClicks).run(code);
    const budget = added.length === 0 ? undefined : this.#budget();
    this.#evict(budget === undefined ? this.#maxLinks : this.#capacity(added.length, budget.maxBytes));
    if (this.#fittingLinks !== undefined) this.#mergeTerms(added.length);
    const { logIndex, checksum = null, scanAfter = null } = progress;
    this.#sql('REPLACE INTO shards VALUES (?, ?, ?, ?)').run(shard, logIndex, checksum, scanAfter);
    if (budget?.isLogFull !== true) return;
    this.commit();
    this.#db.exec('PRAGMA wal_checkpoint(TRUNCATE)');
  }

  commit(): void {
    if (!this.#db.isTransaction) return;
    this.#sql('UPDATE meta SET link_count = ?, removed_count = ?, plain_evicted_ms = ?, labelled_evicted_ms = ?').run(
      this.linkCount,
      this.#removedCount,
      this.#evictedMs.plain ?? null,
      this.#evictedMs.labelled ?? null,
    );
    this.#db.exec(`PRAGMA user_version = ${Number(this.isTrashFull)}; COMMIT; ${setCacheSize(cacheBytes)}`);
  }

  codesIn({ gte, lt = afterAllCodes }: RoutingRange): readonly string[] {
    return this.#sql(`SELECT code FROM links WHERE ${inRange}`).all(gte, lt).map(codeOf);
  }

  outdatedCodes({ gte, lt = afterAllCodes }: RoutingRange, nowMs: number, limit: number): readonly string[] {
    const sql = `SELECT code FROM links INDEXED BY changing WHERE until_ms <= ? AND ${inRange} LIMIT ?`;
    return this.#sql(sql).all(nowMs, gte, lt, limit).map(codeOf);
  }

  find(filter: LinkFilter, limit: number, after?: SearchHit): readonly SearchHit[] {
    // Writes look for aliases and reusable links by URL, and usually find none. This check is cheaper than the query.
    if (filter.url && !this.#sql('SELECT 1 FROM postings(?) LIMIT 1').get(`"${urlQueryTerm(filter.url)}"`)) return [];
    return findHits(this.#db, filter, limit, after);
  }

  findOldest(filter: LinkFilter, limit: number, after?: SearchHit): readonly SearchHit[] {
    return findOldestHits(this.#db, filter, limit, after);
  }

  findByRelevance(filter: LinkFilter, limit: number, after?: SearchHit): readonly SearchHit[] {
    return findHitsByRelevance(this.#db, filter, limit, after);
  }

  count(filter: LinkFilter, limit: number): number {
    if (!hasStoredCount(filter)) return countHits(this.#db, filter, limit);
    return Math.min(limit, this.summarize(filter, false).links);
  }

  summarize(filter: LinkFilter & SummaryFilter, withClicks: boolean): LinkSummary {
    if (withClicks || !hasStoredCount(filter)) return summarizeHits(this.#db, filter, withClicks);
    const { where, values } = tagCondition(filter);
    const row = this.#sql(`SELECT total(count) AS n, total(imported) AS imported FROM creators ${where}`).get(
      ...values,
    );
    return { links: Number(row?.['n']), imported: toCount(Number(row?.['imported'])) };
  }

  exactCodes(text: string): readonly string[] {
    return codesOfQuery(text);
  }

  including<T>(links: readonly IndexedLink[], query: () => T): T {
    if (links.length === 0) return query();
    const missing = links.filter(({ code }) => !this.#sql('SELECT 1 FROM links WHERE code = ?').get(code));
    const counts = { live: this.linkCount, removed: this.#removedCount };
    this.#db.exec('SAVEPOINT including');
    try {
      this.#insert(missing.map(entryOf));
      return query();
    } finally {
      this.linkCount = counts.live;
      this.#removedCount = counts.removed;
      this.#db.exec('ROLLBACK TO including; RELEASE including');
    }
  }

  countTags(filter: TagFilter, limit: number, after = beforeAllTags): readonly TagCount[] {
    const { where, values } = tagCondition(filter);
    const sql = `
      SELECT tag, sum(count) AS n FROM tags ${where}
      GROUP BY tag HAVING (-n, tag) > (?, ?) ORDER BY n DESC, tag LIMIT ?`;
    return this.#sql(sql)
      .all(...values, -after.count, after.tag, limit)
      .map((row) => ({ tag: String(row['tag']), count: Number(row['n']) }));
  }

  countCreators(filter: TagFilter, limit: number, after = beforeAllTags): readonly CreatorCount[] {
    const { where, values } = tagCondition(filter);
    const sql = `
      SELECT creator, sum(count) AS n FROM creators ${where}
      GROUP BY creator HAVING (-n, creator) > (?, ?) ORDER BY n DESC, creator LIMIT ?`;
    return this.#sql(sql)
      .all(...values, -after.count, after.tag, limit)
      .map((row) => ({ creatorId: String(row['creator']), count: Number(row['n']) }));
  }

  setClicks(totals: readonly LinkClicks[]): void {
    if (!this.#db.isTransaction) this.#db.exec('BEGIN');
    for (const { code, createRevision, clicks, lastClickMs } of totals) {
      this.#sql(upsertClicks).run(clicks, code, createRevision);
      if (lastClickMs !== undefined) this.#sql(setLastClick).run(lastClickMs, clicks, code, createRevision);
    }
  }

  sumTagClicks(afterCode: string, limit: number): string | undefined {
    if (!this.#db.isTransaction) this.#db.exec('BEGIN');
    if (afterCode === '') this.#db.exec(startTagSums);
    const last = this.#sql(lastClickedCode).get(afterCode, limit);
    const lastCode = last && codeOf(last);
    this.#sql(addTagSums).run(afterCode, lastCode ?? afterAllCodes);
    if (lastCode === undefined) this.#db.exec(finishTagSums);
    return lastCode;
  }

  findByClicks(filter: LinkFilter, limit: number, after?: SearchHit): readonly SearchHit[] {
    return findRankedHits(this.#db, filter, { by: 'clicks', limit, after });
  }

  findByLastClick(filter: LinkFilter, limit: number, after?: SearchHit): readonly SearchHit[] {
    return findRankedHits(this.#db, filter, { by: 'lastClickMs', limit, after });
  }

  undatedClicks(afterCode: string, limit: number): readonly Omit<LinkClicks, 'clicks'>[] {
    const rows = this.#sql(undatedClicks).all(afterCode, limit);
    return rows.map((row) => ({ code: codeOf(row), createRevision: Number(row['series_revision']) }));
  }

  similarCodes(code: string, limit: number): readonly string[] {
    const seek = this.#sql('SELECT code FROM links WHERE code >= ? ORDER BY code LIMIT 1');
    return similarCodes(code, (from) => seek.get(from)?.['code']?.toString()).slice(0, limit);
  }

  rankTags(filter: TagFilter, limit: number, after = beforeAllTags): readonly TagCount[] {
    const { where, values } = tagCondition(filter);
    const sql = `
      SELECT tag, sum(count) AS n, total(total) AS clicks FROM tags LEFT JOIN tag_clicks USING (creator, tag, status) ${where}
      GROUP BY tag HAVING (-clicks, -n, tag) > (?, ?, ?) ORDER BY clicks DESC, n DESC, tag LIMIT ?`;
    return this.#sql(sql)
      .all(...values, -(after.clicks ?? 0), -after.count, after.tag, limit)
      .map((row) => ({ tag: String(row['tag']), count: Number(row['n']), clicks: Number(row['clicks']) }));
  }

  close(): void {
    this.#db.close();
  }

  #initialize(identity: string): Row {
    this.#db.exec(settings);
    if (this.#sql('SELECT 1 FROM sqlite_schema').get() === undefined) {
      this.#db.exec(`BEGIN; ${schema}`);
      this.#sql('INSERT INTO meta VALUES (?, 0, 0, NULL, NULL)').run(identity);
    }
    const hasMeta = this.#sql("SELECT 1 FROM sqlite_schema WHERE name = 'meta'").get() !== undefined;
    const meta = hasMeta ? this.#sql('SELECT * FROM meta').get() : undefined;
    const withoutLimit = (text: unknown): string => String(text).replace(limitInIdentity, '');
    if (meta !== undefined && withoutLimit(meta['identity']) === withoutLimit(identity)) return meta;
    throw new ForeignIndexError(`the index was built for "${String(meta?.['identity'])}", expected "${identity}"`);
  }

  #changeLimit(formerIdentity: string, identity: string): void {
    if (Math.max(this.linkCount, this.#removedCount) > this.#maxLinks)
      throw new ForeignIndexError(`the index has more than ${this.#maxLinks} links`);
    const formerLimit = Number(limitInIdentity.exec(formerIdentity)?.[1]);
    this.isTrashFull ||= this.#removedCount >= formerLimit;
    this.#db.exec('BEGIN');
    this.#sql('UPDATE meta SET identity = ?').run(identity);
    if (this.#maxLinks > formerLimit && this.limitReached !== undefined) this.#forgetEvictions();
  }

  /** The existing entries stay searchable during the scan that follows. */
  #forgetEvictions(): void {
    if (!this.#db.isTransaction) this.#db.exec('BEGIN');
    this.#db.exec('DELETE FROM shards');
    this.#evictedMs.plain = undefined;
    this.#evictedMs.labelled = undefined;
    this.isTrashFull = false;
    this.#fittingLinks = undefined;
    this.commit();
  }

  #usedShares(): Readonly<Record<IndexLimit, number>> {
    const maxLinks = Math.max(this.linkCount, this.#removedCount) / this.#maxLinks;
    return { maxLinks, disk: this.#usedBytes() / this.#fullBytes(this.#budget().maxBytes) };
  }

  /** The size at which the index counts as full. */
  #fullBytes(maxBytes: number): number {
    return Math.max(this.#inheritedBytes, filledShare * maxBytes);
  }

  /**
   * Returns how many live links, and how many removed ones, the index may keep after an update. An eviction frees its
   * space only at a later merge, so a full index keeps its number of links, instead of evicting until it is smaller.
   */
  #capacity(added: number, maxBytes: number): number {
    const usedBytes = this.#usedBytes();
    if (usedBytes > this.#fullBytes(maxBytes)) this.#fittingLinks ??= this.linkCount + this.#removedCount;
    // The budget can rise again before any link has been evicted.
    else if (!this.isTruncated && !this.isTrashFull) this.#fittingLinks = undefined;
    if (this.#fittingLinks === undefined) return this.#maxLinks;
    // Newer links can be larger than those that they replace.
    if (usedBytes > this.#fullBytes(maxBytes) / filledShare) this.#fittingLinks -= added / 10;
    const ofLargerKind = this.#fittingLinks - Math.min(this.linkCount, this.#removedCount, this.#fittingLinks / 2);
    return Math.max(1, Math.min(this.#maxLinks, Math.ceil(ofLargerKind)));
  }

  /**
   * FTS5 drops the terms of deleted links only in a merge of all segments, which it rarely does by itself. A negative
   * number of pages starts such a merge, and a positive one continues it.
   */
  #mergeTerms(added: number): void {
    if (added === 0) return;
    this.#addedSinceMerge += added;
    const isDue = this.#addedSinceMerge >= (this.linkCount + this.#removedCount) / 10;
    if (isDue) this.#addedSinceMerge = 0;
    this.#db.exec(`INSERT INTO postings (postings, rank) VALUES ('merge', ${isDue ? -added : added})`);
  }

  #usedBytes(): number {
    return (this.#pragma('page_count') - this.#pragma('freelist_count')) * this.#pragma('page_size');
  }

  #pragma(name: string): number {
    return Number(this.#sql(`PRAGMA ${name}`).get()?.[name]);
  }

  #rowsOf(codes: readonly string[]): Row[] {
    return this.#sql('SELECT links.* FROM json_each(?) CROSS JOIN links ON code = value').all(JSON.stringify(codes));
  }

  /** Inserts rows in ID order, like `update` deletes them. */
  #insert(entries: readonly Entry[]): void {
    let lastId = -1n;
    const rows = entries
      .toSorted((a, b) => a.createdAtMs - b.createdAtMs)
      .map((entry) => {
        lastId = this.#insertAfter(lastId, entry);
        return { id: lastId, terms: entry.terms };
      });
    // A separate pass keeps the hash table of FTS5 in the processor's caches, from which the pages of rows evict it.
    const insertTerms = this.#sql('INSERT INTO postings (rowid, terms) VALUES (?, ?)');
    for (const { id, terms } of rows) insertTerms.run(id, terms);
    addCounts(entries, (text) => this.#sql(text));
  }

  /** Returns the ID of the new row. */
  #insertAfter(lastId: bigint, entry: Entry): bigint {
    const { link, imported } = entry;
    const { code, createRevision, status } = link;
    const timeMs = Math.min(entry.createdAtMs, latestCreationMs);
    const first = BigInt(timeMs) << BigInt(sequenceBits);
    // The first candidate is usually free, so trying it is cheaper than looking for a free ID.
    let id = first > lastId ? first : lastId + 1n;
    while (!this.#tryInsertRow(id, entry)) id = this.#nextId(timeMs);
    if (imported > 0) this.#sql(setImportedClicks).run({ code, createRevision, imported });
    if (isLive(status)) this.linkCount++;
    else this.#removedCount++;
    return id;
  }

  /** Returns false if another link has the ID. */
  #tryInsertRow(id: bigint, { link, terms, imported }: Entry): boolean {
    const { code, createRevision, status, statusUntilMs = null, creatorId, tags = [] } = link;
    const statement = this.#sql(
      'INSERT INTO links VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT (id) DO NOTHING',
    );
    const { changes } = statement.run(
      id,
      code,
      createRevision,
      link.resetRevision ?? createRevision,
      status,
      statusUntilMs,
      creatorId,
      imported,
      Number(isLabelled(link)),
      tags.join(','),
      terms,
    );
    return changes > 0;
  }

  /** Returns the next free row ID of a millisecond, or of a later one if an import has used them all. */
  #nextId(timeMs: number): bigint {
    const size = 1n << BigInt(sequenceBits);
    const statement = this.#sql('SELECT max(id) + 1 AS id FROM links WHERE id >= ? AND id < ?');
    for (let first = BigInt(timeMs) * size; ; first += size) {
      const id = statement.get(first, first + size)?.['id'];
      if (typeof id !== 'bigint') return first;
      if (id < first + size) return id;
    }
  }

  #clearImported({ code, createRevision }: IndexedLink): void {
    this.#sql(setImportedClicks).run({ code, createRevision, imported: 0 });
    this.#sql(`${deleteClicks} AND total = 0`).run(code);
  }

  #delete(row: Row): void {
    const [id, creator, status] = [idOf(row), String(row['creator']), row['status'] as LinkStatus];
    this.#sql("INSERT INTO postings (postings, rowid, terms) VALUES ('delete', ?, ?)").run(id, String(row['terms']));
    this.#sql('DELETE FROM links WHERE id = ?').run(id);
    for (const tag of String(row['tags']).split(',').filter(Boolean)) {
      this.#sql('DELETE FROM tags WHERE creator = ? AND tag = ? AND status = ? AND count = 1').run(
        creator,
        tag,
        status,
      );
      this.#sql('UPDATE tags SET count = count - 1 WHERE creator = ? AND tag = ? AND status = ?').run(
        creator,
        tag,
        status,
      );
    }
    this.#sql('DELETE FROM creators WHERE creator = ? AND status = ? AND count = 1').run(creator, status);
    this.#sql('UPDATE creators SET count = count - 1, imported = imported - ? WHERE creator = ? AND status = ?').run(
      Number(row['imported']),
      creator,
      status,
    );
    if (isLive(status)) this.linkCount--;
    else this.#removedCount--;
  }

  /**
   * Plain links go first, so that the results for tags and campaigns stay complete. Once that is impossible, the oldest
   * links go. Removed links are counted separately, so that they never take more than half of the index.
   */
  #evict(capacity: number): void {
    const plain = `id >= ${BigInt(this.#evictedMs.plain ?? 0) << BigInt(sequenceBits)} AND NOT is_labelled`;
    if (this.#evictedMs.labelled === undefined)
      this.#evictExcess(this.linkCount - capacity, `WHERE ${plain} AND NOT ${isRemoved} ORDER BY id`);
    this.#evictExcess(this.linkCount - capacity, `WHERE NOT ${isRemoved} ORDER BY id`);
    this.#evictExcess(
      this.#removedCount - capacity,
      `INDEXED BY removed WHERE ${isRemoved} ORDER BY until_ms NULLS LAST`,
    );
  }

  #isEvicted(link: IndexedLink): boolean {
    if (!this.isTruncated || !isLive(link.status)) return false;
    return originalCreationMs(link) < (this.#evictedMs[isLabelled(link) ? 'labelled' : 'plain'] ?? 0);
  }

  #evictExcess(excess: number, rows: string): void {
    if (excess <= 0) return;
    const statement = this.#db.prepare(`SELECT * FROM links ${rows} LIMIT ?`);
    statement.setReadBigInts(true);
    for (const row of statement.all(excess)) {
      this.#delete(row);
      this.#sql(deleteClicks).run(codeOf(row));
      const kind = row['is_labelled'] === 1n ? 'labelled' : 'plain';
      if (isLive(row['status'] as LinkStatus)) this.#evictedMs[kind] = createdMsOf(row);
      else this.isTrashFull = true;
    }
  }

  #sql(text: string): StatementSync {
    let statement = this.#statements.get(text);
    if (statement === undefined) {
      statement = this.#db.prepare(text);
      statement.setReadBigInts(true);
      this.#statements.set(text, statement);
    }
    return statement;
  }
}

/** The table `creators` counts the links of each creator and status. */
function hasStoredCount(filter: LinkFilter & SummaryFilter): boolean {
  const others = Object.values({ ...filter, creatorId: undefined, statuses: undefined });
  return others.flat().every((value) => value === undefined);
}

function tagCondition({ creatorId, statuses }: TagFilter): { where: string; values: readonly string[] } {
  const where = `WHERE ${hasStatus(statuses)}`;
  return creatorId === undefined ? { where, values: [] } : { where: `${where} AND creator = ?`, values: [creatorId] };
}
