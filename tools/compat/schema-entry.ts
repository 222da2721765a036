// SPDX-License-Identifier: Apache-2.0
import { entry } from './entry.ts';
import type { Entry } from './entry.ts';

export type JsonSchema = Readonly<Record<string, unknown>>;

export interface Dialect {
  /** Whether objects accept undeclared fields when the schema omits `additionalProperties`. */
  readonly isOpen: boolean;
  /** Returns the entry for the schema that a `$ref` points to. */
  readonly resolve: (reference: string) => Entry;
}

const ignoredKeywords = [
  'description',
  'title',
  '$comment',
  '$schema',
  'x-kubernetes-validations',
  'contentEncoding',
  'x-omitempty',
];
const limits = [
  ...['minimum', 'minLength', 'minItems', 'minProperties'],
  ...['maximum', 'maxLength', 'maxItems', 'maxProperties'],
];
const facts = ['default', 'uniqueItems', 'x-kubernetes-list-type', 'x-kubernetes-list-map-keys'];
const structure = [
  ...[
    'type',
    'nullable',
    'format',
    'enum',
    'const',
    'pattern',
    'properties',
    'required',
    'additionalProperties',
    'items',
  ],
  ...['oneOf', 'anyOf', '$ref', 'definitions', 'x-kubernetes-int-or-string', 'x-kubernetes-preserve-unknown-fields'],
];
const known = new Set([...ignoredKeywords, ...limits, ...facts, ...structure]);

/**
 * Converts a JSON Schema, or the schema of a CustomResourceDefinition, to an entry.
 * @throws on an unknown keyword, so that no constraint is silently ignored
 */
export function schemaEntry(schema: JsonSchema, dialect: Dialect): Entry {
  // Every property name is a string, so this form of propertyNames restricts nothing.
  const isTrivial = (keyword: string): boolean =>
    keyword === 'propertyNames' && JSON.stringify(schema[keyword]) === '{"type":"string"}';
  const unknownKeywords = Object.keys(schema).filter((keyword) => !known.has(keyword) && !isTrivial(keyword));
  if (unknownKeywords.length > 0) throw new Error(`the schema has unknown keywords: ${unknownKeywords.join(', ')}`);
  if (typeof schema['$ref'] === 'string') return dialect.resolve(schema['$ref']);
  const choices = schema['oneOf'] ?? schema['anyOf'];
  // The schema of an int-or-string field repeats its two types in `anyOf`.
  if (choices !== undefined && schema['x-kubernetes-int-or-string'] !== true) {
    return choiceEntry(choices as readonly JsonSchema[], dialect);
  }
  const values = 'const' in schema ? [schema['const']] : schema['enum'];
  const parts = partsOf(schema, dialect);
  return entry({
    types: typesOf(schema, values as Entry['values']),
    fixed: chosen(schema, facts),
    limits: chosen(schema, limits) as Entry['limits'],
    pattern: schema['pattern'] as string | undefined,
    values: values as Entry['values'],
    parts: Object.keys(parts).length === 0 ? undefined : parts,
  });
}

function typesOf(schema: JsonSchema, values: Entry['values']): Entry['types'] {
  const { type, format } = schema;
  if (schema['x-kubernetes-int-or-string'] === true) return ['integer', 'string'];
  if (type === undefined) return values === undefined ? undefined : [...new Set(values.map(typeOf))];
  const types = [type as string | readonly string[], schema['nullable'] === true ? 'null' : []].flat();
  return types.map((one) => (format === undefined || one === 'null' ? one : `${one} (${format as string})`));
}

function typeOf(value: unknown): string {
  if (value === null) return 'null';
  return typeof value === 'number' ? 'integer' : typeof value;
}

/** Returns the fields by name. `*` stands for additional properties, and `[]` for array items. */
function partsOf(schema: JsonSchema, dialect: Dialect): Record<string, Entry> {
  const required = (schema['required'] ?? []) as readonly string[];
  const parts: Record<string, Entry> = {};
  for (const [name, own] of Object.entries((schema['properties'] ?? {}) as Readonly<Record<string, JsonSchema>>)) {
    const part = schemaEntry(own, dialect);
    parts[name] = required.includes(name) ? { ...part, required: true } : part;
  }
  const { items, additionalProperties: others } = schema;
  if (items !== undefined) parts['[]'] = schemaEntry(items as JsonSchema, dialect);
  if (typeof others === 'object') parts['*'] = schemaEntry(others as JsonSchema, dialect);
  else if (takesAnyField(schema, dialect)) parts['*'] = {};
  return parts;
}

function takesAnyField(schema: JsonSchema, { isOpen }: Dialect): boolean {
  if (schema['x-kubernetes-preserve-unknown-fields'] === true) return true;
  return schema['type'] === 'object' && (schema['additionalProperties'] ?? isOpen) === true;
}

/**
 * Describes a `oneOf` or `anyOf` as the union of the alternatives' types. An alternative with fields or items also gets
 * its own nested entry, named `alternative N`.
 */
function choiceEntry(alternatives: readonly JsonSchema[], dialect: Dialect): Entry {
  const entries = alternatives.map((one) => schemaEntry(one, dialect));
  const objects = entries.filter(({ parts }) => parts !== undefined);
  const parts = Object.fromEntries(objects.map((one, i) => [`alternative ${i + 1}`, one]));
  return {
    types: [...new Set(entries.flatMap(({ types = ['any type'] }) => types))],
    ...(objects.length === 0 ? {} : { parts }),
  };
}

function chosen(schema: JsonSchema, keywords: readonly string[]): Readonly<Record<string, unknown>> | undefined {
  const found = keywords.filter((keyword) => schema[keyword] !== undefined);
  return found.length === 0 ? undefined : Object.fromEntries(found.map((keyword) => [keyword, schema[keyword]]));
}
