// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { read, readRows } from '../testing/read-import.ts';

const link = (code: string) => ({ code, url: `https://example.com/${code}` });
const menu = link('menu');
const offer = link('offer');
const rule = ({ code, url }: typeof menu) => ({ source: `/${code}`, destination: url, type: 301 });
const pair = ({ code, url }: typeof menu) => ({ from: code, to: url });
const matching = (text: string) => expect.stringContaining(text) as string;

describe.each([
  ['JSON', (value: unknown) => JSON.stringify(value, undefined, 2)],
  ['YAML', (value: unknown) => stringify(value)],
])('%s', (_format, render) => {
  test.each<[unknown]>([
    [[pair(menu), pair(offer)]],
    [{ hosting: { target: 'go', public: 'public', redirects: [rule(menu), rule(offer)] } }],
    [
      {
        hosting: [menu, offer].map((one) => ({
          target: one.code,
          redirects: [rule(one)],
          rewrites: [rule(link('x'))],
        })),
      },
    ],
    [{ 301: { '/menu/': menu.url }, 302: { '/offer/': offer.url } }],
    [{ 301: { '^/menu/$': menu.url, '^\\/offer(\\/?)$': offer.url } }],
    [{ site: { url: 'https://example.com/', redirects: { menu: menu.url, offer: { to: offer.url } } } }],
    [[{ '/menu': menu.url }, { '/offer': offer.url }]],
    [{ food: [pair(menu)], sales: [pair(offer)] }],
    [{ services: [{ routes: [menu, offer].map((one) => ({ ...rule(one), type: 'redirect' })) }] }],
    [[{ data: [menu] }, { data: [offer] }, { data: [] }]],
    [[[menu], [offer]]],
    [
      [
        { ...menu, redirects: ['https://example.com/hop'] },
        { ...offer, redirects: [] },
      ],
    ],
    [{ data: [menu, offer], links: ['a', 'b', 'c'].map((label) => ({ url: 'https://api.example/', label })) }],
    [{ menu: { slug: 'menu', url: menu.url }, offer: { url: offer.url } }],
  ])('the links are found by their structure in %j', async (value) => {
    expect(await read(render(value))).toMatchObject([menu, offer]);
  });

  test('the redirects that Ghost groups by status forward the query', async () => {
    expect(await read(render({ 301: { '/menu/': menu.url } }))).toEqual([{ ...menu, forwardQuery: true }]);
  });

  test('each row has the line of its entry', async () => {
    const text = render({ 301: { '/menu': menu.url }, 302: { '/offer': offer.url } });
    const lines = ['/menu', '/offer'].map((key) => text.split('\n').findIndex((line) => line.includes(key)) + 1);
    expect((await readRows(text)).rows.map(({ line }) => line)).toEqual(lines);
  });

  test("a key that differs from the link's own name needs a decision", async () => {
    const text = render({ a7k2: { slug: 'spring', url: menu.url } });
    await expect(read(text)).rejects.toMatchObject({ option: 'columns', message: matching('"key" or "slug"') });
    expect(await read(text, { columns: { code: 'key' } })).toMatchObject([{ code: 'a7k2' }]);
    expect(await read(text, { columns: { code: 'slug' } })).toMatchObject([{ code: 'spring' }]);
  });

  test.each<[unknown]>([
    [{ links: { link_1: { shorturl: 'https://s.example/menu', url: menu.url } }, stats: { total_links: '1' } }],
    [{ '-Nx1abc': menu }],
    [{ 1: { keyword: 'menu', url: menu.url } }],
  ])('the key is a database ID if the link has a field for its code, as in %j', async (value) => {
    expect(await read(render(value))).toMatchObject([menu]);
  });

  test('an HTTP status does not replace the key as the code', async () => {
    await expect(read(render({ menu: { code: 301, url: menu.url } }))).rejects.toThrow('"key" or "code"');
  });

  test('the key is the code of an entry that follows the first hundred', async () => {
    const first = Object.fromEntries(Array.from({ length: 100 }, (_, i) => [`k${i}`, { url: menu.url }]));
    const rows = await read(render({ ...first, a7k2: { slug: 'spring', url: menu.url } }));
    expect(rows.at(-1)).toMatchObject({ code: 'a7k2' });
  });

  test('the key around a single link is not its code', async () => {
    expect(await read(render({ data: menu, code: 0, errors: [] }))).toEqual([menu]);
  });

  test.each(['private', 'deleted', 'drafts', 'archived', 'staff_access'])(
    'a list named %s is reported instead of imported',
    async (name) => {
      expect(await readRows(render({ food: [menu], [name]: [offer] }))).toMatchObject({
        rows: [{ link: menu }],
        notices: matching(`the list "${name}" was not read`),
      });
    },
  );

  test.each([{ private: true }, { enabled: false }, { password: 'x' }])(
    'a group with %j stops the import',
    async (flag) => {
      await expect(read(render([{ ...flag, links: [menu] }]))).rejects.toThrow('may protect all links');
    },
  );

  test('a flag beside one of several lists stops the import', async () => {
    const text = render({ food: { links: [menu] }, staff: { private: true, links: [offer] } });
    await expect(read(text)).rejects.toThrow('may protect all links');
  });

  test.each(['private', 'trashEnabled'])('the setting %s beside the only list is reported', async (name) => {
    expect(await readRows(render({ [name]: true, links: [menu] }))).toMatchObject({
      rows: [{ link: menu }],
      notices: matching(`the field "${name}" may restrict`),
    });
  });

  const entries = [menu, offer].map(({ code, url }) => ({ exact: `/${code}`, replacement: url }));
  const tests = [{ from: '/test', to: menu.url }];

  test.each([
    [{ base: '/obo', entries: [{ ...entries[0], tests }, entries[1]] }, 'entries.tests'],
    [{ base: '/obo', entries, tests }, 'tests'],
  ])('a larger list that would not be read stops the import of %j', async (value, smaller) => {
    const text = render(value);
    await expect(read(text)).rejects.toThrow(`"entries" has more links (2) than "${smaller}" (1)`);
    expect(await read(text, { sheet: 'entries', columns: { code: 'exact', url: 'replacement' } })).toMatchObject([
      menu,
      offer,
    ]);
    expect(await readRows(text, { sheet: smaller })).toMatchObject({
      rows: [{ link: { code: 'test' } }],
      notices: matching('the list "entries" was not read'),
    });
  });

  test.each([
    [{ links: [menu], visits: [1, 2].map(() => ({ path: '/jobs', referrer: offer.url })) }, 'visits'],
    [{ redirects: [menu], links: [offer, offer] }, 'links'],
    [{ rows: [menu], urls: [offer.url, offer.url] }, 'urls'],
  ])('a larger list stops the import even if the smaller one has a known name: %j', async (value, larger) => {
    await expect(read(render(value))).rejects.toThrow(`the list "${larger}" has more links`);
  });

  test('a map with one URL and a placeholder is read as one link, with a note', async () => {
    const { notices } = await readRows(render({ gh: menu.url, run: 'Not live yet' }));
    expect(notices).toEqual(matching('if "gh" is a code, remove the entries that have no URL'));
    expect((await readRows(render(menu))).notices).toBe('');
  });

  test('a larger list of deleted links does not stop the import', async () => {
    expect(await read(render({ links: [menu], deleted: [offer, offer] }))).toEqual([menu]);
  });

  test('a rule of a disabled group is disabled', async () => {
    const groups = [
      { id: 0, enabled: true },
      { id: 1, enabled: false },
    ];
    const redirects = [menu, offer].map(({ code, url }, i) => ({
      url: `/${code}`,
      action_data: { url },
      match_type: 'url',
      group_id: i,
      enabled: true,
    }));
    expect(await read(render({ groups, redirects }))).toEqual([menu, { ...offer, disabled: true }]);
  });

  test('a regular expression for many paths is skipped', async () => {
    const text = render({ 301: { '^/tag/(.*)$': '/topic/$1', '/post/([0-9]+)': '/p/$1' } });
    expect(await read(text)).toEqual([matching('regular expression'), matching('regular expression')]);
  });
});

