// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// Renders known links in many layouts. Each file must either yield the same links or be rejected. A password-protected
// link must never be imported as public.
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { ImportError } from '../model/source.ts';
import { readRows } from '../testing/read-import.ts';

interface Link {
  readonly code: string;
  readonly url: string;
  readonly title: string;
  readonly clicks: number;
  readonly password: string;
}

const links = fc.uniqueArray(
  fc.record({
    code: fc.constantFrom('menu', 'Jobs', 'v1.2', 'a-b_c', 'docs/start', 'café', '文档', '007', 'x7Gh2', 'page.html'),
    url: fc
      .tuple(
        fc.constantFrom('https://example.com', 'http://www.example.org', 'https://docs.example.net'),
        fc.constantFrom(
          '/',
          '/menu',
          '/a/long/path.pdf',
          '/?a=1&b=2',
          '/?ids=1,2',
          '/a;b=c',
          '/?q=a|b',
          '/#top',
          '/a%20b',
        ),
      )
      .map((parts) => parts.join('')),
    title: fc.constantFrom('Menu', 'Our menu', 'Tea, hot', 'Jobs; all of them', 'A "quoted" title', '菜单', ''),
    clicks: fc.constantFrom(0, 7, 301, 12_345),
    password: fc.constantFrom('', '', '7c1e', 'hunter2'),
  }),
  { selector: ({ code }) => code, minLength: 1, maxLength: 6 },
);

const headings = [
  { code: 'keyword', url: 'url', title: 'title', clicks: 'clicks', password: 'secret_key' },
  { code: 'Short URL', url: 'Long URL', title: 'Name', clicks: 'Visits', password: 'Password' },
  { code: 'Redirect from', url: 'Redirect to', title: 'Label', clicks: 'Count', password: 'PIN' },
  { code: 'Kürzel', url: 'Ziel', title: 'Titel', clicks: 'Klicks', password: 'Kennwort' },
  { code: 'Lien court', url: 'URL', title: 'Titre', clicks: 'Clics', password: 'Mot de passe' },
  { code: '短縮コード', url: 'リンク先', title: 'タイトル', clicks: '回数', password: 'パスワード' },
  // Headings in a language that the importer's word lists do not cover.
  { code: 'Msimbo', url: 'Anwani', title: 'Kichwa', clicks: 'Mibofyo', password: 'Nenosiri' },
];
const columns = fc
  .subarray<keyof Link>(['title', 'clicks', 'password'])
  .chain((more) => fc.shuffledSubarray<keyof Link>(['code', 'url', ...more], { minLength: more.length + 2 }));
const codeStyles = fc.constantFrom('', '/', 'https://s.example/');

/** Asserts that every imported link is correct, and returns whether all links were imported. */
async function check(text: string, expected: readonly Link[], hasPasswords: boolean): Promise<boolean> {
  const result = await readRows(text).catch((error: unknown) => {
    if (!(error instanceof ImportError)) throw error;
    expect(error.option, error.message).toBeDefined();
  });
  if (result === undefined) return false;
  expect(result.rows, text).toHaveLength(expected.length);
  for (const [i, { code, url, password }] of expected.entries()) {
    const { link } = result.rows[i] ?? {};
    if (link !== undefined)
      expect([link.code, link.url, link.hasPassword === true], text).toEqual([
        code,
        url,
        hasPasswords && password !== '',
      ]);
  }
  return result.rows.every(({ link }) => link !== undefined);
}

/**
 * Runs `isImported` on generated files, and asserts that the fraction of fully imported files exceeds `share`. Without
 * that assertion, an importer could pass by rejecting every file.
 */
async function expectMostImported<T>(share: number, files: fc.Arbitrary<T>, isImported: (file: T) => Promise<boolean>) {
  const results: boolean[] = [];
  await fc.assert(
    fc.asyncProperty(files, async (file) => void results.push(await isImported(file))),
    { numRuns: 500 },
  );
  expect(results.filter(Boolean).length / results.length).toBeGreaterThan(share);
}

