// SPDX-License-Identifier: Apache-2.0
// Finds the separator and the header of a CSV file or worksheet, and turns the rows below it into fields.
import { choicesIn, isUsed, noPasswordNotice, readHeadings, restrictingColumns, rowOf } from '../columns/columns.ts';
import { inferColumns } from '../columns/infer-columns.ts';
import type { InferredColumns } from '../columns/infer-columns.ts';
import { readMarker, repeatedMarkers } from '../columns/null-markers.ts';
import { utmFields } from '../fields/campaigns.ts';
import { guessedCells, originalsHeading, restoredCells } from '../fields/converted-text.ts';
import {
  cellAt,
  countOf,
  isAbsoluteUrl,
  isAddress,
  isDenial,
  isFormulaError,
  isName,
  isNullLiteral,
  isPath,
  startsWithHost,
} from '../model/cells.ts';
import { flatMapped } from '../model/flat-mapped.ts';
import { advised } from '../model/messages.ts';
import { excerpt, ImportError, withGuesses, withWarning } from '../model/source.ts';
import type { Guesses, Notices, ReadOptions, Separator, SourceRow } from '../model/source.ts';
import { cellText } from './csv.ts';
import type { TableRow } from './csv.ts';

export interface Layout extends InferredColumns {
  /** The line on which the links begin. */
  readonly firstLine: number;
  /** The number of headings that name a field. */
  readonly known: number;
  /** Whether earlier lines were taken for a title or a header, although nothing in them was recognized. */
  readonly skipsLines: boolean;
  /** The words that stand for an absent code. */
  readonly markers: readonly string[];
  /** Set if the header does not fit the rows, so that the columns cannot be inferred. */
  readonly error: ImportError | undefined;
}

/** The number of rows from which the header and the columns are inferred. */
export const headRows = 100;
const columnsMax = 500;

const hasLink = ({ cells }: TableRow): boolean => cells.some((cell) => isAddress(cell) || isPath(cell));