describe('YAML', () => {
  test('scalars keep their spelling, and anchors, null and several documents work', async () => {
    const text = `- &a {from: 007, to: "${menu.url}", password: ~}\n- {<<: *a, from: 1.10}\n---\n- {from: no, to: "${menu.url}"}\n---\n`;
    expect(await read(text, { name: 'a.yml' })).toEqual(['007', '1.10', 'no'].map((code) => ({ code, url: menu.url })));
  });

  test.each([
    ['a: b\n\tc: d', 'line 2'],
    ['links: &a [*a, *a]', 'not valid YAML'],
    [
      `a0: &a0 [x]\n${Array.from({ length: 40 }, (_, i) => `a${i + 1}: &a${i + 1} [*a${i}, *a${i}]`).join('\n')}`,
      'alias',
    ],
    ['# nothing', 'no redirects'],
  ])('a malformed file is rejected with its cause (%#)', async (text, message) => {
    await expect(read(text, { name: 'a.yaml' })).rejects.toThrow(message);
  });

  test('a file above the limit is rejected', async () => {
    await expect(read('- a\n'.repeat(1_100_000), { name: 'a.yaml' })).rejects.toThrow('4 MiB');
  });

  test('a title with a colon does not make a table YAML', async () => {
    expect(await read(`Links: March\ncode,url\nmenu,${menu.url}`)).toEqual([menu]);
  });
});

