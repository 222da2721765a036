// SPDX-License-Identifier: Apache-2.0
// Parses JSON, YAML and TOML documents, and returns the entries of their lists of links with their line numbers.
import { parseBoundedYaml } from '@shortlink/common/text/yaml-bounds.ts';
import { redirectStatusOf } from '../fields/source-status.ts';
import { checkJsonSize, itemsMax, tooMany } from '../model/bounds.ts';
import { excerpt, ImportError } from '../model/source.ts';
import type { Entry, Notices, Parsers, ParseToml } from '../model/source.ts';
import { codeMapOf, isSingleLink, linkListsOf, possibleCodeIn } from './json-entries.ts';
import type { Path } from './json-entries.ts';
import { Pages } from './pages.ts';

export interface Document {
  readonly value: unknown;
  /** Calls `found` for each item of the collections at the paths. */
  readonly locate: (paths: readonly Path[], found: (path: Path, line: number) => void) => void;
}

interface EntryList {
  /** The key of the list in the document. */
  readonly name: string;
  readonly entries: readonly Entry[];
}

/** The parser needs up to 200 times this much memory. */
export const yamlMaxBytes = 4 * 1024 * 1024;

/** @throws ImportError */
export function listsOf({ value, locate }: Document, notices: Notices, wanted?: string): readonly EntryList[] {
  const found = linkListsOf(value, notices, wanted);
  const lists = found.length > 0 ? found : codeMapOf(value, notices, wanted);
  if (lists.length === 0) {
    if (!isSingleLink(value)) throw new ImportError('the document has no list of links or redirects');
    const key = possibleCodeIn(value);
    if (key !== undefined)
      notices.add(`the file was read as one link; if ${excerpt(key)} is a code, remove the entries that have no URL`);
    return [{ name: '', entries: [{ line: 1, value }] }];
  }
  if (lists.reduce((sum, { items }) => sum + items.length, 0) > itemsMax) throw tooMany(itemsMax, 'links');
  const pages = new Pages();
  pages.add(value, lists);
  pages.report(notices);
  const lines = new Map<string, number>();
  locate(
    lists.map(({ path }) => path),
    (path, line) => {
      const id = path.join('\0');
      const key = path.at(-1) ?? '';
      if (lines.has(id))
        notices.add(`the key ${excerpt(key)} on line ${lines.get(id)} was not read, because line ${line} repeats it`);
      lines.set(id, line);
    },
  );
  return lists.map(({ path, name, items, isKeyed }) => ({
    name,
    entries: items.map(([key, item]) => ({
      line: lines.get([...path, key].join('\0')) ?? 1,
      value: item,
      isKeyed,
      sourceStatus: redirectStatusOf(name),
    })),
  }));
}

/** @throws ImportError */
export function parseJson(text: string): Document {
  checkJsonSize(text);
  try {
    return { value: JSON.parse(text), locate: (paths, found) => locateInJson(text, paths, found) };
  } catch (error) {
    const cause = (error as Error).message.slice(0, 200);
    const advice = cause.includes('after JSON') ? '; if it has several pages, put each on one line with "jq -c ."' : '';
    throw new ImportError(`the file is not valid JSON: ${cause}${advice}`);
  }
}

/** The text must be valid JSON. */
function locateInJson(text: string, ...[paths, found]: Parameters<Document['locate']>): void {
  const wanted = new Set(paths.map((path) => path.join('\0')));
  const near = new Set(paths.flatMap((path) => path.map((_, i) => path.slice(0, i + 1).join('\0'))));
  // Only the keys of the wanted collections and of their ancestors are tracked.
  const open: { key: string | number; readonly isNear: boolean }[] = [];
  let line = 1;
  let startsItem = false;
  for (const [token] of text.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{},\n]|[^\s"[\]{},:]+/g)) {
    const parent = open.at(-1);
    if (token === '\n') line++;
    else if (token === ']' || token === '}') open.pop();
    else {
      if (startsItem && parent !== undefined && token !== ',' && parent.isNear) {
        parent.key = typeof parent.key === 'number' ? parent.key + 1 : (JSON.parse(token) as string);
        const path = open.map(({ key }) => String(key));
        if (wanted.has(path.slice(0, -1).join('\0'))) found(path, line);
      }
      startsItem = token === ',' || token === '[' || token === '{';
      if (token !== '[' && token !== '{') continue;
      const isNear = parent === undefined || (parent.isNear && near.has(open.map(({ key }) => key).join('\0')));
      open.push({ key: token === '[' ? -1 : '', isNear });
    }
  }
}

/** Several documents in one file are read as a list. @throws ImportError */
export function parseYaml(text: string, yaml: Awaited<ReturnType<Parsers['loadYaml']>>): Document {
  const lineCounter = new yaml.LineCounter();
  try {
    // Scalars stay text, so that the code 007 does not become 7. A repeated key is reported with its lines.
    const options = {
      schema: 'failsafe',
      merge: true,
      stringKeys: true,
      uniqueKeys: false,
      logLevel: 'error',
    } as const;
    const documents = parseBoundedYaml(yaml, text, { ...options, customTags: ['null'], lineCounter });
    const parts = documents
      .map((document) => ({ document, value: document.toJS() as unknown }))
      .filter(({ value }) => Boolean(value));
    const value = parts.length === 1 ? parts[0]?.value : parts.map((part) => part.value);
    const itemsAt = (path: Path): readonly unknown[] => {
      if (parts.length > 1 && path.length === 0) return parts.map(({ document }) => document.contents);
      const node =
        parts.length === 1
          ? parts[0]?.document.getIn(path, true)
          : parts[Number(path[0])]?.document.getIn(path.slice(1), true);
      return yaml.isCollection(node) ? node.items : [];
    };
    const locate: Document['locate'] = (paths, found) => {
      for (const path of paths)
        for (const [i, item] of itemsAt(path).entries()) {
          const [key, node] = yaml.isPair(item) ? [item.key, item.key] : [i, item];
          if (yaml.isNode(node)) found([...path, String(key)], lineCounter.linePos(node.range?.[0] ?? 0).line);
        }
    };
    return { value, locate };
  } catch (error) {
    const [cause = ''] = (error as Error).message.split('\n');
    throw new ImportError(`the file is not valid YAML: ${cause.slice(0, 200).replace(/:$/, '')}`);
  }
}

/** @throws ImportError */
export function parseToml(text: string, parse: ParseToml): ReturnType<ParseToml> {
  try {
    return parse(text);
  } catch (error) {
    const { message, line } = error as Error & { line?: number };
    const [cause = ''] = message.split('\n', 1);
    throw new ImportError(`the file is not valid TOML: line ${line}: ${cause.replace(/^Invalid TOML document: /, '')}`);
  }
}

/** The parser does not return positions, so the items are numbered instead. */
export function tomlDocument(table: ReturnType<ParseToml>, notices: Notices): Document {
  // This turns dates into the text that the file has.
  const value: unknown = JSON.parse(JSON.stringify(table));
  const locate: Document['locate'] = (paths, found) => {
    notices.add('line numbers count the links, not the lines of the file');
    let count = 0;
    for (const path of paths) {
      const list = path.reduce((outer, key) => (outer as Readonly<Record<string, unknown>>)[key], value);
      for (const key of Object.keys(list as object)) found([...path, key], ++count);
    }
  };
  return { value, locate };
}
