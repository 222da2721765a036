// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { SqliteClickStore } from './sqlite-click-store.ts';

function setUp() {
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-click-store-'));
  const store = new SqliteClickStore(join(directory, 'index.db'), 'a test');
  onTestFinished(() => {
    store.close();
    rmSync(directory, { recursive: true });
  });
  const contents = (): string =>
    readdirSync(directory)
      .map((name) => readFileSync(join(directory, name), 'latin1'))
      .join();
  return { store, contents };
}

test('the files keep no copy of a deleted item that SQLite has moved between pages', () => {
  const { store, contents } = setUp();
  const ids = Array.from({ length: 3000 }, (_, id) => id);
  const set = (id: number, length: number): void => store.setItem('series', id, `code-${id}-${'x'.repeat(length)}`);
  for (const id of ids) {
    set(id, 60);
    set(id, 100);
    store.setItem('referrers', id, `r${id}`);
  }
  for (const id of ids) set((id * 7) % ids.length, 100 + (id % 50));
  store.commit();
  for (const id of ids) if (id % 2 === 0) store.setItem('series', id, undefined);
  store.commit();
  expect(contents().match(/code-\d*[02468]-/g)).toBeNull();
  expect([...store.items('series')]).toHaveLength(1500);
});

test('dropped days do not remain in the write-ahead log', () => {
  const { store, contents } = setUp();
  for (const day of [1, 2]) store.addPart({ day, seriesId: 1, number: 0 }, Buffer.from(`visits of day ${day}`));
  store.commit();
  store.dropBefore(2);
  store.commit();
  expect(contents().match(/visits of day \d/g)).toEqual(['visits of day 2']);
});
