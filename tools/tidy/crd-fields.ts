// SPDX-License-Identifier: Apache-2.0
import type { DescribedSchema } from '../../operator/src/crd/schema.ts';

/**
 * Returns whether the schema has a field such as `spec.chunks.sealAfter`. If a field preserves unknown fields, every
 * path below it counts as existing.
 */
export function hasField(schema: DescribedSchema | undefined, [name, ...rest]: readonly string[]): boolean {
  if (schema === undefined) return false;
  if (name === undefined || schema['x-kubernetes-preserve-unknown-fields'] === true) return true;
  const field = schema.properties?.[name] ?? schema.items?.properties?.[name] ?? schema.additionalProperties;
  return hasField(field, rest);
}
