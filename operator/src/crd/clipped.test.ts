// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { clipped } from './clipped.ts';
import { shortLinkClusterSchema } from './shortlink-cluster-schema.gen.ts';
import { schemaProblems } from './validate.ts';

it('truncates strings to their maxLength and leaves other values unchanged', () => {
  const text = { type: 'string', maxLength: 4 } as const;
  const schema = { properties: { a: text, list: { items: { properties: { a: text } } } } };
  const long = {
    a: '12345',
    other: '12345',
    number: 12345,
    list: [{ a: '1234' }, { a: '🙂🙂🙂🙂' }, { a: '🙂🙂🙂🙂🙂' }],
  };
  expect(clipped(schema, long)).toEqual({
    ...long,
    a: '123…',
    list: [{ a: '1234' }, { a: '🙂🙂🙂🙂' }, { a: '🙂🙂🙂…' }],
  });
});

it('if a status contains an overlong scheduler message, truncation makes the status valid', () => {
  const status = { plan: { step: 'wait', waitingFor: 'x'.repeat(7112) } };
  const schema = shortLinkClusterSchema.properties?.['status'] ?? {};
  expect(schemaProblems(schema, status)).not.toEqual([]);
  expect(schemaProblems(schema, clipped(schema, status))).toEqual([]);
});
