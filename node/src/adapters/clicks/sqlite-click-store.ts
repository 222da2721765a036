// SPDX-License-Identifier: Apache-2.0
// Stores the click index in SQLite. A part's row ID begins with its day, so the parts of a day are adjacent, and SQLite
// concatenates them without creating a JavaScript object for each. Reading a row takes longer than summing a small part,
// so the small parts of adjacent series share a row. SQLite has no checksums, so items carry their own, and the size of
// each day reveals lost parts.
import { DatabaseSync } from 'node:sqlite';
import type { StatementSync } from 'node:sqlite';
import { crc32 } from 'node:zlib';
import { clusterSeriesId } from '../../ports/click-store.ts';
import type { ClickStore, PartFilter, PartKey, StoredList } from '../../ports/click-store.ts';

/** Increase this when the schema, or the encoding of parts or items, changes. Existing indexes are then rebuilt. */
const schemaVersion = 2;
/** These leave 22 bits of a safe integer for the day. */
const keysPerSeries = 2 ** 12;
const keysPerDay = 2 ** 31;
const seriesPerSharedRow = 128;
const smallPartBytes = 128;
/** A page then fits the CPU cache, and is too small for the allocator to map new memory for it. */
const rowsPerPage = 50;
const pageBytes = 8192;

const settings = `
  PRAGMA page_size = ${pageBytes};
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
  CREATE TABLE meta (identity TEXT NOT NULL, first_day INTEGER NOT NULL, checksum INTEGER NOT NULL);
  CREATE TABLE items (
    list TEXT, id INTEGER, value TEXT NOT NULL, checksum INTEGER NOT NULL, PRIMARY KEY (list, id)
  ) WITHOUT ROWID;
  CREATE TABLE parts (key INTEGER PRIMARY KEY, value BLOB NOT NULL);
  CREATE TABLE days (day INTEGER, of_links INTEGER, bytes INTEGER NOT NULL, PRIMARY KEY (day, of_links)) WITHOUT ROWID;
`;

/** `secure_delete` misses the copies that remain when SQLite moves rows between pages, but it clears a freed page. */
const rewriteItems = `
  CREATE TABLE kept AS SELECT * FROM items;
  DELETE FROM items;
  INSERT INTO items SELECT * FROM kept;
  DROP TABLE kept;
`;

export class SqliteClickStore implements ClickStore {
  firstDay = 0;
  readonly #db: DatabaseSync;
  readonly #statements = new Map<string, StatementSync>();
  #hasDeletedItems = false;
  #hasDroppedDays = false;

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

  dropBefore(day: number): void {
    if (day <= this.firstDay) return;
    this.#write('DELETE FROM parts WHERE key < ?').run(day * keysPerDay);
    this.#write('DELETE FROM days WHERE day < ?').run(day);
    this.firstDay = day;
    this.#hasDroppedDays = true;
  }

