// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { differences } from './differences.ts';
import type { Entry } from './entry.ts';

const sent = (entry: Entry): Entry => ({ use: 'sent', parts: { x: entry } });
const read = (entry: Entry): Entry => ({ parts: { x: entry } });
const text = { types: ['string'] };

/** Returns the breaking changes reported for a field `x`. `wrap` determines whether clients send or read the field. */
function changes(wrap: (entry: Entry) => Entry, released: Entry, today: Entry): string[] {
  return differences(wrap(released), wrap(today));
}

describe('a value that clients send', () => {
  test.each<[string, Entry, Entry, string]>([
    ['becomes required', text, { ...text, required: true }, 'is now required'],
    ['changes its type', text, { types: ['int'] }, 'no longer accepts string'],
    ['is no longer nullable', { types: ['string', 'null'] }, text, 'no longer accepts null'],
    ['gains a type constraint', {}, text, 'no longer accepts any type'],
    [
      'changes its default',
      { fixed: { default: [1] } },
      { fixed: { default: [2] } },
      'default changed from [1] to [2]',
    ],
    ['loses its default', { fixed: { default: 0 } }, {}, 'default changed from 0 to none'],
    ['gains a default', {}, { fixed: { default: 0 } }, 'default changed from none to 0'],
    ['raises its minimum', { limits: { min: 1 } }, { limits: { min: 2 } }, 'min changed from 1 to 2'],
    ['lowers its maximum', { limits: { maxLength: 9 } }, { limits: { maxLength: 8 } }, 'maxLength changed from 9 to 8'],
    ['gains a bound', {}, { limits: { max: 8 } }, 'max changed from none to 8'],
    ['loses an allowed value', { values: ['a', 'b'] }, { values: ['b', 'c'] }, 'no longer has the value "a"'],
    ['is now restricted to a list of values', text, { ...text, values: ['a', null] }, 'now accepts only "a", null'],
    ['gains a pattern', text, { ...text, pattern: 'a' }, 'pattern changed from none to "a"'],
    ['must match a longer pattern', { pattern: 'a' }, { pattern: 'ab' }, 'pattern changed from "a" to "ab"'],
    ['must match a different pattern', { pattern: 'a' }, { pattern: 'b' }, 'pattern changed from "a" to "b"'],
    ['becomes a value that clients read', {}, { use: 'read' }, 'is no longer sent by clients'],
  ])('is reported as incompatible when it %s', (_, released, today, change) => {
    expect(changes(sent, released, today)).toEqual([`x > ${change}`]);
  });

  test.each<[string, Entry, Entry]>([
    ['is no longer required', { required: true }, {}],
    ['accepts more types', text, { types: ['string', 'null'] }],
    ['accepts any type', text, {}],
    ['has wider bounds', { limits: { min: 2, max: 3 } }, { limits: { min: 1, max: 4 } }],
    ['loses its bounds', { limits: { min: 2, max: 3 } }, {}],
    ['accepts more values', { values: ['a'] }, { values: ['b', 'a'] }],
    ['accepts any value', { values: ['a'] }, {}],
    ['gains an alternative in its pattern', { pattern: '^a$' }, { pattern: '^a$|^b$' }],
    ['gains a first alternative in its pattern', { pattern: '^a$' }, { pattern: '^$|^a$' }],
    ['loses its pattern', { pattern: 'a' }, {}],
    ['gains an optional field', {}, { parts: { y: text } }],
    ['gains an optional field that has required subfields', {}, { parts: { y: { parts: { z: { required: true } } } } }],
  ])('stays compatible when it %s', (_, released, today) => {
    expect(changes(sent, released, today)).toEqual([]);
  });

  test('is reported as incompatible when it gains a required field', () => {
    const today = { parts: { y: { required: true } } } as const;
    expect(changes(sent, {}, today)).toEqual(['x > y > is new and required']);
    expect(changes(read, {}, today)).toEqual([]);
    expect(changes(read, {}, { parts: { y: { use: 'sent', required: true } } })).toEqual([
      'x > y > is new and required',
    ]);
  });
});

describe('a value that clients read', () => {
  test.each<[string, Entry, Entry, string]>([
    ['becomes optional', { required: true }, {}, 'may now be absent'],
    ['changes its type', text, { types: ['number'] }, 'may now be number instead of string'],
    ['becomes nullable', text, { types: ['string', 'null'] }, 'may now be null instead of string'],
    ['loses its type constraint', text, {}, 'may now be any type instead of string'],
    ['changes its HTTP status', { fixed: { http: 409 } }, { fixed: { http: 412 } }, 'http changed from 409 to 412'],
    ['changes its labels', { fixed: { l: ['a'] } }, { fixed: { l: ['a', 'b'] } }, 'l changed from ["a"] to ["a","b"]'],
    ['loses an enumeration value', { values: ['a', 'b'] }, { values: ['b'] }, 'no longer has the value "a"'],
    ['is no longer an enumeration', { values: ['a'] }, {}, 'is no longer an enumeration'],
    ['becomes a value that clients send', {}, { use: 'sent' }, 'is no longer read by clients'],
  ])('is reported as incompatible when it %s', (_, released, today, change) => {
    expect(changes(read, released, today)).toEqual([`x > ${change}`]);
  });

  test.each<[string, Entry, Entry]>([
    ['becomes required', {}, { required: true }],
    ['is no longer nullable', { types: ['string', 'null'] }, text],
    ['changes its bounds', { limits: { min: 1 } }, { limits: { min: 2 } }],
    ['changes its pattern', { pattern: 'a' }, { pattern: 'b' }],
    ['gains an enumeration value', { values: ['a'] }, { values: ['a', 'b'] }],
    ['becomes an enumeration', text, { ...text, values: ['a'] }],
    ['gains a field', {}, { parts: { y: { required: true } } }],
  ])('stays compatible when it %s', (_, released, today) => {
    expect(changes(read, released, today)).toEqual([]);
  });
});

test('reports the path of a removed or renamed entry at any nesting depth', () => {
  const released = { parts: { a: { parts: { b: text, c: text } }, d: {} } };
  expect(differences(released, { parts: { a: { parts: { c: text, B: text } } } })).toEqual([
    'a > b > was removed',
    'd > was removed',
  ]);
  expect(differences(released, {})).toEqual(['a > was removed', 'd > was removed']);
  expect(differences({ parts: { toString: {} } }, { parts: {} })).toEqual(['toString > was removed']);
});

test('reports every breaking change of an entry, and reports nothing if the entry is unchanged', () => {
  const released: Entry = { use: 'sent', types: ['int'], limits: { min: 1, max: 9 }, parts: { a: text } };
  expect(differences(released, structuredClone(released))).toEqual([]);
  expect(differences(released, { use: 'sent', types: ['bytes'], limits: { min: 2, max: 8 } })).toHaveLength(4);
});
