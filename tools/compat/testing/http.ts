// SPDX-License-Identifier: Apache-2.0
import { openApiDocument } from '@shortlink/api/openapi.ts';
import { operations as definitions } from '@shortlink/api/resources/all.ts';
import { defined } from '@shortlink/common/assert.ts';
import { entry, listOf } from '../entry.ts';
import type { Entries, Entry } from '../entry.ts';
import { schemaEntry } from '../schema-entry.ts';
import type { JsonSchema } from '../schema-entry.ts';

interface Content {
  readonly content?: Readonly<Record<string, { readonly schema: JsonSchema }>>;
}

interface Response extends Content {
  readonly headers?: Readonly<Record<string, Header | { readonly $ref: string }>>;
}

interface Header {
  readonly schema: JsonSchema;
}

interface Parameter {
  readonly name: string;
  readonly in: string;
  readonly required?: boolean;
  readonly schema: JsonSchema;
}

interface Operation {
  readonly operationId: string;
  readonly tags: readonly string[];
  readonly security: readonly unknown[];
  readonly parameters?: readonly Parameter[];
  readonly requestBody?: Content & { readonly required: boolean };
  readonly responses: Readonly<Record<string, Response>>;
}

interface Document {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: {
    readonly schemas: Readonly<Record<string, JsonSchema>>;
    readonly headers?: Readonly<Record<string, Header>>;
  };
}

const dialect = { isOpen: true, resolve: (reference: string): Entry => ({ types: [nameOf(reference)] }) };

/** Returns the OpenAPI document that nodes serve. */
export function apiDocument(): Document {
  return openApiDocument(definitions) as object as Document;
}

/** Describes the HTTP operations and their request and response schemas. */
export function httpEntry({ paths, components }: Document): Entry {
  const { schemas } = components;
  const operations = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({ name: `${method.toUpperCase()} ${path}`, operation })),
  );
  const all = operations.map(({ operation }) => operation);
  const sent = reachable(schemas, JSON.stringify(all.map(({ requestBody }) => requestBody ?? null)));
  const read = reachable(schemas, JSON.stringify(all.map(({ responses }) => responses)));
  return {
    parts: {
      operations: {
        parts: Object.fromEntries(operations.map((one) => [one.name, operationEntry(one.operation, components)])),
      },
      'sent schemas': { use: 'sent', ...listOf(sent, (schema) => schemaEntry(schema, dialect)) },
      'read schemas': listOf(read, (schema) => schemaEntry(schema, dialect)),
    },
  };
}

function operationEntry(operation: Operation, components: Document['components']): Entry {
  const { operationId, tags, security, parameters = [], requestBody, responses } = operation;
  const sent: Entries = {
    token: entry({ required: security.length > 0 || undefined }),
    ...Object.fromEntries(parameters.map((one) => [`${one.in} ${one.name}`, parameterEntry(one)])),
    ...(requestBody === undefined
      ? {}
      : { body: { ...listOf(requestBody.content ?? {}, contentEntry), required: true } }),
  };
  return {
    fixed: { operationId, tags },
    parts: {
      request: { use: 'sent', parts: sent },
      ...Object.fromEntries(
        Object.entries(responses).map(([status, one]) => [`status ${status}`, responseEntry(one, components)]),
      ),
    },
  };
}

function parameterEntry({ required, schema }: Parameter): Entry {
  return { ...schemaEntry(schema, dialect), ...(required === true ? { required } : {}) };
}

function responseEntry({ content = {}, headers = {} }: Response, components: Document['components']): Entry {
  const named = Object.entries(headers).map(([name, header]) => {
    const { schema } = '$ref' in header ? defined(components.headers?.[nameOf(header.$ref)], header.$ref) : header;
    return [`header ${name}`, schemaEntry(schema, dialect)];
  });
  return { parts: { ...listOf(content, contentEntry).parts, ...Object.fromEntries(named) } };
}

function contentEntry({ schema }: { readonly schema: JsonSchema }): Entry {
  return schemaEntry(schema, dialect);
}

/** Returns the schemas that a JSON text refers to, directly or through other schemas. */
function reachable(schemas: Readonly<Record<string, JsonSchema>>, text: string): Readonly<Record<string, JsonSchema>> {
  const found = new Map<string, JsonSchema>();
  const follow = (json: string): void => {
    for (const [, reference = ''] of json.matchAll(/"\$ref":"([^"]+)"/g)) {
      const name = nameOf(reference);
      const schema = schemas[name];
      if (schema === undefined || found.has(name)) continue;
      found.set(name, schema);
      follow(JSON.stringify(schema));
    }
  };
  follow(text);
  return Object.fromEntries([...found].toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

function nameOf(reference: string): string {
  return reference.slice(reference.lastIndexOf('/') + 1);
}
