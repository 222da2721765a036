// SPDX-License-Identifier: Apache-2.0
// Lists the streams of all shards by their names.
import { assert } from '@shortlink/common/assert.ts';
import { compareBytes, utf8 } from '@shortlink/common/bytes.ts';
import { isReservedName } from '../../core/statemachine/rows/stream-index.ts';
import type { QueryOptions, ServiceDependencies } from '../shared/dependencies.ts';
import { currentMap } from '../shared/find-shard.ts';

export interface StreamNames {
  readonly names: readonly string[];
  /** Undefined at the end. */
  readonly cursor: string | undefined;
}

const pageSize = 1000;

/** Returns the next names in the order of their characters. The cursor is the last one. */
export async function listAllStreams(
  { shards }: ServiceDependencies,
  { prefix, cursor = '' }: { readonly prefix: string; readonly cursor?: string | undefined },
  options: QueryOptions,
): Promise<StreamNames> {
  if (isReservedName(prefix)) return { names: [], cursor: undefined };
  const operation = { type: 'streams', prefix, after: cursor, limit: pageSize } as const;
  const parts = await Promise.all(
    currentMap(shards).shards.map(async ({ id }) => {
      const [part] = await shards.read(id, [operation], options);
      assert(part?.kind === 'streams', 'a read of names is answered with them');
      return part;
    }),
  );
  // Behind the end of a shorter page, names of its shard are unknown.
  const ends = parts.flatMap(({ next }) => next ?? []).sort(byBytes);
  const [end] = ends;
  const names = parts.flatMap((part) => part.names).sort(byBytes);
  return { names: end === undefined ? names : names.filter((name) => byBytes(name, end) <= 0), cursor: end };
}

/** The order of names in the index. */
function byBytes(a: string, b: string): number {
  return compareBytes(utf8(a), utf8(b));
}