/** Title rows may precede the header, which is the row with the most known headings before the first links. */
export function findLayout(head: readonly TableRow[], options: ReadOptions): Layout {
  const filled = head
    .map((row) => ({ ...row, cells: row.cells.slice(0, columnsMax).map(cellText) }))
    .filter(({ cells }) => cells.some((cell) => cell !== ''));
  const links = filled.filter(hasLink);
  const first =
    links.find(({ cells }) => cells.length > 1 || filled.every((row) => row.cells.length === 1)) ?? links[0];
  // A column number does not show that a row is the header.
  const named = Object.entries(options.columns ?? {}).filter(([, column]) => !/^\d*$/.test(column));
  const candidates = filled
    .filter((row) => !hasLink(row) && row.line < (links[2]?.line ?? Infinity))
    .map(({ line, cells }) => {
      const { mapping } = readHeadings(cells, choicesIn(cells, { columns: Object.fromEntries(named) }));
      const known = Object.keys(mapping).length;
      const isHeader = known > 1 || utmFields.some((field) => field in mapping);
      return { line, cells, known, isHeader, hasUrl: mapping.url !== undefined };
    })
    .filter(({ cells, known }) => known > 0 || !/^# ./.test(cells[0] ?? ''));
  const [best] = candidates.filter(({ hasUrl }) => hasUrl).toSorted((a, b) => b.known - a.known);
  const wide = candidates.filter(({ cells }) => cells.length >= Math.max(2, first?.cells.length ?? 0));
  const above = first === undefined ? wide[0] : wide.findLast(({ line }) => line < first.line);
  // A title with a comma in it is not the header of a file with another separator.
  const header =
    best ??
    (first?.cells.length === 1
      ? undefined
      : (above ?? candidates.findLast((row) => row.isHeader && row.line < (first?.line ?? 0))));
  const firstLine = header === undefined ? (links[0]?.line ?? 1) : header.line + 1;
  const headings = header?.cells ?? impliedHeadings(links.map(({ cells }) => cells));
  const rows = filled.filter(({ line, cells }) => line >= firstLine && !isComment(cells, headings.length));
  const infer = (cellsOf: (row: TableRow) => readonly string[]): InferredColumns =>
    inferColumns(headings, rows.map(cellsOf), choicesIn(headings, options));
  let columns = infer(({ cells }) => cells.map(withoutNull));
  if (columns.mapping.url === undefined && rows.some((row) => row.hyperlinks !== undefined))
    columns = infer(({ cells, hyperlinks }) => cells.map((cell, i) => hyperlinks?.[i] || withoutNull(cell)));
  const known = header?.known ?? 0;
  const markers = repeatedMarkers(
    rows.map(({ cells }) => cells),
    columns.mapping,
  );
  const skipsLines = known === 0 && filled.some(({ line }) => line < firstLine);
  // An unrecognized row above the links is a title, unless it has several cells and the columns are in doubt.
  const top = header ?? candidates.findLast(({ line, cells }) => line < firstLine && cells.length > 2);
  const error =
    top && (columns.doubt !== undefined || columns.mapping.url === undefined)
      ? widthError(top, rows, header !== undefined)
      : undefined;
  return { ...columns, firstLine, known, skipsLines, markers, error };
}

function widthError(header: TableRow, rows: readonly TableRow[], isCertain: boolean): ImportError | undefined {
  const width = header.cells.length;
  const wider = rows.filter(({ cells }) => cells.slice(width).some((cell) => cell !== ''));
  const [row] = wider;
  if (row === undefined || wider.length * 2 <= rows.length) return undefined;
  const counts = `line ${header.line} has ${width} cells, but line ${row.line} has ${row.cells.length}`;
  const advice = 'add the missing headings, or quote values that contain the separator';
  return new ImportError(
    isCertain ? `the header on ${counts}; ${advice}` : `${counts}; remove the former if it is a title, or ${advice}`,
  );
}

/** A list of `SOURCE,TARGET,STATUS,FLAG…` has no header. These are its columns in Cloudflare's bulk redirects. */
const bulkHeadings =
  'source_url target_url status_code preserve_query_string include_subdomains subpath_matching preserve_path_suffix';

function impliedHeadings(rows: readonly (readonly string[])[]): readonly string[] {
  const isRedirect = ([source = '', target = '', status = '', ...flags]: readonly string[]): boolean =>
    isAddress(source) &&
    isAbsoluteUrl(target) &&
    (status === '' || /^30[1278]$/.test(String(countOf(status)))) &&
    flags.every((flag) => /^(?:true|false|[01]|)$/i.test(flag));
  // With two complete URLs, the first could be the destination, and the number a count.
  const isCertain = ([source = '', , ...rest]: readonly string[]): boolean =>
    (rest.length > 0 && !isAbsoluteUrl(source)) || rest.length === 5 || /true|false/i.test(rest.join());
  if (rows.filter(isRedirect).length * 2 > rows.length && rows.filter(isRedirect).some(isCertain))
    return bulkHeadings.split(' ');
  return Array.from({ length: Math.max(1, ...rows.map(({ length }) => length)) }, () => '');
}

const withoutNull = (cell: string): string => (isNullLiteral(cell) ? '' : cell);

/** Ranks the layouts of a file's separators or worksheets. */
export function score({ mapping, headings, known }: Layout): number {
  const hasHeader = headings.some((heading) => heading !== '');
  return (mapping.url === undefined ? 0 : 2000) + (hasHeader ? 1000 : 0) + known * 10 + Math.min(9, headings.length);
}

export interface Reading {
  readonly separator: Separator;
  readonly rows: readonly TableRow[];
  readonly layout: Layout;
}

/**
 * Picks a separator. A URL can contain most of them, so without a header, one must split the rows and the others must not.
 * Otherwise `isAmbiguous` is set.
 */
export function chooseSeparator(all: readonly [Reading, ...Reading[]]): Reading & { readonly isAmbiguous?: boolean } {
  const ranked = all.toSorted((a, b) => score(b.layout) - score(a.layout));
  // Words in a title row or a sentence are not columns.
  const [best = all[0]] = ranked.filter(({ separator }) => separator !== 'space');
  const hasHeader = best.layout.headings.some((heading) => heading !== '');
  if (all.length === 1 || (hasHeader && best.layout.mapping.url !== undefined)) return best;
  const splits = ranked.map(splitOf).filter(({ split }) => split.length > 0);
  const [one, other] = splits
    .filter(({ reading }) => reading.separator !== 'space' || splits.length === 1)
    .toSorted((a, b) => b.split.length - a.split.length || Number(b.isCertain) - Number(a.isCertain));
  if (one === undefined) return best;
  const { reading, links, split, isCertain } = one;
  const mayCutUrl = split.length * 2 < links || split.some(([url = '']) => isAddress(url) && /[?#]/.test(url));
  const isAmbiguous = other?.split.length === split.length || (split.length < links && mayCutUrl);
  return { ...reading, isAmbiguous: isAmbiguous && !isCertain };
}

interface Split {
  readonly reading: Reading;
  /** The number of rows with a URL. */
  readonly links: number;
  /** Those of them that have further cells. */
  readonly split: readonly (readonly string[])[];
  /** No URL contains a tab. */
  readonly isCertain: boolean;
}

function splitOf(reading: Reading): Split {
  const { rows, layout, separator } = reading;
  const links = rows
    .filter(({ line }) => line >= layout.firstLine)
    .map(({ cells }) => cells.map(cellText))
    .filter((cells) => cells.some(isAddress));
  const isCertain =
    separator === 'tab' && links.every((cells) => cells.some((cell) => isAddress(cell) && !/\s/.test(cell)));
  return { reading, links: links.length, split: links.filter((cells) => cells.length > 1), isCertain };
}

export function rowsOfTable(
  rows: readonly TableRow[],
  layout: Layout,
  options: ReadOptions,
  notices: Notices,
): SourceRow[] {
  const { headings, mapping, firstLine } = layout;
  const lastRestriction = Math.max(-1, ...restrictingColumns(layout));
  const width = Math.max(headings.length, ...Object.values(mapping).map((index) => index + 1));
  // This product's own files can have a title that is "null".
  const hasNulls =
    !(layout.isOwnExport && headings.includes('used_visits')) &&
    headings.join() !== 'Long URL,Short code,Domain,Title,Tags';
  const isBareList = headings.join() === '' && width === 1 && options.separator === undefined;
  return flatMapped(rows, ({ line, cells: raw, problem, isUnterminated, hyperlinks }): SourceRow[] => {
    if (line < firstLine) return [];
    const { texts, guesses } = textsOf(raw, layout, notices);
    if (problem !== undefined) return [{ line, problem }];
    // Concatenated exports repeat their header.
    if (texts.every((cell, i) => isBlank(cell, i, layout)) || texts.every((cell, i) => cell === (headings[i] ?? '')))
      return [];
    if (hyperlinks === undefined && isComment(texts, width, mapping)) {
      notices.add('lines that start with # were read as comments');
      return texts.some(isAddress) ? [{ line, skipped: 'the line starts with #, so it is a comment' }] : [];
    }
    const cells = hasNulls ? texts.map((text, i) => valueOf(text, i, layout)) : texts;
    if (cells.some((cell, i) => i >= width && cell !== ''))
      return [
        {
          line,
          problem: `the row has ${cells.length} cells instead of ${width}; quote values that contain the separator`,
        },
      ];
    if (isBareList && hyperlinks === undefined && /[;|\t]/.test(cells[0] ?? ''))
      return [{ line, problem: advised('the row may have further cells', 'separator') }];
    if (isTotal(cells, layout)) return [{ line, skipped: 'the row holds totals' }];
    if (isUnterminated === true && cells.length <= lastRestriction)
      return [
        { line, problem: 'the file ends in the middle of the row and may be truncated; if not, add a line break' },
      ];
    for (const i of layout.secrets)
      if (cells[i] !== texts[i]) notices.add(noPasswordNotice(headings, i, texts[i] ?? ''));
    const marker = hasNulls ? readMarker(texts, mapping, layout.markers) : undefined;
    if (marker?.kept !== undefined) cells[marker.kept] = marker.text;
    const row = withGuesses(withHyperlinks(rowOf(line, cells, layout, notices), hyperlinks, layout), guesses);
    return [marker === undefined ? row : withWarning(row, marker.warning)];
  });
}

function textsOf(
  cells: readonly string[],
  { isOwnExport, headings }: Layout,
  notices: Notices,
): { readonly texts: string[]; readonly guesses?: Guesses } {
  const texts = cells.map(cellText);
  if (!isOwnExport && !headings.includes(originalsHeading)) return { texts };
  const restored = restoredCells(texts, headings);
  for (const [i, text] of texts.entries())
    if (restored[i] !== text)
      notices.add(`a spreadsheet converted text in the column "${headings[i]}", so the exported text was used`);
  return { texts: [...restored], guesses: guessedCells(texts, restored, headings) };
}

/** A title or a tag can start with # too, but a code or a URL cannot. */
function isComment(cells: readonly string[], width: number, mapping: Layout['mapping'] = {}): boolean {
  const first = cellAt(cells, 0);
  if (!first.startsWith('#') || isFormulaError(first)) return false;
  const others = cells.slice(1);
  if ([mapping.code, mapping.shortUrl, mapping.url].includes(0)) return true;
  if (others.some((cell) => startsWithHost(cell) || isAbsoluteUrl(cell) || isPath(cell))) return false;
  return first.startsWith('# ') || others.length + 1 !== width || !others.some(Boolean);
}

/** A Markdown table underlines its header, and a formula that is filled down fails in the rows below the data. */
function isBlank(text: string, index: number, layout: Layout): boolean {
  return /^(?::?-{3,}:?)?$/.test(text) || (isFormulaError(text) && !isUsed(layout, index));
}

/** In a column that is imported, `#N/A` is a failed lookup, not an absent value. */
function valueOf(text: string, index: number, layout: Layout): string {
  if (!isNullLiteral(text)) return text;
  const isError = isFormulaError(text) && isUsed(layout, index);
  return isError || deniesAccess(text, index, layout) ? text : '';
}

function isTotal(cells: readonly string[], { mapping }: Layout): boolean {
  return (
    !/[./]/.test(cells[mapping.url ?? -1] ?? '') && /^(?:grand )?(?:totals?|sum):?$/i.test(cells.find(Boolean) ?? '')
  );
}

/** "None" is Python's absent value, but under a heading such as "Access" or "Enabled", it withholds the link. */
function deniesAccess(text: string, index: number, { unused, mapping }: Layout): boolean {
  if (!isDenial(text)) return false;
  const isState = index === mapping.status || index === mapping.enabled;
  return isState || unused.some((column) => column.index === index && column.mayRestrict?.(text) === true);
}

/** A click on a cell opens its hyperlink, whatever its text says. */
function withHyperlinks(row: SourceRow, hyperlinks: TableRow['hyperlinks'], { mapping }: Layout): SourceRow {
  if (row.fields === undefined || hyperlinks === undefined) return row;
  const fields = { ...row.fields };
  let warning: string | undefined;
  for (const field of ['url', 'expiredUrl', 'iosUrl', 'androidUrl', 'splitUrl', 'shortUrl'] as const) {
    const [text = '', target] = [fields[field], hyperlinks[mapping[field] ?? -1]];
    // The text of a short URL is what was printed, and its hyperlink often leads to the destination.
    if (target === undefined || (field === 'shortUrl' && isName(text) && text.includes('/'))) continue;
    if (target === '')
      return {
        line: row.line,
        problem: `a formula computes the hyperlink of ${excerpt(text)}; put its URL in the cell`,
      };
    if (field === 'shortUrl' && isName(text) && (target === fields.url || target.endsWith(`/${text}`))) continue;
    fields[field] = target;
    if (isAddress(text) && !isSameUrl(text, target))
      warning = `the cell shows ${excerpt(text)}, but its hyperlink ${excerpt(target)} was imported`;
    else if (field === 'url' && text !== '' && !isAddress(text)) fields.title ??= text;
  }
  return { ...row, fields, warning };
}

function isSameUrl(text: string, target: string): boolean {
  const bare = (url: string): string => url.replace(/^https?:\/\//i, '').replace(/\/$/, '');
  return bare(text) === bare(target);
}
