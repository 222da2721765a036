// SPDX-License-Identifier: Apache-2.0
// e2e/scenarios/import-servers.e2e.ts imports generated files, and compares the results with the behaviour of real
// nginx and Apache servers.
import { describe, expect, test } from 'vitest';
import { read, readRows } from '../testing/read-import.ts';

const url = 'https://example.com/';
const link = (code: string, forwardQuery = false) => ({ code, url: url + code, ...(forwardQuery && { forwardQuery }) });
const skipped = (line: number, reason: string) => expect.stringMatching(`^${line} skipped: .*${reason}`) as string;

describe('static site hosts', () => {
  test('imports the plain redirects of a _redirects file, and gives a reason for each skipped rule', async () => {
    const rules = `# docs
/tea  ${url}tea  302!
/old/* ${url}new
/old/page ${url}stale
/older ${url}older
/gone /404 410
/gone/ ${url}
/team ${url} 302 Role=staff
/team /login
/store id=:id /blog/:id 301
/users/:name/x /y
/users/ann/x ${url}
https://old.example/* ${url}:splat 301!
/last ${url}last`;
    expect(await read(rules)).toEqual([
      link('tea', true),
      { code: 'old', url: `${url}new`, urlTemplate: `${url}new`, forwardQuery: true },
      skipped(4, 'line 3 applies first'),
      link('older', true),
      skipped(6, 'not a redirect'),
      skipped(7, 'line 6'),
      skipped(8, 'condition'),
      skipped(9, 'line 8 applies first for some'),
      skipped(10, 'condition'),
      skipped(11, 'placeholder'),
      skipped(12, 'line 11'),
      skipped(13, 'wildcard'),
      link('last', true),
    ]);
  });

  test('imports the plain redirects of netlify.toml, and gives a reason for each skipped rule', async () => {
    const rule = (from: string, more = '') => `[[redirects]]\nfrom = "/${from}"\nto = "${url}${from}"\n${more}\n`;
    const toml = `[build]\npublish = "a"\n${rule('a', 'status = 301')}${rule('b', 'conditions = { Role = ["x"] }')}${rule('c', 'status = 200')}`;
    expect(await read(toml)).toEqual([link('a', true), skipped(7, 'condition'), skipped(11, 'not a redirect')]);
    expect((await readRows(toml)).notices).toMatch(/^ignored columns: build$/m);
  });

  test('imports the plain redirects of vercel.json, and gives a reason for each skipped rule', async () => {
    const rule = (source: string, more = {}) =>
      JSON.stringify({ source: `/${source}`, destination: url + source, ...more });
    const rules = [
      rule('a', { permanent: false }),
      rule('docs/:path*'),
      rule('docs'),
      rule('b', { has: [{ type: 'cookie' }] }),
      rule('p/:id(\\d+)'),
      rule('p/1'),
      rule('p/x'),
    ];
    const json = `{"rewrites": [${rule('z')}], "redirects": [\n${rules.join(',\n')}]}`;
    expect(await read(json)).toEqual([
      link('a', true),
      skipped(3, 'wildcard'),
      skipped(4, 'line 3'),
      skipped(5, 'condition'),
      skipped(6, 'wildcard'),
      skipped(7, 'line 6'),
      link('p/x', true),
    ]);
    expect((await readRows(json)).notices).toMatch(/^ignored columns: rewrites$/m);
  });
});

test('the alternatives of a Firebase glob hide their paths', async () => {
  const redirects = ['{a,b}{,.html}', 'b.html', 'c'].map((code) => ({ source: `/${code}`, destination: url + code }));
  expect(await read(JSON.stringify({ hosting: { redirects } }))).toEqual([
    skipped(1, 'wildcard'),
    skipped(1, 'applies first'),
    link('c', true),
  ]);
});

