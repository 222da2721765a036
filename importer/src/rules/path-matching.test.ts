// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { read, readRows } from '../testing/read-import.ts';

const url = 'https://example.com/new/';
const warning = (text: string) => [expect.stringContaining(text) as string];

test("Cloudflare's subpath options become path options, or a warning", async () => {
  const rules = [
    `s.example/a/,${url},301,,,TRUE,TRUE`,
    `s.example/b/,${url},301,,,TRUE,`,
    `s.example/c/d,${url},301,,,TRUE,TRUE`,
    `s.example/e,${url},301,,TRUE,FALSE,TRUE`,
  ];
  const { rows } = await readRows(rules.join('\n'));
  expect(rows.map(({ link }) => link)).toEqual([
    { code: 'a', url, forwardPath: true },
    { code: 'b', url, urlTemplate: url },
    { code: 'c/d', url },
    { code: 'e', url },
  ]);
  expect(rows).toMatchObject(
    [[], [], warning('longer paths'), warning('subdomains')].map((warnings) => ({ warnings })),
  );
  const redirect = { source_url: 's.example/a', target_url: url, subpath_matching: true, preserve_path_suffix: true };
  expect(await read(JSON.stringify([redirect]))).toEqual([{ code: 'a', url, forwardPath: true }]);
});

test.each([
  JSON.stringify([{ from: '/my-url/i', to: url, permanent: true }]),
  JSON.stringify([{ from: String.raw`/^\/my-url/i`, to: url }]),
  `---\n301:\n  /my-url/i: ${url}`,
])("Ghost's flag for letter case is not part of the code in %j", async (content) => {
  expect((await readRows(content)).rows).toMatchObject([
    { link: { code: 'my-url' }, warnings: warning('letter case') },
  ]);
});

test("another product's code can end with /i", async () => {
  expect(await read(`path,target\n/chapter/i,${url}`)).toEqual([{ code: 'chapter/i', url }]);
});

test('a keyword bookmark takes its argument, unless it submits a form', async () => {
  const bookmarks = [
    `HREF="${url}%s" SHORTCUTURL="a"`,
    `HREF="${url}?q=%S&amp;r={}" SHORTCUTURL="b"`,
    `HREF="${url}" SHORTCUTURL="c" POST_DATA="q%3D%25s"`,
  ];
  expect(await read(bookmarks.map((attributes) => `<DT><A ${attributes}></A>`).join('\n'))).toEqual([
    { code: 'a', url, urlTemplate: `${url}{path}` },
    { code: 'b', url: `${url}?q=&r={}`, urlTemplate: `${url}?q={path}&r=%7B%7D` },
    expect.stringMatching(/^3 skipped: .*POST_DATA/),
  ]);
});
