// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { read, readRows } from '../testing/read-import.ts';

const url = 'https://example.com/';
const bytesOf = (text: string) => Buffer.from(text, 'latin1');

test.each([
  ['windows-1252', 'caf\u00E9', 'café'],
  ['windows-1250', '\u00E8aj', 'čaj'],
  ['windows-1254', 'ba\u00FEvuru', 'başvuru'],
  ['macintosh', 'men\u009F', 'menü'],
  ['windows-1251', '\u00D7\u00E0\u00E9', 'Чай'],
])('a file in %s is read only if its encoding is declared', async (encoding, bytes, code) => {
  const file = bytesOf(`code,url\na,${url}\n${bytes},${url}\n`);
  await expect(read(file)).rejects.toMatchObject({ option: 'encoding', message: 'line 3 is not valid UTF-8' });
  expect(await read(file, { encoding })).toMatchObject([{ code: 'a' }, { code }]);
});

test.each([
  ['among valid accents', Buffer.concat([Buffer.from(`url,title\n${url},äöü\n`), bytesOf(`${url},\u00E9\n`)]), 3],
  ['in a later part', bytesOf(`url,title\n${`${url},a\n`.repeat(5000)}${url},\u00E9\n`), 5002],
  ['at the end', bytesOf(`url,title\n${url},\u00C3`), 2],
])('an invalid byte %s stops the import before its first row', async (_, file, line) => {
  await expect(read(file)).rejects.toThrow(`line ${line} is not valid UTF-8`);
});

test('UTF-16 without a byte order mark must be declared, and a mark overrides the declaration', async () => {
  const text = `code,url\ntea,${url}\n`;
  const links = [{ code: 'tea', url }];
  await expect(read(Buffer.from(text, 'utf16le'))).rejects.toMatchObject({ option: 'encoding' });
  expect(await read(Buffer.from(text, 'utf16le'), { encoding: 'utf-16le' })).toEqual(links);
  expect(await read(Buffer.from(`\uFEFF${text}`, 'utf16le'), { encoding: 'windows-1250' })).toEqual(links);
});

test('with a declared encoding, invalid bytes reject their row', async () => {
  const file = bytesOf(`code,url,title\nb\u00E9,${url},\nc,${url}\u00E9,\nd,${url},\u00E9\n`);
  const { rows } = await readRows(file, { encoding: 'utf-8' });
  expect(rows).toMatchObject([{ status: 'invalid' }, { status: 'invalid' }, { status: 'invalid' }]);
});

test.each([
  [
    'sql',
    (rows: string[]) =>
      `INSERT INTO yourls_url (keyword, url) VALUES ${rows.map((code) => `('${code}','${url}')`).join()};`,
  ],
  ['json', (rows: string[]) => JSON.stringify(rows.map((code) => ({ code, url })))],
])('the beginning of a very long first line identifies the format %s', async (expected, write) => {
  const { format, rows } = await readRows(write(Array.from({ length: 4000 }, (_, i) => `${'a'.repeat(200)}${i}`)));
  expect([format, rows.length]).toEqual([expected, 4000]);
});
