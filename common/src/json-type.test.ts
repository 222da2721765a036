// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { utf8 } from './bytes.ts';
import { areJsonValues } from './json-type.ts';

const isValue = (text: string) => areJsonValues([{ value: utf8(text) }]);

it('takes every kind of JSON value, also after white space', () => {
  const values = ['{}', '[]', '""', '-1', ...'0123456789'.split(''), 'true', 'false', 'null'];
  const texts = ['', ' ', '\t', '\n', '\r'].flatMap((space) => values.map((value) => space + value));
  expect(texts.filter((text) => !isValue(text))).toEqual([]);
});

it('takes nothing else, even where it begins like one', () => {
  expect(['', 'message', 'text', '{', '1 2', '\uFEFF1'].filter(isValue)).toEqual([]);
});
