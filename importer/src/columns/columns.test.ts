// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { read, readRows } from '../testing/read-import.ts';

const url = 'https://example.com/menu';
const menu = { code: 'menu', url };
const matching = (text: string) => expect.stringContaining(text) as string;

describe('columns', () => {
  test.each([
    `${url},menu,Our menu`,
    `menu ${url}`,
    `| Code | URL |\n|---|:---:|\n| menu | ${url} |`,
    `Parola chiave,URL\n menu,${url}`,
    `{"slug":"menu","url":"${url}","aliases":["/m"],"data":{"image":"${url}.png"}}`,
    `Kürzel;Ziel\nmenu;${url}`,
    `URL,Lyhenne\n${url},menu`,
    `source,target,regex,code\n/menu,${url},0,301`,
    `Redirect from,Redirect to\n/menu,${url}`,
    `/menu,${url},301`,
    `url,Ziel\n/menu,${url}`,
    `{"version":"1.0","links":[{"slug":"menu","url":"${url}"}]}`,
    `{\n"menu": "${url}"\n}`,
    `{"url":"https://example.com/","links":[{"slug":"menu","url":"${url}"}]}`,
    `{"slug":"menu","destination":"${url}","images":["https://example.com/a.png"]}`,
    `{"menu": {"url": "${url}"}}`,
    `{"redirects":[{"url":"/menu","action_code":301,"action_data":{"url":"${url}"},"match_type":"url","regex":false}]}`,
  ])('the code and destination columns are detected in %j', async (content) => {
    expect(await read(content)).toMatchObject([menu]);
  });

  test('the importer distinguishes the short URL column from the destination column by the form of the URLs', async () => {
    const rows = `https://s.example/a,${url}?x=1\nhttps://s.example/b,https://example.org/a/b`;
    for (const header of ['', 'URL,Ziel\n', 'URL,Link\n'])
      expect(await read(header + rows)).toMatchObject([{ code: 'a' }, { code: 'b' }]);
  });

  test.each([
    'Kurzlink;Ziel-URL;Titel\nhttps://go.example/menu;URL;Menu',
    'Lyhyt;Kohde\nhttps://brand.example/menu;URL\nhttps://brand.example/b;https://example.org/b',
    'Kohde;Lyhyt\nURL;bit.ly/menu',
    'Kohde,Lyhyt\nURL,https://go.example/menu\nhttps://example.com/b,https://go.example/b\nend of list',
    's.example/menu,URL,301.0,,,,',
    's.example/menu,URL,301,,,,',
    'brand.example/menu,URL',
  ])('the short URLs are recognized by their form in %j', async (content) => {
    expect((await read(content.replace(/URL(?=[,\n]|;[Mb]|$)/, url)))[0]).toMatchObject(menu);
  });

  test("the columns of Cloudflare's bulk list are read by their positions", async () => {
    const list = `a.example/docs/a,${url},301,,,,\nb.example/b,${url},,TRUE\nhttps://b.example/c,${url},302,FALSE,,TRUE`;
    expect(await readRows(list)).toMatchObject({
      rows: [
        { host: 'a.example', link: { code: 'docs/a', url } },
        { host: 'b.example', link: { code: 'b', forwardQuery: true } },
        { link: { code: 'c', urlTemplate: url } },
      ],
    });
  });

  test.each([
    [`${url},https://s.example/docs/start`, 'columns', 'is the destination'],
    [`https://old.example/blog/2020/menu,${url}`, 'columns', 'is the destination'],
    [`${url},menu,Menu`, 'columns', '2 or 3 holds the code'],
    [`${url},12`, 'columns', 'holds the code'],
    [`${url},menu,2999-01-01`, 'columns', 'may restrict'],
    [`name,url\nmenu,${url}`, 'columns', 'the code or the title'],
    [`source,target,code\n/menu,${url},A12`, 'columns', 'holds the code'],
    [`URL,Ziel\nhttps://brand.example/menu,${url}`, 'columns', 'is the destination'],
    [`source,url\n${`mail,${url}\n`.repeat(4)}`, 'columns', 'repeats'],
    [`${url}\n${url}?ids=a,b\n${url}`, 'separator', 'comma'],
    [`${url};menu;Tea, hot`, 'separator', 'separates'],
  ])('the ambiguous file %j is rejected with an error that asks for --%s', async (content, option, message) => {
    await expect(read(content)).rejects.toMatchObject({ option, message: matching(message) });
  });

  test('a tab inside a title is not mistaken for the separator', async () => {
    expect(await read(`${url},menu,Our\tmenu\n${url},jobs,Our jobs`)).toMatchObject([menu, { code: 'jobs' }]);
  });

  test('the separator and columns options resolve an ambiguous layout', async () => {
    expect(await read(`${url}?ids=a,b`, { separator: 'none' })).toEqual([{ url: `${url}?ids=a,b` }]);
    expect(await read(`id,url\n12,${url}`, { columns: { code: '' } })).toEqual([{ url }]);
    expect(await read('/menu,/a\n/jobs,/b', { columns: { code: '1', url: '2' } })).toHaveLength(2);
  });

  test('if a possible code first appears after line 200, the importer reports an error instead of generating a code', async () => {
    const csv = `url,Kürzel\n${`${url},\n`.repeat(200)}${url},menu`;
    expect((await read(csv)).at(-1)).toContain('pass --columns code="Kürzel"');
    expect((await read(`${`${url}\n`.repeat(200)}${url};menu`)).at(-1)).toContain('pass --separator');
  });

  test("in a redirect plugin's export, a row is skipped if it uses a regular expression or is not a redirect", async () => {
    expect(await read(`source,target,regex,code\n^/a,${url},1,301\n/b,${url},0,403\n/menu,${url},0,301`)).toEqual([
      matching('regular expression'),
      matching('403'),
      menu,
    ]);
  });

  test('a row with status 403 is rejected even if the user selects only the code and URL columns', async () => {
    const columns = { code: '1', url: '2' };
    expect(await read(`/menu,${url},301\n/b,${url},403`, { columns })).toEqual([menu, matching('may restrict')]);
  });

  test('a row gets a warning if an earlier wildcard rule matches its path', async () => {
    expect((await readRows(`from,to\n/old/*,${url}\n/old/page,${url}\n/older,${url}`)).rows).toMatchObject([
      { status: 'skipped' },
      { warnings: [matching('line 2')] },
      { warnings: [] },
    ]);
  });

  test('the text "null" means a missing value in a table cell, but is taken literally in a JSON string', async () => {
    expect(await read(`key,url,expiresAt,title,description,tags\nmenu,${url},null,null,NULL,\\N`)).toEqual([menu]);
    expect(await read(JSON.stringify({ ...menu, title: 'null', notes: null }))).toEqual([{ ...menu, title: 'null' }]);
  });
});

