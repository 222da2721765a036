// SPDX-License-Identifier: Apache-2.0
// Detects the format and columns of a file, and reads its links. Formats with one link per line are streamed.
import { checkColumns, inferenceNotices } from './columns/infer-columns.ts';
import type { InferredColumns } from './columns/infer-columns.ts';
import { isAmbiguousDate, orderOf } from './fields/dates.ts';
import type { DateOrder } from './fields/dates.ts';
import { statusNotices } from './fields/source-status.ts';
import { TimeZone } from './fields/time-zone.ts';
import { bookmarkEntries } from './formats/bookmarks.ts';
import { readCsv } from './formats/csv.ts';
import type { TableRow } from './formats/csv.ts';
import { formatOf, isCaddyfile } from './formats/detect-format.ts';
import { listsOf, parseJson, parseToml, parseYaml, tomlDocument, yamlMaxBytes } from './formats/documents.ts';
import type { Document } from './formats/documents.ts';
import { UnreadListError } from './formats/json-entries.ts';
import { entriesInLine, jsonLayout, jsonRows } from './formats/json-rows.ts';
import { Pages } from './formats/pages.ts';
import { readSqlDump } from './formats/sql-dump.ts';
import { chooseSeparator, findLayout, headRows, rowsOfTable, score } from './formats/table.ts';
import type { Layout, Reading } from './formats/table.ts';
import { readSheets } from './formats/workbook.ts';
import { checkTextSize } from './model/bounds.ts';
import { flatMapped } from './model/flat-mapped.ts';
import { advised } from './model/messages.ts';
import type { Message } from './model/messages.ts';
import { excerpt, ImportError, jsonLineMaxLength, Notices, rowMaxLength, separators } from './model/source.ts';
import type {
  Entry,
  FileFormat,
  ImportFile,
  LineReader,
  Parsers,
  ReadOptions,
  Separator,
  SourceRow,
} from './model/source.ts';
import { checkEncoding, encodingOf, readLines, readText, readWholeText, tooLong } from './model/text.ts';
import type { Line } from './model/text.ts';
import { isFromProduct, productOf } from './products/products.ts';
import type { LinkRow, RowContext } from './rows/link-rows.ts';
import { linksWithFallback } from './rows/path-fallback.ts';
import { ghostRow, withSubpaths } from './rules/path-matching.ts';
import { tableWildcards } from './rules/rule-list.ts';
import { apacheRows } from './web-servers/apache.ts';
import { nginxRows } from './web-servers/nginx.ts';
import { isVercelList, netlifyRows, redirectLines, siteRows } from './web-servers/site-redirects.ts';

interface Parsed {
  readonly format: FileFormat;
  /** Only tables and lists of JSON objects have one. */
  readonly layout?: InferredColumns;
  /** The cells of a CSV file or worksheet, as they are in the file. */
  readonly table?:
    | ((file: ImportFile) => AsyncIterable<readonly TableRow[]> | Iterable<readonly TableRow[]>)
    | undefined;
  /** The names of a workbook's worksheets that are not empty, or of the lists to choose from, and of the one that is read. */
  readonly sheets?: { readonly names: readonly string[]; readonly chosen: string } | undefined;
  /** Stops the import, but not a preview of its columns. */
  readonly error?: ImportError | undefined;
  /** Translates the notation of a product that the structure of the file identifies. */
  readonly translate?: ((row: SourceRow) => SourceRow) | undefined;
  readonly rows: (file: ImportFile) => AsyncIterable<readonly SourceRow[]> | Iterable<readonly SourceRow[]>;
}

export interface OpenImport extends Pick<Parsed, 'format' | 'layout' | 'table' | 'sheets'> {
  /** What the user should know about how the file was read. The list grows while the links are read. */
  readonly notices: () => readonly Message[];
  /** Whether the file says that it lacks links, as one page of an API does. This is known once all links are read. */
  readonly isIncomplete: () => boolean;
  /** `onRead` receives the number of bytes read so far. @throws ImportError */
  readonly links: (onRead?: (bytes: number) => void) => AsyncGenerator<readonly LinkRow[]>;
}

