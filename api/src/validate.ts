// SPDX-License-Identifier: Apache-2.0
// Validates request input against its schema, and reports the first problem with the name of the field.
import { ServiceError } from '@shortlink/common/errors.ts';
import { z } from 'zod';

const typeNames: Readonly<Record<string, string>> = {
  array: 'an array',
  boolean: 'true or false',
  int: 'an integer',
  number: 'an integer',
  object: 'a JSON object',
  string: 'a string',
};

/** `name` prefixes field names in the error. @throws ServiceError invalid */
export function validate<Schema extends z.ZodType>(schema: Schema, value: unknown, name = ''): z.output<Schema> {
  const result = schema.safeParse(value, { error: messageOf });
  if (result.success) return result.data;
  const { issues } = result.error;
  // A misspelled field also makes the intended one look missing. The misspelling is the more useful error.
  const unknown = issues.find((one) => one.code === 'unrecognized_keys');
  const issue = unknown ?? issues[0];
  const path = [...(issue?.path ?? []), ...(unknown?.keys.slice(0, 1) ?? [])];
  const steps = path.map((step) => (typeof step === 'number' ? `[${step}]` : `.${String(step)}`));
  const field = `${name}${steps.join('')}`.replace(/^\./, '') || undefined;
  throw new ServiceError('invalid', `${field ?? 'the request body'} ${issue?.message}`, {
    field,
    reason: unknown && 'unknownField',
  });
}

const compiledSchemas = new WeakMap<z.ZodType, z.ZodType>();

/** Returns an equivalent schema that allocates less for valid input. It is compiled on first use. */
export function compiled(schema: z.ZodType): z.ZodType {
  const result = compiledSchemas.get(schema) ?? z.compile(schema);
  compiledSchemas.set(schema, result);
  return result;
}

/**
 * Shortens each array in `value` so that it ends with its first invalid item. Call it before validating a large value,
 * because Zod keeps an issue for every invalid item, which needs a hundred times the memory of the item's text.
 */
export function dropAfterFirstError(schema: z.core.$ZodType, value: unknown): void {
  if (typeof value !== 'object' || value === null) return;
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodDefault || schema instanceof z.ZodNullable) {
    dropAfterFirstError(schema.unwrap(), value);
  } else if (schema instanceof z.ZodPipe) {
    if (!(schema.in instanceof z.ZodTransform)) dropAfterFirstError(schema.in, value);
    else if (z.safeParse(schema.in, value).success) dropAfterFirstError(schema.out, value);
  } else if (schema instanceof z.ZodObject) {
    for (const [name, field] of Object.entries<z.core.$ZodType>(schema.shape))
      dropAfterFirstError(field, Reflect.get(value, name));
  } else if (schema instanceof z.ZodArray && Array.isArray(value)) {
    const invalid = value.findIndex((item: unknown) => {
      dropAfterFirstError(schema.element, item);
      return !z.safeParse(schema.element, item).success;
    });
    if (invalid >= 0) value.length = invalid + 1;
  }
}

/** Validates a path or query parameter, given every value that the request has for it. @throws ServiceError invalid */
export function validateParameter(schema: z.ZodType, texts: readonly string[], name: string): unknown {
  const base = baseOf(schema);
  const values = texts.map((text) => fromText(base instanceof z.ZodArray ? baseOf(base.element) : base, text));
  if (base instanceof z.ZodArray && values.length > 0) return validate(schema, values, name);
  if (values.length > 1) throw new ServiceError('invalid', `${name} must not be repeated`, { field: name });
  return validate(schema, values[0], name);
}

/** Strips the wrappers around the schema that determines the type of the input. */
function baseOf(schema: z.core.$ZodType): z.core.$ZodType {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodDefault) return baseOf(schema.unwrap());
  if (schema instanceof z.ZodPipe) return baseOf(schema.in instanceof z.ZodTransform ? schema.out : schema.in);
  return schema;
}

/** Stricter than `z.coerce`, which reads "" as 0 and "false" as true. */
function fromText(schema: z.core.$ZodType, text: string): unknown {
  if (schema instanceof z.ZodNumber && /^-?\d+$/.test(text)) return Number(text);
  if (schema instanceof z.ZodBoolean && (text === 'true' || text === 'false')) return text === 'true';
  return text;
}

/** Completes a sentence that starts with the field name. Custom messages in schemas must do the same. */
function messageOf(issue: z.core.$ZodRawIssue): string {
  if (issue.input === undefined) return 'is required';
  switch (issue.code) {
    case 'invalid_type':
      return `must be ${typeNames[issue.expected] ?? issue.expected}`;
    case 'invalid_value':
      return `must be one of: ${issue.values.join(', ')}`;
    case 'too_small':
      return boundMessage(issue.origin, `at least ${issue.minimum}`);
    case 'too_big':
      return boundMessage(issue.origin, `at most ${issue.maximum}`);
    case 'unrecognized_keys': {
      const known = issue.inst instanceof z.ZodObject ? Object.keys(issue.inst.shape) : [];
      return `is not a known field; expected one of: ${known.join(', ')}`;
    }
    default:
      return 'is not valid';
  }
}

function boundMessage(type: string, bound: string): string {
  return type === 'string' || type === 'array' ? `must have a length of ${bound}` : `must be ${bound}`;
}
