// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { completeUrl, splitUrls } from './typed-urls.ts';

test.each([
  [' example.com/a?b=c:d\n', 'https://example.com/a?b=c:d'],
  ['bücher.example:8443', 'https://bücher.example:8443'],
  ['http://example.com', 'http://example.com'],
  ['mailto:team@example.com', 'mailto:team@example.com'],
  ['mailto:team@example.com?subject=Spring menu', 'mailto:team@example.com?subject=Spring menu'],
  ['sms:+15550100?body=See https://example.com/', 'sms:+15550100?body=See https://example.com/'],
  ['ftp://example.com/annual report.pdf', 'ftp://example.com/annual report.pdf'],
  ['team@example.com', 'team@example.com'],
  ['not a URL.', 'not a URL.'],
  ['report.pdf', 'report.pdf'],
  ['10.30', '10.30'],
  ['J.Smith', 'J.Smith'],
  ['Example.Com', 'https://Example.Com'],
  ['10.0.0.1/status', 'https://10.0.0.1/status'],
  ['https://example.com/*/a_b_', 'https://example.com/*/a_b_'],
  ['*https://example.com/b2*', 'https://example.com/b2'],
  ['*See https://example.com/b2* today', 'https://example.com/b2'],
  ['_https://example.com/a_b_.', 'https://example.com/a_b'],
  ['`https://example.com/b3`', 'https://example.com/b3'],
  ['**a.example/b3**', 'https://a.example/b3'],
  ['<https://example.com/b1|label>', 'https://example.com/b1'],
  ['See <https://example.com/b1|example.com/other page>', 'https://example.com/b1'],
  ['[example.com/other](https://wiki.example/Go_(game))', 'https://wiki.example/Go_(game)'],
  ['Go to www.example.com/a6 today', 'https://www.example.com/a6'],
  ['Example.com has the menu at example.com/menu.', 'https://example.com/menu'],
])('completes the typed text %j to %s', (typed, url) => expect(completeUrl(typed)).toBe(url));

test.each([
  ['\uFEFFhttps://a.example/c\r\n\r\nb.example\n', ['https://a.example/c', 'b.example']],
  [
    'https://a.example/, HTTP://b.example/;  www.c.example',
    ['https://a.example/', 'HTTP://b.example/', 'www.c.example'],
  ],
  ['a.example/x b.example/y\tc.example', ['a.example/x', 'b.example/y', 'c.example']],
  ['https://a.example/annual report.pdf', ['https://a.example/annual report.pdf']],
  [
    'https://a.example/w_9,https://b.example/?to=https://c.example,',
    ['https://a.example/w_9,https://b.example/?to=https://c.example,'],
  ],
  [' \n', []],
  ['Source: Example (https://a.example/c)', ['https://a.example/c']],
  ['3.56 复制打开【作品】 https://v.example/iR5a/ 09/12 a@b.Ac :2pm', ['https://v.example/iR5a/']],
  ['看看https://a.example/x，好', ['https://a.example/x']],
  ['Source:https://a.example/x', ['https://a.example/x']],
  ['The title of the page\nhttps://a.example/x\nEnjoy!', ['https://a.example/x']],
  ['https://a.example/x and then https://b.example/y.', ['https://a.example/x', 'https://b.example/y']],
  ['https://a.example/x\nhtp://b.example/y', ['https://a.example/x', 'htp://b.example/y']],
  ['Hi,\nhere is the menu https://example.com/e6\nJ.Smith\nj.smith', ['https://example.com/e6']],
  ['https://a.example/x\nreport.pdf\n10.30\nJ.Smith', ['https://a.example/x']],
  ['Our two sites:\nexample.com\nb.example/y', ['example.com', 'b.example/y']],
])('splits the pasted text %j into URLs', (text, urls) => expect(splitUrls(text)).toEqual(urls));

test('does not guess whether the words after a URL belong to it', () => {
  expect(() => completeUrl('https://news.example/e via @someone')).toThrow('remove “via @someone”, or write each');
});

test('rejects multiple URLs in a field that expects a single URL', () => {
  expect(() => completeUrl('https://a.example/ https://b.example/')).toThrow('enter one URL, not 2');
});