describe('nginx', () => {
  test('imports the literal entries of a map, and skips entries with a regular expression or a variable', async () => {
    const map = `map $uri $to {\n default "";\n /a ${url}#top; "/b"\n  "${url};x"; # comment\n ~^/c(.*) ${url};\n /d $host;\n}\nserver { root /var/www; }`;
    expect(await read(map)).toEqual([
      { code: 'a', url: `${url}#top` },
      { code: 'b', url: `${url};x` },
      skipped(5, 'regular expression'),
      skipped(6, 'variable'),
    ]);
  });

  test('imports a map only if it is keyed by the request path and its values are redirect destinations', async () => {
    const config = `map $uri $target { /menu ${url}menu; }
map $arg_id $article { 17 ${url}; }
map $http_x_service $upstream { billing http://10.0.3.7:8080/internal; }
map $uri $backend { /billing http://10.0.3.7:8080/internal; }
server {
  location = /jobs { return 301 ${url}jobs; }
  rewrite ^/press$ ${url}press permanent;
  location / { proxy_pass $backend; }
}`;
    expect(await read(config)).toEqual([
      link('menu'),
      skipped(2, 'arg_id'),
      skipped(3, 'http_x_service'),
      skipped(4, 'not the destination'),
      link('jobs'),
      link('press', true),
    ]);
  });

  test('skips rules that are access-restricted, conditional or shadowed by another rule', async () => {
    const config = `server { server_name www.s.example s.example; auth_basic "Staff";
  if ($host = www.s.example) { return 301 https://s.example$request_uri; }
  location = /a { return 301 ${url}; }
  location = /b { auth_basic off; return 301 ${url}b$is_args$args; }
  location = /c { auth_basic off; allow 10.0.0.0/8; deny all; return 301 ${url}; }
  location = /d { auth_basic off; if ($cookie_id = "") { return 302 /login; }
    return 301 ${url}; }
  location /e { auth_basic off; return 301 /page; }
  include more.conf;
}`;
    expect((await readRows(config)).rows).toMatchObject([
      { line: 2, status: 'skipped' },
      { message: expect.stringContaining('line 1 restricts') as string },
      { link: link('b', true), host: 's.example', warnings: [] },
      { message: expect.stringContaining('line 5 restricts') as string },
      { message: 'the rule has a condition' },
      { message: expect.stringContaining('line 6 applies first for some') as string },
      { link: { url: 'https://s.example/page' }, warnings: [expect.stringContaining('longer paths')] },
      { message: expect.stringContaining('includes another') as string },
    ]);
  });

  test.each([
    ['sites/ssl-redirects.conf', true],
    ['/etc/ssl/links.conf', true],
    ['utm_params', true],
    ['old_proxy_params', true],
    ['modules/redirects.conf', true],
    ['mime.types.d/*', true],
    ['mime.types', false],
    ['/etc/nginx/proxy_params', false],
    ['/etc/letsencrypt/options-ssl-nginx.conf', false],
    ['/etc/nginx/modules-enabled/*.conf', false],
  ])(
    'reports an include directive as skipped unless it names a standard file: %s (reported: %s)',
    async (file, isReported) => {
      const rows = await read(`location = /b { return 301 ${url}b; }\ninclude ${file};`);
      expect(rows).toEqual([link('b'), ...(isReported ? [skipped(2, 'includes another')] : [])]);
    },
  );

  test.each([
    [
      String.raw`^/\d+/\d+/\d+/(?:v(?:er-)?|rel-)(\d+)[-.](\d+)[-.](\d+).*$`,
      '2020/01/02/opening-day',
      '2020/01/02/v1.2.3',
    ],
    ['^/aa(a+)+b$', 'a'.repeat(100), 'aaab'],
  ])('the pattern %s hides only the paths that it matches', async (pattern, other, hidden) => {
    const rules = [other, hidden].map((code) => `rewrite ^/${code}$ ${url}${code} permanent;`);
    expect((await readRows([`rewrite ${pattern} ${url}$1 permanent;`, ...rules].join('\n'))).rows).toMatchObject([
      { status: 'skipped' },
      { link: link(other), warnings: [] },
      { message: 'the rule on line 1 applies first' },
    ]);
  });
});

describe('a pattern that cannot be evaluated', () => {
  const pattern = String.raw`(\w)\1`;
  const doubt = expect.stringContaining('the pattern on line 1 cannot be evaluated') as string;

  test.each([
    `rewrite ${pattern} ${url} permanent;\nrewrite ^/a$ ${url}a permanent;`,
    `RedirectMatch ^/${pattern} ${url}\nRedirect /a ${url}a`,
    `{"redirects": [${JSON.stringify({ regex: pattern, destination: url })},\n{"source": "/a", "destination": "${url}a"}]}`,
  ])('gives a later link a warning if it belongs to a redirect: %j', async (file) => {
    expect((await readRows(file)).rows[1]).toMatchObject({ link: link('a'), warnings: [doubt] });
  });

  test.each([
    `location ~ ${pattern} { return 403; }\nlocation /a { return 301 ${url}; }`,
    `if ($uri ~ ${pattern}) { return 403; }\nlocation /a { return 301 ${url}; }`,
    `RedirectMatch 403 ^/${pattern}\nRedirect /a ${url}a`,
  ])('makes a later rule invalid if it may deny access: %j', async (file) => {
    expect((await readRows(file)).rows[1]).toMatchObject({ status: 'invalid', message: doubt });
  });
});

test.each([
  `http://s.example/* https://s.example/:splat 301!\nhttps://s.example/a ${url}a`,
  `[[redirects]]\nfrom = "http://s.example/*"\nto = "https://s.example/:splat"\n[[redirects]]\nfrom = "https://s.example/a"\nto = "${url}a"`,
  ...[
    { type: 'header', key: 'x-forwarded-proto', value: 'http' },
    { type: 'host', value: 'www.s.example' },
  ].map((has) => {
    const upgrade = { source: '/:path*', has: [has], destination: 'https://s.example/:path*' };
    return JSON.stringify({ redirects: [upgrade, { source: '/a', destination: `${url}a` }] });
  }),
  `RewriteEngine On\nRewriteCond %{ENV:HTTPS} !on\nRewriteRule (.*) https://%{HTTP_HOST}$1 [R,L]\nRedirect /a ${url}a`,
  `if ($http_cf_visitor ~ '"http"') { return 301 https://$host$request_uri; }\nrewrite ^/a$ ${url}a permanent;`,
])('a redirect to HTTPS or to the canonical host hides no rule: %j', async (file) => {
  expect((await read(file)).at(-1)).toEqual(link('a', true));
});