interface Context {
  readonly file: ImportFile;
  readonly options: ReadOptions & Parsers;
  readonly notices: Notices;
}

interface TextContext extends Context {
  readonly encoding: string;
  /** The first lines of the file. */
  readonly head: readonly Line[];
}

const headLines = 1000;
const headMaxLength = 1024 * 1024;
const unsupported = [
  { magic: [0xd0, 0xcf, 0x11, 0xe0], what: 'an XLS or password-protected workbook; save it as XLSX or CSV' },
  { magic: [0xff, 0xfe, 0, 0], what: 'in UTF-32, which is not supported; save it as UTF-8' },
  { magic: [0x1f, 0x8b], what: 'compressed with gzip; decompress it first' },
  { magic: [0x50, 0x47, 0x44, 0x4d, 0x50], what: 'a PostgreSQL archive; convert it to SQL with pg_restore --file' },
  { magic: [0x53, 0x51, 0x4c, 0x69, 0x74, 0x65], what: 'an SQLite database; convert it to SQL with .dump' },
];

/** @throws ImportError */
export async function openImport(file: ImportFile, options: ReadOptions & Parsers): Promise<OpenImport> {
  if (options.baseUrl && !/^https?:\/\/[^/]/i.test(options.baseUrl))
    throw new ImportError('the base URL must be an address such as https://example.com');
  const notices = new Notices();
  const { format, layout, table, sheets, error, rows, ...parsed } = await parse({ file, options, notices });
  const headings = layout?.headings ?? [];
  const product = productOf(headings, options, layout?.sample);
  notices.translatedHeadings = product.translatedHeadings ?? [];
  const translate = product.translate ?? parsed.translate;
  for (const notice of [...product.notices, ...(layout ? inferenceNotices(layout) : [])]) notices.add(notice);
  for (const heading of (layout?.unused ?? []).map(({ index }) => headings[index]))
    if (heading) notices.ignore(heading);
  const zoneOf = zonesOf(format, options, notices);
  const lostStatuses = new Set<number>();
  let scanned: Promise<DateOrder | undefined> | undefined;
  async function* links(onRead?: (bytes: number) => void): AsyncGenerator<readonly LinkRow[]> {
    if (error !== undefined) throw error;
    if (layout !== undefined) checkColumns(layout, options);
    const context = {
      ...options,
      zoneOf,
      forwardsQuery: product.forwardsQuery,
      isOwnExport: layout?.isOwnExport,
      productStatus: product.status,
      onStatusLost: (status: number): void => void lostStatuses.add(status),
      isFromProduct: format === 'sql' || isFromProduct(headings, options),
    };
    const checkWildcards = tableWildcards();
    for await (const batch of rows(counted(file, onRead))) {
      if (context.dateOrder === undefined && batch.some(hasAmbiguousDate))
        context.dateOrder = (await (scanned ??= scanDateOrder(rows(file)))) ?? product.dateOrder;
      yield flatMapped(batch, (row) =>
        linksWithFallback(withSubpaths(checkWildcards(translate?.(row, options) ?? row)), context),
      );
    }
  }
  const allNotices = (): readonly Message[] => [...statusNotices(lostStatuses), ...notices.list()];
  return {
    format,
    ...(layout && { layout }),
    table,
    sheets,
    notices: allNotices,
    isIncomplete: () => notices.isIncomplete,
    links,
  };
}

/** People write local times in spreadsheets, whereas databases and APIs store UTC. @throws ImportError */
function zonesOf(format: FileFormat, { timeZone }: ReadOptions, notices: Notices): RowContext['zoneOf'] {
  // Loading the time zone data is slow, so only a name that the user gave is checked in advance.
  let zone = timeZone ? new TimeZone(timeZone) : undefined;
  return (precision) => {
    if (precision === 'clock' && format !== 'csv' && format !== 'xlsx' && !timeZone) return undefined;
    zone ??= new TimeZone(undefined);
    if (!timeZone)
      notices.add(advised(`start and end dates were read in the time zone ${zone.name}`, 'timeZone', 'to override'));
    return zone;
  };
}

