// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { parameterOf, withParameter } from './url-parameters.ts';

test.each([
  ['a.example', 'mail', 'a.example?utm_source=mail'],
  ['a.example/?q=a+b%2c&flag#/page?x=1', 'mail', 'a.example/?q=a+b%2c&flag&utm_source=mail#/page?x=1'],
  ['a.example/?UTM_Source=old&id=1&utm_source=older', 'new', 'a.example/?utm_source=new&id=1'],
  ['a.example/?utm_source=old#top', '', 'a.example/#top'],
  [
    'a.example/?utm_source_platform=x',
    'R&D 100% +é ',
    'a.example/?utm_source_platform=x&utm_source=R%26D%20100%25%20%2Bé%20',
  ],
  ['a.example/?', '{{site.name}}', 'a.example/?utm_source={{site.name}}'],
])('in %s, sets utm_source to %j and preserves the rest of the URL', (url, value, changed) => {
  expect(withParameter(url, 'utm_source', value)).toBe(changed);
  expect(parameterOf(changed, 'utm_source')).toBe(value);
});

test('decodes a plus sign as a space, and leaves a malformed percent escape unchanged', () => {
  expect(parameterOf('a.example/?utm_term=red+shoes', 'utm_term')).toBe('red shoes');
  expect(parameterOf('a.example/?utm_term=50%', 'utm_term')).toBe('50%');
});
