// SPDX-License-Identifier: Apache-2.0
// Converts Zod schemas to the JSON Schemas of the OpenAPI document.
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
  const fields = Object.entries(properties ?? {}).map(([name, field]) => [name, simplify(field)] as const);
  return {
    ...($ref === undefined ? {} : { $ref: $ref.replace('#/$defs/', '#/components/schemas/') }),
    ...(anyOf && unionOf(anyOf.map(simplify))),
    ...keywords,
    ...(items && { items: simplify(items) }),
    ...(properties && { properties: Object.fromEntries(fields) }),
  };
}

/** Writes a nullable value as `type: [T, "null"]`, which code generators handle better than a union. */
function unionOf(anyOf: readonly JsonSchema[]): JsonSchema {
  const [value, other] = anyOf;
  const isNullable = anyOf.length === 2 && other?.type === 'null';
  if (!isNullable || typeof value?.type !== 'string' || value.type === 'object') return { anyOf };
  return { ...value, type: [value.type, 'null'], ...(value.enum && { enum: [...value.enum, null] }) };
}
