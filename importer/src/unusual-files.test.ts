// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { originalsCell } from './fields/converted-text.ts';
import { parseDate, precisionOf } from './fields/dates.ts';
import { Dump } from './formats/sql-dump.ts';
import { readSheets } from './formats/workbook.ts';
import { pack, unpackXml } from './formats/zip.ts';
import { Budget, checkJsonSize } from './model/bounds.ts';
import { Notices } from './model/source.ts';
import type { ImportFile, ReadOptions } from './model/source.ts';
import { readWholeText } from './model/text.ts';
import { golinkRow } from './products/golink.ts';
import { matcherOf } from './rules/patterns.ts';
import { RuleList } from './rules/rule-list.ts';
import { read, readRows } from './testing/read-import.ts';
import { workbookOf, zip } from './testing/workbooks.ts';

const url = 'https://example.com/a';
const link = { code: 'a', url };
const mib = 1024 * 1024;

function workbookWith(xml: string): Buffer {
  const type = 'http://schemas.openxmlformats.org/officeDocument/2006/relationships/worksheet';
  return zip({
    'xl/workbook.xml': '<workbook xmlns:r="r"><sheets><sheet name="a" r:id="1"/></sheets></workbook>',
    'xl/_rels/workbook.xml.rels': `<Relationships><Relationship Id="1" Type="${type}" Target="a.xml"/></Relationships>`,
    'xl/a.xml': `<worksheet>${xml}</worksheet>`,
  });
}

function fileOf(bytes: Uint8Array, size = bytes.length): ImportFile {
  async function* parts(): AsyncGenerator<Uint8Array> {
    yield bytes;
  }
  return { name: 'links', size, read: parts };
}

test.each([
  ['the file is empty', '', {}],
  ['cannot tell which column is the destination', 'one,two\n/a,/b\n/c,/d\n', { format: 'csv' }],
  ['compressed with gzip', Uint8Array.of(0x1f, 0x8b, 8), {}],
  ['is in UTF-32', Uint8Array.of(0xff, 0xfe, 0, 0), {}],
  ['the base URL must be an address', url, { baseUrl: 'example.com' }],
  ['the SQL dump has no table', 'INSERT INTO pets (name) VALUES (1);', { format: 'sql' }],
  ['no list of links', JSON.stringify({ ['k'.repeat(301)]: { links: [link] } }), { format: 'json' }],
] as const)('rejects a file with the error "%s"', async (message, content, options) => {
  await expect(read(content, options)).rejects.toThrow(message);
});

test.each([
  ['the status 404 is not a redirect', `code,url,status\na,${url},active\nb,${url},404\n`],
  ['the destination has a damaged character', `code,url\na,${url}\nb,${url}\uFFFD\n`],
  ['is the root of its domain', `code,url\na,${url}\n/,${url}\n`],
  ['may restrict', `code,url,match_type\na,${url},url\nb,${url},login\n`],
  ['so it is a comment', `code,url\na,${url}\n#b,${url}\n`],
  ['the line is not a JSON object', `${JSON.stringify(link)}\n${JSON.stringify(link)}\nnull\n`],
  [
    'the object has more than 500 fields',
    [link, link, { ...link, ...Object.fromEntries(Array.from({ length: 500 }, (_, i) => [`k${i}`, ''])) }]
      .map((value) => JSON.stringify(value))
      .join('\n'),
  ],
])('omits a row with the message "%s"', async (message, content) => {
  const rows = await read(content, { encoding: 'utf-8' });
  expect([rows[0], rows.at(-1)]).toEqual([link, expect.stringContaining(message)]);
});

test.each<[string, string, ReadOptions?]>([
  ['a second column that repeats the code', `code,url,path\na,${url},/go/a\n`],
  ['a title above the header', `Our links\n\ncode,url\na,${url}\n`],
  ['an empty list of redirects', JSON.stringify({ redirects: [], items: [link] }), { format: 'json' }],
])('reads the link despite %s', async (_, content, options = {}) => {
  expect(await read(content, options)).toEqual([link]);
});

test('reads a JSON list of tags', async () => {
  expect(await read(JSON.stringify([{ ...link, tags: ['x,y', 'z'] }]))).toEqual([{ ...link, tags: ['x', 'y', 'z'] }]);
});

test('a whole serial number is a day', () => {
  expect(['45000.0', '45000.5'].map(precisionOf)).toEqual(['day', 'clock']);
});

test('an export repeats only short numbers, which a spreadsheet may convert', () => {
  expect(['007', '7'.repeat(65)].map((text) => originalsCell([text]))).toEqual(['{"code":"007"}', undefined]);
});

test('a title that starts with # is not a comment', async () => {
  expect(await read(`title,code,url\n# 1,a,${url}\n`)).toEqual([{ ...link, title: '# 1' }]);
});

test('reports the line of each YAML document', async () => {
  const { rows } = await readRows(`---\ncode: a\nurl: ${url}\n---\ncode: b\nurl: ${url}\n`, { format: 'yaml' });
  expect(rows.map(({ line }) => line)).toEqual([2, 5]);
});

test('a golink row without a destination is not translated', () => {
  const row = { line: 1, fields: { code: 'a' } };
  expect(golinkRow(row, {})).toBe(row);
});

