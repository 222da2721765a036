// SPDX-License-Identifier: Apache-2.0
import * as client from '../../../client/src/index.ts';
import { readSource } from '../../tidy/tree.ts';
import { listOf, namesOf } from '../entry.ts';
import type { Entry } from '../entry.ts';

/**
 * Describes the values and types that the typed client exports. Also describes the members of the objects that the
 * client returns.
 */
export function clientEntry(): Entry {
  const shortlink = client.connect({ nodes: ['http://127.0.0.1:1'] });
  const objects = { Shortlink: shortlink, Links: shortlink.links, Keys: shortlink.keys, Stream: shortlink.stream('a') };
  return {
    parts: {
      values: listOf<unknown>(client, (value) => ({ types: [typeof value] })),
      types: namesOf(exportedTypes(readSource('client/src/index.ts'))),
      members: listOf<object>(objects, (object) => namesOf(membersOf(object))),
    },
  };
}

function exportedTypes(source: string): string[] {
  return [...source.matchAll(/^export (?:type \{([^}]+)\}|(?:interface|type) (\w+))/gm)]
    .flatMap(([, list, name]) => (list ?? name ?? '').match(/\w+(?=\s*(?:,|$))/g) ?? [])
    .toSorted();
}

function membersOf(object: object | null): string[] {
  if (object === null || object === Object.prototype) return [];
  const own = Object.getOwnPropertyNames(object).filter((name) => name !== 'constructor');
  return [...own, ...membersOf(Reflect.getPrototypeOf(object))];
}
