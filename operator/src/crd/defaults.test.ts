// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { withDefaults } from './defaults.ts';
import type { Schema } from './schema.ts';

const schema: Schema = {
  type: 'object',
  properties: {
    name: { type: 'string' },
    count: { type: 'integer', default: 3 },
    outer: {
      type: 'object',
      default: {},
      properties: { inner: { type: 'string', default: 'a' }, other: { type: 'string' } },
    },
    absent: { type: 'object', properties: { inner: { type: 'string', default: 'b' } } },
    list: {
      type: 'array',
      items: { type: 'object', properties: { flag: { type: 'boolean', default: false } } },
    },
    map: {
      type: 'object',
      additionalProperties: { type: 'object', properties: { size: { type: 'string', default: '1Gi' } } },
    },
    open: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
  },
};

describe('withDefaults', () => {
  test('fills in absent fields recursively', () => {
    expect(withDefaults(schema, {})).toEqual({ count: 3, outer: { inner: 'a' } });
  });

  test('preserves given values, including falsy ones', () => {
    const given = { count: 0, outer: { inner: '', other: 'x' } };
    expect(withDefaults(schema, given)).toEqual(given);
  });

  test('replaces null with the default, as the API server does', () => {
    expect(withDefaults(schema, { count: null, list: undefined, outer: { inner: null } })).toEqual({
      count: 3,
      outer: { inner: 'a' },
    });
  });

  test('drops a null field that has no default, unless the field is nullable', () => {
    const nulls: Schema = { properties: { name: { type: 'string' }, value: { type: 'string', nullable: true } } };
    expect(withDefaults(nulls, { name: null, value: null })).toEqual({ value: null });
  });

  test('does not create an object that has no default of its own', () => {
    expect(withDefaults(schema, {})).not.toHaveProperty('absent');
    expect(withDefaults(schema, { absent: {} })).toHaveProperty('absent', { inner: 'b' });
  });

  test('applies defaults to list items and map values', () => {
    const filled = withDefaults(schema, { list: [{}, { flag: true }], map: { one: {} } });
    expect(filled).toMatchObject({ list: [{ flag: false }, { flag: true }], map: { one: { size: '1Gi' } } });
  });

  test('preserves unknown fields and values of the wrong type', () => {
    expect(withDefaults(schema, { open: { a: null }, list: 'x', other: 1 })).toMatchObject({
      open: { a: null },
      list: 'x',
      other: 1,
    });
    expect(withDefaults(schema, 'x')).toBe('x');
  });

  test('is idempotent', () => {
    const once = withDefaults(schema, { list: [{}] });
    expect(withDefaults(schema, once)).toEqual(once);
  });

  test("returns a copy of each default instead of the schema's own object", () => {
    const filled = withDefaults(schema, {}) as { outer: object };
    expect(filled.outer).not.toBe(schema.properties?.['outer']?.default);
  });
});
