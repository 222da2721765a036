// SPDX-License-Identifier: Apache-2.0
import type { DescribedSchema } from '../../operator/src/crd/schema.ts';

/**
 * Returns whether the schema has a field at the given path, such as `spec.chunks.sealAfter`. Any path below a field
 * with `x-kubernetes-preserve-unknown-fields` is accepted.
 */
export function hasField(schema: DescribedSchema | undefined, [name, ...rest]: readonly string[]): boolean {
  if (schema === undefined) return false;
  if (name === undefined || schema['x-kubernetes-preserve-unknown-fields'] === true) return true;
  const field = schema.properties?.[name] ?? schema.items?.properties?.[name] ?? schema.additionalProperties;
  return hasField(field, rest);
}
