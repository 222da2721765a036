// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { covers, project } from './projection.ts';

describe('covers()', () => {
  test.each([
    ['with additional default fields', { spec: { a: 1 } }, { spec: { a: 1, b: 2 }, status: {} }],
    [
      'that omits fields whose desired values are empty or false',
      { spec: { a: 1, flag: false, list: [], text: '', map: {} } },
      { spec: { a: 1 } },
    ],
    [
      'with additional injected containers',
      { containers: [{ name: 'node', image: 'x' }] },
      {
        containers: [
          { name: 'sidecar', image: 'y' },
          { name: 'node', image: 'x', imagePullPolicy: 'Always' },
        ],
      },
    ],
    ['with reordered keys', { a: { b: 1, c: 2 } }, { a: { c: 2, b: 1 } }],
  ])('accepts an observed object %s', (_title, intent, observed) => {
    expect(covers(observed, intent)).toBe(true);
  });

  test.each([
    ['with a different value', { spec: { a: 1 } }, { spec: { a: 2 } }],
    ['with a missing field', { spec: { a: 1 } }, { spec: {} }],
    ['that lacks a desired container', { c: [{ name: 'node' }] }, { c: [{ name: 'other' }] }],
    ['with an extra argument', { args: ['a'] }, { args: ['a', 'b'] }],
    [
      'in which one of two mounts of the same volume differs',
      {
        m: [
          { name: 'data', path: '/a' },
          { name: 'data', path: '/b' },
        ],
      },
      {
        m: [
          { name: 'data', path: '/a' },
          { name: 'data', path: '/c' },
        ],
      },
    ],
    ['with reordered arguments', { args: ['a', 'b'] }, { args: ['b', 'a'] }],
    ['with the same quantity in a different unit', { size: '1024Mi' }, { size: '1Gi' }],
    ['in which a false value has become true', { flag: false }, { flag: true }],
  ])('rejects an observed object %s', (_title, intent, observed) => {
    expect(covers(observed, intent)).toBe(false);
  });

  test('accepts an observed object that equals the desired object', () => {
    fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        expect(covers(value, value)).toBe(true);
      }),
    );
  });
});

test('a projection contains only the observed fields that the desired object also sets', () => {
  const intent = { spec: { a: 1, list: [{ name: 'x', v: 1 }] } };
  const observed = { spec: { a: 3, z: 1, list: [{ name: 'y' }, { name: 'x', v: 2, w: 5 }] }, status: 1 };
  expect(project(intent, observed)).toEqual({ spec: { a: 3, list: [{ name: 'x', v: 2 }] } });
});
