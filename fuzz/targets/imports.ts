// SPDX-License-Identifier: Apache-2.0
// The files that users import.
import { cellsOf } from '../../client/src/transfer/csv.ts';
import { jsonLines, nginxMap, redirectRules } from '../../client/src/transfer/line-formats.ts';
import type { LineReader } from '../../client/src/transfer/line-formats.ts';
import { linksOf } from '../../client/src/transfer/link-rows.ts';
import type { SourceRow } from '../../client/src/transfer/source.ts';
import { Dump } from '../../client/src/transfer/sql-dump.ts';
import { findLayout, rowsOfTable } from '../../client/src/transfer/table.ts';
import { textTarget } from '../base/target.ts';
import type { Target } from '../base/target.ts';

const url = 'https://example.com/a';

function importTarget(name: string, sample: string, read: (text: string) => readonly SourceRow[]): Target {
  const context = { dateOrder: undefined, baseUrl: url };
  const parse = (text: string): unknown => read(text).map((row) => linksOf(row, context));
  return textTarget(`import-${name}`, [sample], parse, ['ImportError']);
}

function byLine(newReader: () => LineReader): (text: string) => readonly SourceRow[] {
  return (text) => text.split('\n').flatMap(newReader());
}

function readTable(text: string): readonly SourceRow[] {
  const rows = text.split('\n').map((one, line) => ({ line, cells: [cellsOf(one, ',', true)].flat() }));
  return rowsOfTable(rows, findLayout(rows.slice(0, 5)));
}

export const targets: readonly Target[] = [
  importTarget(
    'csv',
    `Link,Custom Link,Created,Long URL,Clicks,Tags,Status\nbit.ly/a,b.test/%C3%A9,3/25/2024 1:00 PM,${url},"1,234","['a']",Active`,
    readTable,
  ),
  importTarget(
    'ndjson',
    JSON.stringify({ code: 'a', url, tags: ['a'], rules: [{ url }], clicks: 1 }),
    byLine(jsonLines),
  ),
  importTarget('redirects', `# a\n/a ${url} 302!\n/b /c`, byLine(redirectRules)),
  importTarget('nginx', `map $uri $to {\n"/a" ${url}; # a\n}`, byLine(nginxMap)),
  importTarget(
    'sql',
    `CREATE TABLE t (keyword text, url text);\nINSERT INTO t VALUES (0x61, '${url}'), (unistr('\\u0061'), NULL);`,
    (text) => new Dump(text).push(text, true),
  ),
  importTarget('sql-copy', `COPY links (address, target) FROM stdin;\na\t${url}\n\\.\n`, (text) =>
    new Dump(text).push(text, true),
  ),
];
