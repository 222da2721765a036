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
    ['must be given now', text, { ...text, required: true }, 'is required, and was not'],
    ['has another type', text, { types: ['int'] }, 'does not take string any more'],
    ['may not be null any more', { types: ['string', 'null'] }, text, 'does not take null any more'],
    ['has a type now', {}, text, 'does not take any type any more'],
    ['has another default', { fixed: { default: [1] } }, { fixed: { default: [2] } }, 'default was [1], and is [2]'],
    ['has no default now', { fixed: { default: 0 } }, {}, 'default was 0, and is none'],
    ['has a default now', {}, { fixed: { default: 0 } }, 'default was none, and is 0'],
    ['has a higher lower bound', { limits: { min: 1 } }, { limits: { min: 2 } }, 'min was 1, and is 2'],
    [
      'has a lower upper bound',
      { limits: { maxLength: 9 } },
      { limits: { maxLength: 8 } },
      'maxLength was 9, and is 8',
    ],
    ['has a bound now', {}, { limits: { max: 8 } }, 'max was none, and is 8'],
    ['takes a value less', { values: ['a', 'b'] }, { values: ['b', 'c'] }, 'has no value "a" any more'],
    [
      'is now restricted to a list of values',
      text,
      { ...text, values: ['a', null] },
      'takes only "a", null, and took more',
    ],
    ['must match now', text, { ...text, pattern: 'a' }, 'pattern was none, and is "a"'],
    ['must match a different pattern', { pattern: 'a' }, { pattern: 'b' }, 'pattern was "a", and is "b"'],
    ['changes direction between client and server', {}, { use: 'read' }, 'was sent by programs, and is not'],
  ])('is reported as incompatible when it %s', (_, released, today, change) => {
    expect(changes(sent, released, today)).toEqual([`x > ${change}`]);
  });

  test.each<[string, Entry, Entry]>([
    ['is no longer required', { required: true }, {}],
    ['takes more types', text, { types: ['string', 'null'] }],
    ['takes any type', text, {}],
    ['has wider bounds', { limits: { min: 2, max: 3 } }, { limits: { min: 1, max: 4 } }],
    ['has no bounds any more', { limits: { min: 2, max: 3 } }, {}],
    ['takes more values', { values: ['a'] }, { values: ['b', 'a'] }],
    ['takes any value', { values: ['a'] }, {}],
    ['need not match any more', { pattern: 'a' }, {}],
    ['gains an optional part', {}, { parts: { y: text } }],
    ['gains an optional part that has required fields', {}, { parts: { y: { parts: { z: { required: true } } } } }],
  ])('stays compatible when it %s', (_, released, today) => {
    expect(changes(sent, released, today)).toEqual([]);
  });

  test('is reported as incompatible when it gains a required part, even if that part is nested in a value that clients read', () => {
    const today = { parts: { y: { required: true } } } as const;
    expect(changes(sent, {}, today)).toEqual(['x > y > is new, and required']);
    expect(changes(read, {}, today)).toEqual([]);
    expect(changes(read, {}, { parts: { y: { use: 'sent', required: true } } })).toEqual([
      'x > y > is new, and required',
    ]);
  });
});

describe('a value that clients read', () => {
  test.each<[string, Entry, Entry, string]>([
    ['may be absent now', { required: true }, {}, 'may be absent, and never was'],
    ['has another type', text, { types: ['number'] }, 'may be number, and was string'],
    ['may be null now', text, { types: ['string', 'null'] }, 'may be null, and was string'],
    ['may be anything now', text, {}, 'may be any type, and was string'],
    ['has another status', { fixed: { http: 409 } }, { fixed: { http: 412 } }, 'http was 409, and is 412'],
    [
      'has another set of labels',
      { fixed: { l: ['a'] } },
      { fixed: { l: ['a', 'b'] } },
      'l was ["a"], and is ["a","b"]',
    ],
    ['has a value less', { values: ['a', 'b'] }, { values: ['b'] }, 'has no value "a" any more'],
    ['has free text for values', { values: ['a'] }, {}, 'has no closed list of values any more'],
    ['changes direction between client and server', {}, { use: 'sent' }, 'was read by programs, and is not'],
  ])('is reported as incompatible when it %s', (_, released, today, change) => {
    expect(changes(read, released, today)).toEqual([`x > ${change}`]);
  });

  test.each<[string, Entry, Entry]>([
    ['is always there now', {}, { required: true }],
    ['is never null any more', { types: ['string', 'null'] }, text],
    ['has other bounds', { limits: { min: 1 } }, { limits: { min: 2 } }],
    ['has another form', { pattern: 'a' }, { pattern: 'b' }],
    ['has more values', { values: ['a'] }, { values: ['a', 'b'] }],
    ['has a list of values now', text, { ...text, values: ['a'] }],
    ['has more parts', {}, { parts: { y: { required: true } } }],
  ])('stays compatible when it %s', (_, released, today) => {
    expect(changes(read, released, today)).toEqual([]);
  });
});

test('reports a removed or renamed entry at any depth, with its path', () => {
  const released = { parts: { a: { parts: { b: text, c: text } }, d: {} } };
  expect(differences(released, { parts: { a: { parts: { c: text, B: text } } } })).toEqual([
    'a > b > is gone',
    'd > is gone',
  ]);
  expect(differences(released, {})).toEqual(['a > is gone', 'd > is gone']);
  expect(differences({ parts: { toString: {} } }, { parts: {} })).toEqual(['toString > is gone']);
});

test('reports all breaking changes at once, and none for equal entries', () => {
  const released: Entry = { use: 'sent', types: ['int'], limits: { min: 1, max: 9 }, parts: { a: text } };
  expect(differences(released, structuredClone(released))).toEqual([]);
  expect(differences(released, { use: 'sent', types: ['bytes'], limits: { min: 2, max: 8 } })).toHaveLength(4);
});
