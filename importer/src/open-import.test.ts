// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { csvLine } from './formats/csv.ts';
import { read } from './testing/read-import.ts';

const url = 'https://example.com/a?b=1,2';
const matching = (text: string) => expect.stringContaining(text) as string;

describe('exports of other shorteners', () => {
  test('a Bitly import keeps both codes of a row, reads dates as month-first and keeps the codes of deleted links', async () => {
    const csv = `Link,Custom Link,Date Created,Title,Destination URL,,Engagements Max History (1/1/2020 - 2/2/2026),Status
bit.ly/3abc,https://go.example.com/tea,3/4/2024,Tea,"${url}",,12,Active
bit.ly/3old,,3/5/2024,Old,https://example.com/old,,1,Deleted`;
    const link = { url, title: 'Tea', createdAt: '2024-03-04T00:00:00.000Z' };
    expect(await read(csv)).toEqual([
      { ...link, code: '3abc', clicks: 0 },
      { ...link, code: 'tea', clicks: 12 },
      { code: '3old', createdAt: '2024-03-05T00:00:00.000Z', removalReason: 'deleted' },
    ]);
  });

  test.each([
    [
      'Shlink',
      `"createdAt","domain","shortCode","shortUrl","longUrl","title","tags","visits"\n"2024-03-04T01:00:00+01:00","s.test","007","https://s.test/007","${url}","","a|b",12`,
    ],
    [
      'Shlink, edited in a spreadsheet',
      `createdAt,shortCode,shortUrl,longUrl,tags,visits\n2024-03-04,7,https://s.test/007,"${url}",a|b,12`,
    ],
    [
      'Dub',
      `Short link,Destination URL,Clicks,Created at,Tags,Archived\nhttps://dub.test/007,"${url}",12,2024-03-04T00:00:00.000Z,"a, b",No`,
    ],
    [
      'Rebrandly',
      `id,createdAt,shortUrl,destination,clicks,tags\nf00,2024-03-04T00:00:00Z,rebrand.test/007,"${url}",12,a;b`,
    ],
    ['YOURLS', `keyword,url,title,timestamp,ip,clicks,tags\n007,"${url}",,2024-03-04 00:00:00,127.0.0.1,12,"a,b"`],
    [
      'JSON lines',
      JSON.stringify({
        Short: '007',
        Long: url,
        Created: '2024-03-04T00:00:00.0000001Z',
        clicks: 12,
        tags: ['a', 'b'],
      }),
    ],
  ])('imports the code, destination, creation time, clicks and tags from an export (%s)', async (_name, content) => {
    expect(await read(content, { forwardQuery: false, columns: { forwardPath: '' } })).toEqual([
      { code: '007', url, createdAt: '2024-03-04T00:00:00.000Z', clicks: 12, tags: ['a', 'b'] },
    ]);
  });

  test.each([65_536, 1])('imports a MySQL dump that is read in parts of %i bytes', async (partBytes) => {
    const dump = String.raw`-- MySQL dump
/*!40101 SET NAMES utf8mb4 */;
INSERT INTO ${'`yourls_log`'} VALUES (1,'2024-01-01','tea','https://referrer.example/; INSERT');
CREATE TABLE ${'`my_url` (`keyword` varchar(100) NOT NULL, `url` text, `title` text, `clicks` int(10), PRIMARY KEY (`keyword`)'});
INSERT INTO ${'`my_url`'} VALUES ('tea','example.com/tea','It\'s ''tea''; (hot)\r\nnow',3),
('short','https://example.com/'),('b','https://example.com/b',NULL,0);`;
    expect(await read(dump, {}, partBytes)).toEqual([
      { code: 'tea', url: 'https://example.com/tea', title: "It's 'tea'; (hot) now", clicks: 3 },
      '6 invalid: the row has 2 values for 4 columns',
      { code: 'b', url: 'https://example.com/b', clicks: 0 },
    ]);
  });

  test('an import of a Kutt PostgreSQL dump keeps link restrictions and ignores unrelated tables', async () => {
    const dump = `--\n-- PostgreSQL database dump\n\\restrict abc\nCOPY public.users (id, apikey) FROM stdin;\n1\tsecret'\n\\.\n
COPY public.links (address, banned, password, expire_in, target, visit_count) FROM stdin;
open\tf\t\\N\t2999-01-01 00:00:00+00\t${url}\t5\nbanned\tt\t\\N\t\\N\t${url}\t\\N\nlocked\tf\t$2a$12$x\t\\N\t${url}\t\\N\n\\.\n`;
    expect(await read(dump)).toEqual([
      { code: 'open', url, clicks: 5, expiresAt: '2999-01-01T00:00:00.000Z' },
      { code: 'banned', url, disabled: true },
      { code: 'locked', url, hasPassword: true },
    ]);
    expect(await read(dump.slice(0, -4))).toContainEqual(matching('truncated'));
  });

  test.each([
    [
      'MySQL syntax and the word "PostgreSQL"',
      String.raw`INSERT INTO t (keyword, url, title) VALUES ('tea', '${url}', 'PostgreSQL\'s');`,
      "PostgreSQL's",
    ],
    ['hexadecimal values', `INSERT INTO t (keyword, url, title) VALUES (0x746561, '${url}', 0xc3a9);`, 'é'],
    ['CR line endings', `-- dump\rINSERT INTO t (keyword, url, title)\rVALUES ('tea', '${url}', 'a');\r`, 'a'],
    [
      'a SQLite string that ends with a backslash',
      String.raw`BEGIN TRANSACTION;INSERT INTO t (address, target, description) VALUES ('tea', '${url}', 'C:\');`,
      'C:\\',
    ],
    [
      'line breaks encoded by SQLite',
      String.raw`PRAGMA x;INSERT INTO t (address, target, description) VALUES ('tea', '${url}', replace('a\nb','\n',char(10)));`,
      'a b',
    ],
    [
      'escape sequences written by SQLite 3.50',
      String.raw`PRAGMA x;INSERT INTO t (address, target, description) VALUES ('tea', '${url}', unistr('a\u000ab\\'));`,
      'a b\\',
    ],
    [
      'trailing spaces',
      `COPY t (address, target, description, password) FROM stdin; \ntea\t${url}\ta\t\\N \n\\. \n`,
      'a',
    ],
  ])('imports an SQL dump that contains %s', async (_name, dump, title) => {
    expect(await read(dump)).toEqual([{ code: 'tea', url, title }]);
  });

  test.each([
    ['url,password,has_password\nhttps://example.com/,,true', { hasPassword: true }],
    ['url,Link password\nhttps://example.com/,hunter2', { hasPassword: true }],
    ['url,banned,blocked\nhttps://example.com/,no,yes', { disabled: true }],
    [
      '{"code": "a", "url": "https://example.com/", "creatorId": "b", "createdAt": "2020-01-01", "updatedAt": "2020-01-01", "blocked": true}',
      { disabled: true, blocked: true },
    ],
    ['url,Expiration time\nhttps://example.com/,2020-01-01', { expiresAt: new Date(2020, 0, 1, 23, 59).toISOString() }],
    ['url,title,disabled\nhttps://example.com/,cut of', matching('truncated')],
    ['{"url": "https://example.com/", "password": null, "hasPassword": true}', { hasPassword: true }],
    ['{"url": "https://example.com/", "expiresAt": {"$date": "2020-01-01"}}', matching('invalid')],
    ['{"url": "https://example.com/", "visitsSummary": {"total": 5}, "meta": {"maxVisits": 5}}', { usedVisits: 5 }],
    ['url,active\nhttps://example.com/,FALSCH', { disabled: true }],
    ['url,active\nhttps://example.com/,Inactive', { disabled: true }],
    ['url,active\nhttps://example.com/,hapana', matching('--columns enabled=')],
    ['url,status\nhttps://example.com/,Trashed', matching('skipped')],
    ['url,status\nhttps://example.com/,410', matching('skipped')],
    ['url,status\nhttps://example.com/,Password protected', { hasPassword: true }],
    ['url,status\nhttps://example.com/,Gesperrt', matching('--columns status=')],
    ['url,Password protected\nhttps://example.com/,Yes', { hasPassword: true }],
    ['url,password_hash\nhttps://example.com/,$2a$12$x', { hasPassword: true }],
    ['url,active\nhttps://example.com/,no', { disabled: true }],
    ['url,disabled,deleted_at\nhttps://example.com/,no,2024-01-01', matching('skipped')],
    ['url,max visits\nhttps://example.com/,few', matching('invalid')],
    ['{"longUrl": "https://example.com/", "visits": 2, "meta": {"maxVisits": 3}}', { maxVisits: 3, usedVisits: 2 }],
  ])("the importer either preserves a link's restriction or does not import the row: %j", async (content, expected) => {
    expect(await read(content)).toMatchObject([expected]);
  });
});

