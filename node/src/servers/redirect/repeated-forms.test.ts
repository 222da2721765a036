// SPDX-License-Identifier: Apache-2.0
import { expect, test, vi } from 'vitest';
import { additionOf } from '../../core/statemachine/commands/additions.ts';
import { browser, callOptions, outcomeOf, startRedirects } from './testing/redirect-fixture.ts';

const admitted = '303 https://example.org/once';

async function start(link: object) {
  const server = await startRedirects();
  await server.create('once', { maxVisits: 1, confirmVisit: false, ...link });
  const formOf = (page: string): string => `form=${/name="form" value="(\w+)"/.exec(page)?.[1]}`;
  const open = async (...fields: string[]) => formOf(await server.get('/once', ...fields));
  const submit = async (body: string) => outcomeOf(await server.post('/once', body));
  return { ...server, formOf, open, submit };
}

test.each([[browser], [[]]])(
  'a repeated form reaches the destination for 10 seconds, and nobody else does',
  async (fields) => {
    const { shards, counted, open, submit } = await start({ confirmVisit: true });
    const mine = await open(...fields);
    const theirs = await open(...fields);
    expect(await submit(mine)).toBe(admitted);
    shards.nowMs += 9999;
    expect([await submit(mine), await submit(theirs), await submit('')]).toEqual([admitted, '410', '410']);
    shards.nowMs += 1;
    expect([await submit(mine), counted]).toEqual(['410', ['once']]);
  },
);

test('concurrent submissions of one form use one visit, and each submission without an ID uses its own', async () => {
  const { open, submit } = await start({ confirmVisit: true, maxVisits: 3 });
  const form = await open();
  expect(await Promise.all([form, form, form].map(submit))).toEqual([admitted, admitted, admitted]);
  expect([await submit(''), await submit('form=x'), await submit('form=x')]).toEqual([admitted, admitted, '410']);
});

test('a repeated password form needs the password again', async () => {
  const { post, formOf, submit } = await start({ password: 'open' });
  const form = formOf(await post('/once', 'password=wrong'));
  const outcomes = [];
  for (const password of ['open', 'wrong', 'open']) outcomes.push(await submit(`${form}&password=${password}`));
  expect(outcomes).toEqual([admitted, '403', admitted]);
});

test('a repeated form does not pass a block, and does not write to the log of a used link otherwise', async () => {
  const { shards, links, open, submit } = await start({ confirmVisit: true });
  const mine = await open();
  const theirs = await open();
  await submit(mine);
  shards.calls.length = 0;
  expect([await submit(theirs), shards.calls.filter(({ type }) => type === 'write')]).toEqual(['410', []]);
  await links.setBlocked('once', true, callOptions);
  expect(await submit(mine)).toBe('405');
});

test('a form needs only writes that a full shard accepts', async () => {
  const { shards, open, submit } = await start({ confirmVisit: true });
  const write = vi.spyOn(shards, 'write');
  expect(await submit(await open())).toBe(admitted);
  expect(write.mock.calls.map(([, commands]) => additionOf(commands))).toEqual([undefined, undefined]);
});
