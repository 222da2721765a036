// SPDX-License-Identifier: Apache-2.0
import { openApiDocument } from '@shortlink/api/openapi.ts';
import { portableDocument } from '@shortlink/api/portable-schemas.ts';
import { operations as definitions } from '@shortlink/api/resources/all.ts';
import { describe, expect, test } from 'vitest';
import { asArray, asObject } from '../testing/json-schema.ts';
import { operationsIn } from '../testing/operations.ts';

const document = asObject(portableDocument(openApiDocument(definitions)));
const operations = () => operationsIn(document);

function components(): Readonly<Record<string, unknown>> {
  return asObject(asObject(document['components'])['schemas']);
}

function objectsIn(value: unknown): ReturnType<typeof asObject>[] {
  return typeof value === 'object' && value !== null
    ? [asObject(value), ...Object.values(value).flatMap(objectsIn)]
    : [];
}

describe('the OpenAPI document', () => {
  test('uses OpenAPI 3.1, and has unique operation IDs, only declared tags and no dangling references', () => {
    expect(document['openapi']).toMatch(/^3\.1\./);
    expect(asObject(document['info'])).toMatchObject({ title: 'Shortlink', version: expect.any(String) });
    const ids = operations().map(({ operation }) => operation['operationId']);
    expect(new Set(ids).size).toBe(ids.length);
    const tags = asArray(document['tags']).map((tag) => asObject(tag)['name']);
    for (const { operation } of operations()) {
      expect(operation['summary']).toEqual(expect.stringMatching(/^[A-Z].*[^.]$/));
      expect(tags).toEqual(expect.arrayContaining([...asArray(operation['tags'])]));
    }
    const references = JSON.stringify(document).matchAll(/"\$ref":"#\/components\/schemas\/(\w+)"/g);
    const names = new Set([...references].map((match) => match[1]));
    expect([...names].filter((name) => !(String(name) in components()))).toEqual([]);
    expect(Object.keys(components()).filter((name) => !names.has(name))).toEqual([]);
  });

  test('declares exactly the parameters that appear in each path, and marks them as required', () => {
    for (const { path, operation } of operations()) {
      const inPath = [...path.matchAll(/\{(\w+)\}/g)].map((match) => match[1]);
      const declared = asArray(operation['parameters'])
        .map(asObject)
        .filter((parameter) => parameter['in'] === 'path');
      expect(declared.map((parameter) => parameter['name'])).toEqual(inPath);
      expect(declared.every((parameter) => parameter['required'] === true)).toBe(true);
    }
  });

  test('lets generated clients omit every optional field that can be null', () => {
    const nullable = objectsIn(document).flatMap(({ properties, required }) =>
      Object.entries(asObject(properties))
        .filter(([name]) => !asArray(required).includes(name))
        .map(([name, field]) => ({ name, field: asObject(field) }))
        .filter(({ field }) => JSON.stringify([field['type'], field['anyOf']]).includes('"null"')),
    );
    expect(nullable.map(({ name }) => name)).toContain('password');
    expect(nullable.filter(({ field }) => field['x-omitempty'] !== true)).toEqual([]);
  });

  test(
    'lets responses and webhooks gain values and fields, but lists the values of requests',
    { tags: ['integration'] },
    () => {
      const reachable = (value: unknown): ReturnType<typeof objectsIn> =>
        objectsIn(value).flatMap((one) => {
          const name = typeof one['$ref'] === 'string' ? one['$ref'].replace('#/components/schemas/', '') : '';
          return [one, ...reachable(components()[name])];
        });
      const read = reachable([...operations().map(({ operation }) => operation['responses']), document['webhooks']]);
      expect(read.filter((schema) => 'enum' in schema)).toEqual([]);
      expect(read.filter((one) => one['properties'] && one['type'] && one['additionalProperties'] !== true)).toEqual(
        [],
      );
      expect(components()['FoundLink']).toHaveProperty(
        'properties.status.description',
        expect.stringContaining('expired'),
      );
      expect(components()['NewApiKey']).toHaveProperty('properties.role.enum');
    },
  );

  test('avoids what breaks the Java and C# clients of OpenAPI Generator', () => {
    const all = objectsIn(document);
    const integers = all.filter((one) => [one['type']].flat().includes('integer') && !('const' in one));
    const unbounded = integers.filter(({ maximum }) => !(Number(maximum) < 2 ** 31));
    // Generators do not parse the header Retry-After.
    expect(unbounded.filter(({ format }) => format !== 'int64')).toEqual([{ type: 'integer' }]);
    expect(all.filter((one) => one['format'] === 'uri' || typeof one['const'] === 'boolean')).toEqual([]);
    expect(components()['WebhookChanges']).toHaveProperty(['properties', 'types', 'x-nullable'], true);
    expect(all.filter((one) => 'Set-Cookie' in one || 'Stream' in one)).toEqual([]);
    expect(all.flatMap(({ anyOf }) => asArray(anyOf)).filter((one) => 'enum' in asObject(one))).toEqual([]);
    const tags = operations().flatMap(({ operation }) => operation['tags']);
    for (const { post } of Object.values(asObject(document['webhooks'])).map(asObject))
      expect(tags).not.toContain(asArray(asObject(post)['tags'])[0]);
  });

  test('has no default in the body of a PATCH, because generated clients would send it', () => {
    const bodies = objectsIn(document['paths']).flatMap(({ patch }) => objectsIn(asObject(patch)['requestBody']));
    const named = bodies.flatMap(({ $ref }) =>
      objectsIn(components()[String($ref).replace('#/components/schemas/', '')]),
    );
    expect(named).toContainEqual(components()['LinkChanges']);
    expect([...bodies, ...named].filter((schema) => 'default' in schema)).toEqual([]);
  });

  test('gives a nextCursor to every response that has a cursor', () => {
    const responses = JSON.stringify(operations().map(({ operation }) => operation['responses']));
    const pages = Object.entries(components())
      .filter(([name]) => responses.includes(`/${name}"`))
      .map(([, schema]) => asObject(asObject(schema)['properties']))
      .filter((fields) => 'cursor' in fields);
    expect(pages.length).toBeGreaterThan(0);
    expect(pages.filter((fields) => !('nextCursor' in fields))).toEqual([]);
  });

  test('documents success and the common errors for every operation', () => {
    for (const { operation } of operations()) {
      const statuses = Object.keys(asObject(operation['responses'])).map(Number);
      expect(statuses.filter((status) => status < 400)).toHaveLength(operation['operationId'] === 'createLink' ? 2 : 1);
      const isOpen = asArray(operation['security']).length === 0;
      expect(statuses).toEqual(expect.arrayContaining(isOpen ? [] : [401, 500, 503]));
    }
  });
});
