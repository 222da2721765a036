// SPDX-License-Identifier: Apache-2.0
// Detects the encoding, format and columns of a file, and reads its links. The file is streamed, except for a workbook.
import { normalizeHeading } from './columns.ts';
import { readCsv } from './csv.ts';
import type { TableRow } from './csv.ts';
import { orderOf, parseDate } from './dates.ts';
import type { DateOrder } from './dates.ts';
import { jsonLines, nginxMap, redirectRules } from './line-formats.ts';
import type { LineReader } from './line-formats.ts';
import { linksOf } from './link-rows.ts';
import type { LinkRow } from './link-rows.ts';
import { ImportError, jsonLineMaxLength, rowMaxLength } from './source.ts';
import type { ImportFile, ReadOptions, SourceRow } from './source.ts';
import { readSqlDump } from './sql-dump.ts';
import { checkLayout, findLayout, headRows, rowsOfTable, score } from './table.ts';
import type { Layout } from './table.ts';
import { detectEncoding, readLines, readText, tooLong } from './text.ts';
import type { Line } from './text.ts';
import { readSheets } from './workbook.ts';

interface Parsed {
  readonly format: 'csv' | 'xlsx' | 'sql' | keyof typeof lineReaders;
  /** Only tables have one. */
  readonly layout?: Layout;
  /** What the user should know about how the file was read. */
  readonly notices: readonly string[];
  readonly rows: (file: ImportFile) => AsyncIterable<readonly SourceRow[]> | Iterable<readonly SourceRow[]>;
}

export interface OpenImport extends Omit<Parsed, 'rows'> {
  /** `onRead` receives the number of bytes read so far. @throws ImportError */
  readonly links: (onRead?: (bytes: number) => void) => AsyncGenerator<readonly LinkRow[]>;
}

const lineReaders = { ndjson: jsonLines, redirects: redirectRules, nginx: nginxMap };
const separators = [',', ';', '\t', '|'];
const unsupported = [
  { magic: [0xd0, 0xcf, 0x11, 0xe0], what: 'an XLS or password-protected workbook; save it as XLSX or CSV' },
  { magic: [0x1f, 0x8b], what: 'compressed with gzip; decompress it first' },
  { magic: [0x50, 0x47, 0x44, 0x4d, 0x50], what: 'a PostgreSQL archive; convert it to SQL with pg_restore --file' },
  { magic: [0x53, 0x51, 0x4c, 0x69, 0x74, 0x65], what: 'an SQLite database; convert it to SQL with .dump' },
];

/** @throws ImportError */
export async function openImport(file: ImportFile, options: ReadOptions): Promise<OpenImport> {
  const { rows, ...parsed } = await parse(file, options);
  const { baseUrl } = options;
  let scanned: Promise<DateOrder | undefined> | undefined;
  async function* links(onRead?: (bytes: number) => void): AsyncGenerator<readonly LinkRow[]> {
    if (parsed.layout !== undefined) checkLayout(parsed.layout, options.columns);
    let { dateOrder } = options;
    for await (const batch of rows(counted(file, onRead))) {
      if (dateOrder === undefined && batch.flatMap(datesOf).some((text) => parseDate(text, undefined) === 'ambiguous'))
        dateOrder = await (scanned ??= scanDateOrder(rows(file), parsed.layout));
      yield batch.flatMap((row) => linksOf(row, { dateOrder, baseUrl }));
    }
  }
  return { ...parsed, links };
}

