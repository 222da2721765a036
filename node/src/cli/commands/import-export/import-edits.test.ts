// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, test } from 'vitest';
import { adminToken } from '../../../servers/testing/api-fixture.ts';
import { start } from '../../testing/import-fixture.ts';

const url = 'https://old.example.com/';
const update = '--on-conflict=update';
const overwrite = [update, '--overwrite-edits'];
const moved = (text: string): string => text.replaceAll(url, 'https://new.example.com/');

async function startWith(...codes: readonly string[]) {
  const fixture = await start(adminToken);
  const run = async (line: string): Promise<void> => {
    fixture.shards.nowMs += 1001;
    expect(await fixture.cli(...line.split(' '))).toMatchObject({ exitCode: 0 });
  };
  for (const code of codes) await run(`link create ${url}${code} --code ${code} --title ${code}`);
  return { ...fixture, run };
}

test.each(['csv', 'ndjson'])('an edited %s export keeps later edits, or lists them first', async (format) => {
  const { run, exported, report, importText, get } = await startWith('a', 'b', 'c');
  await run('link update a --title Earlier');
  const file = moved(await exported(format));
  await run(`link update b --url ${url}corrected`);
  await run('link delete c');
  expect((await importText(file, ...overwrite, '--dry-run')).out).toMatch(
    /^.* would be updated b: .*\n.* would be restored c: .*\n.* would be updated a: /,
  );
  expect(await report(file, update)).toMatchObject({ updated: 1, conflict: 2 });
  expect(await report(file, update)).toMatchObject({ exists: 1, conflict: 2 });
  expect(await Promise.all(['a', 'b', 'c'].map(get))).toMatchObject([
    { body: { url: moved(`${url}a`) } },
    { body: { url: `${url}corrected` } },
    { status: 410 },
  ]);
});

test("neither an older export nor the former shortener's file undoes an edit made in a spreadsheet", async () => {
  const { exported, report, shards } = await startWith();
  const former = `code,url\na,${url}`;
  await report(former);
  const file = await exported('csv');
  shards.nowMs++;
  expect(await report(moved(file), update)).toMatchObject({ updated: 1 });
  for (const text of [file, former])
    expect(await report(text, update)).toMatchObject({ rows: [{ editedHere: true }], conflict: 1 });
});

test.each(['csv', 'ndjson'])('an edited %s export changes the fallback of an expired link', async (format) => {
  const { request, exported, report, shards, get } = await startWith();
  const expiresAt = new Date(shards.nowMs + 1000).toISOString();
  await request('POST', '/api/v1/links', { body: { code: 'a', url, expiredUrl: `${url}over`, expiresAt } });
  shards.nowMs += 2000;
  expect(await report(moved(await exported(format)), update)).toMatchObject({ updated: 1 });
  expect(await exported('csv')).toContain(moved(`${url}over`));
  expect((await get('a')).status).toBe(410);
});

test('codes and titles survive their conversion to numbers, and never change another link', async () => {
  const { exported, report, get } = await startWith('007', '7');
  const file = (await exported('csv')).replaceAll(/(?<=^|,)007,/gm, '7,');
  expect(await report(file, update)).toMatchObject({
    exists: 2,
    rows: [{ code: '007', message: '"7" in the column "title" was read as the exported "007"' }],
  });
  const withoutOriginals = file.replace(/"\{.*007.*\}"/, '').replaceAll(/\/007,,\r/g, ',,\r');
  expect(await report(withoutOriginals, ...overwrite)).toMatchObject({ updated: 0, conflict: 1 });
  expect((await get('7')).body).toMatchObject({ url: `${url}7` });
});

test("the export of a missing domain does not change the default domain's link, even of the same age", async () => {
  const { exported, report } = await startWith('jobs');
  const file = moved(await exported('csv')).replace('jobs,,', 'jobs,old.example,');
  expect(await report(file, ...overwrite)).toMatchObject({ updated: 0, invalid: 1 });
  expect(await report(file, update, '--domain=default')).toMatchObject({ updated: 1 });
});

