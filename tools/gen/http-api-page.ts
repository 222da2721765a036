// SPDX-License-Identifier: Apache-2.0
// Generates the HTTP API reference from the operations.
import { headerOptions } from '@shortlink/api/headers.ts';
import { toJsonSchema } from '@shortlink/api/json-schema.ts';
import type { JsonSchema } from '@shortlink/api/json-schema.ts';
import { parametersOf } from '@shortlink/api/openapi.ts';
import { errorsOf, tags } from '@shortlink/api/operation.ts';
import type { Operation } from '@shortlink/api/operation.ts';
import { statusOf } from '@shortlink/api/problems.ts';
import { operations } from '@shortlink/api/resources/all.ts';
import { code, page, table } from './base/markdown.ts';

const conventions = `Every node serves this API on \`api.address\`, and its OpenAPI 3.1 document at \`/openapi.json\`. The typed client exposes
each operation that returns a result as \`api.OPERATION_ID()\`, and you can [generate clients](../other-languages.md) for other languages.

- Authenticate with \`Authorization: Bearer TOKEN\`. To [act for a team](../teams.md#act-for-a-team), add \`X-Shortlink-Team: NAME\`.
- Request bodies are uncompressed \`application/json\` in UTF-8. Unknown fields are rejected.
- An unknown query parameter is rejected with 422, except in the steps of single sign-on.
- Responses are UTF-8. If your HTTP library needs a charset in \`Content-Type\`, send \`Accept: application/json; charset=utf-8\`.
- Responses may gain fields, so clients must ignore those that they do not know.
- [Errors](errors.md) have a [Problem](#problem) body (RFC 9457). A 429 or 503 has \`Retry-After\`, and every response has \`X-Request-Id\`.
- To get the next page of a list, send its \`nextCursor\` as \`cursor\`. The last page has none.
- A read that returns an \`ETag\` honors \`If-None-Match\` (304) and \`If-Match\` (412).
- A write rejects a conditional header that it cannot honor with 422. An operation that does not list \`Idempotency-Key\` accepts the
  header only if it is safe to repeat anyway.`;

const limitNames = {
  minimum: 'minimum',
  maximum: 'maximum',
  maxLength: 'maximum length',
  maxItems: 'maximum items',
  default: 'default',
};

export function httpApiPage(): string {
  const components: Record<string, JsonSchema> = {};
  const sections = Object.entries(tags).flatMap(([tag, description]) => [
    `## ${tag.replace(/^./, (first) => first.toUpperCase())} operations`,
    description,
    ...Object.entries<Operation>(operations)
      .filter(([, operation]) => operation.tag === tag)
      .flatMap(([id, operation]) => operationSection(id, operation, components)),
  ]);
  const schemas = Object.entries(components)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([name, schema]) => [
      `### ${name}`,
      schema.properties === undefined || schema.anyOf !== undefined
        ? `Type: ${typeOf(schema)}.`
        : table(['Field', 'Type', 'Description'], fieldRows(schema, '')),
    ]);
  const headers = Object.values(headerOptions).map(({ name, description }) => [code(name), description]);
  return page('HTTP API reference', 'api/src/resources', [
    conventions,
    table(['Request header', 'Description'], headers),
    ...sections,
    '## Schemas',
    'A question mark after a name marks an optional field.',
    ...schemas,
  ]);
}

function operationSection(id: string, operation: Operation, components: Record<string, JsonSchema>): string[] {
  const { method, path, summary, description, headers = [], body, response } = operation;
  const parameters = parametersOf(operation, components).map((one) => [
    code(one.name),
    `${one.in}${one.required ? ', required' : ''}`,
    typeOf(one.schema),
    one.description,
  ]);
  const result = response.schema === undefined ? '' : ` ${typeOf(toJsonSchema(response.schema, components))}`;
  const facts = Object.entries({
    'Operation ID': code(id),
    Requires: accessOf(operation),
    Headers: headers.map((option) => code(headerOptions[option].name)).join(', '),
    Body: body === undefined ? '' : typeOf(toJsonSchema(body, components)),
    Response: [
      `${response.status}${result}. ${response.description}`,
      ...(response.alternative ? [`${response.alternative.status}: ${response.alternative.description}`] : []),
      ...Object.entries(response.mediaTypes ?? {}).map(([type, text]) => `\`${type}\`: ${text}`),
    ].join(' '),
    Errors: [...new Set(errorsOf(operation).map(statusOf))].toSorted().join(', '),
  });
  return [
    `### ${summary}`,
    code(`${method} ${path}`),
    ...(description === undefined ? [] : [description]),
    facts.flatMap(([name, value]) => (value === '' ? [] : `- ${name}: ${value}`)).join('\n'),
    ...(parameters.length === 0 ? [] : [table(['Parameter', 'In', 'Type', 'Description'], parameters)]),
  ];
}

function accessOf(operation: Operation): string {
  if (operation.access === 'public') return 'no token';
  if (operation.access === 'authenticated') return 'any valid token';
  if (operation.allowsAuditors === true) return `the ${code(operation.access)} scope, or the ${code('auditor')} role`;
  return `the ${code(operation.access)} scope${'permissions' in operation ? ', or matching grants' : ''}`;
}

/** Lists an object's fields, including the fields of nested anonymous objects. */
function fieldRows({ properties = {}, required = [], items }: JsonSchema, path: string): string[][] {
  if (items !== undefined) return fieldRows(items, `${path}[]`);
  return Object.entries(properties).flatMap(([key, field]) => {
    const name = path === '' ? key : `${path}.${key}`;
    const row = [code(required.includes(key) ? name : `${name}?`), typeOf(field), field.description ?? ''];
    return [row, ...fieldRows(field, name)];
  });
}

function typeOf(schema: JsonSchema): string {
  const { $ref, anyOf, items, type = 'any' } = schema;
  const name = $ref?.slice($ref.lastIndexOf('/') + 1);
  if (name !== undefined) return `[${name}](#${name.toLowerCase()})`;
  if (anyOf !== undefined) return anyOf.map(alternativeOf).join(' or ');
  if (schema.enum !== undefined) return schema.enum.map((value) => code(String(value))).join(', ');
  const types = [type].flat().map((one) => {
    if (one === 'array') return `array of ${typeOf(items ?? {})}`;
    return one === 'string' && schema['format'] === 'date-time' ? 'timestamp' : one;
  });
  const limits = Object.entries(limitNames)
    .filter(([keyword]) => schema[keyword] !== undefined && schema[keyword] !== 0)
    .map(([keyword, label]) => `${label} ${JSON.stringify(schema[keyword])}`);
  return `${types.join(' or ')}${limits.length === 0 ? '' : ` (${limits.join(', ')})`}`;
}

function alternativeOf(schema: JsonSchema): string {
  const fields = Object.entries(schema.properties ?? {}).map(([name, field]) => `${code(name)}: ${typeOf(field)}`);
  return fields.length === 0 ? typeOf(schema) : `{ ${fields.join(', ')} }`;
}
