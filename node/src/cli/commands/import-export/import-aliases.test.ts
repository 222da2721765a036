// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { adminToken } from '../../../servers/testing/api-fixture.ts';
import { start } from '../../testing/import-fixture.ts';

const url = 'https://example.com/';
const snapshot = Object.entries({ tt: '/t', t: 'https://go.example.com/tickets', tickets: url })
  .map(([code, long]) => JSON.stringify({ Short: code, Long: long }))
  .join('\n');

test('references and chains of them become aliases, also in a dry run and a repeated import', async () => {
  const { report, get } = await start();
  expect(await report(snapshot, '--dry-run')).toMatchObject({ created: 3 });
  expect(await report(snapshot)).toMatchObject({ created: 3 });
  expect(await report(snapshot, '--strict')).toMatchObject({ exists: 3 });
  for (const code of ['t', 'tt']) expect((await get(code)).body).toMatchObject({ url: 'alias-of:tickets' });
});

test('an alias drops no query, domain or restriction, and leads to no unrelated link', async () => {
  const { report, get } = await start(adminToken);
  await report(`code,url\ntaken,${url}unrelated`);
  const rows = [
    `a,${url},`,
    'part,/a#part,',
    'far@b.example,https://go.example.com/a,',
    'once,/a,1',
    'bypass,/once,',
    `taken,${url},`,
    'wrong,/taken,',
    'loop,/loop,',
  ];
  await report(`code,url,max_visits\n${rows.join('\n')}\n`, '--add-domain=b.example');
  expect(await Promise.all(['part', 'far@b.example', 'once'].map(get))).toMatchObject([
    { body: { url: `${url}#part` } },
    { body: { url } },
    { body: { url: 'alias-of:a', maxVisits: 1 } },
  ]);
  for (const code of ['bypass', 'wrong', 'loop']) expect((await get(code)).status, code).toBe(404);
});

test('a link that cannot become an alias is updated as a copy', async () => {
  const { report, get } = await start();
  await report(`code,url\nt,${url}old\nprinted,alias-of:t`);
  expect(await report(snapshot, '--on-conflict=update')).toMatchObject({ invalid: 0, updated: 1 });
  expect(JSON.stringify(await report(snapshot, '--on-conflict=update'))).toContain('it is not an alias');
  expect((await get('t')).body).toMatchObject({ url });
});

test('an update turns the copies of an earlier import into aliases, without the options of their target', async () => {
  const { report, get } = await start();
  await report(snapshot, '--keep-aliases=false');
  expect((await get('t')).body).toMatchObject({ url, forwardPath: true });
  expect(await report(snapshot, '--on-conflict=update')).toMatchObject({ updated: 2 });
  expect((await get('t')).body).toMatchObject({ url: 'alias-of:tickets' });
  expect(await report(snapshot, '--strict')).toMatchObject({ exists: 3 });
});
