// SPDX-License-Identifier: Apache-2.0
import { listOf } from '../entry.ts';
import type { Entry } from '../entry.ts';
import { schemaEntry } from '../schema-entry.ts';
import type { JsonSchema } from '../schema-entry.ts';

interface Version {
  readonly name: string;
  readonly served: boolean;
  readonly subresources: Readonly<Record<string, unknown>>;
  readonly schema: { readonly openAPIV3Schema: { readonly properties: Readonly<Record<string, JsonSchema>> } };
}

export interface Definition {
  readonly spec: {
    readonly group: string;
    readonly scope: string;
    readonly names: Readonly<Record<string, string | readonly string[]>>;
    readonly versions: readonly Version[];
  };
}

const dialect = {
  isOpen: false,
  resolve: (reference: string): never => {
    throw new Error(`a CustomResourceDefinition must not contain $ref, but found ${reference}`);
  },
};

/** Describes the names and fields of a custom resource. Users write `spec`, and the operator writes `status`. */
export function resourceEntry({ spec: { group, scope, names, versions } }: Definition): Entry {
  return {
    fixed: { group, scope },
    parts: {
      names: listOf(names, (name) => ({ values: [name].flat() })),
      ...Object.fromEntries(versions.map((version) => [version.name, versionEntry(version)])),
    },
  };
}

function versionEntry({ served, subresources, schema }: Version): Entry {
  const { spec = {}, status = {} } = schema.openAPIV3Schema.properties;
  return {
    fixed: { served },
    parts: {
      subresources: listOf(subresources, (paths) => ({ fixed: { paths } })),
      spec: { use: 'sent', ...schemaEntry(spec, dialect) },
      status: schemaEntry(status, dialect),
    },
  };
}
