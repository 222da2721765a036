// SPDX-License-Identifier: Apache-2.0
// Fuzz targets for the files that users import, and for the pages of an export.
import * as toml from 'smol-toml';
import * as yaml from 'yaml';
import { bookmarkEntries } from '../../importer/src/formats/bookmarks.ts';
import { cellsOf } from '../../importer/src/formats/csv.ts';
import { formatOf } from '../../importer/src/formats/detect-format.ts';
import { listsOf, parseJson, parseToml, parseYaml, tomlDocument } from '../../importer/src/formats/documents.ts';
import { detailsOf } from '../../importer/src/formats/hyperlinks.ts';
import { toJsonLines } from '../../importer/src/formats/json-lines.ts';
import { entriesOfLine, jsonLayout, jsonRows } from '../../importer/src/formats/json-rows.ts';
import { Dump } from '../../importer/src/formats/sql-dump.ts';
import { findLayout, rowsOfTable } from '../../importer/src/formats/table.ts';
import { Budget, checkTextSize } from '../../importer/src/model/bounds.ts';
import { Notices } from '../../importer/src/model/source.ts';
import type { Entry, SourceRow } from '../../importer/src/model/source.ts';
import { linksOf } from '../../importer/src/rows/link-rows.ts';
import { matcherOf } from '../../importer/src/rules/patterns.ts';
import { apacheRows } from '../../importer/src/web-servers/apache.ts';
import { nginxRows } from '../../importer/src/web-servers/nginx.ts';
import { netlifyRows, redirectLines, siteRows } from '../../importer/src/web-servers/site-redirects.ts';
import { textTarget } from '../base/target.ts';
import type { Target } from '../base/target.ts';

const url = 'https://example.com/a';

type Reader = (text: string, notices: Notices) => readonly SourceRow[];

function importTarget(name: string, sample: string, read: Reader): Target {
  const parse = (text: string): unknown =>
    read(text, new Notices()).map((row) =>
      linksOf(row, { baseUrl: url, zoneOf: () => undefined, onStatusLost: () => {} }),
    );
  return textTarget(`import-${name}`, [sample], parse, ['ImportError']);
}

const readTable: Reader = (text, notices) => {
  const rows = text.split('\n').map((one, line) => ({ line, cells: [cellsOf(one, ',', true)].flat() }));
  return rowsOfTable(rows, findLayout(rows.slice(0, 5), {}), {}, notices);
};
const readDump: Reader = (text, notices) => new Dump(text, {}, notices).push(text, true);

function readObjects(entries: readonly Entry[], notices: Notices): readonly SourceRow[] {
  return entries.map(jsonRows(jsonLayout(entries.slice(0, 5), {}), {}, notices));
}

const entriesOf = (...args: Parameters<typeof listsOf>): readonly Entry[] =>
  listsOf(...args).flatMap(({ entries }) => entries);

const nginx = String.raw`map $uri $to { "/a" ${url}; ~^/b/?$ /c; default ""; } # a
server { listen 443; server_name s.test; if ($to) { return 301 $to$is_args$args; } set $x 1;
  rewrite ^/(d|e)+$ ${url}? permanent; location /f { deny all; location ~* ^/f/g$ { return 302 '${url}'; } } }`;
const apache = String.raw`<IfModule mod_rewrite.c>
RewriteEngine On
RewriteCond %{HTTP_HOST} ^s\.test$ [OR]
RewriteRule ^a/?$ "${url}" [R=301,NC]
</IfModule>
<FilesMatch "^b">
Require ip 10.0.0.1
</FilesMatch>
RedirectMatch ^/(c.*)$ /$1
Redirect permanent /d ${url}`;
const workbook = [
  '<sheet r:id="a"/>',
  '<Relationship Id="a" Target="sheet.xml"/>',
  `<c r="A1"><f>HYPERLINK("${url}","a")</f></c><hyperlink ref="A2:B3" r:id="b" location="&#x61;"/><mergeCell ref="A1:A2"/>`,
  `<Relationship Id="b" Target="${url}&amp;"/>`,
];
const workbookParts = ['xl/workbook.xml', 'xl/_rels/workbook.xml.rels', 'xl/sheet.xml', 'xl/_rels/sheet.xml.rels'];