  *items(list: StoredList): Generator<readonly [number, string]> {
    for (const row of this.#sql('SELECT * FROM items WHERE list = ? ORDER BY id').iterate(list))
      yield [Number(row['id']), String(row['value'])];
  }

  setItem(list: StoredList, id: number, value: string | undefined): void {
    this.#hasDeletedItems ||= value === undefined;
    if (value === undefined) this.#write('DELETE FROM items WHERE list = ? AND id = ?').run(list, id);
    else this.#write('REPLACE INTO items VALUES (?, ?, ?, ?)').run(list, id, value, checksumOf(list, id, value));
  }

  addPart({ day, seriesId, number }: PartKey, part: Uint8Array): void {
    const sharedKey = sharedKeyOf(seriesId);
    if (number >= keysPerSeries - 1 || sharedKey >= keysPerDay) throw new RangeError(`day ${day} has too many parts`);
    const key = part.length <= smallPartBytes ? sharedKey : seriesId * keysPerSeries + number;
    const append = this.#write(`
      INSERT INTO parts VALUES (?, ?) ON CONFLICT DO UPDATE SET value = CAST(value || excluded.value AS BLOB)`);
    append.run(day * keysPerDay + key, part);
    this.#addBytes(day, seriesId, part.length);
  }

  deleteParts(seriesId: number, fromDay: number, without: PartFilter): void {
    const rows = this.#sql(`
      SELECT day, key, length(value) AS bytes, iif(:first = :last, value, NULL) AS shared
      FROM days CROSS JOIN parts ON key BETWEEN day * ${keysPerDay} + :first AND day * ${keysPerDay} + :last
      WHERE day >= :fromDay AND of_links = (:first >= ${keysPerSeries})`);
    const ownKeys = { first: seriesId * keysPerSeries, last: (seriesId + 1) * keysPerSeries - 2 };
    const sharedKey = sharedKeyOf(seriesId);
    for (const keys of [ownKeys, { first: sharedKey, last: sharedKey }])
      for (const { day, key, bytes, shared } of rows.all({ ...keys, fromDay })) {
        const rest = shared instanceof Uint8Array ? without(Number(day), shared, seriesId) : new Uint8Array();
        if (rest.length === bytes) continue;
        if (rest.length === 0) this.#write('DELETE FROM parts WHERE key = ?').run(Number(key));
        else this.#write('UPDATE parts SET value = ? WHERE key = ?').run(rest, Number(key));
        this.#addBytes(Number(day), seriesId, rest.length - Number(bytes));
      }
  }

  *parts(day: number, of: 'cluster' | 'links'): Generator<Uint8Array> {
    const ofLinks = of === 'links';
    const statement = this.#sql(`
      SELECT count(*) AS count, max(key) AS last, CAST(group_concat(value, '') AS BLOB) AS page,
        (SELECT bytes FROM days WHERE day = ? AND of_links = ?) AS expected
      FROM (SELECT * FROM parts WHERE key >= ? AND key < ? ORDER BY key LIMIT ${rowsPerPage})`);
    const end = day * keysPerDay + (ofLinks ? keysPerDay : keysPerSeries);
    for (let start = day * keysPerDay + (ofLinks ? keysPerSeries : 0), bytes = 0; ;) {
      const { count, last, page, expected } = statement.get(day, Number(ofLinks), start, end) ?? {};
      if (page instanceof Uint8Array) {
        bytes += page.length;
        yield page;
      }
      if (count === rowsPerPage && Number(last) >= start) start = Number(last) + 1;
      else if (bytes === Number(expected)) return;
      else throw new Error(`the parts of day ${day} have the wrong size`);
    }
  }

  commit(): void {
    if (!this.#db.isTransaction) return;
    if (this.#hasDeletedItems) this.#db.exec(rewriteItems);
    this.#sql('UPDATE meta SET first_day = ?, checksum = ?').run(this.firstDay, this.#metaChecksum());
    this.#db.exec('COMMIT');
    // Until a checkpoint, both the database and its log have the pages of an erased series or day.
    if (this.#hasDeletedItems || this.#hasDroppedDays) this.#db.exec('PRAGMA wal_checkpoint(TRUNCATE)');
    this.#hasDeletedItems = false;
    this.#hasDroppedDays = false;
  }

  close(): void {
    this.#db.close();
  }

  #initialize(identity: string): void {
    this.#db.exec(settings);
    if (this.#number('SELECT count(*) FROM sqlite_schema') === 0) {
      this.#db.exec(`BEGIN; ${schema}`);
      this.#sql('INSERT INTO meta VALUES (?, 0, 0)').run(identity);
      this.commit();
    }
    const meta = this.#sql('SELECT * FROM meta').get();
    if (meta?.['identity'] !== identity)
      throw new Error(`the index was built for "${String(meta?.['identity'])}", expected "${identity}"`);
    this.firstDay = Number(meta['first_day']);
    if (meta['checksum'] !== this.#metaChecksum()) throw new Error('the index has a wrong checksum');
    for (const { list, id, value, checksum } of this.#sql('SELECT * FROM items').iterate())
      if (checksum !== checksumOf(list, id, value)) throw new Error('an item of the index has a wrong checksum');
  }

  /** With a trigger instead, each change would copy its pages to a statement journal. */
  #addBytes(day: number, seriesId: number, bytes: number): void {
    const add = this.#write(
      'INSERT INTO days VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET bytes = bytes + excluded.bytes',
    );
    add.run(day, Number(seriesId !== clusterSeriesId), bytes);
  }

  #metaChecksum(): number {
    return checksumOf(this.firstDay, this.#number('SELECT count(*) FROM items'));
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

/** Returns the key within a day of the row for a series' small parts: the last key of the last series that shares it. */
function sharedKeyOf(seriesId: number): number {
  return (Math.ceil(seriesId / seriesPerSharedRow) * seriesPerSharedRow + 1) * keysPerSeries - 1;
}

function checksumOf(...values: readonly unknown[]): number {
  return crc32(JSON.stringify(values));
}
