// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { matchingRule } from '../../services/links/visit/link-gate.ts';
import { browser, outcomeOf, startRedirects } from './testing/redirect-fixture.ts';

const a = 'https://example.org/a';
const b = 'https://example.org/b';
const c = 'https://example.org/c';
const halves = [{ percent: 50, url: b }];

test('a rule takes exactly its share of the visits that reach and match it', () => {
  const rules = [
    { devices: ['ios'], percent: 100, url: a },
    { percent: 20, url: b },
    { percent: 50, url: c },
  ];
  const traits = { devices: ['android'], languages: [], countries: [] };
  const urls = Array.from(
    { length: 10_000 },
    (_, n) => matchingRule(rules, traits, (i) => (i === 1 ? n % 100 : Math.floor(n / 100)))?.url,
  );
  const counts = [a, b, c, undefined].map((url) => urls.filter((one) => one === url).length);
  expect(counts).toEqual([0, 2000, 4000, 4000]);
});

test.each([
  ['no form', {}, undefined],
  ['a visit limit', { maxVisits: 100, confirmVisit: false }, undefined],
  ['a confirmation', { confirmVisit: true }, ''],
  ['a password', { password: 'open' }, 'password=open'],
])(
  'with %s, each visit is routed independently, is not cacheable, and counts for its destination',
  async (_, link, form) => {
    const { create, get, post, ruleUrls } = await startRedirects();
    await create('a', { ...link, rules: halves });
    const reached = [];
    for (let i = 0; i < 60; i++) {
      const response = await (form === undefined ? get('/a', ...browser) : post('/a', form, ...browser));
      expect(response).toMatch(/^HTTP\/1.1 30[23] .*Cache-Control: private, no-store/s);
      expect(response).not.toMatch(/set-cookie/i);
      reached.push(outcomeOf(response).slice(4));
    }
    expect(new Set(reached)).toEqual(new Set([a, b]));
    expect(ruleUrls.map((url) => url ?? a)).toEqual(reached);
  },
);

test('a repeated form reaches the destination for which its only click was counted', async () => {
  const { create, get, post, ruleUrls } = await startRedirects();
  await create('a', { confirmVisit: true, maxVisits: 16, rules: halves });
  const reached = [];
  for (let i = 0; i < 16; i++) {
    const form = `form=${/name="form" value="(\w+)"/.exec(await get('/a'))?.[1]}`;
    const responses = [...(await Promise.all([post('/a', form), post('/a', form)])), await post('/a', form)];
    reached.push(...new Set(responses.map((response) => outcomeOf(response).slice(4))));
  }
  expect(new Set(reached)).toEqual(new Set([a, b]));
  expect(ruleUrls.map((url) => url ?? a)).toEqual(reached);
});

test.each([
  [{}, '/a?x=1', a],
  [{ forwardPath: true, forwardQuery: true }, '/a/more?utm_campaign=visitor', a],
  [{ forwardQuery: true, rules: [{ percent: 100, url: b }] }, '/a?x=1', b],
  [{ urlTemplate: `${c}/{1}` }, '/a/more', `${c}/{1}`],
  [{ urlTemplate: `${c}/{1}` }, '/a', a],
])('with the options %j, a visit to %s counts for %s', async (link, path, destination) => {
  const { create, get, countedUrls } = await startRedirects();
  await create('a', link);
  await get(path, ...browser);
  expect(countedUrls).toEqual([destination]);
});
