// SPDX-License-Identifier: Apache-2.0
// Lists streams across all shards in name order.
import { assert } from '@shortlink/common/assert.ts';
import { compareBytes, utf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { isReservedName } from '../../../core/statemachine/rows/stream-index.ts';
import { boundedName } from '../../shared/bounded-name.ts';
import type { QueryOptions, ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap, retryMoved } from '../../shared/find-shard.ts';

export interface StreamNames {
  readonly names: readonly string[];
  /** Undefined on the last page. */
  readonly cursor: string | undefined;
}

const pageSize = 1000;

/** Returns the next page of names. The cursor is the last name. */
export async function listAllStreams(
  { shards }: ServiceDependencies,
  { prefix, cursor = '' }: { readonly prefix: string; readonly cursor?: string | undefined },
  options: QueryOptions,
): Promise<StreamNames> {
  if (isReservedName(prefix) || prefix.length > limits.streamNameMaxBytes) return { names: [], cursor: undefined };
  const after = boundedName(cursor, limits.streamNameMaxBytes);
  const operation = { type: 'streams', prefix, after, limit: pageSize } as const;
  const parts = await retryMoved(async () =>
    Promise.all(
      currentMap(shards).shards.map(async ({ id }) => {
        const [part] = await shards.read(id, [operation], options);
        assert(part?.kind === 'streams', 'a stream listing returns names');
        return part;
      }),
    ),
  );
  // A shard may have more names beyond the end of its page, so end the merged page at the smallest name at which any
  // shard's page ends.
  const ends = parts.flatMap(({ next }) => next ?? []).sort(byBytes);
  const [end] = ends;
  const names = parts.flatMap((part) => part.names).sort(byBytes);
  return { names: end === undefined ? names : names.filter((name) => byBytes(name, end) <= 0), cursor: end };
}

/** Compares names in index order. */
function byBytes(a: string, b: string): number {
  return compareBytes(utf8(a), utf8(b));
}
