// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { utf8 } from '../bytes.ts';
import { areJsonValues } from './json-type.ts';

const isValue = (text: string) => areJsonValues([{ value: utf8(text) }]);

it('accepts every kind of JSON value, with or without leading whitespace', () => {
  const values = ['{}', '[]', '""', '-1', ...'0123456789'.split(''), 'true', 'false', 'null'];
  const texts = ['', ' ', '\t', '\n', '\r'].flatMap((space) => values.map((value) => space + value));
  expect(texts.filter((text) => !isValue(text))).toEqual([]);
});

it('rejects invalid JSON, even if it starts like a value', () => {
  expect(['', 'message', 'text', '{', '1 2', '\uFEFF1'].filter(isValue)).toEqual([]);
});
