// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { read, readRows } from '../testing/read-import.ts';

const url = 'https://example.com';
const forwardQuery = true;
const forwardPath = true;
const reported = (text: string) => expect.stringContaining(text) as string;

describe('golink', () => {
  const file = (Long: string, Short = 'a'): string => JSON.stringify({ Short, Long });

  test.each([
    [`${url}/docs`, { url: `${url}/docs`, forwardPath }],
    [`${url}/#/app`, { url: `${url}/#/app`, urlTemplate: `${url}/#/app/{path}` }],
    [`${url}/{{.Path}}/edit`, { url: `${url}//edit`, urlTemplate: `${url}/{path}/edit` }],
    [`${url}/?q={{ .Path | QueryEscape }}`, { url: `${url}/?q=`, urlTemplate: `${url}/?q={path}` }],
    [`${url}/{{if .Path}}s?q={{QueryEscape .Path}}{{end}}`, { url: `${url}/`, urlTemplate: `${url}/s?q={path}` }],
    [`${url}/{{with .Path}}u/{{.}}{{else}}me{{end}}`, { url: `${url}/me`, urlTemplate: `${url}/u/{path}` }],
    [`${url}/pr{{ if .Path -}} /{{ .Path }} {{- end }}`, { url: `${url}/pr`, urlTemplate: `${url}/pr/{path}` }],
    [`${url}/a/\n {{- .Path -}}\t {{- .Path }}`, { url: `${url}/a/`, urlTemplate: `${url}/a/{path}{path}` }],
  ])('imports %s', async (long, link) => {
    const { rows } = await readRows(file(long));
    expect(rows).toEqual([expect.objectContaining({ link: { code: 'a', forwardQuery, ...link }, warnings: [] })]);
  });

  test.each(['{{.User}}', '{{ToLower .Path}}', '{{.}}', '{{if .Path}}a', '{{.Path', '{{if .Path}}{{.Now}}{{end}}'])(
    'rejects the template %s',
    async (template) => {
      expect(await read(file(`${url}/${template}`))).toEqual([reported('1 invalid: the golink template')]);
    },
  );

  test('warns that shortlink and golink differ in how they handle capital letters and encode slashes', async () => {
    const { rows } = await readRows(file(`${url}/{{PathEscape .Path}}`, 'Wiki'));
    expect(rows).toMatchObject([{ warnings: [expect.stringMatching(/capital letters.*encodes slashes/)] }]);
  });

  test('does not enable path forwarding if the columns option maps forwardPath to an empty name', async () => {
    expect(await read(file(url), { columns: { forwardPath: '' } })).toEqual([{ code: 'a', url, forwardQuery }]);
  });
});

describe('trailing wildcards in _redirects', () => {
  test('a wildcard rule is imported as path forwarding or as a URL template', async () => {
    const rules = `/docs/old ${url}/old\n/docs/* ${url}/manual/:splat\n/find/* /search?q=:splat\n/u/* /u/:splat.html`;
    expect(await read(rules, { baseUrl: url })).toEqual([
      { code: 'docs/old', url: `${url}/old`, forwardQuery },
      { code: 'docs', url: `${url}/manual/`, forwardPath, forwardQuery },
      { code: 'find', url: `${url}/search?q=`, urlTemplate: `${url}/search?q={path}`, forwardQuery },
      { code: 'u', url: `${url}/u/.html`, urlTemplate: `${url}/u/{path}.html`, forwardQuery },
    ]);
  });

  test.each([
    ['/docs/staff /login 302 Role=staff', 'line 1 may apply first'],
    ['/Docs/gone /404 410', 'line 1 may apply first'],
    ['/docs/v1/* /old/:splat', 'line 1 may apply first'],
    ['/:section/private /login', 'line 1 may apply first'],
    ['/docs /start', 'line 1 applies first'],
    ['/* /index.html 200', 'line 1 applies first'],
  ])('a wildcard rule is skipped if it comes after the overlapping rule "%s"', async (earlier, reason) => {
    expect((await read(`${earlier}\n/docs/* ${url}/:splat`))[1]).toEqual(reported(reason));
  });

  test.each([
    [`/a/b/* ${url}/:splat`, 'first path segment'],
    [`/a* ${url}/:splat`, 'wildcard'],
    [`/a/* ${url}/:splat 200`, 'not a redirect'],
    [`/a/* ${url}/:splat 302 Country=de`, 'condition'],
    ['/a/* /b?q=:splat', 'pass --base-url'],
  ])('the wildcard rule "%s" is reported as unsupported', async (rule, reason) => {
    expect(await read(rule, { format: 'redirects' })).toEqual([reported(reason)]);
  });
});
