// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import type { FileFormat } from '../model/source.ts';
import { reasons } from '../rules/rule-list.ts';
import { readRows } from '../testing/read-import.ts';

const url = 'https://example.com/';

/** Returns the code of each link, and the message of each other row. */
async function outcomes(format: FileFormat, text: string): Promise<unknown[]> {
  const { rows } = await readRows(text, { format, name: '.htaccess' });
  return rows.map((row) => row.link?.code ?? row.message);
}

describe('nginx', () => {
  const redirect = `return 301 ${url};`;
  const withMap = (entries: string, key = '$uri'): string =>
    `map ${key} $flag { ${entries} } location = /a { if ($flag) { ${redirect} } }`;

  test.each([
    [`location ~ ^/a$ { ${redirect} }`, ['a']],
    [`location ~ ^/a.*$ { ${redirect} }`, [reasons.pattern]],
    [`location ~ ^a$ { ${redirect} }`, [reasons.pattern]],
    [`location ^~ /a { ${redirect} } location ~ a { root /srv; }`, ['a']],
    [`location = /a { if (!-f $request_filename) { ${redirect} } }`, ['a']],
    [`location = /a { break; ${redirect} }`, ['a request for the path does not reach the rule']],
    [`location = /a { return 301 ${url}$cookie_id; }`, [reasons.variable]],
    [`location = /a { return 301 ${url} expires 1d; }`, [expect.stringContaining('semicolon may be missing')]],
    [`if ($http_referer = /a) { ${redirect} }`, [reasons.pattern]],
    [`error_page 404 =301 ${url};`, [reasons.condition]],
    [`map $uri $to { /a ${url}; } if ($to) { return 301 $to; } location /b { return 301 $to; }`, ['a']],
  ])('reads %s', async (text, expected) => {
    expect(await outcomes('nginx', text)).toEqual(expected);
  });

  test.each([
    ['include more.map;', reasons.include],
    [`default ${url};`, reasons.pattern],
    [`/a ${url} /b ${url};`, 'expected "KEY VALUE;"; a semicolon may be missing'],
    [`word ${url};`, 'the key is not a path'],
    [`/a?b=1 ${url};`, reasons.condition],
    ['/a 1;', reasons.noRedirect],
  ])('skips the map entry %s', async (entry, reason) => {
    expect(await outcomes('nginx', `map $uri $to { ${entry} }`)).toEqual([reason]);
  });

  test.each([
    [withMap('~^/a 1; ~^/b 0;'), 'a$'],
    [withMap('default 0;'), 'a request for the path does not reach the rule'],
    [withMap('default 1;', '$cookie_id'), reasons.condition],
    [withMap('default 1; include more.map;'), reasons.condition],
    [withMap('default 1; ~[[:alpha:]] 0;'), 'the pattern on line 1 cannot be evaluated'],
  ])('imports a rule only if its condition is known to hold in %s', async (text, expected) => {
    expect((await outcomes('nginx', text))[0]).toMatch(new RegExp(`^${expected}\\b`));
  });
});

test.each([
  [`Redirect \\\n /a ${url}`, ['a']],
  [`RewriteEngine On\nRewriteRule ^a$ ${url} [R]\nRewriteRule .* - [E=a:b]`, ['a', reasons.noRedirect]],
  ['Include more.conf', [reasons.include]],
  [`<Location /a>\nRedirect ${url}\n</Location>\nRedirect /a ${url}`, [reasons.condition, reasons.hidden(2, true)]],
  [`<RequireAll x>\nRequire user ann\n</RequireAll>\nRedirect /a ${url}`, [reasons.restricted(2)]],
  [`RewriteRule ^a$ ${url} [R,L]`, ['the rule has no effect without "RewriteEngine On"']],
  [`RewriteEngine On\nRewriteRule ^a.*$ ${url} [R,L]`, [reasons.pattern]],
  [`RewriteEngine On\nRewriteRule ^/a$ ${url} [R,L]`, ['the pattern never matches; it must not start with "/" here']],
  [`RewriteEngine On\nRewriteRule ^a$ ${url}%{TIME} [R,L]`, [reasons.variable]],
  [
    `RewriteEngine On\nRewriteRule ^a$ ${url} [R]\nRewriteRule .* index.php`,
    ['the rule has no flag L, so the rule on line 3 may change its result', reasons.noRedirect],
  ],
])('reads the Apache rules %j', async (text, expected) => {
  expect(await outcomes('apache', text)).toEqual(expected);
});

test.each([
  ['toml', 'the rule has no source path', `[[redirects]]\nto = "${url}"`],
  ['toml', 'the row is longer than 65536 characters', `[[redirects]]\nfrom = "/${'a'.repeat(65_536)}"\nto = "${url}"`],
  ['redirects', 'the row is longer than 65536 characters', `/${'a'.repeat(65_536)} ${url}\n`],
] as const)('reports for a %s file that %s', async (format, message, text) => {
  expect(await outcomes(format, text)).toEqual([message]);
});

test.each([
  ['nginx', 'has a quote that is not closed', 'return 301 "a;'],
  ['nginx', 'has a "}" without a "{"', '}'],
  ['nginx', 'is nested too deeply', 'a {'.repeat(51)],
  ['apache', 'is nested too deeply', '<If a>\n'.repeat(51)],
  ['toml', 'has no list of links', '[build]'],
] as const)('rejects a file for %s that %s', async (format, message, text) => {
  await expect(outcomes(format, text)).rejects.toThrow(message);
});
