// SPDX-License-Identifier: Apache-2.0
// Resolves the cache that a connection has selected, and the permissions that its commands need.
import { read, write } from '@shortlink/api/permissions.ts';
import type { Permission } from '@shortlink/api/permissions.ts';
import type { CacheArgs } from '../../ports/cache-peers.ts';
import type { CacheCommandSpec } from '../../services/data/caches/commands/command.ts';
import type { RespCaches } from './resp-command.ts';

export function findCache(caches: RespCaches, selected: number | string): string | undefined {
  for (const { name, database } of caches.list()) if (database === selected || name === selected) return name;
  return undefined;
}

export function noSuchCache(selected: number | string): { readonly error: string } {
  const problem =
    typeof selected === 'string'
      ? `cache ${selected.slice(0, 64)} not found; create it with: shortlink cache create NAME`
      : `no cache has database ${selected}; create one with: shortlink cache create NAME --database ${selected}`;
  return { error: `ERR DB index is out of range: ${problem}` };
}

export function permissionsFor(cache: string, { access }: CacheCommandSpec, args: CacheArgs): readonly Permission[] {
  if (access === 'read') return [read('cache', cache)];
  const revealsValue = access === 'update' || (args[0] === 'set' && args.some(isGetOption));
  return revealsValue ? [read('cache', cache), write('cache', cache)] : [write('cache', cache)];
}

function isGetOption(arg: string, position: number): boolean {
  return position > 2 && arg.toLowerCase() === 'get';
}
