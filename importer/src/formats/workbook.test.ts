// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { describe, expect, test } from 'vitest';
import { read, readRows } from '../testing/read-import.ts';
import { workbookOf, zip } from '../testing/workbooks.ts';

const url = 'https://example.com/a?b=1,2';
const matching = (text: string) => expect.stringContaining(text) as string;

describe('workbooks', () => {
  const text = (at: string, value: string) => `<c r="${at}" t="inlineStr"><is><t>${value}</t></is></c>`;
  const workbook = (rows: string, hyperlinks = '', targets: readonly string[] = []) =>
    zip({
      'xl/workbook.xml':
        '<workbook xmlns:r="r"><sheets><sheet name="Links" sheetId="1" r:id="rId1"/></sheets></workbook>',
      'xl/_rels/workbook.xml.rels':
        '<Relationships><Relationship Id="rId1" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/worksheet" Target="worksheets/sheet1.xml"/></Relationships>',
      'xl/worksheets/sheet1.xml': `<worksheet xmlns:r="r"><sheetData>${rows}</sheetData>${hyperlinks}</worksheet>`,
      'xl/worksheets/_rels/sheet1.xml.rels': `<Relationships>${targets.map((target, i) => `<Relationship Id="h${i}" Target="${target}"/>`).join('')}</Relationships>`,
    });

  test('rows are reported with their spreadsheet row numbers', async () => {
    const rows = `<row r="2">${text('B2', 'Slug')}${text('C2', 'URL')}</row><row r="3"><c r="B3"><v>42</v></c>${text('C3', url)}</row><row r="5">${text('B5', 'x')}</row>`;
    expect(await read(workbook(rows))).toEqual([{ code: '42', url }, matching('5 invalid')]);
  });

  test('reads the worksheet that has links, or the chosen one', async () => {
    const file = workbookOf({
      Notes: [['Read me']],
      Spring: [
        ['URL', 'Code'],
        [url, 'a'],
      ],
      Fall: [['URL'], [url]],
    });
    expect(await readRows(file)).toMatchObject({ rows: [{ link: { code: 'a' } }], notices: matching('2, "Spring"') });
    for (const sheet of ['fall ', '3']) expect(await read(file, { sheet })).toEqual([{ url }]);
    await expect(read(file, { sheet: 'Winter' })).rejects.toThrow('the worksheets are "Notes", "Spring", "Fall"');
  });

  test('date cells are local times, and an end date lasts until 23:59', async () => {
    const rows = ['2027-03-31', '2027-03-31T18:00Z'].map((date) => [url, new Date(date)]);
    expect(await read(workbookOf({ Links: [['URL', 'End date'], ...rows] }), { timeZone: 'Europe/Berlin' })).toEqual([
      { url, expiresAt: '2027-03-31T21:59:00.000Z' },
      { url, expiresAt: '2027-03-31T16:00:00.000Z' },
    ]);
  });

  const row = (line: number, code: string, cell: string) => `<row r="${line}">${text(`A${line}`, code)}${cell}</row>`;
  const formula = (at: string, code: string) => `<c r="${at}" t="str"><f>${code}</f><v>Open</v></c>`;

  test.each(['URL', 'Title', 'Sivu'])(
    'hyperlinks in the column %s are imported as the destinations',
    async (heading) => {
      const rows = [
        row(1, 'Code', text('B1', heading)),
        row(2, 'hours', text('B2', 'Opening hours')),
        row(3, 'menu', formula('B3', 'HYPERLINK(&quot;https://example.com/menu&quot;,&quot;Open&quot;)')),
        row(4, 'built', formula('B4', 'HYPERLINK("https://example.com/"&amp;A4,"Open")')),
      ];
      const file = workbook(rows.join(''), '<hyperlink ref="B2" r:id="h0" location="top"/>', [
        'https://example.com/?a&amp;b',
      ]);
      expect(await read(file)).toEqual([
        { code: 'hours', url: 'https://example.com/?a&b#top', title: 'Opening hours' },
        { code: 'menu', url: 'https://example.com/menu', title: 'Open' },
        matching('4 invalid: a formula computes'),
      ]);
    },
  );

  test("if a cell's hyperlink differs from the displayed URL, the hyperlink is imported with a warning", async () => {
    const rows =
      row(1, 'Code', text('B1', 'URL')) + row(2, 'a', text('B2', `${url}shown`)) + row(3, 'b', text('B3', url));
    const file = workbook(rows, '<hyperlink ref="B2:B3" r:id="h0"/>', [url]);
    expect((await readRows(file)).rows).toMatchObject([
      { link: { url }, warnings: [matching('shown')] },
      { link: { url }, warnings: [] },
    ]);
  });

  test('a cell that is merged over several rows applies to each of them', async () => {
    const page = 'https://example.com/';
    const rows = [
      row(1, 'URL', text('B1', 'utm_campaign') + text('C1', 'utm_source')),
      row(2, page, text('B2', 'spring') + text('C2', 'a')),
      `<row r="3">${text('C3', 'b')}</row>`,
      row(5, `${page}x`, text('C5', 'c')),
      row(6, `${page}y`, text('C6', 'd')),
    ];
    const merged = '<mergeCells><mergeCell ref="B2:B5"/><mergeCell ref="A2:A3"/></mergeCells>';
    expect(await read(workbook(rows.join(''), merged))).toEqual([
      { url: `${page}?utm_source=a&utm_campaign=spring` },
      { url: `${page}?utm_source=b&utm_campaign=spring` },
      { url: `${page}x?utm_source=c&utm_campaign=spring` },
      { url: `${page}y?utm_source=d` },
    ]);
  });

  test.each([
    ['End date', '#REF!'],
    ['End date', '#N/A'],
    ['UTM Campaign', '#REF!'],
    ['Code', '#N/A'],
    ['Title', '#NAME?'],
    ['Tags', '#BEZUG!'],
    ['Link expires on', '#¡VALOR!'],
    ['Password', '#N/A'],
    ['Clicks', 'Err:502'],
  ])('under %s, the formula error %s rejects its row in every format', async (heading, error) => {
    const files = [
      workbook(row(1, 'URL', text('B1', heading)) + row(2, url, `<c r="B2" t="e"><f>A9</f><v>${error}</v></c>`)),
      `URL\t${heading}\n${url}\t${error}\n`,
      JSON.stringify([{ url, [heading]: error }]),
    ];
    for (const file of files)
      expect(await read(file)).toEqual([matching(`invalid: the column "${heading}" has the formula error ${error}`)]);
  });

  test('a hashtag is not a formula error, and an error in a column that is not imported does no harm', async () => {
    const csv = `Code\tURL\tTitle\tCost\na\t${url}\t#SALE!\t#DIV/0!\n\t\t\t#DIV/0!\n`;
    expect(await read(csv)).toEqual([{ code: 'a', url, title: '#SALE!' }]);
  });

  test('a workbook that would exhaust memory is rejected', async () => {
    await expect(read(workbook(`<row r="900000">${text('XFD900000', 'x')}</row>`))).rejects.toThrow('2,000,000 cells');
    await expect(read(workbook(' '.repeat(1_000_000)))).rejects.toThrow('a cell');
    await expect(read(workbook('<a/>'.padEnd(1000).repeat(34_000)))).rejects.toThrow('32 MiB');
    await expect(read(zip({ 'a.txt': 'a' }))).rejects.toThrow('not a readable XLSX');
  });
});
