// SPDX-License-Identifier: Apache-2.0
// Stores the click index in SQLite. A part's row ID begins with its day, so the parts of a day are adjacent, and SQLite
// concatenates them without creating a JavaScript object for each. Reading a row takes longer than summing a small part,
// so the small parts of adjacent series share a row. SQLite has no checksums, so other rows carry their own, and the
// size of each day and block reveals lost parts.
import { hash } from 'node:crypto';
import { DatabaseSync } from 'node:sqlite';
import type { StatementSync } from 'node:sqlite';
import { crc32 } from 'node:zlib';
import { blockOf, clusterSeriesId, seriesPerBlock } from '../../ports/click-store.ts';
import type { ClickStore, PartFilter, PartKey, PartPage, StoredList } from '../../ports/click-store.ts';

type Days = Parameters<ClickStore['parts']>[1];
type SeriesRange = Parameters<ClickStore['totals']>[0];

/** Increase this when the schema, or the encoding of any value, changes. Existing indexes are then rebuilt. */
const schemaVersion = 6;
/** A row ID exceeds the safe integers, so only SQL combines the day with the key within that day. */
const dayShift = 41;
const keysPerDay = 2 ** dayShift;
const keysPerSeries = 2 ** 12;
const seriesPerSharedRow = 128;
const smallPartBytes = 128;
/** A page then fits the CPU cache, and is too small for the allocator to map new memory for it. */
const rowsPerPage = 50;
const entriesPerPage = 256;
const pageBytes = 8192;
/** Fewer unused pages are kept for later writes. */
const freePagesMax = 128;

const settings = `
  PRAGMA page_size = ${pageBytes};
  PRAGMA auto_vacuum = INCREMENTAL;
  PRAGMA locking_mode = EXCLUSIVE;
  PRAGMA journal_mode = WAL;
  PRAGMA synchronous = NORMAL;
  PRAGMA journal_size_limit = 8388608;
  PRAGMA cache_size = -4096;
  PRAGMA temp_store = MEMORY;
  PRAGMA cell_size_check = ON;
  PRAGMA secure_delete = ON;
`;

const schema = `
  CREATE TABLE meta (identity TEXT NOT NULL, first_day INTEGER NOT NULL, exceeded_bytes, checksum INTEGER NOT NULL);
  CREATE TABLE terms (
    list TEXT, number INTEGER, value TEXT NOT NULL, checksum INTEGER NOT NULL, PRIMARY KEY (list, number)
  ) WITHOUT ROWID;
  CREATE INDEX terms_by_value ON terms (list, value);
  CREATE TABLE series (
    id INTEGER PRIMARY KEY, totals BLOB, code_hash TEXT NOT NULL, value TEXT, checksum INTEGER, due_ms INTEGER
  );
  CREATE INDEX series_by_code ON series (code_hash);
  CREATE INDEX due_series ON series (id, due_ms) WHERE due_ms IS NOT NULL;
  CREATE TABLE links (number INTEGER PRIMARY KEY, checksum INTEGER NOT NULL, padding BLOB NOT NULL, value BLOB NOT NULL);
  CREATE TABLE parts (key INTEGER PRIMARY KEY, value BLOB NOT NULL);
  CREATE TABLE days (block INTEGER, day INTEGER, bytes INTEGER NOT NULL, PRIMARY KEY (block, day)) WITHOUT ROWID;
  CREATE TABLE unfolded (key TEXT PRIMARY KEY, value BLOB NOT NULL) WITHOUT ROWID;
`;

export class SqliteClickStore implements ClickStore {
  firstDay = 0;
  exceededBytes: number | undefined;
  lastSeriesId: number = clusterSeriesId;
  readonly #db: DatabaseSync;
  readonly #statements = new Map<string, StatementSync>();
  /** The number of terms and series. */
  #rows = 0;
  #hasErased = false;

  /** @throws Error if the file is damaged, or was built with another `source` or schema version */
  constructor(file: string, source: string) {
    this.#db = new DatabaseSync(file);
    try {
      this.#initialize(`schema ${schemaVersion}, ${source}`);
    } catch (error) {
      this.#db.close();
      throw error;
    }
  }

