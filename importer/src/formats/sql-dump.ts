// SPDX-License-Identifier: Apache-2.0
// Reads the links and domains of a YOURLS, Kutt or Polr dump from MySQL, PostgreSQL or SQLite. Nothing is executed. Other tables
// hold users and API keys, so their values never appear in a row or a message.
import { percentDecoded } from '@shortlink/client/codes.ts';
import { choicesIn, columnsOf, rowOf } from '../columns/columns.ts';
import type { Columns } from '../columns/columns.ts';
import { ImportError } from '../model/source.ts';
import type { Notices, ReadOptions, SourceRow } from '../model/source.ts';
import { productOf } from '../products/products.ts';

const tokenMaxLength = 4 * 1024 * 1024;
const tupleMaxLength = 16 * 1024 * 1024;
const hostsMax = 10_000;
const yourlsColumns = ['keyword', 'url', 'title', 'timestamp', 'ip', 'clicks'];
const notMysql = /^(?:-- PostgreSQL |SET standard_conforming_strings|COPY |PRAGMA |BEGIN TRANSACTION)/m;
const escapes: Readonly<Record<string, string>> = { 0: '\0', b: '\b', n: '\n', r: '\r', t: '\t', Z: '\u001A' };
const unescaped = (text: string): string => text.replaceAll(/\\(.)/gs, (_, one: string) => escapes[one] ?? one);

