// SPDX-License-Identifier: Apache-2.0
// Values in the forms that databases, spreadsheets and other shorteners write.
import { expect, test } from 'vitest';
import { tagsOf } from './model/cells.ts';
import { read, readRows } from './testing/read-import.ts';

const url = 'https://example.com/';
const lines = (...values: unknown[]): string => values.map((value) => `${JSON.stringify(value)}\n`).join('');

test.each<[string, string[]]>([
  ['{promo,q3}', ['promo', 'q3']],
  ['{}', []],
  [String.raw`{"spring sale",NULL,"a \"b\"","NULL"}`, ['spring sale', 'a "b"', 'NULL']],
  [`['a', "it's"]`, ['a', "it's"]],
  ['[a, b]', ['a', 'b']],
  ['[a],[b]', ['[a]', '[b]']],
  ['[old] sale', ['[old] sale']],
])('reads the tags %s', (cell, tags) => {
  expect(tagsOf(cell)).toEqual(tags);
});

test.each([
  ['```json', 'a Markdown fence'],
  ['// Links', 'a comment'],
  ['# Links', 'a comment'],
  ['/* Links */', 'a comment'],
])('names the line %s before a JSON document', async (line, cause) => {
  for (const name of ['links', 'links.json'])
    await expect(read(`${line}\n[\n{"url": "${url}"}\n]\n`, { name })).rejects.toThrow(`begins with ${cause}`);
});

test('reads JSON lines after a comment', async () => {
  expect(await read(`# Links\n${lines({ url }, { url })}`)).toContainEqual({ url });
});

test.each([
  `external_id,url\n5.50123E+12,${url}`,
  `external_id;url\n5,50123E+12;${url}`,
  `code,url\n5.50123E+12,${url}`,
  `{"externalId":1234567890123456789,"url":"${url}"}`,
])('rejects an identifier that was rounded: %s', async (text) => {
  expect(await read(text)).toEqual([expect.stringMatching(/invalid: .* lost digits/)]);
});

test('keeps a long external ID that is text', async () => {
  const externalId = '1234567890123456789';
  expect(await read(`external_id,url\n${externalId},${url}`)).toEqual([{ externalId, url }]);
  expect(await read(`- externalId: ${externalId}\n  url: ${url}`)).toEqual([{ externalId, url }]);
});

test('does not take the user names beside external IDs as codes unasked', async () => {
  const text = `External ID,Username,URL\n1,alpha,${url}1\n2,beta,${url}2\n`;
  await expect(read(text)).rejects.toMatchObject({
    answers: expect.arrayContaining([{ columns: { code: '' } }]) as unknown,
  });
  expect(await read(text, { columns: { code: '' } })).toEqual(
    [1, 2].map((id) => ({ externalId: `${id}`, url: url + id })),
  );
});

test.each([
  ['big5', 'b16dad699068', '彩虹邨'],
  ['euc-kr', '8c63bee7b2e1', '똠양꿍'],
])('decodes %s as the Encoding Standard does', async (encoding, hex, title) => {
  const bytes = Buffer.concat([Buffer.from(`code,url,title\na,${url},`), Buffer.from(hex, 'hex')]);
  expect(await read(bytes, { encoding })).toEqual([{ code: 'a', url, title }]);
});

test('reads a UTF-8 dump whose other tables are binary, and rejects only a damaged link', async () => {
  const insert = (code: string): string =>
    `INSERT INTO yourls_url (keyword,url,title) VALUES ('${code}','${url}','Grüße');\n`;
  const binary = Buffer.from(`INSERT INTO hits VALUES ('\u00FF\u00FE');\n${insert('b')}`, 'latin1');
  expect(await read(Buffer.concat([Buffer.from(insert('a')), binary]))).toEqual([
    { code: 'a', url, title: 'Grüße' },
    expect.stringContaining('damaged character'),
  ]);
});

const card = { title: 'T', description: 'D', image: `${url}i.png` };
const cardFields = { cardTitle: 'T', cardDescription: 'D', cardImageUrl: card.image };

test("keeps Sink's cards, but does not publish the descriptions of another table", async () => {
  const sink = { id: 'x', url: `${url}menu`, slug: 'a', createdAt: 1_700_000_000, updatedAt: 1_700_000_000 };
  const { rows, notices } = await readRows(lines(sink, { ...card, ...sink }, { ...sink, image: '/_assets/i.png' }));
  expect(rows).toMatchObject([{}, { link: cardFields }, { warnings: [expect.stringContaining('stored in Sink')] }]);
  expect(notices).toBe('ignored columns: id');
  expect(await read(lines({ ...sink, ...card, createdAt: '2023-11-14' }))).toEqual([
    expect.not.objectContaining({ cardTitle: 'T' }),
  ]);
});

const dub = { domain: 'dub.sh', key: 'a', url, shortLink: 'https://dub.sh/a' };

test("does not report the fields of Dub's cards as ignored", async () => {
  const { rows, notices } = await readRows(JSON.stringify([{ ...dub, ...card, proxy: true, webhookIds: ['w'] }]));
  expect(rows).toMatchObject([{ link: { ...cardFields, reportClicks: true } }]);
  expect(notices).not.toContain('ignored');
});

test('pages without paging fields are complete only if the last is short or empty', async () => {
  const full = Array.from({ length: 100 }, () => dub);
  for (const [pages, isComplete] of [
    [[full], false],
    [[full, full], false],
    [[full, []], true],
    [[full, [dub]], true],
  ] as const)
    for (const text of [lines(...pages), lines(pages)]) {
      const { rows, isIncomplete } = await readRows(text);
      expect([rows.every(({ link }) => link), isIncomplete]).toEqual([true, !isComplete]);
    }
});

test.each([
  [
    'nginx',
    `rewrite ^/dates ${url}all permanent;\nrewrite ^/dates_special.html$ ${url}x permanent;`,
    '_special.html',
    'all',
  ],
  [
    'apache',
    `RewriteEngine On\nRewriteRule ^/?dates ${url}all [R,L]\nRewriteRule ^/?dates2$ ${url}x [R,L]`,
    '2',
    'all',
  ],
  ['apache', `Redirect /dates ${url}all\nRedirect /dates/may ${url}x`, '/may', 'all/may'],
] as const)(
  'in %s, a path that an earlier prefix hides gets its destination (%#)',
  async (format, text, rest, path) => {
    expect((await readRows(text, { format })).rows[1]).toMatchObject({
      link: { code: `dates${rest}`, url: url + path },
      warnings: expect.arrayContaining([expect.stringContaining('applies first')]) as unknown,
    });
  },
);
