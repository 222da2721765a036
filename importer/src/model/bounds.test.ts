// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, test } from 'vitest';
import { read } from '../testing/read-import.ts';
import { zip } from '../testing/workbooks.ts';
import { apacheRows } from '../web-servers/apache.ts';
import { nginxRows } from '../web-servers/nginx.ts';
import { Budget, checkTextSize } from './bounds.ts';
import { Notices } from './source.ts';

const url = 'https://example.com/a';
const times = (count: number, line: (i: number) => string) =>
  Array.from({ length: count }, (_, i) => line(i)).join('\n');

test.each([
  ['empty lists', '[]', (alias: string) => `[${alias}]`],
  ['empty maps', '{}', (alias: string) => `[${alias}]`],
  ['texts', 'x', (alias: string) => `[${alias}]`],
  ['merge keys', '{}', (alias: string) => `{<<: [${alias}]}`],
])('YAML aliases of %s cannot multiply without bound', async (_, first, level) => {
  const levels = times(11, (i) => `a${i + 1}: &a${i + 1} ${level(`*a${i},`.repeat(10))}`);
  await expect(read(`---\na0: &a0 ${first}\n${levels}`)).rejects.toThrow('aliases expand to more than 32 MiB');
});

test.each([
  ['deep JSON', '[\n'.repeat(1200), 'nested more than 1000 levels'],
  ['a long JSON list', `[\n${'1,'.repeat(2_000_000)}1]`, '2,000,000 items in one list'],
  ['a long JSON key', `{\n"${'a'.repeat(70_000)}": []}`, 'characters in one key'],
  ['a chain of YAML aliases', `---\na0: &a0 []\n${times(300, (i) => `a${i + 1}: &a${i + 1} [*a${i}]`)}`, '200 levels'],
  ['deep YAML', `---\n${'['.repeat(100_000)}`, '200 levels'],
  ['YAML with an error in each character', `---\n[${','.repeat(20_000)}]`, 'at line 2, column 3'],
  ['a deep TOML key', `${'a.'.repeat(20_000)}a = 1\n[[redirects]]`, 'nested more than 1000 levels'],
  ['a deep TOML key with quoted parts', `${'"=".'.repeat(2000)}a = 1\n[[redirects]]`, 'nested more than 1000 levels'],
  ['TOML with many deep keys', `[[redirects]]\n${times(600, (i) => `k${i}${'.a'.repeat(900)} = 1`)}`, 'dots in keys'],
])('%s is rejected', async (_, content, message) => {
  await expect(read(content)).rejects.toThrow(message);
});

test('dots in the strings and comments of TOML are not keys', () => {
  const dots = '.'.repeat(2000);
  const text = `# ${dots}\na = "\\"${dots}"\nb = '${dots}'\nc = """\n"${dots}"""\nd = '''\n${dots}'''`;
  expect(() => checkTextSize(text, true)).not.toThrow();
});

test('the words of a configuration are counted before it is parsed', () => {
  expect(() => checkTextSize('a;'.repeat(5_000_001), false)).toThrow('5,000,000 words and lines');
});

test.each([
  ['nginx rewrites', times(600, (i) => `rewrite ^/${i}$ ${url};`)],
  ['nginx conditions', times(200, (i) => `set $a b; location = /${i} { return 301 ${url}; }`)],
  [
    'nginx servers',
    `map $uri $to { ${times(100, (i) => `~/${i} a;`)} } ${times(100, () => 'server { return 301 $to; }')}`,
  ],
  ['Apache guards', times(600, (i) => `<Limit POST>\nRequire user a\n</Limit>\nRedirect /${i} ${url}`)],
  ['Apache patterns', `RedirectMatch (a*)*(a*)*b /\n${times(500, (i) => `Redirect /${'a'.repeat(200)}${i} ${url}`)}`],
])('the comparisons of %s spend the budget', (name, text) => {
  const rows = (budget: Budget) =>
    name.startsWith('nginx') ? nginxRows(text, new Notices(), budget) : apacheRows(text, '', new Notices(), budget);
  expect(() => rows(new Budget(200_000))).toThrow('too many rules or patterns');
});

const sheets = (count: number) => ({
  'xl/workbook.xml': `<workbook xmlns:r="r"><sheets>${times(count, (i) => `<sheet name="${i}" r:id="${i}"/>`)}</sheets></workbook>`,
  'xl/_rels/workbook.xml.rels': `<Relationships>${times(count, (i) => `<Relationship Id="${i}" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/worksheet" Target="a.xml"/>`)}</Relationships>`,
});
const worksheet = (rows: string) => ({ 'xl/a.xml': `<worksheet><sheetData>${rows}</sheetData></worksheet>` });

test.each([
  ['a row number in another notation', { ...sheets(1), ...worksheet('<row r="1e9"/>') }, 'not a readable XLSX'],
  ['a row number after a line break', { ...sheets(1), ...worksheet('<row\nr = "900000000"/>') }, '2,000,000 cells'],
  ['worksheets that share their cells', { ...sheets(2), ...worksheet('') }, 'share their cells'],
  ['too many worksheets', { ...sheets(1001), ...worksheet('') }, '1000 worksheets'],
  [
    'a long text in many cells',
    {
      ...sheets(1),
      ...worksheet(times(400, (i) => `<row><c r="A${i + 1}" t="s"><v>0</v></c></row>`)),
      'xl/sharedStrings.xml': `<sst><si><t>${'a'.repeat(400_000)}</t></si></sst>`,
    },
    '128 MiB of text',
  ],
])('a workbook with %s is rejected', async (_, parts, message) => {
  await expect(read(zip(parts))).rejects.toThrow(message);
});
