// SPDX-License-Identifier: Apache-2.0
import { fromHex, utf8 } from '@shortlink/common/bytes.ts';
import { expect, test } from 'vitest';
import { titleOf } from './html-title.ts';

const titleIn = (html: string) => titleOf({ type: 'text/html', bytes: utf8(html) });

test.each([
  ['<TITLE data-a="b">\n  Caf&eacute; &amp;\tB&#228;r&#x1F98A;&nbsp;&#150; <b>\u0007</TITLE >', 'Café & Bär🦊 – <b>'],
  [
    '<!-- <title>a</title> --><script>"<title>b</title>"</script><svg><title>c</title></svg><svg/><title>d</title>',
    'd',
  ],
  ['<title-bar>a</title-bar><title>&amp;lt;</title><title>b</title>', '&lt;'],
  [`<title>${'é'.repeat(300)}</title>`, 'é'.repeat(256)],
  ['<title> </title>', undefined],
  ['<title>Truncat', undefined],
  ['<h1>a</h1>', undefined],
])('reads the title of %j', (html, title) => {
  expect(titleIn(html)).toBe(title);
});

test.each([
  ['the header', '; charset="Shift_JIS"', '<meta charset=utf-8>', '93fa967b', '日本'],
  ['a meta element', '', "<meta name=a><meta charset='euc-jp'>", 'c6fccbdc', '日本'],
  ['http-equiv', '; charset=none', '<meta http-equiv=Content-Type content="text/html; charset=koi8-r">', 'c4c1', 'да'],
  ['an XML declaration', '', '<?xml version="1.0" encoding="windows-1251"?>', 'e4e0', 'да'],
  ['a byte order mark', '; charset=latin1', '\uFEFF', 'c3a9', 'é'],
  ['nothing, in UTF-8', '', '<meta charset=utf-16>', 'c3a9', 'é'],
  ['a late meta element', '', `<!--${' '.repeat(2000)}--><meta charset=latin1>`, 'e980', 'é€'],
  ['nothing, and returns no title that is not UTF-8', '', '', 'e8616a', undefined],
])('takes the encoding from %s', (_, parameter, head, hex, title) => {
  const bytes = Buffer.concat([utf8(`${head}<title>`), fromHex(hex), utf8('</title>')]);
  expect(titleOf({ type: `text/html${parameter}`, bytes })).toBe(title);
});

test.each([
  ['application/xhtml+xml', 'да'],
  ['text/html', 'ДЮ'],
])('if the declarations of a page differ, its type %s decides', (type, title) => {
  const head = utf8("<?xml version='1.0' encoding='windows-1251'?><meta charset=koi8-r><title>");
  expect(titleOf({ type, bytes: Buffer.concat([head, fromHex('e4e0'), utf8('</title>')]) })).toBe(title);
});

test('reads UTF-16, and UTF-8 that ends within a character', () => {
  expect(titleOf({ type: 'text/html', bytes: Buffer.from('\uFEFF<title>é</title>', 'utf16le') })).toBe('é');
  expect(titleOf({ type: 'text/html', bytes: utf8('<title>é</title>é').subarray(0, -1) })).toBe('é');
});

test.each(['<title ', '<!--', '<meta ', '<svg/>', '<meta charset '])('scans a megabyte of %j only once', (text) => {
  expect(titleIn(text.repeat(2 ** 20 / text.length))).toBeUndefined();
});
