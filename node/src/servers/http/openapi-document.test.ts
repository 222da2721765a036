// SPDX-License-Identifier: Apache-2.0
import { openApiDocument } from '@shortlink/api/openapi.ts';
import { operations as definitions } from '@shortlink/api/resources/all.ts';
import { describe, expect, test } from 'vitest';
import { asArray, asObject } from '../testing/json-schema.ts';
import { operationsIn } from '../testing/operations.ts';

const document = asObject(openApiDocument(definitions));
const operations = () => operationsIn(document);

function components(): Readonly<Record<string, unknown>> {
  return asObject(asObject(document['components'])['schemas']);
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

  test('documents success and the common errors for every operation', () => {
    for (const { operation } of operations()) {
      const statuses = Object.keys(asObject(operation['responses'])).map(Number);
      expect(statuses.filter((status) => status < 400)).toHaveLength(operation['operationId'] === 'createLink' ? 2 : 1);
      const isOpen = asArray(operation['security']).length === 0;
      expect(statuses).toEqual(expect.arrayContaining(isOpen ? [] : [401, 500, 503]));
    }
  });
});