describe('codes and destinations', () => {
  test.each([
    ['short_url', 'v1.2', { link: { code: 'v1.2' }, host: undefined }],
    ['short_url', 'v1.2/docs', { link: { code: 'v1.2/docs' }, host: undefined }],
    ['Old URL', 's.example/menu', { link: { code: 'menu' }, host: 's.example' }],
    ['code', 'menu@s.example', { link: { code: 'menu' }, host: 's.example' }],
    ['code', 'tool@1.2', { message: matching('cannot contain "@"') }],
    ['source', '/tool%40s.example', { message: matching('cannot contain "@"') }],
  ])(
    'the importer either extracts a code and a host from a cell, or rejects the row (column "%s", cell "%s")',
    async (heading, cell, expected) => {
      expect((await readRows(`${heading},long_url\n${cell},${url}`)).rows).toMatchObject([expected]);
    },
  );

  test.each(['guide/start', '../up', './here', '?page=2', '/top', '//cdn.example/a', 'page.html'])(
    'the relative destination %s is resolved as a browser would resolve it',
    async (target) => {
      const expected = [{ url: new URL(target, 'https://example.com/docs/old/').href }];
      const baseUrl = 'https://example.com';
      expect(await read(`map $uri $to { /docs/old/ ${target}; }`, { baseUrl })).toMatchObject(expected);
      expect(await read(`source,target\n/docs/old/,${target}`, { baseUrl })).toMatchObject(expected);
      expect(await read(`source,target\nhttps://example.com/docs/old/,${target}`)).toMatchObject(expected);
    },
  );

  test('free text is rejected as a destination, and a URL that looks like a template gets a warning', async () => {
    expect(await read('code,url\na,ask Ann', { baseUrl: url })).toEqual([matching('is not a URL')]);
    expect((await readRows(`code,url\na,${url}/%s`)).rows).toMatchObject([{ warnings: [matching('template')] }]);
  });
});

