// SPDX-License-Identifier: Apache-2.0
import type { CallOptions, Shards } from '../../../ports/shards.ts';
import { asServiceError } from '../../shared/result-errors.ts';

/** Whether one of this node's replicas has a stream. It needs no quorum, and ignores replicas that cannot be read. */
export async function storesStreams(shards: Shards, options: CallOptions): Promise<boolean> {
  const response = await shards.admin({ type: 'status' }, options).catch(asServiceError);
  const map = shards.map();
  if (map === undefined || !('status' in response)) return false;
  const local = map.shards.filter(({ id }) => response.status.replicas.some(({ shard }) => shard === id));
  const listing = { type: 'streams', prefix: '', after: '', limit: 1 } as const;
  const results = await Promise.all(
    local.map(async ({ id }) => shards.read(id, [listing], { ...options, consistency: 'stale' }).catch(none)),
  );
  return results.flat().some((page) => page.kind === 'streams' && (page.names.length > 0 || page.next !== undefined));
}

function none(error: unknown): readonly never[] {
  asServiceError(error);
  return [];
}