async function parse(context: Context): Promise<Parsed> {
  const { file, options } = context;
  const start = await first(file.read(), (bytes) => bytes.subarray(0, 1024));
  if (start === undefined) throw new ImportError('the file is empty');
  const startsWith = (magic: readonly number[]): boolean => magic.every((byte, i) => start[i] === byte);
  const { what } = unsupported.find(({ magic }) => startsWith(magic)) ?? {};
  if (what !== undefined) throw new ImportError(`the file is ${what}`);
  if (startsWith([0x50, 0x4b, 3, 4]) || options.format === 'xlsx') return parseWorkbook(context);

  const encoding = encodingOf(start, options.encoding);
  const head: Line[] = [];
  let length = 0;
  for await (const lines of readLines(readText(file, encoding), jsonLineMaxLength)) {
    head.push(...lines.slice(0, headLines - head.length));
    length += lines.reduce((sum, { text = '' }) => sum + text.length, 0);
    if (head.length >= headLines || length > headMaxLength) break;
  }
  if (head.length < headLines && head.every(({ text }) => text?.trim() === ''))
    throw new ImportError('the file is empty');
  const format = formatOf(options.format, file.name, head);
  // Other tables of a dump can have binary columns. A link with invalid bytes is rejected as it is read.
  if (options.encoding === undefined && format !== 'sql') await checkEncoding(file, encoding);
  return parseText(format, { ...context, encoding, head }).catch((error: unknown) => {
    if (!(error instanceof UnreadListError)) throw error;
    return { format, error, sheets: { names: error.names, chosen: '' }, rows: () => [] };
  });
}

async function parseText(format: Exclude<FileFormat, 'xlsx'>, context: TextContext): Promise<Parsed> {
  const { file, options, notices, encoding, head } = context;
  if (format === 'csv') return parseCsv(context);
  if (format === 'sql') return { format, rows: (source) => readSqlDump(readText(source, encoding), options, notices) };
  if (format === 'redirects')
    return { format, rows: (source) => readByLine(readText(source, encoding), rowMaxLength, redirectLines()) };
  if (format === 'ndjson') {
    const sample = head
      .slice(0, headRows)
      .flatMap(({ number, text }) =>
        text?.trim() ? entriesInLine(text, number, { notices, sheet: options.sheet }) : [],
      );
    const layout = jsonLayout(sample.slice(0, headRows), options);
    const rowOf = jsonRows(layout, options, notices);
    const rows: Parsed['rows'] = (source) => {
      const pages = new Pages();
      return readByLine(readText(source, encoding), jsonLineMaxLength, {
        read: (text, line) => entriesInLine(text, line, { notices, pages, sheet: options.sheet }).map(rowOf),
        end: () => {
          pages.report(notices);
          return [];
        },
      });
    };
    return { format, layout: withTombstones(layout), rows };
  }
  if (format === 'yaml' && file.size > yamlMaxBytes)
    throw new ImportError('the YAML file is larger than 4 MiB; split it, or convert it to JSON');
  const text = await readWholeText(file, encoding);
  try {
    return await parseDocument(format, text, context);
  } catch (error) {
    // The engine reports a stack overflow, also in a regular expression, as a RangeError.
    throw error instanceof RangeError
      ? new ImportError('the file has a value that is too long or nested too deeply')
      : error;
  }
}

