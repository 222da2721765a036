// SPDX-License-Identifier: Apache-2.0
// Writes a store (`write DIR`), or checks a store that this program wrote on another platform (`check DIR`). The
// platform tests run the program with the bindings for x64 and arm64.
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { assert } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { binding } from '../native-binding.ts';
import { RocksKvEngine } from '../rocks-kv-engine.ts';
import { defaultRocksBudget, openOptions } from '../rocks-options.ts';

const rows = 5000;
const [order = '', path = ''] = process.argv.slice(2);
const keyOf = (row: number): Uint8Array => utf8(`key${String(row).padStart(6, '0')}`);
const valueOf = (row: number): string => `https://example.com/${row}/`.repeat(10);
/** The keys that a range tombstone deletes. */
const deleted = { gte: keyOf(1000), lt: keyOf(2000) };

async function write(): Promise<void> {
  const engine = await RocksKvEngine.open({ path });
  const batch = engine.batch();
  for (let row = 0; row < rows; row++) batch.put('state', keyOf(row), utf8(valueOf(row)));
  engine.write(batch, { sync: true });
  engine.deleteRange('state', deleted);
  await engine.close();
  await compress();
}

/**
 * Reopens the store, which flushes the log to a table file. The table is compressed with zstd, which the engine can
 * read but never enables itself.
 */
async function compress(): Promise<void> {
  const options = openOptions(defaultRocksBudget);
  const compressed = { compression: true, compaction: undefined };
  const columns = Object.entries(options.columns).map(([name, column]) => [name, { ...column, ...compressed }]);
  const db = binding.db_init(path);
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const done = (error: Error | null): void => (error === null ? resolve() : reject(error));
  binding.db_open(db, { ...options, columns: Object.fromEntries(columns) }, (error) => {
    if (error === null) binding.db_close(db, done);
    else reject(error);
  });
  await promise;
  const tables = readdirSync(path).filter((name) => name.endsWith('.sst'));
  const bytes = tables.reduce((sum, name) => sum + statSync(join(path, name)).size, 0);
  assert(
    bytes > 0 && bytes < (rows * valueOf(0).length) / 2,
    `the tables have ${bytes} bytes: they are not compressed`,
  );
}

async function check(): Promise<void> {
  const engine = await RocksKvEngine.open({ path, mustExist: true });
  for (let row = 0; row < rows; row++) {
    const found = engine.get('state', keyOf(row));
    const expected = row >= 1000 && row < 2000 ? undefined : valueOf(row);
    const value = found === undefined ? undefined : Buffer.from(found).toString();
    assert(value === expected, `row ${row} is ${value}`);
  }
  await engine.close();
}

assert(order === 'write' || order === 'check', 'usage: exchange-writer.ts write|check DIR');
await (order === 'write' ? write() : check());
process.stdout.write(`${process.arch}: ${order} of ${rows} rows\n`);
