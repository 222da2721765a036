// SPDX-License-Identifier: Apache-2.0
// Building blocks for schemas.
//
// Requests use `z.strictObject`, so that a misspelled field is an error. Responses use `z.object`, so that they can gain
// fields. `.meta({ id })` names a schema in OpenAPI and in the client. A limit inside `.meta()` is only documented here:
// the service enforces it, for gRPC too and separately for each row of a batch.
import { z } from 'zod';
import { parseTimestamp } from './timestamp.ts';

export const natural = z.int().min(0);
export const positive = z.int().min(1);
export const revision = natural.describe('Increases with every change. The ETag contains it.');
export const nodeId = z.string().meta({ pattern: '^[0-9a-f]{16}$' });
export const base64 = z
  .string()
  .meta({ contentEncoding: 'base64', description: 'Replaces the text field for bytes that are not valid UTF-8.' });

export const timestamp = z.string().meta({ format: 'date-time' });

/** A timestamp in a request. Handlers receive milliseconds since the Unix epoch. */
export const timestampMs = timestamp.transform((text, context) => {
  const ms = parseTimestamp(text);
  if (ms === undefined) context.addIssue('must be an RFC 3339 timestamp, such as 2030-01-31T12:00:00Z');
  return ms ?? z.NEVER;
});

export const cursor = z.string().optional().describe('The cursor returned with the previous page.');
export const nextCursor = z.string().optional().describe('Cursor for the next page; absent on the last page.');
export const cursorOrNull = z.string().nullable().describe('The same as nextCursor, but null on the last page.');
/** For the pages that also have `cursor`. New pages have only `nextCursor`. */
export const bothCursors = { cursor: cursorOrNull, nextCursor };

export function pageLimit(minimum: number, maximum: number): z.ZodDefault<z.ZodInt> {
  const description = 'Maximum page size. Any page may be shorter.';
  return natural.default(100).meta({ minimum, maximum, description });
}

/** Runs `schema` only if `findProblem` returns no message for the raw value. */
export function guarded<Schema extends z.ZodType>(
  findProblem: (value: unknown) => string | undefined,
  schema: Schema,
): z.ZodType<z.output<Schema>> {
  return z.preprocess((value, context) => {
    const problem = findProblem(value);
    if (problem !== undefined) context.addIssue(problem);
    return value;
  }, schema);
}

/** An array in a request. Unlike `z.array().max()`, it rejects an oversized array without validating every item. */
export function boundedArray<Item extends z.ZodType>(item: Item, maxItems: number): z.ZodType<z.output<Item>[]> {
  const findProblem = (value: unknown): string | undefined =>
    Array.isArray(value) && value.length > maxItems
      ? `must have at most ${maxItems} items, but has ${value.length}`
      : undefined;
  return guarded(findProblem, z.array(item).max(maxItems));
}

/** An enum whose description explains each value. */
export function describedEnum<Value extends string>(meanings: Readonly<Record<Value, string>>): z.ZodType<Value> {
  const sentences = Object.entries<string>(meanings).map(([value, meaning]) => `${value}: ${meaning}.`);
  return z.enum(Object.keys(meanings) as Value[]).describe(sentences.join(' '));
}

export const errorStatus = z.int().min(400).max(599);

export const problem = z
  .object({
    type: z.string().meta({ format: 'uri', description: 'Stable identifier of the error kind.' }),
    title: z.string(),
    status: errorStatus,
    detail: z.string(),
    field: z.string().optional().describe('The field, parameter or header that caused the error.'),
    reason: z.string().optional().describe('Stable identifier of the cause, for errors that have one.'),
    linkCode: z
      .string()
      .optional()
      .describe('The code of the existing link that a create with externalId or reuse conflicts with.'),
    retryable: z.boolean().describe('Whether the same request may succeed later.'),
    committed: z
      .literal(true)
      .optional()
      .describe('Present if the write is committed, but did not reach its acknowledgement level in time.'),
  })
  .meta({ id: 'Problem' });

export const ownerWarnings = z.array(z.string()).optional().describe('Why an owner may not be the intended one.');
export const filterWarnings = z
  .array(z.string())
  .optional()
  .describe('What to know about the selection, such as that a person’s address has links of its own.');
