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
import { PartCursor } from './part-format.ts';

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
  const catalog = damagedBy(
    "UPDATE series SET totals = CAST(substr(totals, 1, 20) || x'0b' || substr(totals, 22) AS BLOB)",
  );
  expect(() => new PartCursor(0, catalog.store.totals({ first: 1, last: 1 })).next()).toThrow('wrong checksum');
});

test('does not skip a lost page of links', () => {
  const catalog = damagedBy('DELETE FROM links');
  expect(() => catalog.links.read(1, String)).toThrow('a page of links is missing');
});