/** An unterminated string or comment matches up to the end of the buffer, which then waits for more text. */
const common = String.raw`\s+|(?:--|#|\\)[^\n]*|/\*[^]*?(?:\*/|$)|${'`[^`]*`?'}|"[^"]*"?|[\w$+-]+(?:\.\d+)?|[^]`;
const tokens = {
  mysql: new RegExp(String.raw`'[^'\\]*(?:(?:''|\\[^]?)[^'\\]*)*'?|${common}`, 'y'),
  standard: new RegExp(`'[^']*(?:''[^']*)*'?|${common}`, 'y'),
  copy: /[^\n]*\n?/y,
};

export async function* readSqlDump(
  chunks: AsyncIterable<string>,
  options: ReadOptions,
  notices: Notices,
): AsyncGenerator<readonly SourceRow[]> {
  let dump: Dump | undefined;
  for await (const chunk of chunks) {
    dump ??= new Dump(chunk, options, notices);
    yield dump.push(chunk, false);
  }
  yield dump?.push('', true) ?? [];
  if (dump?.hasLinkTable !== true)
    throw new ImportError(
      'the SQL dump has no table of YOURLS (keyword, url), Kutt (address, target) or Polr (short_url, long_url)',
    );
}

export class Dump {
  hasLinkTable = false;
  readonly #dialect: 'mysql' | 'standard';
  readonly #usesCr: boolean;
  readonly #options: ReadOptions;
  readonly #notices: Notices;
  readonly #columnsByTable = new Map<string, readonly string[]>();
  /** Kutt's links refer to their domains by ID. Dumps list that table first. */
  readonly #hostsById = new Map<string, string>();
  #buffer = '';
  #line = 1;
  #rows: SourceRow[] = [];
  /** The tokens of the current statement, up to its values. */
  #head: string[] = [];
  #mode: 'head' | 'values' | 'copy' = 'head';
  /** Undefined for a table without links or domains. Only a table of links has a mapping. */
  #table: { readonly mapping: Columns | undefined; readonly columns: readonly string[] } | undefined;
  #tuple: { readonly line: number; readonly cells: string[]; length: number } | undefined;
  #depth = 0;
  /** Dumps repeat the columns in each statement. */
  #latest: { readonly key: string; readonly mapping: Columns; readonly status: number | undefined } | undefined;

  /** `start` is the beginning of the text, which must also be pushed. */
  constructor(start: string, options: ReadOptions, notices: Notices) {
    // Only MySQL treats a backslash in a string as an escape.
    this.#dialect = notMysql.test(start) ? 'standard' : 'mysql';
    this.#usesCr = !start.includes('\n') && /\r./.test(start);
    this.#options = options;
    this.#notices = notices;
  }

  push(chunk: string, isLast: boolean): readonly SourceRow[] {
    const buffer = this.#buffer + (this.#usesCr ? chunk.replaceAll('\r', '\n') : chunk);
    let at = 0;
    while (at < buffer.length) {
      const pattern = tokens[this.#mode === 'copy' ? 'copy' : this.#dialect];
      pattern.lastIndex = at;
      const token = pattern.exec(buffer)?.[0] ?? '';
      // A number such as 1.5 needs two more characters to be recognized.
      if (!isLast && at + token.length >= buffer.length - 1) break;
      this.#take(token);
      for (let i = token.indexOf('\n'); i !== -1; i = token.indexOf('\n', i + 1)) this.#line++;
      at += token.length;
    }
    this.#buffer = buffer.slice(at);
    if (this.#buffer.length > tokenMaxLength)
      throw new ImportError(`line ${this.#line} has a value of more than 4 MiB; dump only the table of links`);
    if (isLast && this.#table !== undefined && (this.#tuple !== undefined || this.#mode === 'copy'))
      this.#rows.push({ line: this.#line, problem: 'the dump ends in the middle of the links; it may be truncated' });
    return this.#rows.splice(0);
  }

  #take(token: string): void {
    if (this.#mode === 'copy') return this.#takeCopyLine(token.replace(/\r?\n$/, ''));
    if (/^(?:\s|--|#|\\|\/\*)/.test(token)) return;
    if (token === ';') return this.#endStatement();
    if (this.#mode === 'values') return this.#takeValue(token);
    if (/^values$/i.test(token) && /^(?:insert|replace)$/i.test(this.#head[0] ?? '')) this.#open('values');
    else if (this.#head.length < 2000) this.#head.push(token.replaceAll(/^[`"]|[`"]$/g, '').slice(0, 100));
  }

  #endStatement(): void {
    const verb = this.#mode === 'head' ? this.#head[0]?.toLowerCase() : undefined;
    [this.#mode, this.#table, this.#tuple, this.#depth] = ['head', undefined, undefined, 0];
    if (verb === 'copy') this.#open('copy');
    if (verb === 'create' && this.#columnsByTable.size < 1000) {
      const { name, columns } = this.#declared();
      if (this.#head.some((word) => /^table$/i.test(word))) this.#columnsByTable.set(name, columns);
    }
    this.#head = [];
  }

  /** The table's name precedes the parenthesis, and each item of the list begins with the name of a column. */
  #declared(): { readonly name: string; readonly columns: readonly string[] } {
    const opening = this.#head.includes('(') ? this.#head.indexOf('(') : this.#head.length;
    let depth = 0;
    const columns = this.#head.slice(opening).filter((token, i, all) => {
      const isName = depth === 1 && (i === 1 || all[i - 1] === ',');
      depth += Number(token === '(') - Number(token === ')');
      return isName && !/^(?:primary|key|unique|index|constraint|foreign|fulltext|check)$/i.test(token);
    });
    return { name: this.#head[opening - 1] ?? '', columns: columns.map((column) => column.toLowerCase()) };
  }

  #open(mode: 'values' | 'copy'): void {
    const { name, columns: listed } = this.#declared();
    const implied = /(?:^|_)url$/i.test(name) ? yourlsColumns : [];
    const columns = listed.length > 0 ? listed : (this.#columnsByTable.get(name) ?? implied);
    const has = (...names: string[]): boolean => names.every((one) => columns.includes(one));
    const hasLinks = has('keyword', 'url') || has('address', 'target') || has('short_url', 'long_url');
    const isRead = hasLinks || (name === 'domains' && has('id', 'address'));
    this.#table = isRead ? { mapping: hasLinks ? this.#mappingOf(columns) : undefined, columns } : undefined;
    this.hasLinkTable ||= hasLinks;
    this.#mode = mode;
  }

  #mappingOf(columns: readonly string[]): Columns {
    const key = columns.join('\0');
    if (this.#latest?.key === key) return this.#latest.mapping;
    const { notices, status } = productOf(columns, this.#options);
    for (const notice of notices) this.#notices.add(notice);
    this.#latest = { key, status, mapping: columnsOf(columns, choicesIn(columns, this.#options)) };
    return this.#latest.mapping;
  }

  #takeCopyLine(line: string): void {
    if (line.trim() === '\\.') this.#mode = 'head';
    else if (line.trim() !== '' && this.#table !== undefined)
      this.#add(
        this.#line,
        line.split('\t').map((cell) => (cell.trim() === '\\N' ? '' : unescaped(cell))),
      );
  }

  #takeValue(token: string): void {
    if (this.#table === undefined) return;
    this.#depth += Number(token === '(') - Number(token === ')');
    const tuple = (this.#tuple ??= token === '(' ? { line: this.#line, cells: [''], length: 0 } : undefined);
    if (tuple === undefined || token === '(') return;
    tuple.length += token.length;
    if (tuple.length > tupleMaxLength)
      throw new ImportError(`line ${tuple.line} has a row of more than 16 MiB; dump only the table of links`);
    if (this.#depth === 0) {
      this.#add(tuple.line, tuple.cells);
      this.#tuple = undefined;
    } else if (this.#depth === 1 && token === ',' && tuple.cells.length <= this.#table.columns.length)
      tuple.cells.push('');
    else if (this.#depth > 1 || token !== ')') tuple.cells.push(this.#cellWith(tuple.cells.pop() ?? '', token));
  }

  /** SQLite writes a text with line breaks as the first argument of `replace` or `unistr`. */
  #cellWith(cell: string, token: string): string {
    if (this.#depth === 1) return this.#valueOf(token);
    if (!token.startsWith("'")) return cell;
    if (cell === 'replace') return this.#valueOf(token).replaceAll(/\\[nr]/g, unescaped);
    if (cell !== 'unistr') return cell;
    return this.#valueOf(token).replaceAll(/\\(?:u([\da-f]{4})|\\)/gi, (_, hex = '5c') =>
      String.fromCodePoint(Number.parseInt(hex as string, 16)),
    );
  }

  #valueOf(token: string): string {
    // phpMyAdmin can write columns with a binary collation, such as YOURLS's keyword, in hexadecimal.
    if (/^0x[\da-f]+$/i.test(token)) return percentDecoded(token.slice(2).replaceAll(/../g, '%$&'));
    if (!token.startsWith("'")) return /^null$/i.test(token) ? '' : token.replace(/^"(.*)"$/s, '$1');
    const text = token.slice(1, -1);
    if (this.#dialect === 'standard') return text.replaceAll("''", "'");
    return text.replaceAll(/''|\\./gs, (match) => (match === "''" ? "'" : unescaped(match)));
  }

  #add(line: number, cells: readonly string[]): void {
    const { mapping, columns = [] } = this.#table ?? {};
    if (mapping === undefined) {
      const [id = '', host = ''] = ['id', 'address'].map((column) => cells[columns.indexOf(column)]);
      if (this.#hostsById.size < hostsMax && id.length + host.length < 300) this.#hostsById.set(id, host);
    } else if (cells.length === columns.length) {
      const read = rowOf(line, cells, mapping, this.#notices);
      const row = { ...read, sourceStatus: read.sourceStatus ?? this.#latest?.status };
      const domain = this.#hostsById.get(row.fields?.domain ?? '');
      this.#rows.push(domain === undefined ? row : { ...row, fields: { ...row.fields, domain } });
    } else this.#rows.push({ line, problem: `the row has ${cells.length} values for ${columns.length} columns` });
  }
}