describe('user-edited files', () => {
  const expected = [{ code: 'tea', url, title: 'Thé à 5 €', createdAt: '2024-03-25T00:00:00.000Z', clicks: 1234 }];
  const csv = (separator = ',', date = '2024-03-25', clicks = '1234') =>
    `${['Code', 'Long_URL ', 'TITLE', 'Date created', 'Clicks'].join(separator)}\n${['tea', `"${url}"`, 'Thé à 5 €', `"${date}"`, `"${clicks}"`].join(separator)}\n`;

  test.each<[string, string | Uint8Array]>([
    ['semicolons', `sep=;\n${csv(';')}`],
    ['tabs and CR line endings', csv('\t').replaceAll('\n', '\r')],
    ['spaces after commas', csv(', ')],
    [
      'a BOM, CRLF, title rows and empty rows',
      `\uFEFFLinks,,\nSource: https://example.com\n\n${csv()},,,\n\n`.replaceAll('\n', '\r\n'),
    ],
    ['UTF-16', Buffer.from(`\uFEFF${csv()}`, 'utf16le')],
    ['UTF-16BE', Buffer.from(`\uFEFF${csv()}`, 'utf16le').swap16()],
    ...[
      '25.03.24',
      '3/25/2024 12:00 AM',
      '25-Mar-24',
      'Monday, March 25th, 2024',
      '2024 Mar 25',
      'Mon Mar 25 2024 01:00:00 GMT+0100 (Central European Standard Time)',
      '45376',
      '1711324800',
      '20240325',
    ].map((date): [string, string] => [date, csv(',', date)]),
    ...['1,234', '1.234', '1 234,00', '1234.0', '1.234E+03'].map((clicks): [string, string] => [
      clicks,
      csv(',', undefined, clicks),
    ]),
  ])('each variant of a file yields the same link (variant: %s)', async (_name, content) => {
    expect(await read(content)).toEqual(expected);
    expect(await read(content, {}, 1)).toEqual(expected);
  });

  test('by default, the code is taken from the short URL column, because that URL is already in use', async () => {
    const sheet = `Short URL,Long URL,Source\nbit.ly/tea,"${url}",newsletter\nbit.ly/MAR1,"${url}",1-Mar`;
    expect(await read(sheet)).toMatchObject([{ code: 'tea' }, { code: 'MAR1' }]);
    expect(await read(sheet, { columns: { shortUrl: '' } })).toMatchObject([{ code: 'newsletter' }, { code: '1-Mar' }]);
  });

  test('codes are percent-decoded once and normalized to composed Unicode form', async () => {
    expect(await read(`code,url\ncafe%CC%81%2541,"${url}"`)).toEqual([{ code: 'café%41', url }]);
  });

  test('a row of totals is skipped', async () => {
    expect(await read(`${csv()}Total,,,,1234`)).toEqual([...expected, matching('3 skipped')]);
  });

  test('the columns option also applies to JSON lines', async () => {
    const line = JSON.stringify({ Ziel: url, Owner: 'ann', status: 'neu' });
    expect(await read(line, { columns: { url: 'Ziel', creatorId: '', status: '' } })).toEqual([{ url }]);
  });

  test('a file that contains only URLs and optional codes does not need a header', async () => {
    expect(await read('https://example.com/b\nhttps://example.com/a;tea')).toMatchObject([{}, { code: 'tea' }]);
    expect(await read('https://example.com/a;tea\nhttps://example.com/b')).toEqual([
      { url: 'https://example.com/a', code: 'tea' },
      { url: 'https://example.com/b' },
    ]);
  });

  test('the date order is inferred from later rows; an ambiguous date is an error only in the expiry column', async () => {
    const row = (heading: string, ...dates: string[]) =>
      [`url,${heading}`, ...dates.map((date) => `https://example.com/,${date}`)].join('\n');
    const many = Array.from({ length: 300 }, () => '03/04/2024');
    expect((await read(row('created', ...many, '25/04/2024'), {}, 100))[0]).toMatchObject({
      createdAt: matching('2024-04-03'),
    });
    expect(await read(row('created', '03/04/2024'))).toEqual([{ url: 'https://example.com/' }]);
    expect(await read(row('created', '5 Jan 20245'))).toEqual([{ url: 'https://example.com/' }]);
    expect(await read(row('expires', '03/04/2999'))).toEqual([matching('--date-order')]);
    expect(await read(row('expires', '03/04/2999'), { dateOrder: 'mdy' })).toMatchObject([
      { expiresAt: matching('2999-03-04') },
    ]);
  });

  test('CSV export and import preserve any text, and no exported cell can be interpreted as a formula', async () => {
    const pieces = fc.constantFrom('\n', '\n'.repeat(300), ';', '\t', ',', '"', "'", ' ', '=', '-', '＝', `a,${url}`);
    const texts = fc.array(pieces).map((some) => `${some.join('').trimStart()}.`);
    const property = fc.asyncProperty(texts, async (notes) => {
      const line = csvLine([url, notes]);
      expect(line).not.toMatch(/(?:2",|[;\t\n])[" ]*[=\-＝]/);
      expect(await read(`url,notes\n${line}${line}`, {}, 64)).toEqual([
        { url, notes },
        { url, notes },
      ]);
    });
    await fc.assert(property);
  });

  test('an invalid row does not affect the other rows', async () => {
    const lines = [
      'code,url,notes',
      `a,"${url}","two\nlines"`,
      'b,"https://example.com/',
      `c,"${url}",`,
      `d,${'x'.repeat(200_000)}`,
      `e,${url},x`,
      'f,,',
      `g,"${url}"`,
    ];
    expect(await read(lines.join('\n'))).toEqual([
      { code: 'a', url, notes: 'two\nlines' },
      matching('3 invalid: a quoted cell'),
      { code: 'c', url },
      matching('5 invalid: the row is longer'),
      matching('6 invalid: the row has 4 cells'),
      matching('7 invalid: the row has no destination'),
      { code: 'g', url },
    ]);
  });

  test('if a column is not recognized, the error names the option to set', async () => {
    const german = 'Kürzel,Ziel,Abteilung\ntea,https://example.com/,Einkauf';
    await expect(read(german)).rejects.toMatchObject({ option: 'columns', message: matching('"Ziel"') });
    await expect(read(german, { columns: { url: 'Ziel', code: 'typo' } })).rejects.toThrow('no column "typo"');
    expect(await read(german, { columns: { url: 'ziel', code: '1' } })).toEqual([
      { code: 'tea', url: 'https://example.com/' },
    ]);
  });
});
