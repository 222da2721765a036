// SPDX-License-Identifier: Apache-2.0
// Tells the format of a text file from its beginning and its name.
import { fileFormats, ImportError } from '../model/source.ts';
import type { FileFormat, ReadOptions } from '../model/source.ts';
import type { Line } from '../model/text.ts';
import { isJsonLine } from './json-rows.ts';

type TextFormat = Exclude<FileFormat, 'xlsx'>;

const sql =
  /^(?:-- |--$|\/\*(?!\s+(?:\/|https?:))|(?:INSERT|REPLACE|CREATE|DROP|COPY|SET|PRAGMA|BEGIN|START|LOCK|USE) )/;
const toml = /^\[\[\s*["']?redirects["']?\s*\]\]|^redirects\s*=\s*\[/;
const nginx =
  /^(?:map\s+["']?\$|(?:http|server|events)\s*\{|location\s+[=~^/@"']|rewrite\s+["']?[(^/]\S*\s[^;]*;|return\s+30\d\s[^;]*;|if\s*\(\$)/;
const apache =
  /^(?:Redirect(?:Match|Permanent|Temp)?\s+(?:(?:\d{3}|permanent|temp|seeother|gone)\s+)?["']?[(^/.]|Rewrite(?:Engine\s+o|Rule\s+\S+\s|Cond\s+["%])|<(?:IfModule|VirtualHost)\s)/i;

const caddy = /^(?:map\s+\{[\w.]+\}\s+\{\w+\}|redir\s+(?:[/@*{]|https?:))/;

export function isCaddyfile(head: readonly Line[]): boolean {
  return head.some(({ text = '' }) => caddy.test(text.trim()));
}

/** `head` has the first lines. @throws ImportError for a format that is recognized, but not supported */
export function formatOf(given: ReadOptions['format'], name: string, head: readonly Line[]): TextFormat {
  const lines = head
    .map(({ text, start = '' }) => (text ?? start).trim().slice(0, 2000))
    .filter((text) => text !== '' && !text.startsWith('#'));
  const [first = ''] = lines;
  const known = fileFormats.find((format) => format === given) ?? (/\.ya?ml$/i.test(name) ? 'yaml' : undefined);
  const isKnownJson = known === 'ndjson' || known === 'json' || (known === undefined && isJson(first, name));
  if (isKnownJson && hasJsonLines(head)) return 'ndjson';
  if (isKnownJson || known === undefined) rejectWrappedJson(head);
  if (isKnownJson) return 'json';
  return known === undefined || known === 'xlsx' ? guessedFormat(name, first, lines) : known;
}

/** @throws ImportError */
function rejectWrappedJson(head: readonly Line[]): void {
  const lines = head.map(({ text, start = '' }) => (text ?? start).trim().slice(0, 2000)).filter((text) => text !== '');
  const at = lines.findIndex((line) => !/^(?:```|~~~|#|\/\/|\/\*.*\*\/$)/.test(line));
  if (at < 1 || !isJson(lines[at] ?? '', '')) return;
  const cause = /^[`~]/.test(lines[0] ?? '') ? 'a Markdown fence' : 'a comment';
  throw new ImportError(`the file begins with ${cause}, which JSON does not allow; remove the lines around the JSON`);
}

function guessedFormat(name: string, first: string, lines: readonly string[]): TextFormat {
  if (sql.test(first) || /\.sql$/i.test(name)) return 'sql';
  // A table can quote a configuration in one of its cells.
  const mayBeConfiguration = !/\.[ct]sv$/i.test(name) && !/^[^\s"]*[,\t]\S*(?:url|link)/i.test(first);
  const has = (pattern: RegExp): boolean => mayBeConfiguration && lines.some((line) => pattern.test(line));
  if (/^<(?:!DOCTYPE NETSCAPE-Bookmark|D[LT]>)/i.test(first)) return 'bookmarks';
  if (mayBeConfiguration && isYaml(lines.slice(0, 20))) return 'yaml';
  if (has(toml) || /\.toml$/i.test(name)) return 'toml';
  if (has(nginx) || /^["']?[/~]\S*\s+\S+ *;\s*(?:#.*)?$/.test(first)) return 'nginx';
  if (has(apache) || name.includes('htaccess')) return 'apache';
  if (/^<[?!\w]/.test(first))
    throw new ImportError('the file is XML or HTML, which is not supported; convert it to CSV');
  const isRule =
    /^\/[^\s,;|]*\s+(?:[\w-]+=\S*\s+)*(?:\/|https?:)/.test(first) || /^[^\s,;|]+ +\S+ +[234]\d\d!?$/.test(first);
  return (isRule && !/\.[ct]sv$/i.test(name)) || name.includes('_redirects') ? 'redirects' : 'csv';
}

/** The title of a table can also have a colon, so most lines must look like YAML. */
function isYaml(lines: readonly string[]): boolean {
  const marks = lines.map((line) => /^(?:-(?:\s|$)|[^\s;]+ ?:(?:\s|$))/.test(line));
  return (
    /^(?:---$|%YAML)/.test(lines[0] ?? '') || (marks[0] === true && marks.filter(Boolean).length * 4 > lines.length * 3)
  );
}

function isJson(first: string, name: string): boolean {
  return /^(?:\{\s*(?:["}]|$)|\[\s*(?:[{"\]]|\[\s*(?:["{]|$)|$))/.test(first) || /\.(?:json|ndjson|jsonl)$/i.test(name);
}

/** The first line of a document is incomplete, unless it is the only one. One damaged line does not make a document. */
function hasJsonLines(head: readonly Line[]): boolean {
  const [first, second] = head.filter(({ text }) => text?.trim() !== '');
  const objectOf = (line: Line | undefined): object | undefined => {
    try {
      const value: unknown = JSON.parse(line?.text ?? '');
      return isJsonLine(value) ? value : undefined;
    } catch {
      return undefined;
    }
  };
  if (second === undefined) return 'url' in (objectOf(first) ?? {}) || 'Long' in (objectOf(first) ?? {});
  return objectOf(first) !== undefined || (objectOf(second) !== undefined && !/[[{:]\s*$/.test(first?.text ?? ''));
}
