// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { blockOf } from '../../ports/click-store.ts';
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

test('the files keep no copy of a replaced page of links, although SQLite moves rows between pages', () => {
  const { store, contents } = setUp();
  const numbers = Array.from({ length: 600 }, (_, number) => number);
  const set = (number: number, length: number): void =>
    store.setLinkPage(number, Buffer.from(`code-${number}-${'x'.repeat(length)}`));
  for (const number of numbers) set((number * 7) % numbers.length, 60);
  for (const number of numbers) set((number * 11) % numbers.length, 100 + 30 * (number % 50));
  store.commit();
  for (const number of numbers) if (number % 2 === 0) store.setLinkPage(number, Buffer.from('-'));
  store.commit();
  expect(contents().match(/code-\d*[02468]-/g)).toBeNull();
  expect(contents().match(/code-\d*[13579]-/g)).toHaveLength(300);
});

test('returns the space of dropped days to the file system', () => {
  const { store, contents } = setUp();
  for (let day = 1; day <= 40; day++) store.addPart({ day, seriesId: 1, number: 0 }, Buffer.alloc(100_000));
  store.commit();
  store.dropBefore(40);
  store.commit();
  expect(contents().length).toBeLessThan(300_000);
});

test('has room for the parts of many millions of series', () => {
  const { store } = setUp();
  const key = { day: 40_000, seriesId: 100_000_000, number: 1 };
  const days = { first: key.day, end: key.day + 1 };
  for (const bytes of [20, 2000]) store.addPart(key, Buffer.alloc(bytes));
  expect([...store.parts(blockOf(key.seriesId), days)]).toEqual([[key.day, new Uint8Array(2020)]]);
  store.deleteParts(key.seriesId, 0, () => new Uint8Array());
  expect([...store.parts(blockOf(key.seriesId), days)]).toEqual([]);
});

test('dropped days do not remain in the write-ahead log', () => {
  const { store, contents } = setUp();
  for (const day of [1, 2]) store.addPart({ day, seriesId: 1, number: 0 }, Buffer.from(`visits of day ${day}`));
  store.commit();
  store.dropBefore(2);
  store.commit();
  expect(contents().match(/visits of day \d/g)).toEqual(['visits of day 2']);
});