test("a row follows its renamed domain, and does not change the default domain's link after a removal", async () => {
  const { run, report, get } = await startWith('jobs');
  await run('domain add old.example');
  await run('domain rename old.example new.example');
  const file = `short url,url\nnew.example/jobs,${url}`;
  await report(file, '--add-domain=new.example');
  expect((await get('jobs@old.example')).status).toBe(200);
  await run('domain remove old.example');
  expect(await report(file, ...overwrite)).toMatchObject({ updated: 0, invalid: 1 });
});

test('a corrected import names the trial links that it leaves on the default domain', async () => {
  const { report } = await startWith('own');
  const file = `short url,url\nbrand.example/a,${url}\nbrand.example/own,${url}`;
  await report(file, '--domain=default');
  expect(await report(moved(file), update, '--add-domain=brand.example')).toMatchObject({
    created: 2,
    rows: [{ code: 'a@brand.example', leftBehind: 'a' }],
    notices: [expect.stringContaining('default domain (1): a;')],
  });
});

test.each([
  [`# Links, see ${url}\ncode,url\n# Shops, old and new, sorted\na,${url}\n#\n#b,${url}`, 1],
  [`# Shops\na,${url}\n# More, later\n`, 0],
  [`title,url\n# Shops\n#1 in town,${url}`, 0],
])('skips comments: %j', async (text, skipped) => {
  const { report } = await startWith();
  expect(await report(text)).toMatchObject({ created: 1, invalid: 0, skipped });
});

test.each(['csv', 'ndjson'])(
  'the %s export of another cluster updates links that both have created',
  async (format) => {
    const staging = await startWith('other', 'pricing', '2024');
    const { report, get } = await startWith('pricing', '2024');
    const file = moved(await staging.exported(format));
    expect(await report(file, update)).toMatchObject({ updated: 0, conflict: 2 });
    expect(await report(file, ...overwrite)).toMatchObject({ updated: 2, conflict: 0 });
    expect((await get('pricing')).body).toMatchObject({ url: moved(`${url}pricing`) });
  },
);

test('a code that a spreadsheet may have produced does not update a link of another age', async () => {
  const file = await (await startWith('007')).exported('csv');
  const { report } = await startWith('other', '7');
  const converted = file.replace(/^007,/m, '7,').replace(/[^,]*,,"\{.*\}"/, ',,');
  expect(await report(converted, ...overwrite)).toMatchObject({
    rows: [{ message: expect.stringContaining('another link') }],
  });
});

test('words for true and false are understood in many languages, as are marks and times', async () => {
  const { report, get } = await startWith('a');
  const pairs = [
    'PRAWDA FAŁSZ',
    'SANT FALSKT',
    'ИСТИНА ЛОЖЬ',
    'DOĞRU YANLIŞ',
    'ΑΛΗΘΗΣ ΨΕΥΔΗΣ',
    'x 否',
    '✔️ nej',
    '* 0',
    '2024-03-10 no',
    'inactive não',
  ];
  for (const [i, word] of pairs.flatMap((pair) => pair.split(' ')).entries()) {
    await report(`code,url,disabled\na,${url},${word}`, ...overwrite);
    expect((await get('a')).body, word).toMatchObject({ disabled: i % 2 === 0 });
  }
});

test('an update changes the title of an alias of a blocked link, but not its destination', async () => {
  const { run, report, get } = await startWith('a');
  await run('link create alias-of:a --code b');
  await run('link block a');
  expect(await report('code,url,title\nb,alias-of:a,Reported\n', ...overwrite)).toMatchObject({ updated: 1 });
  expect(await report(`code,url,title\nb,${url},Reported\n`, ...overwrite)).toMatchObject({ invalid: 1 });
  expect((await get('b')).body).toMatchObject({ url: 'alias-of:a', title: 'Reported' });
});

test.each([
  ['out', `${url}a`],
  ['err', 'a'],
] as const)('a Caddyfile is named as unsupported in std%s', async (stream, target) => {
  const { importText } = await startWith();
  const result = await importText(
    `go.example {\n\tmap {path} {target} {\n\t\t/a ${target}\n\t\t/b ${target}\n\t}\n\tredir {target}\n}\n`,
  );
  expect(result).toMatchObject({ exitCode: 2, [stream]: expect.stringContaining('is a Caddyfile') });
});
