// SPDX-License-Identifier: Apache-2.0
// Reads the formats that have one link per line or statement: JSON lines, `_redirects` and nginx maps.
import { chosenIn, columnsOf, fieldsOf, restrictingColumns } from './columns.ts';
import type { Columns } from './columns.ts';
import type { ReadOptions, SourceRow } from './source.ts';

/** Called with each line that is not blank, in order. */
export type LineReader = (text: string, line: number) => readonly SourceRow[];

const mappingsMax = 1000;
const pathsMax = 100_000;

/** Reads this product's export, golink's, and any other objects with recognizable field names. */
export function jsonLines(columns: ReadOptions['columns'] = {}): LineReader {
  const mappings = new Map<string, Columns>();
  return (text, line) => {
    const object = objectOf(text);
    if (object === undefined) return [{ line, problem: 'the line is not a JSON object' }];
    const keys = Object.keys(object);
    const shape = keys.join(',');
    const mapping = mappings.get(shape) ?? columnsOf(keys, chosenIn(keys, columns));
    if (mappings.size < mappingsMax && shape.length < 1000) mappings.set(shape, mapping);
    // A restriction of an unknown form must reject its row.
    const cellOf = (value: unknown, i: number): string =>
      textOf(value) ?? (restrictingColumns(mapping).includes(i) ? JSON.stringify(value) : '');
    const fields = fieldsOf(Object.values(object).map(cellOf), mapping);
    if ('Long' in object && fields.url?.includes('{{') === true)
      return [{ line, problem: 'the destination is a golink template, which is not supported' }];
    return [{ line, fields }];
  };
}

function objectOf(text: string): object | undefined {
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return undefined;
    if (!('meta' in value) || typeof value.meta !== 'object') return value;
    // Shlink's API nests the restrictions and the visits of a link.
    const { visitsSummary } = value as { visitsSummary?: { total?: unknown } | null };
    return { visits: visitsSummary?.total, ...value.meta, ...value };
  } catch {
    return undefined;
  }
}

/** A list of texts ends with a comma, which marks the comma as its only separator. Returns undefined for an object. */
function textOf(value: unknown): string | undefined {
  if (Array.isArray(value) && value.every((item) => typeof item === 'string'))
    return value.map((item) => `${item},`).join('');
  if (Array.isArray(value)) return JSON.stringify(value);
  if (typeof value === 'object' && value !== null) return undefined;
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean' ? String(value) : '';
}

/** Reads `FROM TO [STATUS[!]] [CONDITION…]`, as Netlify and Cloudflare Pages do. */
export function redirectRules(): LineReader {
  const notRedirected = new Set<string>();
  return (text, line) => {
    const [from = '', to = '', status = '301', ...conditions] = text
      .replace(/(?:^|\s)#.*/s, '')
      .trim()
      .split(/\s+/);
    if (from === '') return [];
    if (/\*|\/:/.test(from)) return [{ line, skipped: 'the rule has a wildcard or a placeholder' }];
    if (/^[\w-]+=/.test(to) || status.includes('=') || conditions.length > 0)
      return [{ line, skipped: 'the rule has a condition' }];
    if (notRedirected.has(from)) return [{ line, skipped: 'an earlier rule for the path is not a redirect' }];
    if (!/^30[12378]!?$/.test(status)) {
      if (notRedirected.size < pathsMax && from.length < 1000) notRedirected.add(from);
      return [{ line, skipped: 'the status of the rule is not a redirect' }];
    }
    return [{ line, fields: { shortUrl: from, url: to } }];
  };
}

const nginxToken = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|#.*|[;{}]|(?:\$\{\w+\}|[^\s;{])+/g;

/** Reads the entries of `map` blocks, or a file of entries that such a block includes. */
export function nginxMap(): LineReader {
  const blocks: string[] = [];
  let words: string[] = [];
  let firstLine = 0;
  return (text, line) => {
    const rows: SourceRow[] = [];
    for (const [token] of text.matchAll(nginxToken)) {
      if (token.startsWith('#')) continue;
      if (!/^[;{}]$/.test(token)) {
        if (words.length === 0) firstLine = line;
        if (words.length < 3)
          words.push(/^["']/.test(token) ? token.slice(1, -1).replaceAll(/\\(["'\\])/g, '$1') : token);
        continue;
      }
      const isEntry = blocks.length === 0 ? words[0]?.includes('/') === true : blocks.at(-1) === 'map';
      if (token !== '{' && isEntry && words.length > 0) rows.push(...mapEntry(words, firstLine));
      if (token === '{' && blocks.length < 100) blocks.push(words[0] ?? '');
      if (token === '}') blocks.pop();
      words = [];
    }
    return rows;
  };
}

function mapEntry([key = '', value, extra]: readonly string[], line: number): readonly SourceRow[] {
  if (['default', 'hostnames', 'volatile'].includes(key)) return [];
  if (key === 'include') return [{ line, skipped: 'the map includes another file; import that file too' }];
  if (value === undefined || extra !== undefined)
    return [{ line, problem: 'expected "KEY VALUE;"; a semicolon may be missing' }];
  if (key.startsWith('~')) return [{ line, skipped: 'the key is a regular expression' }];
  if (/\$[\w{]/.test(value)) return [{ line, skipped: 'the value contains a variable' }];
  return [{ line, fields: { shortUrl: key, url: value } }];
}
