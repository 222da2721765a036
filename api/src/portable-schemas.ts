// SPDX-License-Identifier: Apache-2.0
// Adapts the OpenAPI document to the code generators of other languages. The schemas of `openapi.ts` describe exactly
// this release, which suits the TypeScript client, because it does not validate responses. Other generated clients do,
// so the published schemas of responses also allow the values and fields that later releases add.
import type { JsonSchema } from './json-schema.ts';
import type { openApiDocument } from './openapi.ts';

type Document = ReturnType<typeof openApiDocument>;
type Components = Readonly<Record<string, JsonSchema>>;
/** Whether a client receives the values of a schema, sends them, or both. */
type Use = { readonly isRead: boolean; readonly isSent: boolean };

const prefix = '#/components/schemas/';

export function portableDocument(document: Document): object {
  const { schemas } = document.components;
  const operations = Object.values(document.paths).flatMap((methods) => Object.values(methods));
  const responses = operations.map((operation) => (operation as { readonly responses: object }).responses);
  const requests = operations.map((operation) => ({ ...(operation as object), responses: undefined }));
  const read = referencedBy([responses, document.webhooks], schemas);
  const sent = referencedBy(requests, schemas);

  const adapted = (value: unknown, use: Use): unknown => {
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return value.map((item) => adapted(item, use));
    // OpenAPI Generator's C# client does not compile if several operations of one tag declare this header.
    const kept = Object.entries(value).filter(([key]) => key !== 'Set-Cookie');
    const entries = kept.map(([key, field]: [string, unknown]) => {
      if (key === 'schema') return [key, portable(field as JsonSchema, use, schemas)];
      return [key, adapted(field, key === 'responses' ? { isRead: true, isSent: false } : use)];
    });
    return Object.fromEntries(entries);
  };
  const paths = adapted(document.paths, { isRead: false, isSent: true });
  const webhooks = adapted(document.webhooks, { isRead: true, isSent: false });
  const all = Object.entries(schemas).map(([name, schema]) => {
    // Responses repeat the values of a named list, so only requests refer to it.
    const isRead = read.has(name) && schema.enum === undefined;
    return [name, portable(schema, { isRead, isSent: sent.has(name) }, schemas)] as const;
  });
  const used = referencedBy([paths, webhooks], Object.fromEntries(all));
  const components = { ...document.components, schemas: Object.fromEntries(all.filter(([name]) => used.has(name))) };
  return withoutStream({ ...document, paths, webhooks, components });
}

/** In C#, a model named `Stream` collides with `System.IO.Stream`. The Python and Go clients keep that name. */
function withoutStream(
  document: Record<string, unknown> & { readonly components: { readonly schemas: Components } },
): object {
  const { Stream: stream, ...others } = document.components.schemas;
  const schemas = { ...others, StreamInfo: { ...stream, title: 'Stream', 'x-go-name': 'Stream' } };
  const text = JSON.stringify({ ...document, components: { ...document.components, schemas } });
  return JSON.parse(text.replaceAll(`"${prefix}Stream"`, `"${prefix}StreamInfo"`)) as object;
}

/** Returns the names of the schemas that a value refers to, directly or through other schemas. */
function referencedBy(value: unknown, schemas: Components, names = new Set<string>()): ReadonlySet<string> {
  for (const [, name = ''] of JSON.stringify(value).matchAll(/"#\/components\/schemas\/(\w+)"/g))
    if (!names.has(name)) referencedBy(schemas[name], schemas, names.add(name));
  return names;
}

function portable(given: JsonSchema, use: Use, schemas: Components): JsonSchema {
  const { $ref = '', ...siblings } = given;
  const named = schemas[$ref.slice(prefix.length)];
  const schema: JsonSchema = use.isRead && named?.enum !== undefined ? { ...named, ...siblings } : given;
  const { anyOf, items, properties, required = [], additionalProperties } = schema;
  const inner = (one: JsonSchema): JsonSchema => portable(one, use, schemas);
  const fields = Object.entries(properties ?? {}).map(([name, field]) => {
    // OpenAPI Generator's Java client would send an empty list for one that the caller did not set, which clears it.
    const isOmittable = use.isSent && field.type === 'array' && !required.includes(name);
    return [name, { ...inner(field), ...(isOmittable && { 'x-nullable': true }) }] as const;
  });
  const result: Record<string, unknown> = {
    ...schema,
    ...(anyOf && { anyOf: anyOf.map(inner).map(withoutEnum) }),
    ...(items && { items: inner(items) }),
    ...(properties && { properties: Object.fromEntries(fields) }),
    ...(typeof additionalProperties === 'object' && {
      additionalProperties: inner(additionalProperties as JsonSchema),
    }),
    ...(use.isRead && properties && { additionalProperties: true }),
    ...(needs64Bits(schema) && { format: 'int64', 'x-go-type': 'int' }),
  };
  // This format means RFC 3986, but links have WHATWG URLs, which allow more characters.
  if (schema['format'] === 'uri') delete result['format'];
  // A constant boolean becomes Java code that does not compile.
  if (schema.type === 'boolean') delete result['const'];
  return use.isRead ? withoutEnum(result) : result;
}

/** Lists the values in the description instead. C# also needs this for the alternatives of a union. */
function withoutEnum({ enum: values, ...schema }: JsonSchema): JsonSchema {
  if (values === undefined) return schema;
  const list = `The values of this release are: ${values
    .filter((value) => value !== null)
    .map(String)
    .join(', ')}.`;
  return { ...schema, description: [schema.description, list].join(' ').trim() };
}

/** Without a format, generators choose 32 bits. */
function needs64Bits({ type, maximum, const: constant }: JsonSchema): boolean {
  return [type].flat().includes('integer') && Number(maximum ?? constant ?? Infinity) >= 2 ** 31;
}
