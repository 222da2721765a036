// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// A node verifies every series and link when it starts. These tests cover damage that only a report can notice.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { SqliteClickStore } from '../../../../adapters/clicks/sqlite-click-store.ts';
import { linkSeries } from '../../../shared/link-series.ts';
import { Catalog } from './catalog.ts';

const series = linkSeries({ code: 'alpha', createRevision: 1 });

/** Returns a catalog with one series, whose file the statement has changed. */
function damagedBy(sql: string): Catalog {
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-catalog-'));
  const file = join(directory, 'index.db');
  const first = new Catalog(new SqliteClickStore(file, 'a test'));
  first.save({ ...first.add(series), head: { clicks: 10, bots: 0, previews: 0, position: 0 } });
  first.commit();
  first.store.close();
  const db = new DatabaseSync(file);
  db.exec(sql);
  db.close();
  const catalog = new Catalog(new SqliteClickStore(file, 'a test'));
  onTestFinished(() => {
    catalog.store.close();
    rmSync(directory, { recursive: true });
  });
  return catalog;
}

test('does not return a changed total', () => {
  const catalog = damagedBy("UPDATE series SET value = replace(value, ',10,', ',11,')");
  expect(() => catalog.withTotals([{ id: 1, series }])).toThrow('wrong checksum');
});

test('does not skip a lost page of links', () => {
  const catalog = damagedBy('DELETE FROM texts');
  expect(() => catalog.links.reader([])(1)).toThrow('a page of links is missing');
});
