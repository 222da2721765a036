// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { read, readRows } from '../testing/read-import.ts';
import { workbookOf } from '../testing/workbooks.ts';

const url = 'https://example.com/a';
const warning = (text: string) => [expect.stringContaining(text) as string];

test.each(['nan', 'NaN', 'null', 'NULL', 'undefined', 'None'])('the code %s is kept in every format', async (code) => {
  const files = [
    `code,url\n${code},${url}`,
    `short_url,url\n${code},${url}`,
    `${url},${code}\n${url},menu`,
    workbookOf({
      Links: [
        ['code', 'url'],
        [code, url],
      ],
    }),
    JSON.stringify([{ code, url }]),
    `---\n${code}: ${url}`,
    `INSERT INTO t (keyword, url) VALUES ('${code}', '${url}');`,
  ];
  for (const file of files) expect((await read(file))[0]).toEqual({ code, url });
});

test('a marker that repeats, or is no word, stands for an empty cell, and each of its rows says so', async () => {
  const { rows } = await readRows(
    `code,url\n${['NULL', 'NULL', '\\N', 'nan'].map((code) => `${code},${url}\n`).join('')}`,
  );
  expect(rows.map(({ link }) => link?.code)).toEqual([undefined, undefined, undefined, 'nan']);
  expect(rows).toMatchObject(
    ['not kept', 'not kept', 'not kept', 'was kept'].map((text) => ({ warnings: warning(text) })),
  );
});

test('a marker does not replace the other name of its row', async () => {
  expect(await read(`code,short_url,url\nnull,s.example/a,${url}\nb,null,${url}`)).toMatchObject([
    { code: 'a' },
    { code: 'b' },
  ]);
});

test('other codes that are not kept are reported', async () => {
  const csv = `code,short_url,custom_link,url\n123,s.example/a,,${url}\n7,s.example/007,,${url}\nb,,never,${url}`;
  expect((await readRows(csv)).rows).toMatchObject([
    { warnings: warning('instead of the code "123"') },
    { link: { code: '007' }, warnings: [] },
    { warnings: warning('"never" was read as an empty cell') },
  ]);
  expect(await read(`[{"code": 12345678901234567890, "url": "${url}"}]`)).toEqual(warning('put it in quotes'));
});
