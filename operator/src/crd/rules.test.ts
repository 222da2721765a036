// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { dirname } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readCrd } from '../../../tools/gen/crd-source.ts';
import { withDefaults } from './defaults.ts';
import { readCluster } from './read-cluster.ts';
import { isFields } from './schema.ts';
import type { DescribedSchema } from './schema.ts';
import { celValidator } from './testing/cel-validator.ts';
import { caseProblem, readFixture, readRuleCases } from './testing/rule-cases.ts';

const root = dirname(dirname(dirname(import.meta.dirname)));
const crd = readCrd(root);
const cases = readRuleCases(root);
const validate = celValidator(crd);

interface At {
  readonly path: string;
  readonly schema: DescribedSchema;
}

/** Returns every nested schema with its path. `[]` stands for list items and `{}` for map values. */
function everySchema({ path, schema }: At): At[] {
  const below: At[] = Object.entries(schema.properties ?? {}).map(([name, field]) => ({
    path: path === '' ? name : `${path}.${name}`,
    schema: field,
  }));
  if (schema.items !== undefined) below.push({ path: `${path}[]`, schema: schema.items });
  if (schema.additionalProperties !== undefined) below.push({ path: `${path}{}`, schema: schema.additionalProperties });
  return [{ path, schema }, ...below.flatMap(everySchema)];
}

const schemas = everySchema({ path: '', schema: crd });
/** These fields exist in the schema only so that a validation rule can reject any use of them. */
const rejected = schemas
  .filter(({ schema }) => schema.description?.startsWith('Not allowed') === true)
  .map(({ path }) => path);
const rules = schemas.flatMap(({ path, schema }) =>
  (schema['x-kubernetes-validations'] ?? []).map(({ message }) => `${path}: ${message}`),
);

describe('the rules of the CustomResourceDefinition', () => {
  test('every rule has an accepted and a rejected test case, and every test case names a known rule', () => {
    const withCase = (isAccepted: boolean): string[] =>
      [
        ...new Set(
          cases.filter((one) => one.isAccepted === isAccepted).map(({ rule, message }) => `${rule}: ${message}`),
        ),
      ].toSorted();
    expect(withCase(true)).toEqual(rules.toSorted());
    expect(withCase(false)).toEqual(rules.toSorted());
  });

  test.each(cases)('the validator returns accepted=$isAccepted for the case $name', async (one) => {
    expect(await caseProblem(one, validate)).toBeUndefined();
  });

  test('a rule is tested with updates if and only if it uses oldSelf', () => {
    const transitions = new Set(
      schemas.flatMap(({ path, schema }) =>
        (schema['x-kubernetes-validations'] ?? [])
          .filter(({ rule }) => rule.includes('oldSelf'))
          .map(({ message }) => `${path}: ${message}`),
      ),
    );
    const mixed = cases.filter(
      ({ rule, message, before }) => transitions.has(`${rule}: ${message}`) !== (before !== undefined),
    );
    expect(mixed).toEqual([]);
  });
});

describe('the schema', () => {
  test('describes every field, list item and map value', () => {
    expect(schemas.filter(({ schema }) => (schema.description ?? '') === '').map(({ path }) => path)).toEqual([]);
  });

  test('limits the size of every list, map and string in the spec and status', () => {
    const unbounded = schemas
      .filter(({ path }) => /^(?:spec|status)\b/.test(path))
      .filter(({ schema }) => {
        if (schema.type === 'array') return schema.maxItems === undefined;
        if (schema.additionalProperties !== undefined) return schema.maxProperties === undefined;
        return schema.type === 'string' && schema.enum === undefined && schema.format === undefined
          ? schema.maxLength === undefined
          : false;
      });
    expect(unbounded.map(({ path }) => path)).toEqual([]);
  });

  test('declares a list type for every list that users can set', () => {
    const silent = schemas.filter(
      ({ schema }) => schema.type === 'array' && schema['x-kubernetes-list-type'] === undefined,
    );
    expect(silent.map(({ path }) => path).filter((path) => !rejected.includes(path))).toEqual([]);
  });

  // The API server validates a default before it applies nested defaults. A rule therefore sees only the fields that
  // the default itself sets.
  test('gives each object a default that matches the defaults of its fields', () => {
    for (const { path, schema } of schemas) {
      if (!isFields(schema.default) || ['spec.resources', 'status'].includes(path)) continue;
      expect(withDefaults(schema, schema.default), path).toEqual(withDefaults(schema, {}));
    }
  });
});

describe('the fixtures', () => {
  test('include a valid minimal object', async () => {
    expect(await validate(undefined, readFixture(root, 'minimal.yaml'))).toEqual([]);
    expect(readCluster(readFixture(root, 'minimal.yaml'))).toHaveProperty('cluster');
  });

  test('include a valid object that sets every spec field', async () => {
    const full = readFixture(root, 'full.yaml');
    expect(await validate(undefined, full)).toEqual([]);
    const absent = schemas.filter(
      ({ path }) => path.startsWith('spec.') && !rejected.some((one) => path.startsWith(one)) && !isSet(full, path),
    );
    // The fixture cannot set these fields. The rules allow only one source of certificates, data and identity, and
    // only additional regions use `region.join`.
    const exclusive = /^spec\.(tls\.secretRef|serviceAccount\.name|region\.join|bootstrap\.fromObjectStore\.backup)/;
    expect(absent.map(({ path }) => path).filter((path) => !exclusive.test(path))).toEqual([]);
  });
});

/** Returns whether an object has a value at a schema path. */
function isSet(value: unknown, path: string): boolean {
  if (path === '') return value !== undefined;
  const [, name = '', rest = ''] = /^\.?(\[\]|\{\}|[^.[{]+)(.*)$/.exec(path) ?? [];
  if (name === '[]') return Array.isArray(value) && value.some((item) => isSet(item, rest));
  if (name === '{}') return isFields(value) && Object.values(value).some((item) => isSet(item, rest));
  return isFields(value) && isSet(value[name], rest);
}