async function parseDocument(
  format: Exclude<FileFormat, 'xlsx' | 'csv' | 'sql' | 'redirects' | 'ndjson'>,
  text: string,
  context: Context,
): Promise<Parsed> {
  const { file, options, notices } = context;
  if (format !== 'json' && format !== 'yaml') checkTextSize(text, format === 'toml');
  if (format === 'bookmarks') return asTable(format, bookmarkEntries(text, notices), context);
  if (format === 'nginx') return inBatches(format, nginxRows(text, notices));
  if (format === 'apache') return inBatches(format, apacheRows(text, file.name, notices));
  if (format === 'json') return parseLists(format, parseJson(text), context);
  if (format === 'yaml') return parseLists(format, parseYaml(text, await options.loadYaml()), context);
  const table = parseToml(text, (await options.loadToml()).parse);
  const { redirects, ...settings } = table;
  return Array.isArray(redirects)
    ? inBatches(format, netlifyRows(text, redirects, settings, notices))
    : parseLists(format, tomlDocument(table, notices), context);
}

function parseLists(format: FileFormat, document: Document, context: Context): Parsed {
  const { options, notices } = context;
  const lists = listsOf(document, notices, options.sheet);
  const filled = lists.filter(({ entries }) => entries.length > 0);
  if (filled.every(({ name, entries }) => /^(?:redirects|routes)$/.test(name) && isVercelList(entries)))
    return inBatches(
      format,
      filled.flatMap(({ entries }) => siteRows(entries, notices)),
    );
  const table = asTable(
    format,
    filled.flatMap(({ entries }) => entries),
    context,
  );
  // Ghost's YAML groups the redirects by status, and its JSON can omit every field but these two.
  const isGhost = filled.every(({ name }) => /^30[12]$/.test(name)) || table.layout?.headings.join() === 'from,to';
  return { ...table, translate: isGhost ? ghostRow : undefined };
}

function asTable(format: FileFormat, entries: readonly Entry[], { options, notices }: Context): Parsed {
  const layout = jsonLayout(entries.slice(0, headRows), options);
  return { ...inBatches(format, entries.map(jsonRows(layout, options, notices))), layout: withTombstones(layout) };
}

/** An export can begin with tombstones, which have no destination. */
function withTombstones(layout: InferredColumns): InferredColumns {
  const { mapping } = layout;
  return mapping.removalReason === undefined
    ? layout
    : { ...layout, doubt: undefined, mapping: { url: -1, ...mapping } };
}

function inBatches(format: FileFormat, all: readonly SourceRow[]): Parsed {
  if (all.length === 0) throw new ImportError(`the file has no redirects in the format "${format}"`);
  function* rows(): Generator<readonly SourceRow[]> {
    for (let i = 0; i < all.length; i += 1000) yield all.slice(i, i + 1000);
  }
  return { format, rows };
}

async function parseCsv({ options, notices, encoding, head }: TextContext): Promise<Parsed> {
  const lines = head.slice(0, 4 * headRows).filter(({ text = '' }) => text.length <= rowMaxLength);
  const readingOf = async (separator: Separator): Promise<Reading> => {
    const all: TableRow[] = [];
    for await (const batch of readCsv([lines], separators[separator])) all.push(...batch);
    return { separator, rows: all.slice(0, headRows), layout: findLayout(all.slice(0, headRows), options) };
  };
  const others = options.separator === undefined ? (['semicolon', 'tab', 'pipe', 'space'] as const) : [];
  const readings = [
    await readingOf(options.separator ?? 'comma'),
    ...(await Promise.all(others.map(readingOf))),
  ] as const;
  const { separator, layout, isAmbiguous = false } = chooseSeparator(readings);
  noteSkippedLines(layout, notices);
  const table = (source: ImportFile): AsyncIterable<readonly TableRow[]> =>
    readCsv(readLines(readText(source, encoding), rowMaxLength), separators[separator]);
  async function* rows(source: ImportFile): AsyncGenerator<readonly SourceRow[]> {
    for await (const batch of table(source)) yield rowsOfTable(batch, layout, options, notices);
  }
  const error = new ImportError(
    `cannot tell whether a ${separator} separates the cells or is part of a value`,
    'separator',
  );
  const problem = isAmbiguous ? error : layout.error;
  if (options.format === undefined && isCaddyfile(lines)) {
    const message = 'the file is a Caddyfile, which is not supported; copy its paths and URLs to a CSV file';
    if ((problem ?? layout.doubt) !== undefined || layout.mapping.url === undefined) throw new ImportError(message);
    notices.add(`${message} if it is misread as a table`);
  }
  return { format: 'csv', layout, table, error: problem, rows };
}

