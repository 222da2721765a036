// SPDX-License-Identifier: Apache-2.0
// Generates redirect configurations whose rules overlap on a few paths. The test runs each configuration on nginx or
// Apache, and also imports it. For every visitor, an imported link must redirect to the same URL as the original server
// does. Each rule must either be imported or be listed in the import report.
import { mkdirSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';
import { readRows } from '@shortlink/importer/testing/read-import.ts';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { findNginx } from '../harness/nginx.ts';
import { findApache, startApacheWith, startNginxWith } from '../harness/web-servers.ts';

/** Returns the text of one rule. Each rule in a file gets a different `url`. */
type Template = (path: string, url: string) => string;

const sites = 300;
const paths = fc.constantFrom('a', 'a/b', 'ab', 'B', 'b', 'c.html', 'd/', 'é');
const endings = fc.constantFrom('', '', '?x=1', '#top', '/a%20b', '/a%2Fb?y=%2F');

function filesOf(templates: readonly Template[]): readonly (readonly string[])[] {
  const rule = fc.tuple(
    fc.constantFrom(...templates),
    paths,
    endings,
    fc.constantFrom('https://example.com/', 'https://example.com/', '/to/'),
  );
  return fc
    .sample(fc.array(rule, { minLength: 1, maxLength: 6 }), { seed: 1, numRuns: sites })
    .map((rules) => rules.map(([render, path, ending, start], i) => render(path, `${start}${i}${ending}`)));
}

/** Returns the redirect location, or the status code if the response is not a redirect. */
async function visit(port: number, host: string, path: string, headers = {}): Promise<string> {
  return new Promise((resolve, reject) => {
    get({ host: '127.0.0.1', port, path, headers: { ...headers, host }, agent: false }, (response) => {
      const location = response.resume().headers.location;
      resolve(
        location === undefined
          ? String(response.statusCode)
          : new URL(location, `http://${host}${path}`).href.replace(`:${port}`, ''),
      );
    }).on('error', reject);
  });
}

/**
 * Imports a file, compares the imported links with the server's redirects, and returns the number of links. `isRule`
 * matches the lines that must be imported or reported.
 */
async function compare(
  port: number,
  host: string,
  file: { text: string; name: string },
  isRule: RegExp,
): Promise<number> {
  const lines = file.text.split('\n').flatMap((line, i) => (isRule.test(line) ? [i + 1] : []));
  if (lines.length === 0) return 0;
  const { rows } = await readRows(file.text, { name: file.name, baseUrl: `http://${host}` });
  expect
    .soft(
      rows.map(({ line }) => line),
      file.text,
    )
    .toEqual(expect.arrayContaining(lines));
  const links = rows.flatMap(({ link }) => link ?? []);
  for (const { code = '', url = '', forwardQuery = false } of links) {
    const path = `/${encodeURI(code)}${code === 'd' ? '/' : ''}`;
    const message = `${path} in\n${file.text}`;
    for (const headers of [{}, { 'x-team': 'staff' }])
      expect.soft(await visit(port, host, path, headers), message).toBe(new URL(url).href);
    expect.soft((await visit(port, host, `${path}?ref=mail`)).includes('ref=mail'), message).toBe(forwardQuery);
  }
  return links.length;
}

const nginxRules: readonly Template[] = [
  (path, url) => `location = /${path} { return 301 "${url}"; }`,
  (path, url) => `location = /${path} { return 302 '${url}$is_args$args'; }`,
  (path, url) => `location /${path} { return 307 "${url}"; }`,
  (path, url) => `location ^~ /${path} { location ~ ^/${path}$ { return 301 "${url}"; } }`,
  (path, url) => `location ~* ^/${path}$ { rewrite ^ "${url}" redirect; }`,
  (path, url) => `location ~ ${path} { return 301 "${url}"; }`,
  (path, url) => `location ~ ^/${path}$ { if ($http_x_team != staff) { return 403; } return 301 "${url}"; }`,
  (path, url) => `location ~ ^/${path}$ { internal; return 301 "${url}"; }`,
  (path, url) => `rewrite ^/${path}$ "${url}" permanent;`,
  (path, url) => `rewrite ^/${path}/?$ "${url}?" redirect;`,
  (path, url) => `rewrite ^/${path}(.*)$ "${url}$1" permanent;`,
  (path) => `rewrite ^/${path}$ /internal last;`,
  (path, url) => `if ($uri = /${path}) { return 301 "${url}"; }`,
  (path, url) => `if ($http_x_team) { rewrite ^/${path}$ "${url}" redirect; }`,
  (path) => `if ($uri ~ ^/${path}$) { set $closed $http_x_team; } if ($closed) { return 403; }`,
  (path, url) => `/${path} "${url}";`,
  (path, url) => `~^/${path}$ "${url}";`,
];

test('imported links match the redirects of nginx', async ({ skip }) => {
  const nginx = await findNginx();
  if ('why' in nginx) return skip(nginx.why);
  // nginx fails to start if a location prefix or map key is duplicated.
  const keyOf = (rule: string): string =>
    /^location (?:\^~ )?((?:= )?\/\S+)/.exec(rule)?.[1] ??
    /^\/\S+/.exec(rule)?.[0].replace('/', 'key ').toLowerCase() ??
    rule;
  const configure = (port: number) =>
    filesOf(nginxRules).map((all, i) => {
      const rules = [...new Map(all.map((rule) => [keyOf(rule), rule])).values()];
      const [entries, others] = [
        rules.filter((rule) => /^[/~]/.test(rule)),
        rules.filter((rule) => !/^[/~]/.test(rule)),
      ];
      const server = others.toSpliced(i % 3, 0, `if ($to${i}) { return 301 $to${i}; }`).join('\n');
      return `map $uri $to${i} {\n${entries.join('\n')}\n}\nserver { listen 127.0.0.1:${port}; server_name s${i}.test; set $closed "";\n${server}\n}\n`;
    });
  await using server = await startNginxWith(
    nginx.path,
    (_, port) => `variables_hash_max_size 4096; server_names_hash_max_size 4096;\n${configure(port).join('')}`,
  );
  let links = 0;
  for (const [i, text] of configure(server.port).entries())
    links += await compare(
      server.port,
      `s${i}.test`,
      { text, name: 'site.conf' },
      /^[/~]|(?:return|rewrite) (?!301 \$to)/,
    );
  expect(links).toBeGreaterThan(sites);
});

/**
 * In these templates, `^` marks the start of a RewriteRule's pattern. Apache matches paths with a leading slash in a
 * virtual host, but without one in .htaccess. The test therefore replaces `^` with `^/` for a virtual host.
 */
const apacheRules: readonly Template[] = [
  (path, url) => `Redirect 301 /${path} ${url}`,
  (path, url) => `redirectpermanent "/${path}" \\\n  "${url}"`,
  (path) => `Redirect gone /${path}`,
  (path, url) => `RedirectMatch temp ^/${path}$ ${url}`,
  (path, url) => `RedirectMatch ^/${path}(.*)$ ${url}$1`,
  (path, url) => `RewriteRule ^${path}$ ${url.replaceAll('%', '\\%')} [R=301,L]`,
  (path, url) => `RewriteRule ^${path}/?$ "${url.replaceAll('%', '\\%')}" [redirect,last,NE,NC,QSA]`,
  (path, url) => `RewriteRule ^${path}$ ${url} [R,L,QSD]`,
  (path, url) => `RewriteRule ^${path}$ ${url} [R]`,
  (path, url) => `RewriteRule ^${path}$ ${url}`,
  (path, url) => `RewriteRule ${path}(.*) ${url}$1 [R,L]`,
  (path) => `RewriteRule ^${path}$ - [G]`,
  (path) => `RewriteRule ^${path}$ - [L]`,
  (path, url) => `RewriteRule ^${path}$ - [C]\nRewriteRule ^b$ ${url} [R,L]`,
  (path) => `RewriteCond %{REQUEST_FILENAME} !-f\nRewriteRule ^${path} /index.txt [L]`,
  (path) => `RewriteCond %{HTTP:X-Team} !=staff\nRewriteRule ^${path}$ - [F]`,
  (path, url) => `RewriteCond %{HTTP:X-Team} =staff\nRewriteRule ^${path}$ ${url} [R,L]`,
  (path, url) => `<If "%{HTTP:X-Team} == 'staff'">\nRedirect /${path} ${url}\n</If>`,
  (path) => `<Files "${path.split('/')[0]}">\nRequire all denied\n</Files>`,
];

test.for(['.htaccess', 'site.conf'])('links imported from %s match the redirects of Apache', async (name, { skip }) => {
  const apache = await findApache();
  if ('why' in apache) return skip(apache.why);
  const files = filesOf(apacheRules).map((rules) => ['RewriteEngine On', ...rules].join('\n'));
  const hosts: string[] = [];
  await using server = await startApacheWith(apache.root, (directory, port) => {
    for (const [i, text] of files.entries()) {
      const root = join(directory, String(i));
      mkdirSync(root);
      writeFileSync(join(root, 'index.txt'), '');
      if (name === '.htaccess') writeFileSync(join(root, name), text);
      const rules = name === '.htaccess' ? '' : text.replaceAll('RewriteRule ^', 'RewriteRule ^/');
      hosts.push(
        `<VirtualHost 127.0.0.1:${port}>\nServerName s${i}.test\nDocumentRoot ${root}\n${rules}\n</VirtualHost>`,
      );
    }
    return `<Directory ${directory}>\nAllowOverride All\n</Directory>\n${hosts.join('\n')}`;
  });
  let links = 0;
  for (const [i, text] of (name === '.htaccess' ? files : hosts).entries())
    links += await compare(server.port, `s${i}.test`, { text, name }, /^(?:redirect|RewriteRule)/i);
  expect(links).toBeGreaterThan(sites / 2);
});