describe('conditions on the country and the language', () => {
  const store = { ...link('store', true), rules: [{ countries: ['NZ'], url: `${url}nz` }] };
  const geo = { type: 'header', key: 'x-vercel-ip-country', value: 'NZ' };

  test.each([
    `/store /nz 302 Country=NZ\n/store ${url}store`,
    `[[redirects]]\nfrom = "/store"\nto = "/nz"\nconditions = { Country = ["NZ"] }\n[[redirects]]\nfrom = "/store/"\nto = "/store"`,
    JSON.stringify({
      redirects: [
        { source: '/store', destination: '/nz', has: [geo] },
        { source: '/store', destination: '/store' },
      ],
    }),
  ])('become rules of the link for all other visitors: %j', async (file) => {
    expect(await read(file, { baseUrl: url })).toEqual([store]);
  });

  test('keep their order, even if other rules are between them', async () => {
    const file = `/a ${url}1 302 Country=at,ch Language=de\n/b ${url}b\n/a ${url}2 302 Language=fr\n/a ${url}a`;
    const rules = [
      { countries: ['at', 'ch'], languages: ['de'], url: `${url}1` },
      { languages: ['fr'], url: `${url}2` },
    ];
    expect((await readRows(file)).rows).toMatchObject([
      { link: link('b') },
      { link: { ...link('a'), rules }, warnings: [expect.stringContaining('lines 1, 3')] },
    ]);
  });

  test.each([
    ['/a /x 302 Country=nz', [skipped(1, 'no later rule for all visitors')]],
    ['/a /x 302 Country=nz\n/a/* /y/:splat', [skipped(2, 'line 1 may apply first'), skipped(1, 'no later rule')]],
    ['/a /x 302 Country=nz Role=staff\n/a /y', [skipped(1, 'condition'), skipped(2, 'line 1')]],
    ['/a /x 403 Country=nz\n/a /y', [skipped(1, 'not a redirect'), skipped(2, 'line 1')]],
    ['/a country=nz /x 302\n/a /y', [skipped(1, 'condition'), skipped(2, 'line 1')]],
  ])('are reported if no link can express them: %j', async (file, expected) => {
    expect(await read(file)).toEqual(expected);
  });
});

describe('Apache', () => {
  test('imports the plain redirects of an .htaccess file, and gives a reason for each skipped rule', async () => {
    const file = `Redirect 301 /menu ${url}menu
Redirect /menu/old ${url}
Redirect gone /x
RedirectMatch permanent ^/jobs/?$ ${url}jobs
Redirect /late ${url}
<IfModule mod_rewrite.c>
RewriteEngine On
RewriteCond %{HTTPS} off
RewriteRule ^(.*)$ https://%{HTTP_HOST}/$1 [R=301,L]
RewriteCond %{HTTP_HOST} ^s\\.example$ [OR]
RewriteCond %{HTTP_HOST} ^www\\.s\\.example$
RewriteRule ^panel/?$ "https\\:\\/\\/example\\.com\\/panel" [R=301,L]
RewriteCond %{REMOTE_ADDR} !^10\\.
RewriteRule ^(late|staff)$ - [F]
RewriteRule ^staff$ ${url} [R,L]
RewriteCond %{REQUEST_FILENAME} !-f
RewriteRule . /index.php [L]
</IfModule>`;
    expect(await read(file)).toEqual([
      link('menu', true),
      link('menu/old', true),
      skipped(3, 'not a redirect'),
      link('jobs', true),
      skipped(5, 'line 14 applies first for some'),
      skipped(9, 'condition'),
      link('panel', true),
      skipped(14, 'not a redirect'),
      skipped(15, 'line 14'),
      skipped(17, 'not a redirect'),
    ]);
  });

  test.each([
    ['AuthType Basic\nRequire valid-user', 'restricts'],
    ['Order deny,allow\nDeny from all', 'restricts'],
    ['<Files "a">\nRequire ip 10\n</Files>', 'restricts'],
    ['<Directory />\nRequire all denied\nRedirect /a /b\n</Directory>', 'example.com'],
    ['<Files "b">\nRequire all denied\n</Files>', 'example.com'],
  ])('skips a redirect only if an access rule applies to its path: %j', async (guard, result) => {
    expect(JSON.stringify(await read(`${guard}\nRedirect /a ${url}`))).toContain(result);
  });
});