test.each([`{"a": "${menu.url}",\n"a": "${offer.url}"}`, `a: ${menu.url}\na: ${offer.url}`])(
  'a repeated key is reported: %j',
  async (text) => {
    expect((await readRows(text)).notices).toContain('the key "a" on line 1 was not read');
  },
);

describe('the pages of an API', () => {
  const dub = { key: 'a', domain: 'd.test', shortLink: 'https://d.test/a', url: menu.url };
  const files = (pages: readonly unknown[]): readonly string[] => [
    pages.map((page) => JSON.stringify(page)).join('\n'),
    JSON.stringify(pages),
  ];

  test.each<[unknown, unknown, string]>([
    [{ total: 2, limit: 1, data: [menu] }, { total: 2, data: [offer] }, 'it has 1 of 2 links'],
    [{ shortUrls: { data: [menu], pagination: { totalItems: 2 } } }, { shortUrls: { data: [offer] } }, '1 of 2'],
    [{ links: [menu], nextPageToken: 'b' }, { links: [], nextPageToken: null }, 'names a next one'],
    [
      { links: [menu], pagination: { next: 'https://api.example/2' } },
      { links: [offer], pagination: { next: '' } },
      'next',
    ],
    [{ links: [menu], list_complete: false }, { links: [offer], list_complete: true }, 'next'],
    [Array.from({ length: 100 }, () => dub), [dub], 'its last page is full'],
  ])('the first page alone is reported as incomplete (%#)', async (first, last, notice) => {
    expect((await readRows(JSON.stringify(first))).notices).toContain(notice);
    for (const text of files([first, last])) {
      const { rows, notices } = await readRows(text);
      expect(rows.filter((row) => row.link === undefined)).toEqual([]);
      expect(notices).not.toContain('incomplete');
    }
  });

  test('several pages without the last one are reported as incomplete', async () => {
    for (const text of files([menu, offer].map((one) => ({ total: 3, data: [one] }))))
      expect((await readRows(text)).notices).toContain('it has 2 of 3 links');
  });
});

test("a browser's bookmarks are imported, with their keywords as codes", async () => {
  const html = `<!DOCTYPE NETSCAPE-Bookmark-file-1>
<DL><p>
  <DT><H3>Food</H3>
  <DT><A HREF="${menu.url}?a=1&amp;b=2" ADD_DATE="1711324800" ICON="data:," SHORTCUTURL="menu" TAGS="a,b">Tea &amp; cake</A>
  <DD>Updated weekly
  <DT><A HREF="${offer.url}">Offer</A>
  <DT><A HREF="${offer.url}" PRIVATE="1">Secret</A>
</DL>`;
  const details = {
    title: 'Tea & cake',
    notes: 'Updated weekly',
    tags: ['a', 'b'],
    createdAt: '2024-03-25T00:00:00.000Z',
  };
  expect(await read(html)).toEqual([
    { code: 'menu', url: `${menu.url}?a=1&b=2`, ...details },
    { url: offer.url, title: 'Offer' },
    matching('7 invalid: the column "private"'),
  ]);
  expect((await readRows(html.slice(0, -40))).notices).toContain('truncated');
  expect(await read(`<DT><A HREF="${menu.url}" SHORTCUTURL="menu">Menu</A>`)).toMatchObject([menu]);
});
