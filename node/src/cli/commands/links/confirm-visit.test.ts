// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, test } from 'vitest';
import { adminToken } from '../../../servers/testing/api-fixture.ts';
import { start as startImports } from '../../testing/import-fixture.ts';

const url = 'https://example.com/';
const limited = { url, maxVisits: 1 };
const update = '--on-conflict=update';

async function start() {
  const api = await startImports(adminToken);
  const stored = async (code: string) => api.links.get(code, { deadlineMs: Infinity, consistency: 'linearizable' });
  return {
    ...api,
    stored,
    post: async (path: string, body: object, headers: Record<string, string> = {}) =>
      api.request('POST', `/api/v1/${path}`, { body, headers, token: adminToken }),
    patch: async (code: string, body: object) =>
      api.request('PATCH', `/api/v1/links/${code}`, { body, token: adminToken }),
    confirms: async (...codes: string[]) =>
      Promise.all(codes.map(async (code) => (await stored(code)).confirmVisit === true)),
  };
}

test('a new link with a visit limit asks for confirmation, on every route that creates links', async () => {
  const { post, cli, confirms } = await start();
  await post('links', { ...limited, code: 'single' });
  await post('links', { ...limited, code: 'null', confirmVisit: null });
  await post('links:batch', { links: [{ ...limited, code: 'batch' }] });
  await post('changes', [{ createLink: { ...limited, code: 'transaction' } }]);
  await cli('link', 'create', url, '--code=cli', '--max-visits=1');
  expect(await confirms('single', 'null', 'batch', 'transaction', 'cli')).toEqual(Array(5).fill(true));
});

test('the confirmation comes and goes with the limit, on every route that changes links', async () => {
  const { post, patch, cli, importText, confirms } = await start();
  const codes = ['api', 'transaction', 'cli', 'import'];
  await importText(`code,url\n${codes.map((code) => `${code},${url}\n`).join('')}`);
  for (const maxVisits of [1, 2, null, 3]) {
    await patch('api', { maxVisits });
    await post('changes', [{ updateLink: { code: 'transaction', maxVisits } }]);
    await cli('link', 'update', 'cli', `--max-visits=${maxVisits ?? ''}`);
    await importText(`code,url,max_visits\nimport,${url},${maxVisits ?? ''}\n`, update);
    expect(await confirms(...codes)).toEqual(Array(4).fill(maxVisits !== null));
  }
});

test.each([true, false])('the choice %s outlasts every change of the limit', async (confirmVisit) => {
  const { post, patch, confirms } = await start();
  await post('links', { url, code: 'plain', confirmVisit });
  await post('links', { ...limited, code: 'limited', confirmVisit });
  await post('links', { ...limited, code: 'later' });
  await patch('later', { confirmVisit });
  const codes = ['plain', 'limited', 'later'];
  for (const maxVisits of [2, null, 1]) {
    for (const code of codes) await patch(code, { maxVisits });
    expect(await confirms(...codes)).toEqual(Array(3).fill(confirmVisit));
  }
});

test('null turns the confirmation off, or selects the default if it comes with a limit', async () => {
  const { post, patch } = await start();
  await post('links', { ...limited, code: 'a' });
  expect((await patch('a', { confirmVisit: null })).body).not.toHaveProperty('confirmVisit');
  await patch('a', { confirmVisit: false });
  expect((await patch('a', { maxVisits: 2, confirmVisit: null })).body).toMatchObject({ confirmVisit: true });
  expect((await patch('a', { maxVisits: null, redirectStatus: 301 })).body).toMatchObject({ redirectStatus: 301 });
});

test('level 12 stores no choice, and its links keep their behavior afterwards', async () => {
  const { post, patch, shards, stored, confirms } = await start();
  shards.level = 12;
  await post('links', { ...limited, code: 'on' });
  await post('links', { ...limited, code: 'off', confirmVisit: false });
  await post('links:import', { links: [{ ...limited, code: 'imported' }] });
  await patch('on', { maxVisits: 2 });
  await patch('off', { confirmVisit: false });
  for (const code of ['on', 'off', 'imported']) expect(await stored(code)).not.toHaveProperty('confirmChoice');
  shards.level = 13;
  await patch('on', { maxVisits: null });
  await patch('off', { maxVisits: 5 });
  expect(await confirms('on', 'off', 'imported')).toEqual([true, false, true]);
});