test('for any layout of a delimited table, the importer either returns the original links or rejects the input', async () => {
  const tables = fc.record({
    all: links,
    order: columns,
    prefix: codeStyles,
    header: fc.constantFrom(...headings, undefined, undefined),
    separator: fc.constantFrom(',', ';', '\t', '|'),
    quotesAll: fc.boolean(),
    preamble: fc.constantFrom('', '', '\uFEFF', 'Our links\n\n', 'Links, March 2024\n'),
    end: fc.constantFrom('\n', '\r\n'),
  });
  await expectMostImported(0.4, tables, async ({ all, order, prefix, header, separator, quotesAll, preamble, end }) => {
    const quoted = (cell: string) =>
      quotesAll || cell.includes(separator) || cell.includes('"') ? `"${cell.replaceAll('"', '""')}"` : cell;
    const rows = [...(header ? [header] : []), ...all.map((link) => ({ ...link, code: prefix + link.code }))];
    const lines = rows.map((row) => order.map((name) => quoted(String(row[name]))).join(separator) + end);
    return check(preamble + lines.join(''), all, order.includes('password'));
  });
});

test('for any layout of a JSON file, the importer either returns the original links or rejects the input', async () => {
  const containers = [
    // Wrap a single item in an array. If a lone object contained only URLs, it would be read as a map from codes to
    // destinations.
    (items: object[]) => (items.length > 1 ? items : [items]).map((item) => JSON.stringify(item)).join('\n'),
    (items: object[]) => JSON.stringify(items),
    (items: object[]) => JSON.stringify(items, undefined, 2),
    (items: object[]) => JSON.stringify({ version: '1.0', links: items }),
    (items: object[]) =>
      JSON.stringify({ page: { data: items, next: 'https://api.example/2' }, total: 1 }, undefined, '\t'),
    (items: object[]) => items.map((item) => JSON.stringify({ data: [item] })).join('\n'),
    (items: object[]) => JSON.stringify(items.map((item) => Object.values(item) as unknown[])),
  ];
  const files = fc.tuple(links, columns, codeStyles, fc.constantFrom(...headings), fc.constantFrom(...containers));
  await expectMostImported(0.4, files, async ([all, order, prefix, keys, render]) => {
    const items = all.map((link) =>
      Object.fromEntries(order.map((name) => [keys[name], name === 'code' ? prefix + link.code : link[name]])),
    );
    return check(render(items), all, order.includes('password'));
  });
});

test('links written as redirect rules for a web server or a static site host are imported unchanged', async () => {
  const each = (all: readonly Link[], line: (code: string, url: string) => string) =>
    all.map(({ code, url }) => line(code, url)).join('\n');
  const formats = [
    (all: Link[]) => each(all, (code, url) => `/${encodeURI(code)}\t${url}  302`),
    (all: Link[]) => each(all, (code, url) => `[[redirects]]\n  from = "/${code}"\n  to = '${url}'\n`),
    (all: Link[]) =>
      JSON.stringify({ redirects: all.map(({ code, url }) => ({ source: `/${code}`, destination: url })) }),
    (all: Link[]) => JSON.stringify(Object.fromEntries(all.map(({ code, url }) => [`/${code}`, url]))),
    (all: Link[]) => each(all, (code, url) => `/${code} "${url}";`),
    (all: Link[]) => `server {\n${each(all, (code, url) => `location = /${code} { return 301 "${url}"; }`)}\n}`,
    (all: Link[]) => each(all, (code, url) => `rewrite ^/${code}/?$ '${url}' permanent;`),
    (all: Link[]) => each(all, (code, url) => `Redirect 301 /${code} ${url}`),
    (all: Link[]) =>
      `RewriteEngine On\n${each(all, (code, url) => `RewriteRule ^${code}$ "${url.replace('%', '\\%')}" [R,L,NE]`)}`,
  ];
  await expectMostImported(0.999, fc.tuple(links, fc.constantFrom(...formats)), async ([all, render]) =>
    check(render(all), all, false),
  );
});