async function parseWorkbook({ file, options, notices }: Context): Promise<Parsed> {
  const sheets = await readSheets(file, options.readWorkbook);
  if (sheets.length === 0) throw new ImportError('the workbook has no worksheet');
  const all = sheets.map((sheet) => ({ ...sheet, layout: findLayout(sheet.table.slice(0, headRows), options) }));
  const names = all.filter(({ table }) => table.length > 0).map(({ name }) => name);
  const wanted = options.sheet?.trim().toLowerCase();
  const best = wanted
    ? (all.find(({ name }) => name.trim().toLowerCase() === wanted) ?? all[Number(wanted) - 1])
    : all.toSorted((a, b) => score(b.layout) - score(a.layout))[0];
  if (best === undefined)
    throw new ImportError(
      `there is no worksheet "${options.sheet}"; the worksheets are ${names.map(excerpt).join(', ')}`,
    );
  const { name: chosen, table, layout } = best;
  if (names.length > 1 && !wanted)
    notices.add(
      advised(`only worksheet ${all.indexOf(best) + 1}, ${excerpt(chosen)}, was read`, 'worksheet', 'to read another'),
    );
  const countOf = (sheet: typeof best): number =>
    sheet.table.filter(({ line }) => line >= sheet.layout.firstLine).length;
  for (const other of wanted ? [] : all.filter((one) => one !== best && one.layout.mapping.url !== undefined)) {
    const name = excerpt(other.name);
    if (countOf(other) > countOf(best)) {
      const message = `the worksheet ${name} has more links (${countOf(other)}) than ${excerpt(chosen)} (${countOf(best)}), but would not be read`;
      return {
        format: 'xlsx',
        error: new UnreadListError(message, names),
        sheets: { names, chosen: '' },
        rows: () => [],
      };
    }
    notices.add(`the worksheet ${name} has links too (${countOf(other)}), and was not read`);
  }
  noteSkippedLines(layout, notices);
  function* rows(): Generator<readonly SourceRow[]> {
    for (let i = 0; i < table.length; i += 1000)
      yield rowsOfTable(table.slice(i, i + 1000), layout, { ...options, separator: 'none' }, notices);
  }
  return { format: 'xlsx', layout, table: () => [table], sheets: { names, chosen }, error: layout.error, rows };
}

function noteSkippedLines({ skipsLines, firstLine }: Layout, notices: Notices): void {
  if (skipsLines) notices.add(`the lines before line ${firstLine} were read as a title or a header`);
}

async function* readByLine(
  chunks: AsyncIterable<string>,
  maxLength: number,
  { read, end }: LineReader,
): AsyncGenerator<readonly SourceRow[]> {
  for await (const lines of readLines(chunks, maxLength))
    yield flatMapped(lines, ({ number: line, text }): readonly SourceRow[] => {
      if (text === undefined) return [{ line, problem: tooLong(maxLength) }];
      return text.trim() === '' ? [] : read(text, line);
    });
  yield end();
}

function datesOf({ fields }: SourceRow): readonly string[] {
  return [fields?.createdAt ?? '', fields?.expiresAt ?? '', fields?.validFrom ?? ''];
}

function hasAmbiguousDate(row: SourceRow): boolean {
  return datesOf(row).some(isAmbiguousDate);
}

/** One date with a day above 12 decides the order of all. */
async function scanDateOrder(batches: ReturnType<Parsed['rows']>): Promise<DateOrder | undefined> {
  for await (const batch of batches) {
    const order = batch.flatMap(datesOf).map(orderOf).find(Boolean);
    if (order !== undefined) return order;
  }
  return undefined;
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