export const targets: readonly Target[] = [
  textTarget(
    'export-json-lines',
    [JSON.stringify({ links: [{ code: 'a', url, tags: ['"]'] }, { hasPassword: true }], nextCursor: 'a' })],
    (text) => toJsonLines(new TextEncoder().encode(text), 'links', 'hasPassword'),
    ['SyntaxError'],
  ),
  importTarget(
    'csv',
    `Link,Custom Link,Created,Long URL,Clicks,Tags,Status\nbit.ly/a,b.test/%C3%A9,3/25/2024 1:00 PM,${url},"1,234","['a']",Active`,
    readTable,
  ),
  importTarget('csv-inferred', `${url},a,A title,301\n${url},/b,Another title,302`, readTable),
  importTarget(
    'ndjson',
    JSON.stringify({ code: 'a', url, tags: ['a'], rules: [{ url }], clicks: 1 }),
    (text, notices) =>
      readObjects(
        text.split('\n').flatMap((one, line) => entriesOfLine(one, line, notices)),
        notices,
      ),
  ),
  importTarget(
    'json',
    JSON.stringify({ page: { data: [{ slug: 'a', url, meta: { maxVisits: 1 }, geo: { DE: url } }], total: 2 } }),
    (text, notices) => readObjects(entriesOf(parseJson(text), notices), notices),
  ),
  importTarget(
    'yaml',
    `301: &a\n  ^/a/?$: ${url}\n302:\n  <<: *a\n---\nredirects:\n  - {from: b, to: "${url}"}\n`,
    (text, notices) => readObjects(entriesOf(parseYaml(text, yaml), notices), notices),
  ),
  importTarget(
    'bookmarks',
    `<DL><DT><A HREF="${url}" SHORTCUTURL="a" ADD_DATE="1700000000">A &amp; B</A>\n<DD>Notes\n</DL>`,
    (text, notices) => readObjects(bookmarkEntries(text, notices), notices),
  ),
  textTarget('import-pattern', [String.raw`^/(?!a)(?:[b-d]\d{1,3}|(e+)*)(?<=\w)\.x?$`], (text) =>
    matcherOf(text, new Budget())('/eeee.x'),
  ),
  importTarget(
    'vercel',
    JSON.stringify({ redirects: ['/a/:b(\\d+)/:c*', '/d'].map((source) => ({ source, destination: url })) }),
    (text, notices) => siteRows(entriesOf(parseJson(text), notices), notices),
  ),
  importTarget('redirects', `# a\n/x/:y/* /z 200 Role=a\n/a /nz 302 Country=nz\n/a ${url} 302!\n/b /c`, (text) =>
    text.split('\n').flatMap(redirectLines().read),
  ),
  importTarget('toml', `[[redirects]]\nfrom = "/a"\nto = "${url}"\nstatus = 302\nquery = {}`, (text, notices) => {
    checkTextSize(text, true);
    const table = parseToml(text, toml.parse);
    const { redirects, ...settings } = table;
    if (Array.isArray(redirects)) return netlifyRows(text, redirects, settings, notices);
    listsOf(tomlDocument(table, notices), notices);
    return [];
  }),
  importTarget('nginx', nginx, nginxRows),
  importTarget('apache', apache, (text, notices) => apacheRows(text, '.htaccess', notices)),
  importTarget(
    'sql',
    `CREATE TABLE t (keyword text, url text);\nINSERT INTO t VALUES (0x61, '${url}'), (unistr('\\u0061'), NULL);`,
    readDump,
  ),
  importTarget('sql-copy', `COPY links (address, target) FROM stdin;\na\t${url}\n\\.\n`, readDump),
  textTarget(
    'import-hyperlinks',
    [workbook.join('\n')],
    (text) => detailsOf(new Map(text.split('\n').map((xml, i) => [workbookParts[i] ?? '', xml]))),
    ['ImportError'],
  ),
  textTarget(
    'import-format',
    [nginx, apache, '{"url": "a"}\n{}'],
    (text) =>
      formatOf(
        undefined,
        '',
        text.split('\n').map((one, number) => ({ number, text: one })),
      ),
    ['ImportError'],
  ),
];