async function parse(file: ImportFile, options: ReadOptions): Promise<Parsed> {
  const head = await first(file.read(), (bytes) => bytes.subarray(0, 1024));
  if (head === undefined) throw new ImportError('the file is empty');
  const startsWith = (magic: readonly number[]): boolean => magic.every((byte, i) => head[i] === byte);
  const { what } = unsupported.find(({ magic }) => startsWith(magic)) ?? {};
  if (what !== undefined) throw new ImportError(`the file is ${what}`);
  if (startsWith([0x50, 0x4b, 3, 4]) || options.format === 'xlsx') return parseWorkbook(file, options);

  const encoding = options.encoding ?? (await detectEncoding(file, head));
  const isGuessed = options.encoding === undefined && !encoding.startsWith('utf');
  const notices = isGuessed ? [`the file is not UTF-8, and was read as ${encoding}; pass --encoding to override`] : [];
  const linesOf = (source: ImportFile): AsyncIterable<readonly Line[]> =>
    readLines(readText(source, encoding), rowMaxLength);
  const start = (await first(readText(file, encoding), (text) => text)) ?? '';
  const format = formatOf(options.format, file.name, start);
  if (format === 'sql')
    return { format, notices, rows: (source) => readSqlDump(readText(source, encoding), options.columns) };
  if (format !== 'csv') {
    if (format === 'nginx') notices.push('nginx ignores letter case in codes, but this cluster matches them exactly');
    if (/^\s*\{"Short"/.test(start))
      notices.push('golink ignores letter case and hyphens in codes, but this cluster matches them exactly');
    const maxLength = format === 'ndjson' ? jsonLineMaxLength : rowMaxLength;
    return {
      format,
      notices,
      rows: (source) => readByLine(readText(source, encoding), maxLength, lineReaders[format](options.columns)),
    };
  }
  const lines: Line[] = [];
  for await (const batch of linesOf(file)) if (lines.push(...batch.slice(0, 4 * headRows)) >= 4 * headRows) break;
  const { layout, choice: separator } = await bestLayout(separators, options, async (one) => {
    const table: TableRow[] = [];
    for await (const batch of readCsv([lines], one)) table.push(...batch);
    return table;
  });
  async function* rows(source: ImportFile): AsyncGenerator<readonly SourceRow[]> {
    for await (const batch of readCsv(linesOf(source), separator)) yield rowsOfTable(batch, layout);
  }
  return { format, layout, notices, rows };
}

async function parseWorkbook(file: ImportFile, options: ReadOptions): Promise<Parsed> {
  const sheets = await readSheets(file, options.readWorkbook);
  const { layout, choice: sheet } = await bestLayout(sheets, options, async (table) => table);
  const others = sheets.filter((table) => table.length > 0).length - 1;
  const notices =
    others > 0 ? [`only worksheet ${sheets.indexOf(sheet) + 1} was read; save others as separate files`] : [];
  function* rows(): Generator<readonly SourceRow[]> {
    for (let i = 0; i < sheet.length; i += 1000) yield rowsOfTable(sheet.slice(i, i + 1000), layout);
  }
  return { format: 'xlsx', layout, notices, rows };
}

/** Picks the separator or worksheet with which the most columns are recognized. */
async function bestLayout<T>(
  choices: readonly T[],
  { columns }: ReadOptions,
  rowsOf: (choice: T) => Promise<readonly TableRow[]>,
): Promise<{ readonly choice: T; readonly layout: Layout }> {
  const all = await Promise.all(
    choices.map(async (choice) => ({ choice, layout: findLayout((await rowsOf(choice)).slice(0, headRows), columns) })),
  );
  const [best] = all.toSorted((a, b) => score(b.layout) - score(a.layout));
  if (best === undefined) throw new ImportError('the workbook has no worksheet');
  return best;
}

function formatOf(given: ReadOptions['format'], name: string, start: string): Exclude<Parsed['format'], 'xlsx'> {
  if (given === 'csv' || given === 'sql' || given === 'ndjson' || given === 'redirects' || given === 'nginx')
    return given;
  const content = start.replaceAll(/^[ \t]*#.*$/gm, '').trimStart();
  const [line = ''] = content.split(/[\r\n]/, 1);
  if (/^\{[ \t]*"/.test(content)) return 'ndjson';
  if (/^[[{]\s*[{"]/.test(content))
    throw new ImportError('the file is one JSON document; write one object per line, for example with jq -c ".[]"');
  if (/\.(?:ndjson|jsonl)$/i.test(name)) return 'ndjson';
  if (
    /^(?:-- |--$|\/\*|(?:INSERT|REPLACE|CREATE|DROP|COPY|SET|PRAGMA|BEGIN|START|LOCK|USE) )/.test(line) ||
    /\.sql$/i.test(name)
  )
    return 'sql';
  if (/^[ \t]*map\s+["']?\$/m.test(content) || /^["']?[/~]\S*\s+\S+ *;\s*(?:#.*)?$/.test(line)) return 'nginx';
  return /^\/[^\s,;]*\s+(?:\/|https?:)/.test(line) || name.includes('_redirects') ? 'redirects' : 'csv';
}

async function* readByLine(
  chunks: AsyncIterable<string>,
  maxLength: number,
  read: LineReader,
): AsyncGenerator<readonly SourceRow[]> {
  for await (const lines of readLines(chunks, maxLength))
    yield lines.flatMap(({ number: line, text }) => {
      if (text === undefined) return [{ line, problem: tooLong(maxLength) }];
      return text.trim() === '' ? [] : read(text, line);
    });
}

function datesOf({ fields }: SourceRow): readonly string[] {
  return [fields?.createdAt, fields?.expiresAt, fields?.validFrom].filter((text) => text !== undefined);
}

/** One date with a day above 12 decides the order of all. Otherwise only Bitly's is known. */
async function scanDateOrder(
  batches: ReturnType<Parsed['rows']>,
  layout: Layout | undefined,
): Promise<DateOrder | undefined> {
  for await (const batch of batches) {
    const order = batch.flatMap(datesOf).map(orderOf).find(Boolean);
    if (order !== undefined) return order;
  }
  const isBitly = layout?.headings.some((heading) => /bitlink|^customlink$/.test(normalizeHeading(heading)));
  return isBitly === true ? 'mdy' : undefined;
}

function counted(file: ImportFile, onRead: ((bytes: number) => void) | undefined): ImportFile {
  async function* read(): AsyncGenerator<Uint8Array> {
    let bytes = 0;
    for await (const part of file.read()) {
      onRead?.((bytes += part.length));
      yield part;
    }
  }
  return { name: file.name, size: file.size, read };
}

async function first<T, R>(items: AsyncIterable<T>, use: (item: T) => R): Promise<R | undefined> {
  for await (const item of items) return use(item);
  return undefined;
}
