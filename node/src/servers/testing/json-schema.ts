// SPDX-License-Identifier: Apache-2.0
// Uses Ajv to validate responses against the served OpenAPI document. The validation is independent of the Zod schemas
// from which the document is generated.
import { Ajv2020 } from 'ajv/dist/2020.js';
import type { ValidateFunction } from 'ajv/dist/2020.js';

type JsonObject = Readonly<Record<string, unknown>>;

/** Returns a function that lists how a value violates a schema. Undocumented fields count as violations. */
export function newSchemaChecker(components: JsonObject): (schema: unknown, value: unknown) => string[] {
  const formats = {
    int64: true as const,
    uri: (text: string) => URL.canParse(text),
    'date-time': /^\d{4}-\d\d-\d\dT[\d:.]+Z$/,
  };
  const ajv = new Ajv2020({
    formats,
    strictTypes: false,
    keywords: ['x-omitempty', 'x-go-type', 'x-go-name', 'x-nullable'],
  });
  for (const [name, schema] of Object.entries(components))
    ajv.addSchema(name === 'Document' ? asObject(schema) : closed(schema), name);
  const compiled = new Map<unknown, ValidateFunction>();
  return (schema, value) => {
    const validate = compiled.get(schema) ?? ajv.compile(closed(schema));
    compiled.set(schema, validate);
    return validate(value) ? [] : [ajv.errorsText(validate.errors)];
  };
}

function closed(schema: unknown): JsonObject {
  const text = JSON.stringify(schema)
    .replaceAll('#/components/schemas/', '')
    .replaceAll('"additionalProperties":true', '"additionalProperties":false')
    .replaceAll('"properties":{', '"additionalProperties":false,$&');
  return asObject(JSON.parse(text));
}

export function asObject(value: unknown): JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? { ...value } : {};
}

export function asArray(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}
