// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { read, readRows } from '../testing/read-import.ts';

const shop = 'https://example.com/shop/';
const tagged = (source: string) => `${shop}?utm_source=${source}&utm_campaign=spring`;
const sheet = (headings: string, row: (source: string) => string) => `${headings}\n${row('mail')}\n${row('ads')}\n`;

test.each([
  sheet('page,campaign,source,utm_url', (source) => `${shop},spring,${source},${tagged(source)}`),
  sheet('URL,Source,Campaign', (source) => `${shop},${source},spring`),
  sheet('URL,UTM Source,Campaign Name', (source) => `${shop},${source},spring`),
  sheet('URL,Keyword (utm_source),Name (utm_campaign)', (source) => `${shop},${source},spring`),
  sheet('URL,Origin [utm_source] *,Name: utm_campaign', (source) => `${shop},${source},spring`),
  sheet('Link,Channel,Tagged URL', (source) => `${shop},${source},${tagged(source)}`),
  sheet('URL,Link', (source) => `${shop},${tagged(source)}`),
  sheet('Landing page,UTM Source,Final URL', (source) => `${shop},${source},${tagged(source)}`),
  sheet('canal,link_completo,utm_campaign', (source) => `${source},${tagged(source)},spring`),
  JSON.stringify(['mail', 'ads'].map((source) => ({ url: shop, source, campaign: 'spring' }))),
])('the campaign sheet %j has one tagged link for each row', async (content) => {
  expect(await read(content)).toEqual([{ url: tagged('mail') }, { url: tagged('ads') }]);
});

test('a landing page is not a short URL, although it has that form', async () => {
  const jobs = 'https://example.com/jobs';
  const csv = `page,source,medium,utm_url\n${shop},a,b,${shop}?utm_source=a\n${jobs},c,d,${jobs}?utm_source=c`;
  expect(await read(csv)).toEqual([
    { url: `${shop}?utm_source=a&utm_medium=b` },
    { url: `${jobs}?utm_source=c&utm_medium=d` },
  ]);
});

test('notes name the columns that were read as UTM values, and those that have gaps', async () => {
  const { notices } = await readRows(`URL,Source,Campaign\n${shop},a,spring\n${shop},b,`);
  expect(notices).toContain('campaign sheet, with these UTM columns: utmSource="Source", utmCampaign="Campaign"');
  expect(notices).toContain('some rows have no value in the column "Campaign"');
});

test.each([
  [`URL,Link,utm_source\n${shop}tea,https://bit.ly/menu,a`, `${shop}tea?utm_source=a`],
  [`Slug,URL,Source,Campaign\nmenu,${shop},mail,spring`, tagged('mail')],
  [`source,target,utm_campaign\n/menu,${shop},a`, `${shop}?utm_campaign=a`],
  [`keyword,url,campaign\nmenu,${shop},spring`, shop],
  [`source,url\nmenu,${shop}`, shop],
  [`source,target,campaign\nmenu,${shop},spring`, shop],
  [JSON.stringify([{ keyword: 'menu', url: shop, campaign: 'spring' }]), shop],
  [`source,target\nmenu,${shop}`, shop],
  [`keyword,url,utm_source\nmenu,${shop},`, shop],
  [`keyword,url,ios_url\nmenu,${shop},${tagged('ios')}`, shop],
  [`keyword,url,timestamp,ip,campaign\nmenu,${shop},2020-01-01,,spring`, shop],
  [`path,originalURL,idString,createdAt,source,utmTerm\nmenu,${shop},1,2020-01-01,api,a`, `${shop}?utm_term=a`],
  [`short_url,long_url,source,campaign,created_at,clicks\nhttps://s.io/menu,${shop},api,spring,2020-01-01,4`, shop],
  [`Short URL,URL,UTM Source,Campaign Name,Date,Clicks\nhttps://s.io/menu,${shop},a,spring,2020-01-01,4`, tagged('a')],
  [`source,target,campaign\nhttps://old.example/menu,${shop},spring`, shop],
])('the file %j keeps its code', async (content, url) => {
  expect(await read(content)).toMatchObject([{ code: 'menu', url }]);
});

test('beside a medium, a source that looks like an address is still a UTM value', async () => {
  expect(await read(`URL,Source,Medium\n${shop},reddit.com/r/tea,social`)).toEqual([
    { url: `${shop}?utm_source=reddit.com/r/tea&utm_medium=social` },
  ]);
});

test.each([
  [`URL,Source,Campaign\n${shop},reddit.com/r/tea,spring`, 'reddit.com/r/tea'],
  [`Destination,Source,Campaign\n${shop},mail,spring`, 'mail'],
])('if the user says that the source in %j is a UTM value, so is the campaign', async (csv, source) => {
  expect(await read(csv, { columns: { utmSource: 'Source' } })).toEqual([{ url: tagged(source) }]);
});

test('a path is appended to the base URL if the user says so', async () => {
  const csv = 'Base URL,Path,utm_source\nhttps://example.com/?a=1,/pricing?b=2#top,x\nhttps://example.com,,y';
  expect(await read(csv, { columns: { appendedPath: 'Path' } })).toEqual([
    { url: 'https://example.com/pricing?a=1&b=2&utm_source=x#top' },
    { url: 'https://example.com?utm_source=y' },
  ]);
});

test.each(['utm_source,utm_medium', 'a,b,c'])('rows that are wider than the header %s are reported', async (header) => {
  const width = header.split(',').length;
  await expect(read(`${header}\n${'x,'.repeat(width)}${shop}\n${'y,'.repeat(width)}${shop}`)).rejects.toThrow(
    `line 1 has ${width} cells, but line 2 has ${width + 1}`,
  );
});

test.each([
  ['source,campaign', [], tagged('mail')],
  ['source,campaign', ['source', 'campaign'], shop],
  ['utm_source,campaign', ['campaign'], `${shop}?utm_source=mail`],
  ['source,medium', [], `${shop}?utm_source=mail&utm_medium=spring`],
])('if the user names the code and the URL, the columns %s without %j give %s', async (headings, ignore, url) => {
  const columns = { code: 'code', url: 'url' };
  expect(await read(`code,url,${headings}\nmenu,${shop},mail,spring`, { columns, ignore })).toEqual([
    { code: 'menu', url },
  ]);
});