test.each([
  ['a guest list', `code,url,max_visits\na,${url},1\n`, true],
  ['an empty cell', `code,url,max_visits,confirm_visit\na,${url},1,\n`, true],
  ['a cell that declines', `code,url,max_visits,confirm_visit\na,${url},1,no\n`, false],
  ['a link that already existed', `code,url,max_visits,created_at\na,${url},1,2020-01-02\n`, false],
  ["another product's link", `Bitlink,Long URL,max_visits\nbit.ly/a,${url},1\n`, false],
])('an import of %s can be repeated', async (_, file, expected) => {
  const { report, confirms } = await start();
  expect(await report(file, '--domain=default')).toMatchObject({ created: 1 });
  expect(await report(file, '--domain=default', update)).toMatchObject({ exists: 1 });
  expect(await confirms('a')).toEqual([expected]);
});

test('a row without a code finds the link that it got without a confirmation, and leaves it so', async () => {
  const { post, confirms } = await start();
  const codeOf = async (row: object, onConflict: string) =>
    ((await post('links:import', { links: [row], onConflict })).body as { results: [{ code: string }] }).results[0];
  const { code } = await codeOf({ ...limited, confirmVisit: false }, 'skip');
  for (const onConflict of ['skip', 'update'])
    expect(await codeOf(limited, onConflict)).toMatchObject({ status: 'exists', code });
  const other = await codeOf({ ...limited, title: 'Other' }, 'skip');
  expect(await confirms(code, other.code)).toEqual([false, true]);
});

test.each(['csv', 'ndjson'])('a %s export keeps the confirmation on or off', async (format) => {
  const [source, target] = [await start(), await start()];
  await source.post('links', { ...limited, code: 'on' });
  await source.post('links', { ...limited, code: 'off', confirmVisit: false });
  const file = await source.exported(format);
  await target.importText(file);
  expect(await target.confirms('on', 'off')).toEqual([true, false]);
  expect(await source.report(file, update)).toMatchObject({ exists: 2 });
});

test.each([
  [undefined, [true, false, true]],
  [true, [true, true, true]],
  [false, [false, false, false]],
])('an edited export changes the limit as an update does, after the choice %s', async (confirmVisit, expected) => {
  const { post, exported, report, confirms, shards } = await start();
  await post('links', { url, code: 'a', confirmVisit });
  const edited = async (column: string, cell: string) => {
    shards.nowMs += 1234;
    const [headings = [], cells = []] = (await exported('csv')).split(/\r?\n/).map((line) => line.split(','));
    return `${headings.join(',')}\n${cells.with(headings.indexOf(column), cell).join(',')}\n`;
  };
  for (const [i, limit] of ['1', '', '2'].entries()) {
    const file = await edited('max_visits', limit);
    expect(await report(file, update)).toMatchObject({ updated: 1 });
    if (limit !== '') expect(await report(file, update, '--overwrite-edits')).toMatchObject({ exists: 1 });
    expect(await confirms('a')).toEqual([expected[i]]);
  }
  await report(await edited('confirm_visit', ''), update);
  expect(await confirms('a')).toEqual([false]);
});

test("a limit from another shortener's update brings no confirmation", async () => {
  const { report, confirms } = await start();
  const file = (limit: string) => `code,url,max_visits,created_at\na,${url},${limit},2020-01-02\n`;
  await report(file(''));
  expect(await report(file('1'), update)).toMatchObject({ updated: 1 });
  expect(await confirms('a')).toEqual([false]);
});

test('the default is not part of the fingerprint, so a retry finds a link that was created without it', async () => {
  const { post } = await start();
  const key = { 'idempotency-key': 'message-1' };
  const first = await post('links', { ...limited, confirmVisit: false }, key);
  expect(await post('links', limited, key)).toMatchObject({ status: 201, body: first.body });
});