describe('unsupported columns', () => {
  const formats = {
    csv: (key: string, value: string) => `keyword,url,${key}\nmenu,${url},${value}\n`,
    ndjson: (key: string, value: string) => JSON.stringify({ ...menu, [key]: value }),
    json: (key: string, value: string) => JSON.stringify([{ ...menu, settings: { [key]: value } }]),
    sql: (key: string, value: string) =>
      `INSERT INTO t (keyword, url, \`${key}\`) VALUES ('menu', '${url}', '${value}');`,
  };

  describe.each(Object.entries(formats))('%s format', (_format, render) => {
    test('an unsupported column is listed in a notice', async () => {
      expect(await readRows(render('color', 'red'))).toMatchObject({
        rows: [{ link: menu }],
        notices: matching('color'),
      });
    });

    test.each([
      ['secret_key', '7c1e'],
      ['Mot de passe', 'x'],
      ['access_token', 'x'],
      ['uses_remaining', '3'],
      ['Gültig bis', '1.1.2020'],
      ['is_private', '1'],
      ['allowed_ips', '10.0.0.0/8'],
      ['rules', 'staff only'],
      ['Nenosiri', '$2b$12$abc'],
      ['Mwisho', '2999-01-01'],
    ])('if the column "%s" has a value, the link is not imported as public', async (key, value) => {
      const [row] = await read(render(key, value));
      if (typeof row === 'string') expect(row).toMatch(/invalid: .*pass --/);
      else expect(row).toMatchObject({ hasPassword: true });
      expect(await read(render(key, ''))).toEqual([menu]);
    });
  });

  test('a row is rejected if its "public" column is false, unless that column is ignored', async () => {
    const csv = `code,url,public\nmenu,${url},yes\nmenu,${url},no\n`;
    expect(await read(csv)).toEqual([menu, matching('--ignore "public"')]);
    expect(await read(csv, { ignore: ['Public'] })).toEqual([menu, menu]);
  });

  test('destinations for devices and countries are imported as rules', async () => {
    const sink = { slug: 'menu', url, apple: `${url}/ios`, google: null, redirectWithQuery: true };
    expect(await read(JSON.stringify(sink))).toEqual([
      { ...menu, rules: [{ devices: ['ios'], url: `${url}/ios` }], forwardQuery: true },
    ]);
    expect(await read(JSON.stringify({ ...sink, geo: { DE: `${url}/de` } }))).toMatchObject([
      { rules: [{ devices: ['ios'] }, { countries: ['DE'], url: `${url}/de` }] },
    ]);
    expect(await read(JSON.stringify({ ...sink, geo: ['DE'] }))).toEqual([matching('may restrict')]);
  });

  test('the import fails if a JSON file has a top-level password next to its list of links', async () => {
    await expect(read(JSON.stringify({ password: 'x', links: [menu] }))).rejects.toThrow('may protect all links');
  });
});

test.each([
  [`Short link,Destination URL\nhttps://d.test/menu,${url}`, /omits passwords[^]*Dub ignores letter case/],
  [`createdAt,domain,shortCode,shortUrl,longUrl\n,,menu,,${url}`, /omits validity dates, visit limits/],
  [`{"Short":"menu","Long":"${url}"}`, /letter case and hyphens[^]*rest of a path/],
  [
    `[{"key":"menu","domain":"d.test","shortLink":"https://d.test/menu","url":"${url}","password":null}]`,
    /^Dub ignores/,
  ],
  [
    `{"shortUrls":{"data":[{"shortCode":"menu","longUrl":"${url}","forwardQuery":true}],"pagination":{}}}`,
    /^ignored columns: shortUrls.pagination$/,
  ],
])(
  "if an export comes from a known product, the importer enables query forwarding and adds that product's notices: %j",
  async (content, notices) => {
    const result = await readRows(content);
    expect(result.rows).toMatchObject([{ link: { ...menu, forwardQuery: true } }]);
    expect(result.notices).toMatch(notices);
  },
);

