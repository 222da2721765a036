// SPDX-License-Identifier: Apache-2.0
import { shorten } from '@shortlink/common/text/truncate.ts';
import { fieldSchema } from './defaults.ts';
import { isFields } from './schema.ts';
import type { Schema } from './schema.ts';

/**
 * Truncates strings to the schema's maximum lengths. One overlong string would make the API server reject the whole
 * object, and messages from schedulers, webhooks and drivers can have any length.
 */
export function clipped<T>(schema: Schema, value: T): T;
export function clipped(schema: Schema, value: unknown): unknown {
  if (typeof value === 'string') return clippedText(schema, value);
  if (Array.isArray(value)) {
    const { items } = schema;
    return items === undefined ? value : value.map((item) => clipped(items, item));
  }
  if (!isFields(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [name, clipped(fieldSchema(schema, name) ?? {}, field)]),
  );
}

/** The API server measures string length in code points, not UTF-16 code units. */
function clippedText({ maxLength = Infinity }: Schema, text: string): string {
  return text.length <= maxLength ? text : shorten(text, maxLength, () => 1);
}
