// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { read, readRows } from '../testing/read-import.ts';

const url = 'https://example.com/new';

test.each([
  [`source,target,regex,code\n/old,${url},0,307`, 307],
  [`source,target,code\n/old,${url},301.0`, 301],
  [`from,to,type\n/old,${url},301`, 301],
  [`code,url,status\nold,${url},Permanent`, 301],
  [`code,url,HTTP status\nold,${url},308 Permanent Redirect`, 308],
  [`keyword,url,timestamp,ip\nold,${url},2020-01-01,`, 301],
  [`INSERT INTO yourls_url VALUES ('old','${url}','','2020-01-01','',0);`, 301],
  [`Redirect 301 /old ${url}`, 301],
  [`Redirect /old ${url}`, 302],
  [`RedirectPermanent /old ${url}`, 301],
  [`RewriteEngine On\nRewriteRule ^/?old$ ${url} [R=seeother,L]`, 303],
  [`location = /old { return 308 ${url}; }`, 308],
  [`rewrite ^/old$ ${url} permanent;`, 301],
  [`/old ${url} 307!`, 307],
  [`[[redirects]]\nfrom = "/old"\nto = "${url}"`, 301],
  [JSON.stringify({ redirects: [{ source: '/old', destination: url, permanent: true }] }, undefined, 1), 308],
  [JSON.stringify([{ from: '/old', to: url, permanent: true }]), 301],
  [`301:\n  /old: ${url}\n`, 301],
])('the status of %j is reported as lost, or kept on request', async (content, redirectStatus) => {
  const plain = await readRows(content);
  expect(plain.rows[0]?.link).not.toHaveProperty('redirectStatus');
  expect(plain.notices).toContain(`(${redirectStatus}); pass --keep-status`);
  expect(await readRows(content, { keepStatus: true })).toMatchObject({
    rows: [{ link: { code: 'old', url, redirectStatus } }],
    notices: expect.not.stringContaining('--keep-status'),
  });
});

test('a link whose options exclude a status is imported with a warning', async () => {
  const { rows } = await readRows(`/docs/* ${url}/:splat 301`, { keepStatus: true });
  expect(rows).toMatchObject([{ warnings: [expect.stringContaining('changes from 301 to 302')] }]);
  expect(rows[0]?.link).not.toHaveProperty('redirectStatus');
});

test('a count is not a status', async () => {
  expect(await read(`code,url,visitors\nold,${url},301`, { keepStatus: true })).toEqual([{ code: 'old', url }]);
});