  get bytes(): number {
    return pageBytes * (this.#number('PRAGMA page_count') - this.#number('PRAGMA freelist_count'));
  }

  oldestDay(): number | undefined {
    const row = this.#sql('SELECT day FROM days ORDER BY day LIMIT 1').get();
    return row && Number(row['day']);
  }

  dropBefore(day: number, exceededBytes?: number): void {
    if (day <= this.firstDay) return;
    this.#write(`DELETE FROM parts WHERE key < ? << ${dayShift}`).run(day);
    this.#write('DELETE FROM days WHERE day < ?').run(day);
    this.firstDay = day;
    this.exceededBytes = exceededBytes;
    this.#hasErased = true;
  }

  termCount(list: StoredList): number {
    return Number(this.#sql('SELECT count(*) AS count FROM terms WHERE list = ?').get(list)?.['count']);
  }

  terms(list: StoredList, first: number, end: number): readonly string[] {
    const statement = this.#sql(`
      SELECT total(checksum) AS checksums, group_concat(value, char(10)) AS terms
      FROM terms WHERE list = ? AND number >= ? AND number < ?`);
    const row = statement.get(list, first, end);
    const terms = typeof row?.['terms'] === 'string' ? row['terms'].split('\n') : [];
    const checksums = terms.reduce((sum, term, i) => sum + crc32(term, first + i), 0);
    if (terms.length !== end - first || checksums !== row?.['checksums'])
      throw new Error('a term of the index is missing or has a wrong checksum');
    return terms;
  }

  findTerm(list: StoredList, term: string): number | undefined {
    const statement = this.#sql('SELECT * FROM terms INDEXED BY terms_by_value WHERE list = ? AND value = ?');
    const row = statement.get(list, term);
    if (row === undefined) return undefined;
    const number = Number(row['number']);
    verified(row, number);
    return number;
  }

  addTerm(list: StoredList, number: number, term: string): void {
    this.#write('INSERT INTO terms VALUES (?, ?, ?, ?)').run(list, number, term, crc32(term, number));
    this.#rows++;
  }

  addSeries(id: number, code: string): void {
    this.#write('INSERT INTO series (id, code_hash) VALUES (?, ?)').run(id, hashOfCode(code));
    this.lastSeriesId = Math.max(this.lastSeriesId, id);
    this.#rows++;
  }

  setSeries(id: number, state: string, totals: Uint8Array, dueMs: number | undefined): void {
    const update = this.#write('UPDATE series SET totals = ?, value = ?, checksum = ?, due_ms = ? WHERE id = ?');
    update.run(totals, state, crc32(state, id), dueMs ?? null, id);
  }

  deleteSeries(id: number): void {
    this.#write('DELETE FROM unfolded WHERE key > ? AND key < ?').run(entryKey(id), entryKey(id + 1));
    this.#write('DELETE FROM series WHERE id = ?').run(id);
    this.#rows--;
    this.#hasErased = true;
  }

  statesOfCode(code: string): readonly string[] {
    const rows = this.#sql('SELECT id, value, checksum FROM series WHERE code_hash = ?').all(hashOfCode(code));
    return rows.map((row) => verified(row, Number(row['id'])));
  }

  totals({ first, last }: SeriesRange): Uint8Array {
    const statement = this.#sql(
      `SELECT CAST(group_concat(totals, '') AS BLOB) AS page FROM series WHERE id BETWEEN ? AND ?`,
    );
    const page = statement.get(first, last)?.['page'];
    return page instanceof Uint8Array ? page : new Uint8Array();
  }

  dueStates(nowMs: number, afterId: number, limit: number): readonly string[] {
    const statement = this.#sql(`
      SELECT id, value, checksum FROM series INDEXED BY due_series WHERE id > ? AND due_ms <= ? ORDER BY id LIMIT ?`);
    return statement.all(afterId, nowMs, limit).map((row) => verified(row, Number(row['id'])));
  }

  linkPage(number: number): Uint8Array | undefined {
    const row = this.#sql('SELECT value, checksum FROM links WHERE number = ?').get(number);
    if (row === undefined) return undefined;
    const { value, checksum } = row;
    if (value instanceof Uint8Array && checksum === crc32(value, number)) return value;
    throw new Error('a page of links has a wrong checksum');
  }

  /**
   * `secure_delete` misses the copies that remain when SQLite moves rows between pages. Only the start of a row is ever
   * moved, so the padding keeps the links in overflow pages, which are cleared when they are freed.
   */
  setLinkPage(number: number, page: Uint8Array): void {
    const { changes } = this.#write('DELETE FROM links WHERE number = ?').run(number);
    this.#hasErased ||= changes > 0;
    this.#write(`INSERT INTO links VALUES (?, ?, zeroblob(${pageBytes}), ?)`).run(number, crc32(page, number), page);
  }

  addPart({ day, seriesId, number }: PartKey, part: Uint8Array): void {
    const sharedKey = sharedKeyOf(seriesId);
    if (number >= keysPerSeries - 1 || sharedKey >= keysPerDay) throw new RangeError(`day ${day} has too many parts`);
    const append = this.#write(`
      INSERT INTO parts VALUES (${rowId('?', '?')}, ?)
      ON CONFLICT DO UPDATE SET value = CAST(value || excluded.value AS BLOB)`);
    append.run(day, part.length <= smallPartBytes ? sharedKey : seriesId * keysPerSeries + number, part);
    this.#addBytes(day, seriesId, part.length);
  }

  deleteParts(seriesId: number, fromDay: number, without: PartFilter): void {
    const rows = this.#sql(`
      SELECT day, key % ${keysPerDay} AS key, length(value) AS bytes, iif(:first = :last, value, NULL) AS shared
      FROM days CROSS JOIN parts ON parts.key BETWEEN ${rowId('day', ':first')} AND ${rowId('day', ':last')}
      WHERE block = :block AND day >= :fromDay`);
    const ownKeys = { first: seriesId * keysPerSeries, last: (seriesId + 1) * keysPerSeries - 2 };
    const sharedKey = sharedKeyOf(seriesId);
    for (const keys of [ownKeys, { first: sharedKey, last: sharedKey }])
      for (const row of rows.all({ ...keys, block: blockOf(seriesId), fromDay })) {
        const { bytes, shared } = row;
        const day = Number(row['day']);
        const key = Number(row['key']);
        const rest = shared instanceof Uint8Array ? without(day, shared, seriesId) : new Uint8Array();
        if (rest.length === bytes) continue;
        if (rest.length === 0) this.#write(`DELETE FROM parts WHERE key = ${rowId('?', '?')}`).run(day, key);
        else this.#write(`UPDATE parts SET value = ? WHERE key = ${rowId('?', '?')}`).run(rest, day, key);
        this.#addBytes(day, seriesId, rest.length - Number(bytes));
      }
  }

  *parts(block: number, { first, end }: Days): Generator<PartPage> {
    const days = this.#sql('SELECT day, bytes FROM days WHERE block = ? AND day >= ? AND day < ?');
    const statement = this.#sql(`
      SELECT count(*) AS count, max(key) % ${keysPerDay} AS last, CAST(group_concat(value, '') AS BLOB) AS page
      FROM (
        SELECT * FROM parts WHERE key >= ${rowId(':day', ':start')} AND key < ${rowId(':day', ':end')}
        ORDER BY key LIMIT ${rowsPerPage})`);
    const ids = idsOf(block);
    for (const row of days.all(block, first, end)) {
      const keys = { day: Number(row['day']), start: ids.first * keysPerSeries, end: (ids.last + 1) * keysPerSeries };
      for (let bytes = 0; ;) {
        const { count, last, page } = statement.get(keys) ?? {};
        if (page instanceof Uint8Array) {
          bytes += page.length;
          yield [keys.day, page];
        }
        if (count === rowsPerPage && Number(last) >= keys.start) keys.start = Number(last) + 1;
        else if (bytes === row['bytes']) break;
        else throw new Error(`the parts of day ${keys.day} have the wrong size`);
      }
    }
  }

  addUnfolded(seriesId: number, position: number | bigint, parts: Uint8Array): void {
    this.#write('INSERT OR IGNORE INTO unfolded VALUES (?, ?)').run(entryKey(seriesId, position), parts);
  }

  deleteUnfolded(seriesId: number, position: number | bigint): void {
    this.#write('DELETE FROM unfolded WHERE key > ? AND key <= ?').run(
      entryKey(seriesId),
      entryKey(seriesId, position),
    );
  }

  *unfoldedParts(ids: SeriesRange): Generator<PartPage> {
    const statement = this.#sql(`
      SELECT count(*) AS count, max(key) AS last, CAST(group_concat(value, '') AS BLOB) AS page
      FROM (SELECT * FROM unfolded WHERE key > ? AND key < ? ORDER BY key LIMIT ${entriesPerPage})`);
    for (let after = entryKey(ids.first); ;) {
      const { count, last, page } = statement.get(after, entryKey(ids.last + 1)) ?? {};
      if (page instanceof Uint8Array) yield [0, page];
      if (count !== entriesPerPage || String(last) <= after) return;
      after = String(last);
    }
  }

  commit(): void {
    if (!this.#db.isTransaction) return;
    const update = this.#sql('UPDATE meta SET first_day = ?, exceeded_bytes = ?, checksum = ?');
    update.run(this.firstDay, this.exceededBytes ?? null, this.#metaChecksum());
    const shrinks = this.#number('PRAGMA freelist_count') > freePagesMax;
    if (shrinks) this.#db.exec('PRAGMA incremental_vacuum');
    this.#db.exec('COMMIT');
    // Until a checkpoint, both the database and its log have the old pages.
    if (this.#hasErased || shrinks) this.#db.exec('PRAGMA wal_checkpoint(TRUNCATE)');
    this.#hasErased = false;
  }

  close(): void {
    this.#db.close();
  }

  #initialize(identity: string): void {
    this.#db.exec(settings);
    if (this.#number('SELECT count(*) FROM sqlite_schema') === 0) {
      this.#db.exec(`BEGIN; ${schema}`);
      this.#sql('INSERT INTO meta VALUES (?, 0, NULL, 0)').run(identity);
      this.commit();
    }
    const meta = this.#sql('SELECT * FROM meta').get();
    if (meta?.['identity'] !== identity)
      throw new Error(`the index was built for "${String(meta?.['identity'])}", expected "${identity}"`);
    this.firstDay = Number(meta['first_day']);
    this.exceededBytes = meta['exceeded_bytes'] === null ? undefined : Number(meta['exceeded_bytes']);
    this.lastSeriesId = this.#number('SELECT max(id) FROM series');
    this.#rows = this.#number('SELECT count(*) FROM terms') + this.#number('SELECT count(*) FROM series');
    if (meta['checksum'] !== this.#metaChecksum()) throw new Error('the index has a wrong checksum');
    this.#write('DELETE FROM unfolded').run();
    // A crash may have come between an erasure and its checkpoint.
    this.#hasErased = true;
    this.commit();
  }

  /** With a trigger instead, each change would copy its pages to a statement journal. */
  #addBytes(day: number, seriesId: number, bytes: number): void {
    const add = this.#write(
      'INSERT INTO days VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET bytes = bytes + excluded.bytes',
    );
    add.run(blockOf(seriesId), day, bytes);
  }

  #metaChecksum(): number {
    return crc32(JSON.stringify([this.firstDay, this.exceededBytes, this.#rows]));
  }

  #number(sql: string): number {
    const [value = 0] = Object.values(this.#sql(sql).get() ?? {});
    return Number(value);
  }

  #write(sql: string): StatementSync {
    if (!this.#db.isTransaction) this.#db.exec('BEGIN');
    return this.#sql(sql);
  }

  #sql(text: string): StatementSync {
    let statement = this.#statements.get(text);
    if (statement === undefined) this.#statements.set(text, (statement = this.#db.prepare(text)));
    return statement;
  }
}

/** Returns the SQL expression for the row ID of a part. */
function rowId(day: string, keyWithinDay: string): string {
  return `(${day} << ${dayShift} | ${keyWithinDay})`;
}

function idsOf(block: number): SeriesRange {
  return { first: Math.max(clusterSeriesId, (block - 1) * seriesPerBlock + 1), last: block * seriesPerBlock };
}

/** Returns the key within a day of the row for a series' small parts: the last key of the last series that shares it. */
function sharedKeyOf(seriesId: number): number {
  return (Math.ceil(seriesId / seriesPerSharedRow) * seriesPerSharedRow + 1) * keysPerSeries - 1;
}

/**
 * A position can exceed SQLite's integers. Digits of a fixed length have the same order. Without a position, the key
 * precedes all entries of the series.
 */
function entryKey(seriesId: number, position?: number | bigint): string {
  return String(seriesId).padStart(9, '0') + (position === undefined ? '' : String(position).padStart(20, '0'));
}

/** With 96 bits, no two codes have the same hash. */
function hashOfCode(code: string): string {
  return hash('sha256', code, 'base64').slice(0, 16);
}

/** The checksum of a row starts from its number. */
function verified({ value, checksum }: Readonly<Record<string, unknown>>, number: number): string {
  if (typeof value !== 'string' || checksum !== crc32(value, number))
    throw new Error('a row of the index has a wrong checksum');
  return value;
}
