// SPDX-License-Identifier: Apache-2.0
// Stores the click index in SQLite. A part's row ID begins with its day, so the parts of a day are adjacent, and SQLite
// concatenates them without creating a JavaScript object for each. SQLite has no checksums, so items carry their own,
// and counts reveal lost rows.
import { DatabaseSync } from 'node:sqlite';
import type { StatementSync } from 'node:sqlite';
import { crc32 } from 'node:zlib';
import { clusterSeriesId } from '../../ports/click-store.ts';
import type { ClickStore, PartKey, StoredList } from '../../ports/click-store.ts';

/** Increase this when the schema, or the encoding of parts or items, changes. Existing indexes are then rebuilt. */
const schemaVersion = 1;
/** These leave 22 bits of a safe integer for the day. */
const keysPerSeries = 2 ** 12;
const keysPerDay = 2 ** 31;
const partsPerPage = 2000;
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
  CREATE TABLE days (day INTEGER, of_links INTEGER, parts INTEGER NOT NULL, PRIMARY KEY (day, of_links)) WITHOUT ROWID;
  CREATE TRIGGER deleted AFTER DELETE ON parts BEGIN
    UPDATE days SET parts = parts - 1 WHERE day = old.key / ${keysPerDay} AND of_links = (old.key % ${keysPerDay} >= ${keysPerSeries});
  END;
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
    const key = seriesId * keysPerSeries + number;
    if (number >= keysPerSeries || key >= keysPerDay) throw new RangeError(`day ${day} has too many parts`);
    this.#write('INSERT INTO parts VALUES (?, ?)').run(day * keysPerDay + key, part);
    // With a trigger, each insert would copy its pages to a statement journal.
    const count = this.#sql('INSERT INTO days VALUES (?, ?, 1) ON CONFLICT DO UPDATE SET parts = parts + 1');
    count.run(day, Number(seriesId !== clusterSeriesId));
  }

  deleteParts(seriesId: number, fromDay: number): void {
    const first = `day * ${keysPerDay} + :seriesId * ${keysPerSeries}`;
    this.#write(`
      DELETE FROM parts WHERE key IN (
        SELECT key FROM days CROSS JOIN parts ON key >= ${first} AND key < ${first} + ${keysPerSeries}
        WHERE day >= :fromDay AND of_links = (:seriesId != ${clusterSeriesId})
      )`).run({ seriesId, fromDay });
  }

  *parts(day: number, of: 'cluster' | 'links'): Generator<Uint8Array> {
    const ofLinks = of === 'links';
    const statement = this.#sql(`
      SELECT count(*) AS parts, CAST(group_concat(value, '') AS BLOB) AS page FROM parts WHERE key >= ? AND key < ?`);
    const pageEnd = `SELECT key FROM parts WHERE key >= ? ORDER BY key LIMIT 1 OFFSET ${partsPerPage}`;
    const end = day * keysPerDay + (ofLinks ? keysPerDay : keysPerSeries);
    let start = day * keysPerDay + (ofLinks ? keysPerSeries : 0);
    let missing = this.#number('SELECT parts FROM days WHERE day = ? AND of_links = ?', day, Number(ofLinks));
    while (start < end) {
      const next = missing > partsPerPage ? this.#number(pageEnd, start) : end;
      if (next <= start) break;
      const { parts, page } = statement.get(start, next) ?? {};
      if (page instanceof Uint8Array) yield page;
      missing -= Number(parts);
      start = next;
    }
    if (missing !== 0) throw new Error(`the index has the wrong number of parts for day ${day}`);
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

  #metaChecksum(): number {
    return checksumOf(this.firstDay, this.#number('SELECT count(*) FROM items'));
  }

  /** Returns 0 if there is no row. */
  #number(sql: string, ...values: number[]): number {
    const [value = 0] = Object.values(this.#sql(sql).get(...values) ?? {});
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

function checksumOf(...values: readonly unknown[]): number {
  return crc32(JSON.stringify(values));
}
