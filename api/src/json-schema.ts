// SPDX-License-Identifier: Apache-2.0
// Converts Zod schemas to the JSON Schemas of the OpenAPI document.
import { defined } from '@shortlink/common/assert.ts';
import { z } from 'zod';

/** The keywords that the generators read. Others pass through. */
export interface JsonSchema {
  readonly [keyword: string]: unknown;
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly JsonSchema[];
  readonly items?: JsonSchema;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
}

/** Converts a schema, and adds the named schemas that it refers to to `components`. */
export function toJsonSchema(schema: z.ZodType, components: Record<string, JsonSchema>): JsonSchema {
  // Zod inlines the root. Inside an array, a named schema becomes a reference like any other.
  const { items, $defs = {} } = z.toJSONSchema(z.array(schema), { io: 'input' });
  for (const [name, named] of Object.entries($defs)) components[name] = simplify(named as JsonSchema);
  return simplify(items as JsonSchema);
}

function simplify({ $ref, anyOf, items, properties, ...rest }: JsonSchema): JsonSchema {
  // Zod spells out the range of safe integers on every integer.
  const keywords = Object.fromEntries(
    Object.entries(rest).filter(([, value]) => value !== Number.MAX_SAFE_INTEGER && value !== Number.MIN_SAFE_INTEGER),
  );
  const fields = Object.entries(properties ?? {}).map(
    ([name, field]) =>
      [name, rest.required?.includes(name) === true ? simplify(field) : optional(simplify(field))] as const,
  );
  return {
    ...($ref === undefined ? {} : { $ref: $ref.replace('#/$defs/', '#/components/schemas/') }),
    ...(anyOf && unionOf(anyOf.map(simplify))),
    ...keywords,
    ...(items && { items: simplify(items) }),
    ...(properties && { properties: Object.fromEntries(fields) }),
  };
}

/** Without `x-omitempty`, oapi-codegen sends null for a nullable field that the caller did not set, which removes it. */
function optional(field: JsonSchema): JsonSchema {
  const isNullable = [field, ...(field.anyOf ?? [])].some(({ type }) => [type].flat().includes('null'));
  return isNullable ? { ...field, 'x-omitempty': true } : field;
}

/** Writes a nullable value as `type: [T, "null"]`, which code generators handle better than a union. */
function unionOf(anyOf: readonly JsonSchema[]): JsonSchema {
  if (anyOf.every(({ properties }) => properties !== undefined)) return { anyOf, properties: fieldsOf(anyOf) };
  const [value, other] = anyOf;
  const isNullable = anyOf.length === 2 && other?.type === 'null';
  if (!isNullable || typeof value?.type !== 'string' || value.type === 'object') return { anyOf };
  return { ...value, type: [value.type, 'null'], ...(value.enum && { enum: [...value.enum, null] }) };
}

/**
 * Lists the fields of all alternatives. A generated Go type then has them too, and a program can test which are set.
 * Its conversions to the alternatives never fail.
 */
function fieldsOf(alternatives: readonly JsonSchema[]): Record<string, JsonSchema> {
  const fields: Record<string, JsonSchema> = {};
  for (const [name, field] of alternatives.flatMap(({ properties = {} }) => Object.entries(properties))) {
    const isSame = JSON.stringify(fields[name] ?? field) === JSON.stringify(field);
    fields[name] = isSame ? field : { type: defined(field.type, `the type of ${name}`) };
  }
  return fields;
}