test.each([
  ['{"links": [\n{"url": ', 'not valid JSON'],
  ['{\n"name": "site"\n}', 'no list of links'],
  ['{\n"env": {"API": "https://internal.example/"}}', 'cannot tell whether these lists map codes'],
  ['\uFEFF\r\n ', 'the file is empty'],
  ['<?xml version="1.0"?>', 'XML'],
  ['[[redirects]]\nfrom = /a', 'not valid TOML: line 2'],
  ['server {\n  listen 80;\n}', 'no redirects'],
  ['server {\n  return 301 /a;', 'truncated'],
  ['<IfModule a>\nRedirect /a /b', 'truncated'],
])('the file %j is rejected with a message that names its format or its defect', async (content, message) => {
  await expect(read(content)).rejects.toThrow(message);
});

describe('the fields of API responses', () => {
  const shortIo = { path: 'menu', originalURL: url, secureShortURL: 'https://s.example/menu', source: 'api' };
  const dub = { key: 'menu', domain: 'd.test', shortLink: 'https://d.test/menu', url, title: null };

  test.each([
    [shortIo, { forwardQuery: true }],
    [{ from: '^/menu/$', to: url, permanent: true }, { forwardQuery: true }],
    [{ ...shortIo, skipQS: true }, {}],
    [{ slashtag: 'menu', destination: url, forwardParameters: true }, { forwardQuery: true }],
    [{ slashtag: 'menu', destination: url, forwardParameters: false }, {}],
    [{ alias: 'menu', url, tiny_url: 'https://t.test/menu', analytics: { enabled: false, public: false } }, {}],
    [
      { ...dub, description: 'Preview', comments: 'Ask Ann' },
      { notes: 'Ask Ann', forwardQuery: true },
    ],
    [{ ...dub, proxy: false, image: url, webhookIds: [], externalId: null }, { forwardQuery: true }],
    [
      { ...dub, proxy: true, title: 'Menu', description: 'Today', comments: null, image: url },
      { title: 'Menu', cardTitle: 'Menu', cardDescription: 'Today', cardImageUrl: url, forwardQuery: true },
    ],
    [
      { ...dub, externalId: '007aB', webhookIds: ['wh_1'] },
      { externalId: '007aB', reportClicks: true, forwardQuery: true },
    ],
    [
      { code: 'menu', url, ogMetadata: { title: 'Menu', description: 'Today', image: url } },
      { cardTitle: 'Menu', cardDescription: 'Today', cardImageUrl: url },
    ],
  ])('%j is imported with %j', async (link, fields) => {
    expect(await read(JSON.stringify([link]))).toEqual([{ ...menu, ...fields }]);
  });

  test("a link gets a warning if its destination's query takes precedence over a forwarded one", async () => {
    const file = JSON.stringify([dub, { ...dub, url: `${url}?utm_source=site` }]);
    expect((await readRows(file)).rows).toMatchObject([{ warnings: [] }, { warnings: [matching('cannot override')] }]);
    expect((await readRows(file, { forwardQuery: false })).rows).toMatchObject([{ warnings: [] }, { warnings: [] }]);
  });
});

test.each(['/', ''])(
  'the import asks before it ignores paths that start with %j for a column "source"',
  async (root) => {
    const csv = `request_path,target_path,source\n${root}old.html,/new,manual\n${root}sale.html,/offers,imported\n`;
    const options = { baseUrl: 'https://example.com', columns: { url: 'target_path' } };
    const answers = [{ columns: { code: 'source' } }, { columns: { code: 'request_path' } }];
    await expect(read(csv, options)).rejects.toMatchObject({ answers });
    const links = await read(csv, { ...options, columns: { ...options.columns, code: 'request_path' } });
    expect(links).toMatchObject([{ code: 'old.html' }, { code: 'sale.html' }]);
  },
);
