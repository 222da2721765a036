// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { fromHex, toHex } from '@shortlink/common/bytes.ts';
import { linkAttributeNames, linkAttributes, percentRulesTag } from '@shortlink/common/links/link-attributes.ts';
import { expect, it } from 'vitest';
import { decodeAttributes, encodeAttributes } from './attribute-block.ts';

it('stores attributes in tag order', () => {
  expect(toHex(encodeAttributes({ notes: 'n', tags: ['a', 'b'], title: 't' }))).toBe('01017402020161016203016e');
  const tags = linkAttributeNames.map((name) => linkAttributes[name].tag);
  expect(tags).toEqual([...new Set(tags)].sort((a, b) => a - b));
  expect(tags).not.toContain(percentRulesTag);
});

it.each([
  [{ url: 'u' }, '0a0100000001750f01'],
  [{ percent: 30, url: 'u' }, '0f0110011e0000000175'],
])('stores the rule %j with the oldest tag that can hold it', (rule, hex) => {
  const attributes = { rules: [rule], block: 1 };
  expect(toHex(encodeAttributes(attributes))).toBe(hex);
  expect(decodeAttributes(fromHex(hex), {})).toEqual(attributes);
});

it.each([
  ['an unknown tag', '7f0174'],
  ['a repeated tag', '010174010174'],
  ['tags out of order', '03016e010174'],
  ['rules under both tags', '0a01000000017510011e0000000175'],
  ['the tag for percentages without one', '1001000000000175'],
  ['an empty block', ''],
])('rejects %s', (_, hex) => {
  expect(() => decodeAttributes(fromHex(hex), {})).toThrow(DecodeError);
});