test.each([
  ['1700000000000', 1_700_000_000_000],
  ['2024-03-01 25:00', undefined],
  ['2024-03-01 10:60', undefined],
  [`1 March 2024 ${'x'.repeat(100)}`, undefined],
])('parses the date %s as %s', (text, ms) => {
  expect(parseDate(text, undefined)).toBe(ms);
});

describe('workbooks', () => {
  const parse = async () => [{ sheet: 'a', data: [['x'], ['y']] }];

  test.each([
    ['a malformed tag', '<sheetData><row r=900000000/></sheetData>', 'not a readable XLSX'],
    ['a malformed address', '<sheetData><row r="1e9"/></sheetData>', 'not a readable XLSX'],
    ['overlapping merged cells', '<mergeCell ref="A1:A2"/>'.repeat(3), 'merged cells that overlap'],
    ['a huge hyperlink', `<c r="A1"><f ref="ZZZ1:ZZZ900">HYPERLINK("${url}")</f></c>`, 'span too many cells'],
  ])('rejects %s', async (_, xml, message) => {
    await expect(readSheets(fileOf(workbookWith(xml)), parse)).rejects.toThrow(message);
  });

  test('ignores empty merged cells', async () => {
    const [sheet] = await readSheets(fileOf(workbookWith('<mergeCell ref="B1:B2"/>'.repeat(3))), parse);
    expect(sheet?.table.map(({ cells }) => cells)).toEqual([['x'], ['y']]);
  });

  test('takes the destination from a hyperlink, but not the short URL', async () => {
    const xml = ['A2', 'B2', 'A3'].map((cell) => `<c r="${cell}"><f>HYPERLINK("${url}","a")</f></c>`).join('');
    const data = [
      ['short url', 'url'],
      ['x', ''],
      ['y', url],
    ];
    const workbook = workbookWith(`${xml}<c r="B3"><f>CONCAT(C3,D3)</f></c>`);
    expect(await read(workbook, { readWorkbook: async () => [{ sheet: 'a', data }] })).toEqual([
      { code: 'x', url },
      { code: 'y', url },
    ]);
  });

  test('rejects a workbook without worksheets', async () => {
    const options = { format: 'xlsx', readWorkbook: async () => [] } as const;
    await expect(read(workbookOf({}), options)).rejects.toThrow('the workbook has no worksheet');
  });

  test('unpacks only the XML parts', async () => {
    const archive = new Blob([new Uint8Array(zip({ 'a.xml': '<a/>', 'b.png': 'image' }))]);
    expect([...(await unpackXml(archive)).keys()]).toEqual(['a.xml']);
  });
});

describe('limits', () => {
  test('the size of a file is checked before it is read', async () => {
    const file = fileOf(workbookWith(''), 129 * mib);
    await expect(readSheets(file, async () => [])).rejects.toThrow('larger than 10 MiB');
    await expect(readWholeText(file, 'utf-8')).rejects.toThrow('larger than 128 MiB');
  });

  test('a pattern is undecided once its characters have taken too many steps', () => {
    expect(matcherOf(`${'.'.repeat(300)}b`, new Budget())('a'.repeat(1000))).toBeUndefined();
  });

  test('repeated rules for one path spend little of the budget, but long hosts are counted', () => {
    const rules = new RuleList(new Budget(200));
    const claim = { line: 1, isConditional: false, isRedirect: true };
    for (let i = 0; i < 100; i++) rules.claimPath('/a', claim);
    const host = 'a'.repeat(mib);
    expect(() => {
      for (let i = 0; i < 128; i++) rules.claimPath(`/${i}`, { ...claim, host });
    }).toThrow('characters in its paths');
  });

  test('a file has at most 10,000 patterns', () => {
    const rules = new RuleList(new Budget());
    const add = (): void => rules.claimPattern(() => false, { line: 1, isConditional: false, isRedirect: true });
    for (let i = 0; i < 10_000; i++) add();
    expect(add).toThrow('more than 10000 rules with patterns');
  });

  test('the values and rows of an SQL dump are bounded', { tags: ['integration'] }, () => {
    const push = (values: string) =>
      new Dump('', {}, new Notices()).push(`INSERT INTO url (keyword, url) VALUES (${values}`, false);
    expect(() => push(`'${'a'.repeat(4 * mib)}`)).toThrow('a value of more than 4 MiB');
    expect(() => push(`'${'a'.repeat(mib)}',`.repeat(17))).toThrow('a row of more than 16 MiB');
  });

  test('the parts of a document are counted before it is parsed', { tags: ['integration'] }, async () => {
    expect(() => checkJsonSize('[]'.repeat(3_000_001))).toThrow('3,000,000 objects and arrays');
    expect(() => checkJsonSize(`[${','.repeat(1_700_000)}]`.repeat(6))).toThrow('10,000,000 values');
    await expect(read(`#${';'.repeat(5_000_001)}`, { format: 'nginx' })).rejects.toThrow('5,000,000 words');
    const parts = new Map(Array.from({ length: 10_001 }, (_, i) => [`${i}.png`, new Uint8Array()]));
    await expect(unpackXml(pack(parts))).rejects.toThrow('more than 10,000 parts');
  });
});
