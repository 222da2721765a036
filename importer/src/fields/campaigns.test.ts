// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { read, readRows } from '../testing/read-import.ts';

const url = 'https://example.com/sale';
const timeZone = 'America/Los_Angeles';

test('each row of a campaign sheet becomes its own tagged link', async () => {
  const csv = `Campaign name,Channel,Landing page,Short link,UTM Source,UTM Medium,UTM Campaign,Start date,End date
Spring,Facebook,${url},,facebook,social,Spring & more,1 Mar 2027,31 Mar 2027
Spring,LinkedIn,${url}?a=%7E#top,,linkedin,-,,,`;
  expect(await read(csv, { timeZone })).toEqual([
    {
      title: 'Spring',
      url: `${url}?utm_source=facebook&utm_medium=social&utm_campaign=Spring%20%26%20more`,
      validFrom: '2027-03-01T08:00:00.000Z',
      expiresAt: '2027-04-01T06:59:00.000Z',
    },
    { title: 'Spring', url: `${url}?a=%7E&utm_source=linkedin#top` },
  ]);
});

test.each([
  'URL,Source,Medium,Campaign',
  'URL,UTM Campaign Source,UTM Campaign Medium,UTM Campaign Name',
  'URL,Source,UTM Medium,Campaign',
  'Website URL,Campaign Source,Campaign Medium,Campaign Name',
])('reads UTM values under the headings %s', async (headings) => {
  expect(await read(`${headings}\n${url},a,b,c`)).toEqual([{ url: `${url}?utm_source=a&utm_medium=b&utm_campaign=c` }]);
});

test('UTM values apply to every web destination, and replace a different value with a warning', async () => {
  const csv = `url,utm_source,expired_url,ios,android\n${url}?utm_source=old,a b,${url}?utm_source=a+b,${url},market://a`;
  expect((await readRows(csv)).rows).toMatchObject([
    {
      link: {
        url: `${url}?utm_source=a%20b`,
        expiredUrl: `${url}?utm_source=a+b`,
        rules: [{ url: `${url}?utm_source=a%20b` }, { url: 'market://a' }],
      },
      warnings: [expect.stringContaining('utm_source was changed from "old"')],
    },
  ]);
});

test('labels do not overwrite the values of a finished URL, unless the user assigns their columns', async () => {
  const finished = `${url}?utm_source=fb&utm_campaign=spring27`;
  const csv = `Campaign,Source,URL\nSpring Sale,Facebook,${finished}`;
  expect((await readRows(csv)).rows).toMatchObject([
    {
      link: { url: finished },
      warnings: ['utm_source', 'utm_campaign'].map((name): unknown => expect.stringContaining(`keeps its ${name}`)),
    },
  ]);
  expect(await read(csv, { columns: { utmSource: 'Source' } })).toEqual([{ url: finished.replace('fb', 'Facebook') }]);
});

test('a language describes the links of a campaign sheet, but may restrict those of another table', async () => {
  const csv = `listing,language,source,placement,campaign,content,url\nApp,de,a,top,c,d,${url}\nApp,en,b,top,c,d,${url}`;
  expect(await readRows(csv)).toMatchObject({
    rows: ['a', 'b'].map((source) => ({ link: { url: `${url}?utm_source=${source}&utm_campaign=c&utm_content=d` } })),
    notices: expect.stringContaining('"language" only describes the links'),
  });
  for (const other of [`code,url,language\na,${url},de`, `code,url,utm_source,allowed countries\na,${url},b,DE`])
    expect(await read(other)).toEqual([expect.stringContaining('may restrict the link')]);
});

test('does not take an unknown column of a campaign sheet for the code', async () => {
  await expect(read(`url,utm_source,Team\n${url},a,red\n${url},b,blue`)).rejects.toThrow('"Team" holds the code');
});

test.each([
  ['2027-03-31', '2027-04-01T06:59'],
  ['46477', '2027-04-01T06:59'],
  ['46477.75', '2027-04-01T01:00'],
  ['3/31/2027 6:00 PM', '2027-04-01T01:00'],
  ['2027-03-31T18:00:00Z', '2027-03-31T18:00'],
  ['2027-03-31 18:00 +02:00', '2027-03-31T16:00'],
  ['1806516000', '2027-03-31T18:00'],
  ['2027-03-14 02:30', '2027-03-14T10:30'],
  ['2027-03-14', '2027-03-15T06:59'],
  ['2027-11-07 01:30', '2027-11-07T08:30'],
  ['9999-12-31', '9999-12-31T23:59'],
])('in Los Angeles, the end date %s is %s UTC', async (date, time) => {
  const expiresAt: unknown = expect.stringContaining(time);
  expect(await read(`url,End date\n${url},${date}\n`, { timeZone })).toEqual([{ url, expiresAt }]);
});

test('reports the default time zone, except for the times of an API, which are UTC', async () => {
  const json = async (expiresAt: string) => readRows(JSON.stringify([{ url, expiresAt }]));
  expect(await json('2027-03-31')).toMatchObject({
    rows: [{ link: { expiresAt: new Date(2027, 2, 31, 23, 59).toISOString() } }],
    notices: expect.stringContaining('--time-zone'),
  });
  expect(await json('2027-03-31 18:00')).toMatchObject({
    rows: [{ link: { expiresAt: '2027-03-31T18:00:00.000Z' } }],
    notices: '',
  });
  await expect(read(url, { timeZone: 'Mars' })).rejects.toThrow('the time zone "Mars" is unknown');
});
