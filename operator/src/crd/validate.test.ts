// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import type { Schema } from './schema.ts';
import { shortLinkClusterSchema } from './shortlink-cluster-schema.gen.ts';
import { formatSchemaProblem, patternWords, schemaProblems } from './validate.ts';

const schema: Schema = {
  type: 'object',
  required: ['size'],
  properties: {
    size: { type: 'string', pattern: '^[0-9]+(Ki|Mi|Gi|Ti)?$', maxLength: 6 },
    count: { type: 'integer', minimum: 1, maximum: 5 },
    mode: { type: 'string', enum: ['Copy', 'Adopt'] },
    status: { type: 'integer', enum: [301, 302] },
    on: { type: 'boolean' },
    text: { type: 'string', minLength: 1, pattern: '^[a-z]*$' },
    at: { type: 'string', format: 'date-time' },
    hosts: { type: 'array', minItems: 1, maxItems: 2, items: { type: 'string' }, 'x-kubernetes-list-type': 'set' },
    refs: {
      type: 'array',
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': ['name'],
      items: { type: 'object', required: ['name'], properties: { name: { type: 'string' } } },
    },
    amounts: { type: 'object', maxProperties: 1, additionalProperties: { 'x-kubernetes-int-or-string': true } },
    open: {
      type: 'object',
      'x-kubernetes-preserve-unknown-fields': true,
      properties: { hostname: { type: 'string' } },
    },
  },
};

function problems(fields: object): string[] {
  return schemaProblems(schema, { size: '1Gi', ...fields }).map(formatSchemaProblem);
}

describe('a valid value', () => {
  test.each([
    [{}],
    [{ count: 1, mode: 'Copy', status: 301, on: false, text: 'a', at: '2026-11-28T14:57:06Z' }],
    [{ hosts: ['a', 'b'], refs: [{ name: 'a' }, { name: 'b' }] }],
    [{ amounts: { cpu: 2 } }],
    [{ amounts: { cpu: '500m' } }],
    [{ open: { anything: [1], hostname: 'x' } }],
  ])('%j has no problems', (fields) => {
    expect(problems(fields)).toEqual([]);
  });
});

describe('validation problems', () => {
  test.each([
    [{ size: '1GB' }, 'size: "1GB" is not a size, such as 512Ki, 64Mi or 1Gi'],
    [{ size: 10 }, 'size: 10 is not a string: write "10"'],
    [{ size: '10000Gi' }, 'size: has 7 characters; the maximum is 6'],
    [{ count: 0 }, 'count: 0 is below the minimum of 1'],
    [{ count: 6 }, 'count: 6 is above the maximum of 5'],
    [{ count: '3' }, 'count: "3" is not an integer'],
    [{ count: 1.5 }, 'count: 1.5 is not an integer'],
    [{ mode: 'adopt' }, 'mode: "adopt" is not one of Copy, Adopt; did you mean Adopt?'],
    [{ status: 307 }, 'status: 307 is not one of 301, 302'],
    [{ on: 'yes' }, 'on: "yes" is not a boolean'],
    [{ text: '' }, 'text: must not be empty'],
    [{ text: 'A' }, 'text: "A" is not of the form ^[a-z]*$'],
    [{ at: 'noon' }, 'at: "noon" is not an RFC 3339 timestamp'],
    [{ hosts: 'a' }, 'hosts: "a" is not a list'],
    [{ hosts: [] }, 'hosts: must have at least 1 item'],
    [{ hosts: ['a', 'b', 'c'] }, 'hosts: has 3 items; the maximum is 2'],
    [{ hosts: ['a', 'a'] }, 'hosts[1]: "a" is listed twice'],
    [{ hosts: ['a', 1] }, 'hosts[1]: 1 is not a string: write "1"'],
    [{ refs: [{ name: 'a' }, { name: 'a' }] }, 'refs[1]: name "a" is listed twice'],
    [{ refs: [{}] }, 'refs[0].name: is required'],
    [{ refs: [{ name: 'a', nam: 'b' }] }, 'refs[0].nam: is not a field of this resource; did you mean name?'],
    [{ amounts: { cpu: 1.5 } }, 'amounts.cpu: 1.5 is not an integer or a string'],
    [{ amounts: { cpu: 1, memory: 1 } }, 'amounts: has 2 fields; the maximum is 1'],
    [{ open: { hostname: 1 } }, 'open.hostname: 1 is not a string: write "1"'],
    [{ open: [] }, 'open: [] is not an object'],
    [{ counts: 3 }, 'counts: is not a field of this resource; did you mean count?'],
  ])('%j is rejected with the message: %s', (fields, message) => {
    expect(problems(fields)).toEqual([message]);
  });

  test('if no valid field resembles an unknown field, the message lists all valid fields', () => {
    expect(schemaProblems({ type: 'object', properties: { a: {}, b: {} } }, { zebra: 1 })).toEqual([
      { path: 'zebra', message: 'is not a field of this resource; valid fields are a, b' },
    ]);
  });

  test('a problem with the root value has no path', () => {
    expect(schemaProblems(schema, 3).map(formatSchemaProblem)).toEqual(['3 is not an object']);
  });

  test('a missing required field is reported', () => {
    expect(schemaProblems(schema, {})).toEqual([{ path: 'size', message: 'is required' }]);
  });

  test('an unknown field is reported even if Object.prototype has a member with the same name', () => {
    expect(problems({ constructor: 1 })).toEqual([expect.stringContaining('constructor: is not a field')]);
  });

  test('at most 50 problems are reported', () => {
    const many = Object.fromEntries(Array.from({ length: 60 }, (_, i) => [`x${i}`, i]));
    expect(problems(many)).toHaveLength(50);
  });
});

describe('the schema of the cluster', () => {
  const patterns = (at: Schema): string[] => [
    ...(at.pattern === undefined ? [] : [at.pattern]),
    ...Object.values(at.properties ?? {}).flatMap(patterns),
    ...(at.items === undefined ? [] : patterns(at.items)),
    ...(at.additionalProperties === undefined ? [] : patterns(at.additionalProperties)),
  ];

  test('uses every pattern in patternWords, and contains only valid JavaScript patterns', () => {
    const all = patterns(shortLinkClusterSchema);
    expect(Object.keys(patternWords).filter((pattern) => !all.includes(pattern))).toEqual([]);
    for (const pattern of all) expect(() => new RegExp(pattern, 'u'), pattern).not.toThrow();
  });
});
