// SPDX-License-Identifier: Apache-2.0
import { isMap, parseDocument } from 'yaml';
import type { YAMLMap } from 'yaml';
import type { Json } from './chart.ts';

/** Returns the paths of all values in values.yaml, such as `image.tag`, including parent paths such as `image`. */
export function valuePaths(text: string): string[] {
  const { contents } = parseDocument(text);
  return isMap(contents) ? pathsOf(contents, '') : [];
}

function pathsOf(map: YAMLMap, prefix: string): string[] {
  return map.items.flatMap(({ key, value }) => {
    const path = `${prefix}${String(key)}`;
    return [path, ...(isMap(value) ? pathsOf(value, `${path}.`) : [])];
  });
}

/** Returns every path in the schema. For each path, `isClosed` indicates whether unknown fields are rejected there. */
export function schemaPaths(schema: Json): ReadonlyMap<string, { readonly isClosed: boolean }> {
  const definitions = (schema['definitions'] ?? {}) as Readonly<Record<string, Json>>;
  const found = new Map<string, { readonly isClosed: boolean }>();
  const walk = (own: Json, path: string): void => {
    const reference = own['$ref'];
    const resolved = typeof reference === 'string' ? (definitions[reference.split('/').at(-1) ?? ''] ?? {}) : own;
    const properties = resolved['properties'] as Readonly<Record<string, Json>> | undefined;
    found.set(path, { isClosed: properties === undefined || resolved['additionalProperties'] === false });
    for (const [name, one] of Object.entries(properties ?? {})) walk(one, path === '' ? name : `${path}.${name}`);
  };
  walk(schema, '');
  return found;
}
